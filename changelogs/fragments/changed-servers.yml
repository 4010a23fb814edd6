minor_changes:
  - >-
    agent - with ``drain_timeout`` in a virtual server, a server that a reload removes finishes its connections first.
    With ``check_first``, a server that a reload adds gets clients only after it has passed its checks.
  - >-
    agent - with ``sticky_drain`` in ``global_defs``, sticky clients stay with a drained server until their sessions end,
    and a drain waits for them.
bugfixes:
  - >-
    short form - a play that removed a server reset its connections, and a new server got clients before its first check.
    Services now have ``check_first`` and ``drain_timeout: 300``. The play waits for a removed server's connections
    before it takes the VIP from that server, and says which it had to cut.
    With NAT, the directors' firewalls pass that server's responses for as long.
