---
major_changes:
  - >-
    With ``conntrack_sync: true`` beside ``vip``, a pair of routers or firewalls keeps its forwarded and translated connections when the VIPs move.
    If you load conntrackd's state by ``acquire`` or a notify script, remove that and stop your own conntrackd when you turn this on.
