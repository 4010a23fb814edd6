---
bugfixes:
  - >-
    agent - connections that end during a handover, or while a director is stopped, no longer count as established for
    15 minutes, which misled ``wlc`` and ``lc``.
