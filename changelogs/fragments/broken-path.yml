bugfixes:
  - >-
    agent - a DR or TUN server that had lost the VIP passed its checks and kept its clients, which could not connect. In a
    TCP service with ``redispatch``, as in the short form, it now gets weight 0 until it is repaired (``path-broken``).
