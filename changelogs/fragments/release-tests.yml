---
bugfixes:
  - agent - SNMP reports how many processes match a ``vrrp_track_process``. The number was always 0.
  - incident - a capture that covers only a part of the silence before a takeover now counts as evidence if it contains the master's adverts.
