---
bugfixes:
  - >-
    A script that was saved with Windows line ends cannot start, so the VIP never left a dead service. ``check``, the sandbox, ``site`` and
    ``lvs-agent check`` now name the line ends. Only a tracked script that is started by its ``#!`` line is refused.
