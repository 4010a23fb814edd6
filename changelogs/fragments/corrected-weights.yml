minor_changes:
  - >-
    agent - in a TCP service with ``wlc`` and ``redispatch``, as in the short form, the agent corrects the weights while idle or
    stale connections would overload some servers, or a server that fails fast would attract the clients. The status gives the
    reason ``corrected``, and for the latter case the warning ``connections-end-early``.
