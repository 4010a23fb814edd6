minor_changes:
  - >-
    agent - A tracked check of a local port is quiet while it passes. The kernel is asked at each interval whether the port is open, which
    the application does not notice. A ``TCP_CHECK`` connects only every 5 seconds, so that an idle mail server no longer logs five
    connections a second. A check with ``yield_after`` sends eight requests in that time. A database gets one login a second, and the other
    queries use that session. systemd signals the changes of a tracked unit.
