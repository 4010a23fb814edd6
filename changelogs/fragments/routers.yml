bugfixes:
  - A director whose link is up before it passes frames, as after a boot behind a bond or spanning tree, no longer takes the VIP from the serving
    master in spite of ``nopreempt``. That needs the peer link, which the short form has. The status shows the reason ``hears-nobody``.
  - When a VIP moves, its old UDP flows are deleted from conntrack. A sender with a fixed port, such as syslog, no longer misses a container's published
    port for good after the VIP has returned to a host.
  - With ``run``, the host that loses the election after a partition removes the VIP at once. It used to draw new clients until its units had stopped.
