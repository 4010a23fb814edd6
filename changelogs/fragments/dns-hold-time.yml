---
bugfixes:
  - >-
    dns_pool - by default, a server that DNS no longer lists is drained at once again, as in 1.1. ``hold_time``
    applies by default only to a name whose responses have differed or have been partial.
