minor_changes:
  - >-
    agent - in ``status --json``, a failed check has a ``kind`` (``unreachable``, ``refused``, ``silent``,
    ``bad-response``, ``standby`` or ``not-asked``) and, where that is the reason, the HTTP ``status``.
