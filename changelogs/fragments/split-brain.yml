---
minor_changes:
  - >-
    agent - a master reports a split brain (``two-masters``) with its likely cause and remedy, without the peer link or
    ``segment_watch``. For that it probes for one of its VIPs every 5 seconds.
bugfixes:
  - >-
    segment - no longer advises deleting the VIP from a second master, finds one with another VRID, with ``use_vmac`` or
    with IPv6 behind a switch that loses multicast, and ignores proxy ARP.
  - agent - the peer link and SNMP no longer load ``ip_vs`` on a host that has only a floating IP.
