minor_changes:
  - >-
    agent - in a TCP service with ``wlc`` and ``redispatch``, as in the short form, the agent corrects the weights while idle or
    stale connections would overload some servers. The status gives the reason ``corrected``.
