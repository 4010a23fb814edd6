---
release_summary: |
  **Version 1.4 can lose writes that a database has acknowledged.** Upgrade if a VIP leads to a database. With its defaults, 1.4 sends
  writes to the wrong server in these five ways:

  - When a primary of MySQL or MariaDB restarts, a writable replica gets the clients and keeps them. Replicas are writable by default.
  - After ``SENTINEL FAILOVER``, the former Redis primary gets the writes for about ten more seconds, and then discards them.
  - A member of Group Replication that has restarted outside its group can get the clients, and the group never sees their writes.
  - A former primary that still accepts writes can get the clients back: after a power cut of all directors, or when the real primary
    is away for 15 seconds.
  - After a planned move of a floating IP, a database that is tracked by its unit, its port or a script takes writes on both hosts for up
    to 300 seconds.

  If one of these may have happened to you, look on the other server for the missing writes before you rebuild it.

  Version 1.5 asks the databases which server is the primary, and stores the answer. If it cannot tell, it refuses the clients. Writes can
  still be lost where replication is asynchronous, and between ``SENTINEL FAILOVER`` and the next check. ``docs/databases.md`` has all limits.

  **To upgrade,** take the steps that apply to you. Version 1.4 does not know ``same_data``, so run none of its plays once you have written it.

  1. If your directors run a release before 1.4, upgrade them to 1.4 first.
  2. For MySQL, grant the check's account ``REPLICATION CLIENT``; for MariaDB, grant it ``SLAVE MONITOR``. Then write ``same_data: false``.
     Without the grant, a pair of servers that replicate from each other fails over by itself only with ``same_data: true``. Never write
     that for a primary and its replica. From now on, end each promotion with ``RESET REPLICA ALL``.
  3. If your database servers share their storage, write ``same_data: true``.
  4. Remove a ``finish_timeout`` that you wrote for a database. A move of a floating IP now resets the connections, unless the application
     has a check of health, as HAProxy and nginx do. For another application whose hosts may all serve at once, write ``fail_open: true``
     in ``track``, or ``finish_timeout: 300`` beside ``vip``.
  5. If the port in ``track`` serves only the check, write the clients' port as ``client_port``, or write ``client_port: 0``.
  6. If the agent logs "it logs in without TLS" for a PostgreSQL server with the method ``password``, ``ldap``, ``pam`` or ``radius``,
     repair that server's TLS. The check no longer falls back to sending the password in clear text.
  7. Let scripts read ``lvs-agent status --json``, because the text has a new layout. Replace the playbook for a rolling deploy from the
     manual of 1.4 by ``lvs.cluster.maintain``.
  8. Read the upgrade notes below for the rarer cases. Then install this release, and run
     ``ansible-playbook -i inventory.yml lvs.cluster.upgrade``. It causes no failover, and ``docs/upgrade.md`` shows how to go back.

  Apart from that, new clients wait for an application that restarts, ``maintain`` rolls a deploy through the real servers, and a floating IP
  leaves a proxy that gives its clients errors. Checks watch the dates of certificates, and the manual has one page for each subject.
