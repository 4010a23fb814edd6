security_fixes:
  - With the peer link, the sync daemon's packets, which contain the address of every client, go only to the other directors instead of to every
    host of the network. A director with ``nft`` also drops those of other hosts. Three or more directors need ``nft`` 1.0.1 and Linux 5.16 for this.
breaking_changes:
  - A host that is not a ``peer`` no longer gets the copies of connections from linked directors. If one needs them, or if the directors have ipvlan
    interfaces, add ``ttl 2`` to ``lvs_sync_daemon`` before the upgrade.
