---
minor_changes:
  - A notify script that fails or hangs is logged, and is the problem ``notify-script-failed``.
bugfixes:
  - The scripts of a virtual or real server run in the order of its events, also across a reload that changes its name or port.
  - A FIFO script that dies is restarted and reported. A reload terminates one that was replaced, edited or removed.
  - A master repeats its gratuitous ARP only while no other host has the VIP, so a cut-off master does not take the clients back.
