---
minor_changes:
  - lvs-agent - ``dns_pool`` takes real servers from A, AAAA or SRV records. New servers get clients after their first passed check, removed
    ones drain, and a failed lookup changes nothing. The last list is kept in ``dns-pools.json`` beside the drains.
