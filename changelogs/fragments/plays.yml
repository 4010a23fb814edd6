---
minor_changes:
  - playbooks - ``lvs.cluster.check`` validates an inventory without contacting a host, and can write each director's files for a
    review.
  - playbooks - ``lvs.cluster.sandbox`` builds a copy of your cluster in namespaces, causes faults and reports what a client saw,
    alone or under Molecule.
  - playbooks - ``lvs_protect_services`` refuses a play that takes away a working VIP or service, unless
    ``lvs_accept_regressions`` names it. Without it the play warns.
  - playbooks - a master reverts a change at once if the requests of a backup or a probe host fail meanwhile.
  - playbooks - ``maintain`` and a change of engine send requests after each handover, also from probe hosts, and hand back if
    they fail.
  - playbooks - they print fewer tasks.
  - playbooks - a rejected change fails on the director that rejected it, with the cause printed once.
  - playbooks - a damaged file of revisions is kept as ``NAME.damaged``, with a warning.
  - playbooks - they warn of a key such as ``peer_link`` that stands beside ``lvs_cluster`` instead of in it.
  - roles - with ``redispatch`` in a virtual server, a client's repeated SYN leaves a dead server. ``director`` sets
    ``net.ipv4.vs.expire_nodest_conn`` for it where that harms no service.
  - roles - with ``lvs_container=true`` they converge in a container without systemd, ip_vs or privileges.
  - roles - they exempt the agent from needrestart, which would cause a failover.
  - roles - on Enterprise Linux they add ``/usr/sbin/lvs-agent``, which sudo finds.
  - verdict - ``probe`` in a virtual server names a real request. Plays read its whole response, which finds a frozen server, an
    error behind a healthy check, and a wrong MTU.
  - verdict - it counts handshakes apart from served requests.
  - verdict - it lists what a change has removed or replaced.
  - verdict - like ``lvs-agent doctor``, it warns of an engine that will not start at boot (``not-enabled``).
  - docs - the quick start, the demo and the main examples have short timers, an HTTP check and ``redispatch``. The defaults of
    these keywords are unchanged.
security_fixes:
  - playbooks - errors about YAML such as ``{auth_pass=X}`` showed the secret.
  - playbooks - ``-v`` printed fast hashes of the VRRP secrets and of each file, with which a reader could test guesses quickly.
    They are now made with PBKDF2.
bugfixes:
  - Molecule - in the scenario ``default``, ``destroy`` and ``test`` could kill unrelated containers as root, and ``converge``
    could enter an unrelated process's namespaces, if the scenario's hosts had ended after an hour or at a reboot.
  - playbooks - a step on another host reached the wrong one, or could not log in, if ``ansible_host`` or another connection
    variable was made from ``inventory_hostname``. This affected handovers, drills and the key of the peer link.
  - playbooks - a file in the working directory, such as ``turn.yml`` or ``judge.yml``, ran instead of the collection's task file
    of that name.
  - playbooks - ``maintain`` took ``maintain_tasks`` from ``$PWD``, which under ansible-runner is not the working directory. The
    reports of ``drill``, ``incident`` and ``segment`` went there too.
  - playbooks - the preview of ``adopt`` ignored the ``ansible.cfg`` of the working directory, and so its user, keys and collections.
  - drill - a game day failed if the collection's path had an apostrophe.
  - playbooks - the check, the real servers and the verdict follow ``vars`` of ``import_playbook``, as they follow ``-e``.
  - playbooks - an imported ``site``, ``upgrade`` or ``rollback`` contacts no host if ``--tags`` selects only other plays.
  - playbooks - they fail if the inventory is missing or has no host, and ``verify`` also if it selects no director.
  - playbooks - an interrupted play's change is not confirmed if clients fail under it.
  - playbooks - a change of engine that adds or removes ``peer_link`` hands the VIPs over.
  - playbooks - a change of engine together with a joint change warns of the interruption, and ``lvs_protect_services`` refuses
    it.
  - playbooks - a revert returns to the file that the engine had loaded, not to an edit without a reload. The edit is kept as a
    revision.
  - playbooks - a change of only ``lvs_open_ports`` or ``lvs_fwmarks`` made no revision, so ``rollback`` undid the change before it.
  - playbooks - the replacement of a TCP service by a UDP service on its port is rejected.
  - playbooks - one play can upgrade the agent and use a keyword of the new version.
  - playbooks - the guard took a proxy for ARP for a second holder of a VIP.
  - playbooks - a failed play reported a director without a service manager as lost.
  - playbooks - an unreachable server of a ``dns_pool`` stops only plays that change a pool.
  - real_server_state - with keepalived, ``drained`` warns of what ends the drain.
  - roles - variables in a play's ``vars``, in ``vars_files`` and in role parameters count everywhere. A vault there was
    undefined, ``lvs_open_ports`` was ignored, and ``lvs_directors_group`` gave each director another key of the peer link.
  - roles - a key without a value has the effect of a missing one. An empty ``global_defs`` dropped ``peer_link`` and
    ``announce``, and an empty ``checks`` the checks of a server.
  - >-
    roles - ``name: false`` is accepted in a real server that is given by its address.
  - roles - the exit statuses of keepalived 2.1.5 are read correctly.
  - roles - the dumps that keepalived 2.1.5 and 2.2.4 write during a start are read correctly.
  - roles - replaced files keep their SELinux labels.
  - roles - the file that holds a backup in a joint change has an SELinux label for keepalived.
  - verdict - a TCP check hid a missing UDP listener.
  - verdict - it said "serves" of a cluster without a service, a verified port or a tracked object.
