minor_changes:
  - >-
    agent - in a TCP service with ``redispatch``, as in the short form, the warning ``connections-pile-up`` names a server
    that passes its checks and does not finish its connections.
