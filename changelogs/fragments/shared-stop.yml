---
bugfixes:
  - >-
    agent - with ``active_active``, a planned stop of any director no longer resets its youngest connections.
