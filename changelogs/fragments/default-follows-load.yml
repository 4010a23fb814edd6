---
breaking_changes:
  - >-
    In the short form, the types ``http``, ``https``, ``tcp`` and ``dns`` now use the scheduler ``wlc`` for TCP. The hash
    ``mh`` ignored load, so a slow or hanging server kept its full share of clients. The next play makes the change, says so,
    and keeps open connections, except those that have been idle for over 15 minutes. ``lvs_sched: mh``, an ``mh_`` keyword
    or ``sloppy_tcp: true`` keeps the hash, and so do ``announce`` and ``peer_link: false``.
  - >-
    With ``wlc``, the short form adds ``maxlen 44`` to ``lvs_sync_daemon``, so that a crash of the master breaks only its newest
    connection. The daemon then sends two multicast packets for each short connection. With a ``tcp`` service or a database, idle
    connections are kept for 7,800 seconds (``lvs_timeouts``).
minor_changes:
  - Where VRRP uses ``unicast_peer``, a backup copies the master's connections over the peer link, so that they survive a crash without multicast.
  - With ``peer_link``, a mapping without ``interface`` in ``lvs_sync_daemon`` adds its options to the derived daemon.
bugfixes:
  - The finding ``module-missing`` names another ``lvs_sched`` if the kernel lacks ``mh`` or ``fo``.
  - A backup with a ``maxlen`` below 1024 in ``lvs_sync_daemon`` no longer drops the longer messages of a master without it.
