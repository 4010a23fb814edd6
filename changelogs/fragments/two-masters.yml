---
minor_changes:
  - lvs-agent - linked directors report two masters in ``status``, and the one that stays announces its addresses again.
  - lvs-agent - ``check`` warns of unicast instances with one VRID and peer, and of routes and ports that keepalived treats differently.
bugfixes:
  - site - a director that is a real server is refused with an ``lvs_sync_daemon`` that names no instance, because it would forward nothing.
