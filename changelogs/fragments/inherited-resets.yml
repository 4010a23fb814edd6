---
bugfixes:
  - agent - ``reset_connections`` of a virtual server continues after a restart of the checker, so no client is left waiting.
