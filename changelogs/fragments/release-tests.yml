---
bugfixes:
  - agent - SNMP reports how many processes match a ``vrrp_track_process``. The number was always 0.
