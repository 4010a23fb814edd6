minor_changes:
  - A tracked resolver gets about one query a second from its own host, instead of nearly three.
bugfixes:
  - Many VIPs with a ``track`` each start and move quickly. With 200 of them, a start took a minute and a failover 11 to 20 s.
