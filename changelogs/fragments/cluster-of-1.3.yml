---
release_summary: >-
  A cluster of 1.3 in the short form gets new defaults with its next play. TCP services follow the load instead of a hash, a
  removed server finishes its connections, a database follows one primary, and a floating IP stays on the best host when its check
  of health fails on all. Read the upgrade notes first, because a few setups need one more line; ``docs/howto/upgrade.md`` lists
  them. Apart from that, a planned move of a floating IP breaks no connection, the peer link prevents a split brain, Redis has a
  type, and the status reports several outages in which it was green.
breaking_changes:
  - >-
    short form - TCP services of the types ``http``, ``https``, ``tcp`` and ``dns`` use the scheduler ``wlc``, because with the
    hash ``mh`` a slow or hanging server kept its full share of clients. The next play makes the change and says so. It keeps open
    connections, except those that have been idle for over 15 minutes. ``lvs_sched: mh``, an ``mh_`` keyword or ``sloppy_tcp:
    true`` keeps the hash, and so do ``announce`` and ``peer_link: false``.
  - >-
    short form - TCP services without the hash give the sync daemon ``maxlen 44``, so that a crash of the master breaks only its
    newest connection. The daemon then sends two multicast packets for each short connection. With a ``tcp`` service or a
    database, IPVS keeps idle connections for 130 minutes instead of 15.
  - >-
    short form - a play that removes a server lets its connections finish for up to 300 s, and says which it had to cut. A new
    server gets clients only after its first check. ``drain_timeout: 0`` and ``check_first: false`` restore the former behaviour.
  - >-
    short form, floating IP - it no longer leaves a working site when its check of health fails on all hosts. The VIP stays on the
    best host, and one host has it before any application runs. If an ordinary page such as ``/health`` passes only on your active
    host, write ``fail_open: false`` in ``track`` before you upgrade. A database, a script, and any port or page that may ask for
    the primary still fail closed, and the play warns where it cannot tell (``track-fails-closed``).
  - >-
    short form, floating IP - an error of the health page that lasts less than 3 s, and a link that is down for less than 1.8 s,
    no longer move the VIP. A lasting error therefore moves it after 3 s instead of at once. ``yield_after`` in ``track`` changes
    that time.
  - >-
    short form, floating IP - a move from a living host breaks no TCP connection. The old host finishes them for up to 300 s, and
    then resets the rest. ``maintain`` and ``lvs-agent standby --wait`` wait for that. ``finish_timeout: 0`` turns it off.
  - >-
    short form, floating IP - the verdict, ``status`` and ``doctor`` test the tracked port on the VIP; they were green while all
    clients were refused. If your clients use another port, write it as ``client_port`` in ``track``. ``client_port: 0`` tests
    none.
