---
minor_changes:
  - >-
    agent, floating IP - The former master of a floating IP also finishes, and counts, the connections to a container's published port and to a redirected port.
bugfixes:
  - >-
    agent, floating IP - A move of a hundred VIPs no longer stalls their connections, because one run of ``ip`` and of ``nft`` serves all of them.
  - >-
    agent, floating IP - A client behind a smaller MTU no longer hangs after a move. The new master passes the router's ICMP errors on.
  - >-
    agent, floating IP - A restart of systemd-networkd, as by ``netplan apply``, no longer resets the connections that a former master
    finishes, and neither does a restart of the agent on a busy machine.
  - >-
    agent, floating IP - No packet can circle between two hosts that both finish connections, also on kernels whose ``fwd`` does not lower the TTL.
