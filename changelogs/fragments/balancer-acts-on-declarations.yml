bugfixes:
  - A drained server keeps its connections when its health page begins to give errors, as in a graceful stop. So does a server that has
    weight 0, or that has left the file or DNS before its errors began. ``bad_response_timeout`` used to reset them after 24 seconds.
  - Requests revert a change only if their sender saw them served before it. Every error of a page in ``probe`` counts, also status 429.
breaking_changes:
  - The clients of an undrained server whose check gets errors are reset after about 9 seconds instead of 28. At about that time keepalived's
    usual file stops forwarding their packets, but there a patient WebSocket or download goes on when the server recovers.
    If your deploy makes the health page fail without a drain and needs longer, write ``bad_response_timeout`` with the
    value 24 or more in the service.
  - An error or a timeout of ``/`` no longer reverts a change unless a check or ``probe`` names that page. The verdict still reports it, and a
    request that no longer gets a connection still reverts. To let the page decide, write ``probe`` with ``path`` ``/`` in the service.
minor_changes:
  - The status reports a site that fails most requests within a minute, also while its VIP moves. A floating IP whose application listens only on
    loopback is critical once clients are refused.
  - A ``/`` that nobody has named is no longer critical if it is slow, closes the connection, or gives status 503 to some requests. The master
    warns with ``probe-inconclusive`` instead, and also if that page has never worked. Name a page in ``probe`` to end the warning.
  - Linked directors request the page in the ``probe`` of a service between plays too, in place of ``/``.
