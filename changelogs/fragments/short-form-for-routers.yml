minor_changes:
  - short form - ``track`` takes ``process``, ``interface`` and ``ping``, and an item of ``vip`` takes ``dev``.
  - >-
    short form - The play warns with ``silent-network`` if floating IPs in several networks move together and nothing is pinged. Such a
    pair of routers does not fail over when one network goes silent.
  - >-
    short form - ``notify_master``, ``notify_backup``, ``notify_fault`` and ``notify_stop`` beside several VIPs that move together run once
    for a move, and no longer once for each VIP.
