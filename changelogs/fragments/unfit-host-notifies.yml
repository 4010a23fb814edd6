---
bugfixes:
  - >-
    agent - ``notify_fault`` runs again when the application of a ``track`` that fails open dies, and ``notify_backup`` when it
    has recovered. ``notify``, FIFOs and mail get the same states. A master that keeps the VIP as the last resort runs nothing. The
    alert ``LvsVrrpFault`` fires for both, by the new metric ``lvs_agent_vrrp_unfit``; load the new rules into Prometheus.
