---
minor_changes:
  - Real servers and services have names (``snmp_name``, in YAML also ``name``) in the status, the page, logs, the verdict, incident
    reports, the dashboard and two info metrics. ``drain``, ``undrain``, ``weight`` and ``simulate`` accept them. With the agent as
    engine, the roles write the inventory's host names, so the next play reloads the file once; ``name`` set to false leaves them out.
  - The status has each server's time in its state, transitions, last failure and progress towards ``rise``, and each service's method
    and scheduler. A server that goes down three times in ten minutes is the warning ``server-flapping``.
