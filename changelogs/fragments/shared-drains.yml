---
minor_changes:
  - Drains and run-time weights belong to the cluster. Directors with a peer link share them, so ``lvs-agent drain``,
    ``undrain`` and ``weight`` on one now apply to all, and a returning director has them before it takes over. Without
    a link, the playbooks ``site``, ``drain`` and ``weight`` bring them to a director that has missed them.
  - lvs-agent - ``floor`` accepts a percentage, such as ``floor 50%``.
bugfixes:
  - lvs-agent - ``floor`` no longer hides failed servers from ``quorum_of``. A director whose quorum holds only because of
    ``floor`` yields to any other, and serves if none is better.
