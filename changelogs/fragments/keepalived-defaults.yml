---
minor_changes:
  - A notify script that fails or hangs is logged, and is the problem ``notify-script-failed``.
  - The agent no longer ignores ``lvs_sync_daemon_interface``, ``nftables_ipvs`` with its priority and first mark, ``include_check``,
    ``process_names``, ``disable_local_igmp``, ``config_save_dir``, ``vrrp_rx_bufs_policy`` and ``vrrp_rx_bufs_multiplier``.
bugfixes:
  - The scripts of a virtual or real server run in the order of its events, also across a reload that changes its name or port.
  - A FIFO script that dies is restarted and reported. A reload terminates one that was replaced, edited or removed.
  - A master repeats its gratuitous ARP only while no other host has the VIP, so a cut-off master does not take the clients back.
  - A failback waits for the master's connections also when the peer link pauses.
  - With iBGP, a VIP that is advertised as a last resort gets a lower local preference. Routers dropped its longer AS path.
  - Yielding to a master that advertises none of the VIPs is the critical problem ``vrrp-foreign-master``.
  - BIRD accepts the file for an iBGP router with ``bfd``.
