---
breaking_changes:
  - >-
    short form - ``type: tcp`` with ``protocol: udp`` is refused, because its check could never pass on a server that has only UDP. Write
    ``type: udp``. If the servers also listen on that TCP port, add ``TCP_CHECK: {}`` instead.
bugfixes:
  - >-
    check - A URL in ``virtualhost`` now gets a warning, and so does a tracked process whose weight is too small for a failover.
