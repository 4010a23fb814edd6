---
minor_changes:
  - lvs_accept_regressions also takes ``vrrp_instance NAME``, ``vrrp_script NAME`` and ``vrrp_track_check NAME``.
  - site - the preflight warns of a new real server that would get clients while its application does not run.
bugfixes:
  - site - a change is no longer reverted for a fault that it cannot have caused, such as the failure of another server.
  - site - a missing interface, address or unit with which the agent runs already is a warning, and no longer refuses the play.
  - site - a wrong forwarding method is reverted also in a service that was losing some requests before.
  - rollback - the command that a failed play advises is no longer refused by ``lvs_protect_services``.
  - maintain - a fault that the cluster had before no longer stops the maintenance.
  - lvs-agent - ``drain``, ``undrain`` and ``weight`` exit with 0 on the master of the server's services, whatever other instances do.
