bugfixes:
  - >-
    A UDP service with one server made the role set ``net.ipv4.vs.expire_nodest_conn``, so that a brief failure of a check
    reset the open connections of a TCP service beside it. As in 1.2, they survive. Where a UDP service with several
    servers needs the sysctl, the play names the TCP service that it harms and the remedy (``udp-weakens-tcp``).
