bugfixes:
  - one_primary - The checks of PostgreSQL, MySQL, MariaDB and Redis read how far each server's data goes. A restored backup, a promoted standby
    whose replication had stopped, a primary that returns empty, and half of a pair that did not keep up get no writes any more.
    This holds once all directors are upgraded.
  - one_primary - When a partition heals, the director that knows the new primary keeps the VIP. But if a standby was promoted where it got no
    writes, while the former primary went on taking them, the clients stay with the former primary.
  - one_primary - A MySQL pair keeps its clients if the half that did not keep up is promoted, or the half that is cut off and idle.
  - one_primary - A Redis replica that has restarted is followed when Sentinel promotes it, and so is a PostgreSQL standby that reuses a rejected timeline.
  - one_primary - ``two-primaries`` and ``primary-unknown`` show both positions, and never advise overwriting a server.
minor_changes:
  - one_primary - ``status`` warns with ``replica-behind`` while a replica does not keep up, and with ``writes-missing`` if a new primary lacked writes.
  - >-
    one_primary - The warning ``pair-or-replica`` is gone, and ``same_data`` need not be written. The play warns only if the check's account lacks its
    grant, and names it. ``same_data: false`` does not end that warning.
breaking_changes:
  - one_primary - ``lvs-agent takeover`` makes a host's writable database the primary even beside a working master. If a script of yours runs it, let the
    script first make sure that the host is not in FAULT. The plays do so.
  - one_primary - After a restore of the primary to an earlier time, run ``lvs-agent elect`` or ``lvs-agent takeover``.
