---
minor_changes:
  - >-
    agent - the keywords ``drain_timeout``, ``check_first``, ``bad_response_grace``, ``max_delay_loop``, ``finish_timeout`` and
    ``yield_after``, which the short form sets, can be written in the long form too.
  - >-
    agent - in a TCP service with ``wlc`` and ``redispatch``, as in the short form, the agent corrects the weights while idle or
    stale connections would overload some servers.
  - >-
    agent - in a TCP service with ``redispatch``, the warning ``connections-pile-up`` names a server that passes its checks and
    does not finish its connections.
  - >-
    agent - with ``sticky_drain`` in ``global_defs``, sticky clients stay with a drained server until their sessions end, and a
    drain waits for them.
  - >-
    agent - ``status`` and the status page say why a server does not have its configured weight. In ``status --json``, each server
    has ``reasons`` and, while its connections are limited, a ``limit``. A failed check has a ``kind``, and the HTTP ``status``
    where that is the reason.
  - >-
    peer link - a link on the VIP's network prevents and ends a split brain. If a switch or a firewall drops the adverts, the link
    carries their copies, and both directors warn with ``adverts-relayed``. A full partition still causes a split brain.
  - >-
    peer link - with ``unicast_peer``, a backup copies the master's connections over the link, so that they survive a crash
    without multicast.
  - >-
    peer link - ``lvs_sync_daemon`` without ``interface``, such as ``{maxlen: 44}``, adds its options to the daemon that the link
    sets up.
bugfixes:
  - >-
    short form - a server whose check got errors for a second lost its sticky clients for good. With the types ``http`` and
    ``https``, only new clients avoid it for the first 4 s.
  - >-
    agent - a DR or TUN server that had lost the VIP passed its checks and kept its clients, which could not connect. In a TCP
    service with ``redispatch``, as in the short form, it now gets weight 0 until it is repaired (``path-broken``).
  - >-
    agent - with ``wlc``, the status stayed green while the responses of one server got lost, because that server got only about
    one client a minute. Linked directors now report ``not-served`` after about six minutes.
  - >-
    agent - a master that had lost most of its real servers sent all clients to the rest, although a linked backup reached them
    all. It now yields to that backup.
  - >-
    agent - the status was green while another program, such as kube-proxy, deleted services from the IPVS table again and again.
    The agent now reports ``table-contested``, and repairs the table every 2 s meanwhile.
  - >-
    agent - ``slow_start`` did nothing with the default weight of 1. ``check`` also warns if the scheduler ignores weights.
  - >-
    agent - the status showed wrong weights for a failed UDP server, for a server that DNS had dropped, and on a backup that is a
    real server. The status page showed a server with a deferred drain as drained.
  - >-
    agent - a backup that wakes from a pause listens for the master before it takes the VIP.
  - >-
    agent - a backup with a ``maxlen`` below 1024 in ``lvs_sync_daemon`` no longer drops the longer messages of a master without
    it.
  - >-
    agent - systemd's watchdog no longer kills a new version after 30 seconds while it starts on an overloaded director.
  - >-
    director - beside a UDP service with one server, a brief failure of a check reset the open connections of a TCP service. As in
    1.2, they survive. Where a UDP service with several servers has that effect, the play names the TCP service and the remedy
    (``udp-weakens-tcp``).
  - >-
    short form - a service with ``floor`` no longer gets ``fail_open``. The play warned of that keyword, and behind routers of
    ``redispatch``, although you had not written them.
  - >-
    short form - each director requested the check's page once a second, however slow it was, so a busy pool refused clients.
    The types ``http`` and ``https`` now request a slow page less often while its server is busy.
  - >-
    agent - behind routers, a director that reached none of its servers went on attracting clients if its services failed open. It
    is now the routers' last resort.
  - >-
    agent - after a director was paused in the middle of an update of its table, the next failed server stayed in for up to
    ten seconds longer. The delay is now two seconds at most.
  - >-
    agent - ``prove`` advised ``HTTP_GET`` for servers that have one.
  - >-
    director - a play now warns that the engine keepalived ignores ``active_active``.
  - >-
    agent - with TUN, a connection could hang after a failover or the return of the master if the new master had copied it
    before its server passed the checks there, as after each start with a database.
  - >-
    agent - a director's probe that got no response, or sent only a SYN, counted as an active connection for a minute, which
    misled ``wlc`` and ``lc``.
  - >-
    agent - the status stayed green if one server had lacked the VIP from the start, and the scheduler sent every probe there.
