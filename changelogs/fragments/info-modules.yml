---
minor_changes:
  - Modules that only read end in ``_info``. ``director_look`` is ``director_drift_info``, ``cluster_probe`` is ``cluster_health_info``,
    ``real_server_probe`` is ``real_server_health_info``, and ``incident_log`` is ``incident_log_info``. The old names keep working.
