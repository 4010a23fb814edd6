---
minor_changes:
  - "``lvs_protect_services: true`` refuses a play that takes away a working VIP or service, unless ``lvs_accept_regressions``
    names it. Without it the play warns. The verdict lists what was removed or replaced."
  - A master confirms a change only if the requests of a backup or a probe host pass meanwhile, and otherwise reverts it at once.
  - "``maintain`` and a change of engine send requests after each handover, and hand back if they fail. ``maintain`` also uses probe hosts."
  - Plays print fewer tasks. The director that rejects a change is the host that fails, and the cause is printed once, above the error.
bugfixes:
  - A play does not confirm an interrupted play's change under which clients fail.
  - A change of engine that adds or removes ``peer_link`` hands the VIPs over. With another joint change it warns of the interruption,
    and ``lvs_protect_services`` refuses it.
  - With ``-v``, plays print a slow hash of each file instead of its SHA-256. Every cluster gets a new revision id once.
  - A revert returns to the file that the engine had loaded, not to an edit without a reload. The edit is kept as a revision.
  - A TCP service that is replaced by a UDP service on its port is rejected, and a TCP check no longer hides a missing UDP listener.
  - One play can upgrade the agent and use a keyword of the new version.
  - The verdict does not say "serves" of a cluster without a service, a verified port or a tracked object.
