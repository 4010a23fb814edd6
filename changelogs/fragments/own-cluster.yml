---
minor_changes:
  - The playbook ``lvs.cluster.check`` validates an inventory without contacting a host, and can write each director's files for a review.
  - The playbook ``lvs.cluster.sandbox`` builds a copy of your cluster in namespaces, causes faults and reports what a client saw, alone or under Molecule.
  - Roles - with ``lvs_container=true`` they converge in a container without systemd, ip_vs or privileges.
bugfixes:
  - >-
    Roles and modules - variables in a play's ``vars``, in ``vars_files`` and in role parameters count everywhere. A vault there was
    undefined, ``lvs_open_ports`` was ignored, and ``lvs_directors_group`` gave each director another key of the peer link.
  - >-
    Playbooks - the check, the real servers and the verdict follow ``vars`` of ``import_playbook``, as they follow ``-e``. Variables
    that select hosts, such as ``lvs_directors_group``, are refused there instead of being ignored.
  - Role director - each director got another key of the peer link if ``ansible_host`` or the interpreter was made from ``inventory_hostname``.
  - Playbooks - an imported ``site``, ``upgrade`` or ``rollback`` contacts no host if ``--tags`` selects only other plays.
  - lvs-agent - ``check`` only warns of a certificate or key that the machine does not have. A reload still refuses it.
