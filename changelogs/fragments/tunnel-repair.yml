---
bugfixes:
  - >-
    agent - If the repair of copied TUN connections fails, the agent tries again every five seconds, and the status shows
    ``connections-missing`` until it succeeds. Before, a failover could break those connections while the status was clean.
  - >-
    director role - The firewall accepts the sync daemon's multicast from the director's own address also without the peer link.
    It dropped the agent's repairs of TUN connections and UDP flows. The next play reports that rule as changed.
