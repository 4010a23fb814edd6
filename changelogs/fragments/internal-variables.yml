---
bugfixes:
  - >-
    A variable of yours such as ``change_stage`` or ``health_ports`` no longer disturbs the playbooks and roles. With
    ``-e change_stage=production``, ``site`` changed nothing and reported success. All internal variables now begin with ``lvs_``.
