---
breaking_changes:
  - >-
    playbooks - To upgrade from a release before 1.4, first install 1.4 and run its ``lvs.cluster.upgrade``. A play that finds an older
    agent changes nothing in that cluster, and says so. Take the same step with the packages. Stored state of all releases still opens.
  - >-
    modules - Those whose description begins with ``(Role step)`` or ``(Playbook step)`` are private. Their names, options and results
    can change in any release, and ``ansible-doc`` no longer explains them.
removed_features:
  - >-
    modules - The former names ``cluster_probe``, ``director_look``, ``incident_log`` and ``real_server_probe`` are gone. They were
    redirects to ``cluster_health_info``, ``director_drift_info``, ``incident_log_info`` and ``real_server_health_info``.
  - >-
    director_commit - the options ``_archive``, ``_digest``, ``_expected``, ``_needs``, ``_source``, ``_step``, ``_table``, ``_token`` and
    ``_version`` are gone, with their aliases that begin with ``private``. They had no effect.
  - >-
    playbooks - The warning ``shadowed-variable`` is gone, and so are the warnings that a service changes from ``mh`` to ``wlc`` or gains
    ``UPSTREAM_CHECK``. They told of differences from 1.2 and 1.3.
  - >-
    directors - ``drains.json`` and ``weights.json`` in ``/var/lib/lvs-agent``, and ``current.*`` and ``previous.*`` in
    ``/var/lib/lvs-cluster/confirmed``, are read and then deleted. They were copies of what ``ledger.json`` and ``revisions.json`` have, so
    they no longer stand in if one of these is damaged.
