---
minor_changes:
  - agent - with the peer link, a failover from a master that was only paused, stalled or unheard resets no connection.
    For that a backup keeps the nftables table ``lvs_agent_partition``, and so does a master with an ``advert_int`` below 1.
