---
minor_changes:
  - A VRRP instance can have the commands ``acquire`` and ``verify``, for floating IPs in clouds. The master repeats and verifies
    them, reports ``acquire-failed``, and yields after repeated failure.
  - With ``reset_connections``, clients that wait on a floating IP get a TCP reset when it moves.
  - The manual has a recipe for Patroni. ``standby_status`` of a ``vrrp_track_check`` keeps its replicas from raising an alert.
