---
bugfixes:
  - lvs-agent - adverts are never sent from the VIP of another instance, which caused a lasting split brain with unicast.
    Renumbering the host no longer causes a FAULT.
  - lvs-agent - ``use_vmac`` works on an interface that is itself a macvlan, as in containers.
  - lvs-agent - ``full_command`` and ``param_match initial`` without parameters match a process that has arguments.
  - lvs-agent - ``track_process`` does not count zombies, does not fail over when a process is replaced without a gap, and keeps
    its verdict when its block is edited.
  - lvs-agent - a reload sets missing addresses, routes and rules that have ``no_track``.
  - lvs-agent - an instance that a reload removes while it is in FAULT is not notified of FAULT again, and a sync group whose
    state a reload changes is notified once.
  - lvs-agent - commands and IPVS work on 32-bit systems with a 64-bit ``time_t``, and announced routes are read correctly on
    big-endian systems.
  - lvs-agent - a sync group that a reload forms of a master and a backup no longer stays split between two directors.
