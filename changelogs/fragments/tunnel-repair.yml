---
bugfixes:
  - >-
    agent - If the repair of copied TUN connections fails, the agent tries again every five seconds, and the status shows
    ``connections-missing`` until it succeeds. Before, the failure was only logged, and a failover could break those connections.
