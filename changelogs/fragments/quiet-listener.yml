breaking_changes:
  - The HTTP listener on ``0.0.0.0`` or ``::`` no longer shows the status and the metrics to anybody who asks a VIP. If you read them there,
    name your networks in ``metrics_allow``.
