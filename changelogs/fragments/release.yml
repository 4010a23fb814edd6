---
release_summary: >-
  A cluster now takes four lines, and gets the recommended settings for its kind of service. A split brain is reported by
  default, and a play no longer reverts a change for a fault that the change cannot have caused. If you copied the quick
  start of 1.2, change its health check as described below, because pages that take over a second make it remove every server.
