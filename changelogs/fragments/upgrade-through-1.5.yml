---
breaking_changes:
  - >-
    playbooks - To upgrade from a release before 1.5, first install 1.5 and run its ``lvs.cluster.upgrade``. A play that finds an older agent
    changes nothing in that cluster, and says so. Take the same step with the packages. Stored state of all releases still opens.
