minor_changes:
  - short form - ``track`` takes ``process``, ``interface`` and ``ping``, and an item of ``vip`` takes ``dev``.
  - >-
    short form - the play warns with ``silent-network`` if floating IPs in several networks move together and nothing is pinged. Such a
    pair of routers does not fail over when one network goes silent.
breaking_changes:
  - >-
    short form - a notify script beside several VIPs that move together runs once for a move, and no longer once for each VIP. ``notify``
    then gets ``GROUP VIPS`` in place of ``INSTANCE`` and the instance's name. If your script needs each VIP, write the keyword in each
    item of ``vip`` before you upgrade.
