---
major_changes:
  - The verdict is measured. A backup director, or the hosts in ``lvs_probe_hosts``, send requests to each VIP, and a failed one is an
    error. ``lvs_probe=false`` turns that off.
  - The playbooks ``site`` and ``rollback`` revert the whole cluster if a service that worked fails after the change, or is replaced by
    one that fails. A master whose clients fail is restored first.
