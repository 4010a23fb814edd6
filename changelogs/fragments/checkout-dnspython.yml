---
bugfixes:
  - lvs-agent - the agent that ``make build/lvs-agent`` writes lacked dnspython, so every lookup of a ``dns_pool`` failed.
