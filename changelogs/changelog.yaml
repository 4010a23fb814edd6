ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
      - A director with virtual servers and without ip_vs yields to one that can forward.
        ``@lvs_agent ipvs_optional`` keeps its priority.
      - A master repeats its gratuitous ARP every 5 seconds. ``garp_master_refresh
        0`` turns that off.
      - Copy ``extensions/monitoring/lvs-agent.rules.yml`` again; it has new and corrected
        alerts.
      - 'The role ``director`` sizes the IPVS connection table by the host''s memory.
        That takes effect at the next boot; until then the play and ``lvs-agent doctor``
        warn with ``reboot-needed``. ``director_conn_tab_bits: 0`` turns it off.'
      - Where the agent is the engine, ``keepalived.service`` is an alias of it. Change
        the engine with ``lvs.cluster.upgrade``, not by starting that unit.
      - Whoever reaches the metrics listener can read the status page too. ``@lvs_agent
        status_page off`` turns that off.
      - With ``enable_script_security``, a script needs a user (its own, ``script_user``,
        or the account ``keepalived_script``), as in keepalived.
      - '``lvs-agent check`` exits with 2 for whatever a reload refuses. ``--as-start``
        gives the verdict of a start.'
      - '``lvs-agent dump --mask --format conf`` of earlier commits hid no secrets.
        Change the passwords and keys in any such output that you have shared.'
      - '``site`` and ``upgrade`` stop if a host lacks an interface, a source address
        or ip_vs, or if another host has a new virtual address. ``lvs_ignore_findings``
        overrides that.'
      known_issues:
      - It is tested on Debian 12 and 13 only (``docs/platforms.md``).
      - The agent needs more memory and processor time than keepalived (``docs/benchmarks.md``).
      major_changes:
      - A play checks all hosts before it changes one, reverts a change that makes
        service worse, and ends with a verdict. ``lvs.cluster.verify`` gives the verdict
        alone.
      - An instance can track a check, a systemd unit or a quorum without a script.
        Weights can follow the real servers' load.
      - Checked backup servers (``backup_real_server``) take over when too many real
        servers fail, before the sorry server.
      - HTTP checks can send a method, headers, a login, a body and the PROXY header,
        also over HTTP/2. There are ``GRPC_CHECK`` and ``rise``. Equal checks of several
        services run once.
      - Linked directors keep connections when one returns, and can serve one address
        together. Any number can serve behind BGP routers.
      - The metrics listener serves a status page, ``/status.json`` and ``/master/NAME``.
        ``metrics_allow`` limits it to networks.
      - The playbooks ``adopt``, ``upgrade``, ``rollback``, ``drain``, ``drill``,
        ``segment`` and ``incident`` operate a cluster.
      - The roles ``director`` and ``real_server`` set up NAT, DR and TUN for IPv4
        and IPv6, with their firewall rules, and remove them again.
      - '``lvs-agent convert`` reads the files of ldirectord, heartbeat, piranha and
        ipvsadm, and turns keepalived.conf into the description.'
      - '``lvs-agent weight`` and the playbook ``weight`` set the weight of a real
        server at run time, until it is reset.'
      - '``lvs-agent`` reads keepalived.conf, speaks VRRP 2 and 3 and BFD, runs keepalived''s
        checks and those of ldirectord, and reports by Prometheus, SNMP, D-Bus and
        keepalived''s dumps. It is also a Python package.'
      - '``snat`` serves from real servers that need no change (one-arm NAT), and
        ``ports`` takes a list or range of ports. The role writes their nftables rules,
        for both engines.'
      release_summary: The first release. One description and one playbook give a
        Linux Virtual Server cluster or a floating address, run by ``lvs-agent`` or
        by keepalived. The breaking changes concern only those who used an earlier
        commit.
    fragments:
    - first-release.yml
    modules:
    - description: Install lvs\-agent on a director, or remove it (role step)
      name: agent_package
      namespace: ''
    - description: Show which hosts answer for the virtual addresses, and which VRRP
        packets arrive
      name: arp_probe
      namespace: ''
    - description: Write the inventory of an LVS cluster that was set up with other
        tools (playbook step)
      name: cluster_adopt
      namespace: ''
    - description: Check the configurations of all directors before any host changes
        (playbook step)
      name: cluster_check
      namespace: ''
    - description: Find faults in the network of a cluster, from what its hosts see
        (playbook step)
      name: cluster_findings
      namespace: ''
    - description: Read the role of a host in an LVS cluster that was set up with
        other tools (playbook step)
      name: cluster_host_info
      namespace: ''
    - description: Examine a director or a real server for the preflight and the verdict
        (playbook step)
      name: cluster_probe
      namespace: ''
    - description: Judge whether clusters serve, and whether a play may change them
        (playbook step)
      name: cluster_verdict
      namespace: ''
    - description: Let BIRD announce the virtual addresses of an LVS director to its
        routers (role step)
      name: director_announce
      namespace: ''
    - description: Change a director, and revert the change if service gets worse
        (role step)
      name: director_commit
      namespace: ''
    - description: Run either lvs\-agent or keepalived on a director (role step)
      name: director_engine
      namespace: ''
    - description: Prepare the firewall of an LVS director (role step)
      name: director_firewall
      namespace: ''
    - description: Show the state of a director
      name: director_info
      namespace: ''
    - description: Set the kernel modules and sysctls of an LVS director, or restore
        them (role step)
      name: director_kernel
      namespace: ''
    - description: Check with one task whether a director needs changes (role step)
      name: director_look
      namespace: ''
    - description: Install check and notify scripts on a director (role step)
      name: director_scripts
      namespace: ''
    - description: Cause a failure on a host for a drill, and repair it after a set
        time (role step)
      name: drill_fault
      namespace: ''
    - description: Check the plan of a game day, which is a list of drills (role step)
      name: drill_plan
      namespace: ''
    - description: Add a drill to the report of a game day (role step)
      name: drill_plan_report
      namespace: ''
    - description: Send requests to a virtual address as a client, and record the
        answers (role step)
      name: drill_probe
      namespace: ''
    - description: Make a report from the log of a drill (role step)
      name: drill_report
      namespace: ''
    - description: Read what a director logged during an incident (playbook step)
      name: incident_log
      namespace: ''
    - description: Make one page of what all directors logged during an incident (playbook
        step)
      name: incident_report
      namespace: ''
    - description: Read the kernel's IPVS table and its sysctls
      name: ipvs_info
      namespace: ''
    - description: Check a director's keepalived.conf and write it
      name: keepalived_config
      namespace: ''
    - description: Read a director's keepalived.conf as data, with its mistakes
      name: keepalived_config_info
      namespace: ''
    - description: Prepare a host as a real server of an LVS cluster, or restore it
      name: real_server
      namespace: ''
    - description: Examine a host that is no director (playbook step)
      name: real_server_probe
      namespace: ''
    - description: Drain a real server of a director, or return it to service
      name: real_server_state
      namespace: ''
    - description: Set the weight of a real server of a director at run time
      name: real_server_weight
      namespace: ''
    - description: Capture what directors say to each other and who answers for the
        virtual addresses (playbook step)
      name: segment_capture
      namespace: ''
    objects:
      role:
      - description: A director of an LVS cluster
        name: director
        namespace: null
      - description: A failover drill with a measured blackout
        name: drill
        namespace: null
      - description: A real server of an LVS cluster
        name: real_server
        namespace: null
    plugins:
      filter:
      - description: Decide the next step of a change of directors
        name: change_plan
        namespace: null
    release_date: '2026-12-29'
