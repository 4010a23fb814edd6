---
minor_changes:
  - >-
    agent - Every check that uses TLS watches the date of the server's certificate, also without ``tls_verify``. ``status`` has the
    problems ``certificate-expiring`` and ``certificate-expired``, with the metric ``lvs_agent_certificate_expiry_timestamp_seconds``
    and the alert ``LvsCertificateNotRenewed``. The warning comes in the last fifth of the lifetime, at most 14 days before the end.
    ``tls_expiry`` still sets a number of days, and ``tls_expiry 0`` ignores the date.
  - >-
    short form - ``type: https`` with a ``virtualhost`` gets the new keyword ``reject_expired``, so a server with an expired
    certificate leaves, and a floating IP moves away from one. If all have expired, they keep their clients, and that is critical.
    The next play shows the keyword as a change.
  - agent - A demand for a client certificate counts as status 401 in an ``SSL_GET`` that has no certificate.
