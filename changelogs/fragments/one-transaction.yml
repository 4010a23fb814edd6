---
major_changes:
  - The playbooks ``site``, ``upgrade`` and ``rollback`` are one transaction. ``upgrade`` makes joint changes in order, and is reverted
    on all directors if one rejects it.
  - A play refuses a change that would send clients to a real server that it cannot prepare, and refuses ``real_server_state=absent``
    for a server that a director may still use. ``director_force=true`` overrides both.
  - Clusters in one inventory are independent. An error, a refusal or a rejection in one does not stop the others. ``lvs_clusters``
    selects clusters, and ``rollback`` asks for it if several have an earlier revision.
minor_changes:
  - real_server - the option ``only`` limits the change to some clusters.
  - The playbooks print less, and a rejection or a failed verdict appears once, in the error.
bugfixes:
  - A host whose tasks fail is skipped like an unreachable one, and no longer ends the play for all.
  - Real servers keep their old settings while a director that the inventory lacks is master.
  - A configuration that uses facts works with ansible-core 2.16 and 2.18, and while a director is unreachable.
  - Two clusters with the same VIP or VRID on one network are refused with ``clusters-collide``.
  - The role ``director`` alone refuses a change that all directors must make together, before it applies anything.
