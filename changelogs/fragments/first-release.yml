---
# SPDX-License-Identifier: GPL-3.0-or-later
release_summary: >-
  The first release. One description and one playbook give a Linux Virtual Server cluster or a floating address, run by
  ``lvs-agent`` or by keepalived. The breaking changes concern only those who used an earlier commit.
major_changes:
  - >-
    The roles ``director`` and ``real_server`` set up NAT, DR and TUN for IPv4 and IPv6, with their firewall rules, and remove
    them again.
  - >-
    A play checks all hosts before it changes one, reverts a change that makes service worse, and ends with a verdict.
    ``lvs.cluster.verify`` gives the verdict alone.
  - The playbooks ``adopt``, ``upgrade``, ``rollback``, ``drain``, ``drill``, ``segment`` and ``incident`` operate a cluster.
  - >-
    ``lvs-agent`` reads keepalived.conf, speaks VRRP 2 and 3 and BFD, runs keepalived's checks and those of ldirectord, and
    reports by Prometheus, SNMP, D-Bus and keepalived's dumps. It is also a Python package.
  - >-
    Linked directors keep connections when one returns, and can serve one address together. Any number can serve behind
    BGP routers.
  - >-
    HTTP checks can send a method, headers, a login, a body and the PROXY header, also over HTTP/2. There are ``GRPC_CHECK``
    and ``rise``. Equal checks of several services run once.
  - >-
    ``snat`` serves from real servers that need no change (one-arm NAT), and ``ports`` takes a list or range of ports. The role
    writes their nftables rules, for both engines.
  - An instance can track a check, a systemd unit or a quorum without a script. Weights can follow the real servers' load.
  - >-
    ``lvs-agent convert`` reads the files of ldirectord, heartbeat, piranha and ipvsadm, and turns keepalived.conf into the
    description.
  - "``lvs-agent weight`` and the playbook ``weight`` set the weight of a real server at run time, until it is reset."
  - Checked backup servers (``backup_real_server``) take over when too many real servers fail, before the sorry server.
  - The metrics listener serves a status page, ``/status.json`` and ``/master/NAME``. ``metrics_allow`` limits it to networks.
breaking_changes:
  - >-
    Whoever reaches the metrics listener can read the status page too.
    ``@lvs_agent status_page off`` turns that off.
  - >-
    A master repeats its gratuitous ARP every 5 seconds. ``garp_master_refresh 0`` turns that off.
  - >-
    ``lvs-agent check`` exits with 2 for whatever a reload refuses. ``--as-start`` gives the
    verdict of a start.
  - >-
    ``site`` and ``upgrade`` stop if a host lacks an interface, a source address or ip_vs, or if
    another host has a new virtual address. ``lvs_ignore_findings`` overrides that.
  - >-
    Where the agent is the engine, ``keepalived.service`` is an alias of it. Change the engine
    with ``lvs.cluster.upgrade``, not by starting that unit.
  - >-
    A director with virtual servers and without ip_vs yields to one that can forward.
    ``@lvs_agent ipvs_optional`` keeps its priority.
  - >-
    With ``enable_script_security``, a script needs a user (its own, ``script_user``, or the
    account ``keepalived_script``), as in keepalived.
  - >-
    ``lvs-agent dump --mask --format conf`` of earlier commits hid no secrets. Change the passwords and keys in any such output
    that you have shared.
  - Copy ``extensions/monitoring/lvs-agent.rules.yml`` again; it has new and corrected alerts.
  - >-
    The role ``director`` sizes the IPVS connection table by the host's memory. That takes effect at
    the next boot; until then the play and ``lvs-agent doctor`` warn with ``reboot-needed``. ``director_conn_tab_bits: 0`` turns it off.
known_issues:
  - It is tested on Debian 12 and 13 only (``docs/platforms.md``).
  - The agent needs more memory and processor time than keepalived (``docs/benchmarks.md``).
