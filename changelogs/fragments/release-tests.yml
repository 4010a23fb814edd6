---
bugfixes:
  - agent - SNMP reports how many processes match a ``vrrp_track_process``. The number was always 0.
  - incident - a capture that covers only a part of the silence before a takeover now counts as evidence if it contains the master's adverts.
  - agent - an instance that leaves FAULT at its start gives the reason ``script NAME has its first result``, and no longer says that the script recovered.
  - drain - a refusal says if another server only has to pass its health check first, as it has to after a start of the agent.
  - drain - a director that has just started no longer gives clients to a drained server whose check happens to run before those of the others, unless the service has ``alpha``.
  - drill - a window may span midnight, and ``drill_window`` reads an hour of one digit correctly. A refusal names its own reason instead of all possible ones.
minor_changes:
  - peer link - a director logs when another one has stopped or no longer responds. Only its return was logged.
