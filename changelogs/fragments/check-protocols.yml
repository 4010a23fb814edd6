---
bugfixes:
  - HTTP checks frame responses by RFC 9112. ``regex`` searches the decoded body and nothing beyond ``Content-Length``, interim
    responses are skipped, and a complete response counts even if the server resets the connection or leaves it open. A truncated
    body fails ``regex_no_match``. Digests are unchanged.
  - HTTP/2 and gRPC checks accept spaces around the value of a header, and name a malformed header.
  - The TLS server name of a check no longer has the port or the final dot of ``virtualhost``.
  - A server behind a blackhole or prohibit route is down. ``UDP_CHECK`` with a short ``connect_timeout`` detects a host that is off.
  - "``lvs-agent check`` and a reload refuse certificates and keys that the checks cannot load. After a start with such files,
    ``status`` reports ``checks-not-made`` and healthy servers are not taken out."
  - "``FTP_CHECK`` handles preliminary replies and numbers inside a banner, ``IMAP_CHECK`` handles PREAUTH, and ``SIP_CHECK``
    handles keep-alives and provisional responses with a body."
  - The size limits of responses to checks hold however the bytes arrive.
  - The HTTP listener retries until it can listen, and is the problem ``monitoring-down`` meanwhile. It accepts OPTIONS, which is
    HAProxy's default probe, and absolute request targets.
  - The programs of firewalls run in the C locale, so an active ufw is detected in every language.
security_fixes:
  - The password of a check is masked in the log and the status if the server echoes it.
