---
major_changes:
  - >-
    A UDP service behind a floating IP works although it is bound to all addresses, because its replies get the VIP as their source. The
    short form now sets ``reply_from_vip`` for that.
  - With ``send_from_vip``, the master of a floating IP also opens its own connections from the VIP.
