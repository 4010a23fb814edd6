---
release_summary: >-
  Plays now send real requests to each VIP, and revert a change that makes them fail. Directors with a peer link share drains, and
  move a VIP to the one that can serve it. New are rolling reboots, real servers from DNS, floating IPs in clouds, and Debian packages.
  To upgrade from 1.0, read the entries that begin with "When you upgrade", install the collection, and run ``lvs.cluster.upgrade``.
