---
bugfixes:
  - >-
    With ``unicast_peer``, a director joins or leaves without any other going to FAULT, so no VIP moves. A new ``advert_int`` in VRRP version 3
    no longer puts the backups into FAULT either.
  - agent - A reload that adds a VIP to a sync group, removes one, or renames the group no longer runs the group's notify scripts.
  - >-
    short form - A link-local address such as ``fe80::1`` can be the VIP of any number of networks. From the second one on, the name of the
    instance ends with the interface.
  - short form - A route beside ``vip`` is set with the VIP that it needs, so a move of several VIPs no longer logs that the kernel refuses it.
  - The warning ``unwatched-route`` no longer advises the interface below a virtual MAC address, which would break the route.
breaking_changes:
  - >-
    short form - A load balancer with ``snat`` or ``acquire``, or whose VIP moves with a floating IP, gets ``advert_int: 1`` and ``nopreempt``,
    because each move breaks connections. To keep the earlier behaviour, write ``advert_int: 0.2`` and ``preempt: true`` beside ``vip``.
    The play that changes these timers needs all directors, so run it without ``--limit``.
  - >-
    short form - VIPs with equal ``track`` keys of their own move separately, as the manual says, and each runs the notify scripts. To keep them
    together, write that ``track`` beside ``vip`` before the upgrade.
