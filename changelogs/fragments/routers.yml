bugfixes:
  - A director whose link is up before it passes frames, as after a boot behind a bond or spanning tree, no longer takes the VIP from the serving
    master in spite of ``nopreempt``. That needs the peer link, which the short form has. The status shows the reason ``hears-nobody``.
