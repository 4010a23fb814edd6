minor_changes:
  - >-
    director - The role installs the package ``nftables`` where ``nft`` is missing, and enables no service for it. If that fails, the play warns,
    and the short form gives the cluster neither short timers nor a failback.
