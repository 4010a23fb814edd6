---
breaking_changes:
  - >-
    one_primary, MySQL and MariaDB - Two writable servers are not taken for a pair any more, because a replica is writable by default.
    Before you upgrade, grant the check's account ``REPLICATION CLIENT`` (MariaDB ``SLAVE MONITOR``), or write ``same_data: true`` for a real
    pair. Otherwise it does not fail over by itself. The play warns with ``pair-or-replica`` until ``same_data`` is true or false.
  - >-
    one_primary, MySQL and MariaDB - With that grant, a server that replicates from another gets no clients. End a promotion with
    ``RESET REPLICA ALL``. A member of Group Replication now fails its check outside its group.
  - >-
    one_primary - A former primary gets no clients until it has been a replica, however long its successor is away, and ``status`` reports
    ``primary-unknown``. If your servers share their storage, write ``same_data: true``. On a floating IP such a host is in FAULT, and the
    reason ``second-primary`` is gone.
  - >-
    one_primary, floating IP - After a start, the host of a PostgreSQL, MySQL or Redis primary waits for a linked host, unless that was down
    before. ``lvs-agent takeover`` ends the wait.
  - >-
    one_primary - A drain of the primary, even with ``--floor 0``, sends no writes to a server that may lack data. Choose between two
    primaries with the new command ``lvs-agent elect SERVER``.
  - short form - A ``track`` with a database's ``type`` and a ``script`` follows one primary too.
bugfixes:
  - >-
    one_primary - A writable MySQL replica took the writes when its primary restarted, and so did a former primary after a power cut of all
    directors. The election is now stored in ``primaries.json``. ``pairs.json`` is not read, and stays for a rollback.
  - >-
    one_primary - A promoted PostgreSQL or Redis gets the clients at once. After ``SENTINEL FAILOVER``, the former primary got the writes of
    ten more seconds, and discarded them.
  - one_primary - A member of Group Replication that had restarted outside its group could get the writes.
  - one_primary - A Galera donor gives way to a synced node, and a returning node makes no second writer.
  - REDIS_CHECK - The primaries of Redis Cluster do not raise ``two-primaries``.
  - MYSQL_CHECK - The advice for error 1129 works on MySQL 8.4, and Group Replication needs no grant.
