---
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - >-
    If you copied an example of version 1.2, remove ``connect_timeout: 1`` from its ``HTTP_GET`` or its virtual server, and add
    ``TCP_CHECK: {connect_timeout: 1}`` and, unless the engine is keepalived, ``fail_open: true``. With the short timeout, pages that
    take over a second put every server out of service. You can also move to the short form, which has all recommended settings.
    The page "Upgrades" shows both ways.
minor_changes:
  - With ``sloppy_tcp`` in a virtual server with ``mh`` or ``fo``, a crash of the master does not break the youngest connections by DR or TUN.
  - With ``reset_connections`` in a virtual server, the clients of a failed server or a former primary get a reset at once.
  - With ``fail_open`` in a virtual server, a service whose checks all fail goes on serving from all servers that can be reached.
  - With ``standby_status`` or ``no_row_is_standby`` in a virtual server, a healthy replica raises no alarm.
  - A DNS, NTP or RADIUS service with ``ops`` and NAT, whose responses reach no client, gets the warning ``ops-with-nat``.
  - The command ``lvs-agent doctor`` counts the connections that clients still have open to a failed server.
bugfixes:
  - >-
    A failover broke old connections with few packets, such as those of a database pool. Wherever there is a sync daemon, the role
    sets ``net.ipv4.vs.sync_threshold`` and ``net.ipv4.vs.sync_refresh_period`` so that the backup keeps them.
  - >-
    UDP clients that keep their port stayed with a removed server if only one was left, behind routers, with a firewall mark, and after
    a failover; and with a failed one under ``inhibit_on_failure``. The role sets ``net.ipv4.vs.expire_nodest_conn`` for each such service.
  - >-
    The packet filter of linked directors delayed resets while the other director was stopped, and stalled connections that are only
    routed to a NAT server.
  - A sysctl of several words in ``director_sysctls`` was reported as changed by every play.
