---
minor_changes:
  - Requests for a reload that arrive while the agent reads its file share the next reload.
bugfixes:
  - >-
    A backup no longer queues a copy of all drains and weights for each command that comes faster than it is applied,
    and the agent remembers at most 10,000 servers that have left a service with NAT or tunnels.
