---
bugfixes:
  - The metric ``lvs_agent_announced`` is 0 while the routing daemon is dead or has no established BGP session.
