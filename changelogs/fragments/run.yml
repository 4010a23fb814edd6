---
minor_changes:
  - >-
    agent - ``run: postfix`` beside ``vip``, or ``run`` in a ``vrrp_instance``, names systemd units that run only on the host with the
    VIP. The VIP moves if they fail, and the new host starts them only after the old one has stopped them. It is no fencing.
  - >-
    convert - heartbeat's init scripts without arguments become ``run`` in place of notify scripts, so their failure moves the address.
  - >-
    check - The warning ``started-by-notify`` names a tracked service that only ``notify_master`` starts, which can never fail over.
