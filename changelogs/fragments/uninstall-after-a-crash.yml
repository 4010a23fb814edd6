---
bugfixes:
  - An uninstall removes the services that a crashed agent has left in the IPVS table.
