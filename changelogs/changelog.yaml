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
  1.1.0:
    changes:
      breaking_changes:
      - A failed request to a VIP is an error of the verdict. If a filter outside
        the hosts stops requests from the backup director, name a client in ``lvs_probe_hosts``,
        or set ``lvs_probe=false``.
      - A play refuses a change that would send clients to a real server that it cannot
        prepare, and ``real_server_state=absent`` for a server that a director may
        still use. The role ``director`` alone refuses a change that all directors
        must make together. ``director_force=true`` overrides all three. Two clusters
        with the same VIP or VRID on one network are refused too, and ``rollback``
        needs ``lvs_clusters`` or ``--limit`` if several clusters have an earlier
        revision.
      - HTTP checks frame responses by RFC 9112. ``regex`` searches the decoded body
        and nothing beyond ``Content-Length``, and a truncated body fails ``regex_no_match``.
        Digests are unchanged. ``lvs-agent check`` and a reload refuse certificates
        and keys that a check cannot load.
      - Install the alert rules of ``extensions/monitoring/lvs-agent.rules.yml`` again,
        because those of 1.0 would fire during maintenance. A server that is down,
        failing, drained or not checked yet is now a warning, and a withdrawn VIP
        is critical, in the status, the metrics and the exit status of ``lvs-agent
        doctor``.
      - 'Review scripts that match the wording of messages. For example, the verdict
        prints ``master: d1`` for ``held by d1`` and ``data path`` for ``clients''
        path``, and the log has ``total weight 2, required 1`` for a quorum''s ``2
        of 1``. Modules name the IPv6 service of a firewall mark ``FWM 5 IPv6``. Codes,
        JSON keys, metrics and journal fields are unchanged.'
      - Set ``peer_compare off`` if directors have a peer link and only the master
        can reach the real servers.
      - 'The next play reloads the agent''s file once, to name the real servers after
        their inventory hosts. ``name: false`` in a real server prevents that.'
      - 'These keywords were ignored and now take effect: ``lvs_sync_daemon_interface``,
        ``nftables_ipvs`` with its priority and first mark, ``include_check``, ``process_names``,
        ``disable_local_igmp``, ``config_save_dir``, ``vrrp_rx_bufs_policy`` and ``vrrp_rx_bufs_multiplier``.'
      - With a peer link, ``lvs-agent drain``, ``undrain`` and ``weight`` on one director
        apply to all. Without one, the playbooks ``site``, ``drain`` and ``weight``
        copy them to the others. Drains that were made with 1.0 stay on their director.
      - '``lvs-agent standby`` survives a reboot. It fails if only a director that
        is in standby or cannot serve could take over.'
      bugfixes:
      - agent - a starting agent no longer removes the IPVS services of another, and
        is not refused for a pid file with the same base name.
      - agent - a stop of the service leaves the VIPs in place if the agent was started
        with ``-V``, and the IPVS timeouts and announced routes with ``-I``.
      - agent - after a crash, the service removes the VIPs also with ``-i``, ``-s``
        or ``net_namespace``.
      - agent - commands and IPVS work on 32-bit systems with a 64-bit ``time_t``,
        and advertised routes are read correctly on big-endian systems.
      - agent - the status page and mail alerts go on working when an upgrade replaces
        Python. The status reports ``python-replaced``.
      - agent - without ``-n`` the command returns only when the pid file exists,
        and dumps cause ``IN_CLOSE_WRITE`` under their own name.
      - bgp - a stop and ``withdraw --wait`` no longer take live traffic for idle.
      - bgp - the metric ``lvs_agent_announced`` is 0, and the verdict does not count
        the director, while its routes reach no router.
      - bgp - with iBGP, a VIP that is advertised as a last resort gets a lower local
        preference, because routers dropped its longer AS path. BIRD accepts the file
        for an iBGP router with ``bfd``.
      - checks - HTTP checks skip interim responses, and accept a complete response
        even if the server resets the connection or leaves it open. HTTP/2 and gRPC
        checks accept spaces around the value of a header, and name a malformed header.
      - checks - ``FTP_CHECK`` handles preliminary replies and numbers inside a banner,
        ``IMAP_CHECK`` handles PREAUTH, and ``SIP_CHECK`` handles keep-alives and
        provisional responses with a body. The size limits of responses hold however
        the bytes arrive.
      - checks - a server behind a blackhole or prohibit route is down. ``UDP_CHECK``
        with a short ``connect_timeout`` detects a host that is off.
      - checks - after a start with a certificate or key that cannot be loaded, healthy
        servers stay in, and the status reports ``checks-not-made``.
      - checks - the TLS server name no longer has the port or the final dot of ``virtualhost``.
      - command line - ``convert`` reads files of ldirectord and piranha with CRLF
        or trailing spaces, and no longer takes files of other programs for ``haresources``.
        It converts ``maintenancedir``, and keeps ``state MASTER`` where that disables
        ``nopreempt``.
      - command line - a command behind its options, as in ``lvs-agent -f FILE check``,
        is refused with a hint. It started an agent.
      - command line - a misspelt prefix such as ``@lvs-agent`` gets a warning. Its
        line was skipped silently.
      - command line - without a file, ``doctor`` and ``segment`` read the running
        agent's file with its ``--config-id``, which the status reports as ``config.config_id``.
      - load agent - a carriage return or another control character in its ``run``
        stays text, and its command prints numbers with a decimal point in every locale.
      - monitoring - a tracked check that cannot be made, and forwarding that is off
        on the interface of NAT servers, are reported. A drained server is shown with
        the weight that it has in the kernel.
      - monitoring - the HTTP listener retries until it can listen, and is the problem
        ``monitoring-down`` meanwhile. It accepts OPTIONS, which is HAProxy's default
        probe, and absolute request targets.
      - notify - a FIFO script that dies is restarted and reported. A reload terminates
        one that was replaced, edited or removed.
      - notify - a script that has hung for a minute no longer delays ``notify_master``
        by 30 seconds, and a slow ``notify_master`` is not terminated because the
        ``notify`` of the same event waits.
      - notify - an instance that a reload removes while it is in FAULT is not notified
        of FAULT again, and a sync group whose state a reload changes is notified
        once.
      - notify - the scripts of a virtual or real server run in the order of its events,
        also across a reload that changes its name or port. ``quorum_down`` of a removed
        service runs before ``quorum_up`` of a new one.
      - peer link - a failback waits for the master's connections also when the link
        pauses, and works with a ``maxlen`` below 1400.
      - peer link - a planned handover no longer loses quiet connections that are
        very new, that reuse a client's port, or that are older than the TCP timeout
        of IPVS.
      - peer link - the master no longer asks a director that is starting for its
        connections. That could send a large table back while it was being received,
        and prolong the failback by minutes.
      - playbooks - a configuration that uses facts works with ansible-core 2.16 and
        2.18, and while a director is unreachable.
      - playbooks - a host whose tasks fail is skipped like an unreachable one, and
        no longer ends the play for all. A broken director does not stop ``drain``
        and ``weight`` on the others.
      - playbooks - a new version of the agent is no longer reverted on a busy director
        while its restart makes progress.
      - playbooks - a running director is no longer taken for a new host if its ``keepalived.conf``
        is missing, or if it cannot apply a setting such as the owner of a script.
        A change of the VRID could then cause a split brain.
      - playbooks - a warning of sudo or the output of a login no longer makes a change
        fail and revert, and is not taken for a host's time in incident reports.
      - playbooks - a wrong health check with retries or a long ``delay_loop`` is
        reverted on the first director, with either engine, and the error has the
        check's result.
      - playbooks - real servers keep their old settings while a director that the
        inventory lacks is master.
      - playbooks - the IPv4 and the IPv6 service of one firewall mark are told apart,
        and the IPv6 one can be drained under keepalived.
      - playbooks - the preflight reports ``mark-in-use`` if Podman, CNI's portmap,
        kube-proxy or another program reacts to a bit in the mark of a service with
        ``ports``.
      - real servers - ``floor`` no longer hides failed servers from ``quorum_of``.
        A director whose quorum holds only because of ``floor`` yields to any other,
        and serves if none is better.
      - real servers - ``quorum_of`` with ``ha_suspend`` no longer keeps a director
        in FAULT after its servers have recovered.
      - real servers - a drain no longer fails ``data_path`` checks, and cuts no connection
        when it makes the backup servers take over.
      - real servers - one that changes from NAT or TUN to DR under traffic no longer
        loses its new clients. The director gets a host route to it, with protocol
        number 77.
      - real servers - with ``mh-fallback``, a director that starts while a server
        is drained or down hashes like the other directors.
      - reload - a real server, or a tracked script, check, process or BFD session,
        that is down stays down after an edit, a restart or the crash of a process.
        Dynamic weights, slow starts and ``preempt_delay`` continue, and notify scripts
        do not run again.
      - reload - a sync group that is formed of a master and a backup no longer stays
        split between two directors, and one that changes during a failback leaves
        no instance at priority 1.
      - reload - a time in ``reload_time_file`` is no longer lost or late when it
        is less than a second ahead, when the next one is written within the same
        second, or when the keyword is removed and added again.
      - reload - missing addresses, routes and rules with ``no_track`` are set. ``init_file``
        creates a missing file, also for a ``FILE_CHECK``, as in keepalived.
      - roles - ``director`` sets ``net.ipv4.vs.expire_quiescent_template`` for backup
        servers with persistence and ``inhibit_on_failure``, so that clients leave
        a failed server. ``lvs-agent check`` and ``status`` warn where it is missing.
      - roles - a director that begins to forward IPv6 keeps the routes that it has
        learned from router advertisements.
      - roles - programs run in the C locale, so an active ufw is detected in every
        language.
      - roles - they work with Mitogen, use an installed voluptuous, and no longer
        give their own copy of it to other collections.
      - tracking - ``track_process`` does not count zombies, and does not fail over
        when a process is replaced without a gap. ``full_command`` and ``param_match
        initial`` without parameters match a process that has arguments.
      - tracking - a script that hangs runs at every interval, so it is noticed as
        early as by keepalived.
      - verdict - it finds DR and TUN servers whose gateway is a director that drops
        their responses (``no-way-back``), and NAT responses that Docker's ``FORWARD``
        policy drops.
      - verdict - it no longer says that a cluster serves while a dead or unprepared
        server gets clients, or an unknown host is master of a VIP. It names a drained
        server, a director's missing file, and why a server of a group gets no clients.
      - vrrp - ``kernel_rx_buf_size`` only enlarges the receive buffer, because a
        small one loses adverts on a busy segment.
      - vrrp - ``use_vmac`` works on an interface that is itself a macvlan, as in
        containers.
      - vrrp - a master repeats its gratuitous ARP only while no other host has the
        VIP, so a master that is cut off does not take the clients back.
      - vrrp - adverts are never sent from the VIP of another instance, which caused
        a lasting split brain with unicast. Renumbering the host no longer causes
        a FAULT.
      known_issues:
      - A failback with 100,000 connections on Linux 6.1 takes minutes in a slow virtual
        machine. The other director serves meanwhile (``docs/benchmarks.md``).
      - Directors record which real servers are prepared only when they change themselves.
        If a server that has joined a ``dns_pool`` since then is unreachable, a play
        refuses to change the directors until it is back or out of the inventory.
      - In one of four tests, on an overloaded machine, replacing keepalived by the
        Debian packages interrupted the service for 17.6 seconds. The cause is not
        known.
      major_changes:
      - A play tests the service as a client does. A backup director, or the hosts
        in ``lvs_probe_hosts``, send requests to each VIP. If a service that worked
        fails after a change, or is replaced by one that fails, the whole cluster
        is reverted.
      - Clusters in one inventory are independent. An error or a rejected change in
        one does not stop the others, and ``lvs_clusters`` selects some. In each,
        ``site``, ``upgrade`` and ``rollback`` revert all directors if one rejects
        the change.
      - Debian packages (``make deb``) install the agent without Ansible, also in
        place of keepalived. Their upgrades cause no failover, and the roles take
        over a packaged agent. There is also a Containerfile with a Compose example.
      - Directors with a peer link compare their health checks and IP forwarding.
        A master that cannot serve a service hands over to a director that can, and
        a worse one does not preempt.
      - Floating IPs work in clouds. A new master runs the commands ``acquire`` and
        ``verify`` of its VRRP instance, repeats them, and yields if they keep failing.
      - 'One line, ``peer_link: true``, links the directors and synchronises their
        connections. The role creates and distributes the key.'
      - Real servers can come from A, AAAA or SRV records (``dns_pool``). New ones
        get clients after their first passed check, removed ones are drained, and
        a failed lookup changes nothing.
      - The playbook ``maintain`` patches and reboots the directors one at a time.
        With a peer link, open connections continue.
      minor_changes:
      - agent - ``floor`` accepts a percentage, such as ``floor 50%``.
      - agent - called as ``keepalived``, by a link or as ``lvs-agent keepalived``,
        its processes have that name, its log also has keepalived's lines such as
        ``Entering MASTER STATE``, and SIGHUP skips the errors that a start skips.
      - agent - each of several agents on a host has its own directories. Commands
        reach the agent of their network namespace, or the one that ``--agent`` names.
        The stored state of a single agent stays where it is.
      - agent - it needs about an eighth less memory, and half the system calls when
        idle. Reloads of a large configuration are faster.
      - command line - ``check``, ``dump`` and ``simulate`` read ``lvs_cluster`` from
        a YAML file if it needs no inventory and PyYAML is installed. ``check`` notes
        health checks that run at the default ``delay_loop`` of 60 seconds.
      - command line - ``drain`` and ``weight`` take a server as ``status`` prints
        it, and ``ipvs`` takes ipvsadm's options, such as ``-Ln``.
      - command line - ``status --check`` is a Nagios plugin, ``explain`` knows every
        problem code, and ``unit`` prints a systemd unit for an installation by pip.
      - command line - the help is grouped by task, and a mistyped command or option
        gets a suggestion. Durations take units (``--for 30m``). ``--json`` works
        wherever there is JSON. ``FILE`` defaults to the running agent's file.
      - floating IP - the manual has a recipe for Patroni. ``standby_status`` in a
        ``vrrp_track_check`` keeps replicas from raising an alert.
      - floating IP - with ``reset_connections``, clients that wait on the VIP get
        a TCP reset when it moves.
      - maintenance - ``lvs-agent standby`` takes ``--for forever`` (``seconds_left``
        in the status is then null), and covers instances that are added later. It
        shows as the warning ``in-standby``, with the alert ``LvsStandbyForgotten``.
      - maintenance - with a peer link, a standby begins when the other directors
        have fetched the connections. After it, the director takes over only when
        it has its checks' results and the connections. A master in standby also yields
        to a director with ``nopreempt``.
      - manual - it is shorter, uses the common terms, and has new pages on concepts,
        on choosing a method, and on all variables.
      - modules - the option ``only`` of ``real_server`` limits a change to some clusters.
      - modules - those that only read end in ``_info``. ``director_look`` is ``director_drift_info``,
        ``cluster_probe`` is ``cluster_health_info``, ``real_server_probe`` is ``real_server_health_info``,
        and ``incident_log`` is ``incident_log_info``. The old names keep working.
      - monitoring - real servers and services have names (``snmp_name``, in YAML
        also ``name``) in the status, its page, logs, the verdict, incident reports,
        the dashboard and two info metrics. ``drain``, ``undrain``, ``weight`` and
        ``simulate`` accept them.
      - monitoring - the status has each server's time in its state, transitions,
        last failure and progress towards ``rise``, and each service's method and
        scheduler.
      - monitoring - the status, its page, the metrics and ``doctor`` have one list
        of problems. New ones include ``server-flapping``, ``checks-failing``, ``notify-script-failed``,
        ``vrrp-foreign-master`` and a dead routing daemon.
      - peer link - the file of a ``peer_key`` is read again while another director
        does not respond.
      - playbooks - ``lvs_accept_regressions`` names services and real servers that
        a change may take out of service.
      - playbooks - a change is also reverted if the kernel refuses a service, address
        or route after it, or checks cannot be made.
      - playbooks - replacing a file that was edited on a director causes a warning
        that shows the edited values.
      - playbooks - they print less. A rejected change or a failed verdict appears
        once, with its cause in the first line, and ``--diff`` only names generated
        scripts and units.
      - verdict - it warns of a UDP server that may reply from the wrong address (``udp-wildcard``),
        of checks that have not run yet (``checks-pending``), and of a director that
        lacks a drain or a weight (``overrides-differ``). ``lvs-agent doctor`` warns
        of a service on an address that no instance has (``no-holder``).
      release_summary: Plays now send real requests to each VIP, and revert a change
        that makes them fail. Directors with a peer link share drains, and move a
        VIP to the one that can serve it. New are rolling reboots, real servers from
        DNS, floating IPs in clouds, and Debian packages. To upgrade from 1.0, read
        the upgrade notes, install the collection, and run ``lvs.cluster.upgrade``.
      security_fixes:
      - The password of a health check is masked in the log and the status if the
        server echoes it.
    fragments:
    - bugfixes.yml
    - known-issues.yml
    - major-changes.yml
    - minor-changes.yml
    - release-summary.yml
    - stop-hook.yml
    - upgrade-notes.yml
    modules:
    - description: (Playbook step) Send a client's requests to VIPs
      name: client_probe_info
      namespace: ''
    - description: Read the drains and run\-time weights of a director, or give it
        those of the others
      name: director_ledger
      namespace: ''
    - description: (Role step) Create, read or store the key of the peer link
      name: director_peer_key
      namespace: ''
    - description: Put a director into standby for maintenance, or return it to service
      name: director_standby
      namespace: ''
    plugins:
      filter:
      - description: List the hosts of a play of a change (playbook step)
        name: change_hosts
        namespace: null
      - description: Reduce the result of a task to what the planner of a change needs
          (playbook step)
        name: change_outcomes
        namespace: null
      - description: Decide where a director gets the key of the peer link (role step)
        name: peer_key_plan
        namespace: null
      - description: Describe the clusters as their directors run them (playbook step)
        name: running_clusters
        namespace: null
    release_date: '2026-12-31'
  1.2.0:
    changes:
      breaking_changes:
      - Molecule - if you have copied the scenario ``default``, copy ``hosts.sh``
        again and run ``molecule destroy``. The old script can kill unrelated containers.
      - agent - ``doctor`` exits with 0 during a drain or a standby, and prints a
        note.
      - agent - a backup that is also a DR or TUN server sets ``net.ipv4.vs.backup_only``.
        Before you return to keepalived or an earlier agent there, stop the agent
        without ``-I``.
      - agent - called as ``keepalived``, ``--config-test`` exits with 5 if the host
        lacks an interface of the file.
      - agent - with ``vrrp_strict``, ``status --check`` and ``doctor`` report ``vip-dropped``,
        because it drops all packets to a VIP. If the VIP is only a gateway, write
        ``no_accept``.
      - clouds - the recipe for AWS could find the same address in another VPC. Update
        your copy.
      - clouds - the recipe for Google Cloud could delete a working route. Update
        your copy.
      - dns_pool - a server is removed only after responses have lacked it for ``hold_time``,
        by default a minute, so that partial responses drain no healthy server. ``hold_time
        0`` removes it at once, as before.
      - drain - ``drain``, ``undrain`` and ``weight`` exit with 1 on a backup whose
        peer link does not reach the master, because they have no effect on clients
        there. Check the scripts that call them.
      - drain - before a rollback to 1.1, end any drain that ``status`` reports as
        ``drain-deferred``. That version would take the last server.
      - peer link - a VIP no longer moves for a failed service while another of its
        services has servers that no backup checks, because the move could lose that
        service. Add a check to get the move back.
      - peer link - after a crash of the master, the connections of its last two seconds
        get their reset after about 7 s instead of 1, because the backup cannot tell
        a crash from a pause.
      - peer link - install ``nft`` on the directors, which now keep the table ``lvs_agent_partition``.
        With iptables alone, only about 100 client addresses are protected in a pause
        of the master.
      - peer link - real servers get requests from the directors to the VIP. Where
        you have set ``lvs_probe`` to false, also set ``peer_probe off``. On NAT directors
        that probe, the role sets ``net.ipv4.conf.all.arp_announce=2``.
      - playbooks - a file is refused if the host's keepalived would skip a protection
        such as ``auth_hmac``, an advert setting or an inner block. Upgrade keepalived,
        or remove the keyword.
      - playbooks - every cluster gets a new revision id once. For an unchanged cluster
        with keepalived, ``rollback`` does not count that as a change. Leave ``lvs_open_ports``
        and ``lvs_fwmarks`` as they are in that play, because the old id does not
        cover them.
      - playbooks - variables that select hosts, such as ``lvs_directors_group``,
        are refused in ``vars`` of ``import_playbook``, where they were ignored. Move
        them to the inventory.
      bugfixes:
      - Molecule - in the scenario ``default``, ``destroy`` and ``test`` could kill
        unrelated containers as root, and ``converge`` could enter an unrelated process's
        namespaces, if the scenario's hosts had ended after an hour or at a reboot.
      - agent - ``-V`` and ``-I`` also hold when the agent is killed.
      - agent - ``check`` only warns of a certificate or key that the machine does
        not have. A reload still refuses it.
      - agent - ``reload`` and ``restart`` are refused while the agent stops. They
        could leave it master without an IPVS table.
      - agent - ``restart`` lost a standby or its end, if the command came at the
        same time or the disk was read-only.
      - agent - ``status`` forgot a refused service for up to 10 seconds whenever
        another service changed.
      - agent - a master that loses ip_vs yields within 12 s instead of 20.
      - agent - a prefix length after a single address, such as a ``unicast_peer``,
        is accepted.
      - agent - announcements and host routes that a network manager deletes return
        at once, not after up to 10 seconds.
      - agent - the log of ``standby --for forever`` said "for inf s".
      - agent - unicast adverts of a peer to the wrong address, as with IPv6 without
        ``unicast_src_ip``, are reported as a problem.
      - agent - when hundreds of virtual routers became master at once, the first
        ones sent no further advert until the last one had its addresses.
      - agent - without ``verify``, a restart while ``acquire`` ran for a changed
        VIP or command lost its result. After a failure, the VIP was never acquired
        and ``status`` showed no problem.
      - dns_pool - a dead first name server, one without EDNS, or a truncated additional
        section kept servers out.
      - dns_pool - a draining server is checked, and a dead one loses its clients.
      - dns_pool - every lookup failed in the agent of ``make build/lvs-agent``, which
        lacked dnspython.
      - drain - ``undrain`` fails while a file in ``maintenance_dir`` drains the server.
      - drain - ``undrain`` returns the server however that is spelled.
      - drain - a drain that was given on a backup, or arrived after a partition,
        could take the master's last server. It is now refused, or deferred (``drain-deferred``).
      - drain - a failing server that ``floor`` or ``retry`` holds no longer counts
        as one that remains.
      - drain - a returning or reinstalled director could undo a later drain. The
        drain now holds, with the problem ``commands-conflict``.
      - drain - a step of the clock cut the connections of a draining server.
      - drain - drains outlast a change of engine.
      - drain - drains that version 1.0 stored are shared with the other directors.
      - drill - a game day failed if the collection's path had an apostrophe.
      - packages - ``dpkg -i`` of ``lvs-agent-keepalived`` keeps its unit on Debian
        13.
      - packages - a purge of ``lvs-agent-keepalived`` leaves no link behind.
      - peer link - ``standby`` is refused if the other director has lost its ping
        nodes.
      - peer link - ``takeover``, its end, and a handover for a failed service reset
        the youngest connections.
      - peer link - a director in standby replaces a master that has lost all its
        servers.
      - peer link - a master yielded to a director whose kernel had refused a service,
        or lost the rules of ``snat`` or ``ports``.
      - peer link - a returning director delayed a failover by up to a minute.
      - peer link - a returning director preempted an equal priority.
      - peer link - the VIP moved when the backup was the first to look up the new
        server of a failed ``dns_pool``.
      - peer link - the comparison moved a NAT service without its gateway, or with
        those of other sync groups.
      - peer link - the comparison of directors in 1.1 could turn one failed service
        into a total, lasting outage. The VIP could go to a broken third director,
        stay on a master that served nothing, or move without end. It now goes only
        to a director that has proved itself, and the file decides again when that
        director is no longer better or the link is lost.
      - peer link - the comparison overruled tracked weights and ``quorum_of``.
      - peer link - the end of a ``takeover`` gave the VIP to a director that could
        not serve.
      - peer link - the priorities decide when all directors start at the same time.
      - playbooks - ``maintain`` took ``maintain_tasks`` from ``$PWD``, which under
        ansible-runner is not the working directory. The reports of ``drill``, ``incident``
        and ``segment`` went there too.
      - playbooks - a change of engine that adds or removes ``peer_link`` hands the
        VIPs over.
      - playbooks - a change of engine together with a joint change warns of the interruption,
        and ``lvs_protect_services`` refuses it.
      - playbooks - a change of only ``lvs_open_ports`` or ``lvs_fwmarks`` made no
        revision, so ``rollback`` undid the change before it.
      - playbooks - a failed play reported a director without a service manager as
        lost.
      - playbooks - a file in the working directory, such as ``turn.yml`` or ``judge.yml``,
        ran instead of the collection's task file of that name.
      - playbooks - a revert returns to the file that the engine had loaded, not to
        an edit without a reload. The edit is kept as a revision.
      - playbooks - a step on another host reached the wrong one, or could not log
        in, if ``ansible_host`` or another connection variable was made from ``inventory_hostname``.
        This affected handovers, drills and the key of the peer link.
      - playbooks - an imported ``site``, ``upgrade`` or ``rollback`` contacts no
        host if ``--tags`` selects only other plays.
      - playbooks - an interrupted play's change is not confirmed if clients fail
        under it.
      - playbooks - an unreachable server of a ``dns_pool`` stops only plays that
        change a pool.
      - playbooks - one play can upgrade the agent and use a keyword of the new version.
      - playbooks - the check, the real servers and the verdict follow ``vars`` of
        ``import_playbook``, as they follow ``-e``.
      - playbooks - the guard took a proxy for ARP for a second holder of a VIP.
      - playbooks - the preview of ``adopt`` ignored the ``ansible.cfg`` of the working
        directory, and so its user, keys and collections.
      - playbooks - the replacement of a TCP service by a UDP service on its port
        is rejected.
      - playbooks - they fail if the inventory is missing or has no host, and ``verify``
        also if it selects no director.
      - real_server_state - with keepalived, ``drained`` warns of what ends the drain.
      - 'roles - ``name: false`` is accepted in a real server that is given by its
        address.'
      - roles - a key without a value has the effect of a missing one. An empty ``global_defs``
        dropped ``peer_link`` and ``announce``, and an empty ``checks`` the checks
        of a server.
      - roles - replaced files keep their SELinux labels.
      - roles - the dumps that keepalived 2.1.5 and 2.2.4 write during a start are
        read correctly.
      - roles - the exit statuses of keepalived 2.1.5 are read correctly.
      - roles - the file that holds a backup in a joint change has an SELinux label
        for keepalived.
      - roles - variables in a play's ``vars``, in ``vars_files`` and in role parameters
        count everywhere. A vault there was undefined, ``lvs_open_ports`` was ignored,
        and ``lvs_directors_group`` gave each director another key of the peer link.
      - verdict - a TCP check hid a missing UDP listener.
      - verdict - it said "serves" of a cluster without a service, a verified port
        or a tracked object.
      known_issues:
      - agent - on a backup that is also a DR or TUN server, a stop with ``-I`` leaves
        ``net.ipv4.vs.backup_only`` on. A keepalived that starts afterwards forwards
        nothing until you set it to 0.
      - peer link - a master that is paused or cut off for more than 5 s loses the
        connections of its last two seconds, as a crashed one does.
      - peer link - a pause of the master for 4 s should lose no connection, but has
        done so in a test. The cause is not known.
      - peer link - if a director is master because it serves more, and stalls for
        longer than the failover time, the worse director has the VIP for about 5
        s.
      - peer link - if the firewalls of the real servers admit only clients, a service
        without traffic raises the critical problem ``not-served`` although it works.
        Admit the directors, or set ``peer_probe off``.
      - peer link - renaming a tracked object that fails on both directors returns
        a VIP to the director that serves less, until both files have the new name.
      - peer link - with NAT, a connection that is routed to a real server's own address
        and port can stall for up to 7 s when the backup stops.
      minor_changes:
      - agent - ``check`` and ``doctor`` report what plays know about one director,
        such as a local server without the VIP.
      - agent - ``check`` warns of a ``floor`` above the number of servers.
      - agent - ``doctor`` measures whether clients are served, by requests and the
        kernel's counters, and says what it has only inferred.
      - agent - ``doctor`` prints the file's warnings.
      - agent - ``status`` and the status page say why each instance is or is not
        master (keys ``why`` and ``priority_reasons``).
      - agent - ``yield_on_failure`` in a ``vrrp_script`` or ``vrrp_track_check``
        moves the VIP also with ``nopreempt``, and keeps it served if all directors
        fail.
      - agent - a damaged file of stored state is kept as ``NAME.damaged``, and reported
        as ``state-damaged``.
      - agent - directors that are also DR servers work without the roles. A backup
        no longer schedules the master's packets again.
      - agent - in a container, ``status`` warns of a macvlan that learns routes from
        IPv6 router advertisements.
      - agent - scripts get the ``HOME``, ``USER`` and ``LOGNAME`` of their user,
        unless the unit sets others.
      - agent - the log of a stop names the process that asked for it, and the scripts
        that run at that moment.
      - agent - the problem ``vrrp-adverts-dropped`` names the interface, ``rp_filter``
        or firewall that causes two masters.
      - docs - the quick start, the demo and the main examples have short timers,
        an HTTP check and ``redispatch``. The defaults of these keywords are unchanged.
      - peer link - ``lvs-agent check`` and the roles name the VIPs that linked directors
        cannot move safely (``not-compared``).
      - peer link - backups send requests through the master twice a minute. A lasting
        failure is the critical problem ``not-served`` and the alert ``LvsNotServed``,
        and moves no VIP.
      - peer link - connections survive a failover from a master that was only briefly
        paused, stalled or unheard.
      - peer link - it also works if only one director can connect to the other. Both
        report ``link-one-way``.
      - playbooks - ``lvs.cluster.check`` validates an inventory without contacting
        a host, and can write each director's files for a review.
      - playbooks - ``lvs.cluster.sandbox`` builds a copy of your cluster in namespaces,
        causes faults and reports what a client saw, alone or under Molecule.
      - playbooks - ``lvs_protect_services`` refuses a play that takes away a working
        VIP or service, unless ``lvs_accept_regressions`` names it. Without it the
        play warns.
      - playbooks - ``maintain`` and a change of engine send requests after each handover,
        also from probe hosts, and hand back if they fail.
      - playbooks - a damaged file of revisions is kept as ``NAME.damaged``, with
        a warning.
      - playbooks - a master reverts a change at once if the requests of a backup
        or a probe host fail meanwhile.
      - playbooks - a rejected change fails on the director that rejected it, with
        the cause printed once.
      - playbooks - they print fewer tasks.
      - playbooks - they warn of a key such as ``peer_link`` that stands beside ``lvs_cluster``
        instead of in it.
      - roles - on Enterprise Linux they add ``/usr/sbin/lvs-agent``, which sudo finds.
      - roles - they exempt the agent from needrestart, which would cause a failover.
      - roles - with ``lvs_container=true`` they converge in a container without systemd,
        ip_vs or privileges.
      - roles - with ``redispatch`` in a virtual server, a client's repeated SYN leaves
        a dead server. ``director`` sets ``net.ipv4.vs.expire_nodest_conn`` for it
        where that harms no service.
      - verdict - ``probe`` in a virtual server names a real request. Plays read its
        whole response, which finds a frozen server, an error behind a healthy check,
        and a wrong MTU.
      - verdict - it counts handshakes apart from served requests.
      - verdict - it lists what a change has removed or replaced.
      - verdict - like ``lvs-agent doctor``, it warns of an engine that will not start
        at boot (``not-enabled``).
      release_summary: 'Upgrade if you use the peer link: in 1.1, its comparison of
        directors could cause outages. Linked directors now keep connections through
        a brief pause of the master, and keep testing whether clients are served.
        Plays can refuse to remove a working service, and test a copy of your cluster.
        Read the upgrade notes first.'
      security_fixes:
      - playbooks - ``-v`` printed fast hashes of the VRRP secrets and of each file,
        with which a reader could test guesses quickly. They are now made with PBKDF2.
        The revision ids of earlier versions stay fast hashes, so change a secret
        if others can read the output of your plays.
      - playbooks - errors about YAML such as ``{auth_pass=X}`` showed the secret.
    fragments:
    - agent.yml
    - peer-link.yml
    - plays.yml
    - release.yml
    modules:
    - description: (Playbook step) Run a module of Ansible on a delegate
      name: delegated
      namespace: ''
    - description: Test a copy of the inventory's clusters on the controller
      name: sandbox
      namespace: ''
    plugins:
      connection:
      - description: Run tasks on a host of the sandbox (internal)
        name: sandbox
        namespace: null
      filter:
      - description: List the files that a host includes next in a change (playbook
          step)
        name: change_steps
        namespace: null
    release_date: '2027-01-02'
  1.3.0:
    changes:
      breaking_changes:
      - On a director with a UDP service that lacks ``ops``, the role sets ``net.ipv4.vs.expire_nodest_conn``.
        The setting applies to TCP too. Connections to a failed server are then reset
        instead of stalling, unless the service has ``inhibit_on_failure``.
      - The playbooks now read ``group_vars``, ``host_vars`` and ``files`` beside
        a playbook of yours that imports them. Version 1.2 ignored them, so preview
        the first run with ``--check --diff``.
      bugfixes:
      - A failover broke old connections with few packets, such as those of a database
        pool. Wherever there is a sync daemon, the role sets ``net.ipv4.vs.sync_threshold``
        and ``net.ipv4.vs.sync_refresh_period`` so that the backup keeps them.
      - A sysctl of several words in ``director_sysctls`` was reported as changed
        by every play.
      - An advert setting that the installed keepalived does not know, such as ``v3_checksum_as_v2``,
        gets a warning instead of a refusal.
      - Facts are gathered for every setting, also those of real servers, those behind
        ``default``, and when the fact cache has only other facts. The sandbox's hosts
        have the facts of the interfaces in ``lvs_sandbox_hosts``.
      - Settings in ``vars`` of an import take effect instead of stopping the play.
        A role warns of a variable that other directors cannot see, instead of failing.
      - The packet filter of linked directors delayed resets while the other director
        was stopped, and stalled connections that are only routed to a NAT server.
      - UDP clients that keep their port stayed with a removed server if only one
        was left, behind routers, with a firewall mark, and after a failover; and
        with a failed one under ``inhibit_on_failure``. The role sets ``net.ipv4.vs.expire_nodest_conn``
        for each such service.
      - With recent patch releases of Python, the sandbox failed with ``No usable
        temporary directory name found``.
      - agent - SNMP reports how many processes match a ``vrrp_track_process``. The
        number was always 0.
      - agent - ``all-servers-down`` is a warning while a service fails open to servers
        that can be reached.
      - agent - ``keepalived -t`` exits with 5 if a tracked script would be left out.
      - agent - ``not-served`` is no longer reported for a rate limit, for servers
        that reject the VIP as a site's name, or for a probe that has never passed
        while nothing else shows a fault.
      - agent - a director that is also a DR or TUN server no longer loses requests
        while it starts, or when a reload makes it a server.
      - agent - an allow-list on the servers of a persistent service is no longer
        taken for an outage while clients connect.
      - agent - an instance that leaves FAULT at its start gives the reason ``script
        NAME has its first result``, and no longer says that the script recovered.
      - agent - connections that end during a handover, or while a director is stopped,
        no longer count as established for 15 minutes, which misled ``wlc`` and ``lc``.
      - agent - on a backup that is also a DR or TUN server, a stop with ``-I`` turns
        ``net.ipv4.vs.backup_only`` off and leaves only the local server in those
        services, so that keepalived can follow.
      - agent - the peer link and SNMP no longer load ``ip_vs`` on a host that has
        only a floating IP.
      - agent - with ``active_active``, a planned stop of any director no longer resets
        its youngest connections.
      - check - ``script-without-shell`` also finds a pipe, a redirection or a separator
        without spaces around it.
      - check - ``weight 0 reverse``, and the derived priorities of three directors
        with a short ``advert_int``, no longer get a false warning.
      - dns_pool - by default, a server that DNS no longer lists is drained at once
        again, as in 1.1. ``hold_time`` applies by default only to a name whose responses
        have differed or have been partial.
      - drain - a director that has just started no longer gives clients to a drained
        server whose check happens to run before those of the others, unless the service
        has ``alpha``.
      - drain - a refusal says if another server only has to pass its health check
        first, as it has to after a start of the agent.
      - drill - a window may span midnight, and ``drill_window`` reads an hour of
        one digit correctly. A refusal names its own reason instead of all possible
        ones.
      - drill - responses are read as the verdict reads them. A page above 256 KiB
        or after ``103 Early Hints`` counts as served, a page that is cut off counts
        as lost, and the size of a chunk is no longer taken for the server's name.
      - incident - a capture that covers only a part of the silence before a takeover
        now counts as evidence if it contains the master's adverts.
      - keepalived got a wrong argument for a script in ``lvs_cluster`` if a hexadecimal
        digit followed a ``$``, a quote or a backslash, as in ``$1``. The next play
        rewrites such a line.
      - lvs-agent - ``drain``, ``undrain`` and ``weight`` exit with 0 on the master
        of the server's services, whatever other instances do.
      - maintain - a fault that the cluster had before no longer stops the maintenance.
      - 'playbooks - with ansible-core 2.21 and ``ansible_connection: local`` on one
        host, tasks that ask several hosts in turn ran on the controller for the hosts
        after it. These got the controller''s facts, for example.'
      - rollback - the command that a failed play advises is no longer refused by
        ``lvs_protect_services``.
      - segment - no longer advises deleting the VIP from a second master, finds one
        with another VRID, with ``use_vmac`` or with IPv6 behind a switch that loses
        multicast, and ignores proxy ARP.
      - site - a change is no longer reverted for a fault that it cannot have caused,
        such as the failure of another server.
      - site - a missing interface, address or unit with which the agent runs already
        is a warning, and no longer refuses the play.
      - site - a wrong forwarding method is reverted also in a service that was losing
        some requests before.
      known_issues:
      - A drain counts a server that a reload has just added as working, also before
        its first check. Wait for that check before you drain the last other server,
        or set ``alpha``.
      - A server that fails by coincidence during a change of the engine, a VIP or
        a route makes the play revert that change. Run the play again.
      - If a server allows each address only a few requests a second, a probe can
        make its health check fail, so that the server gets no clients for some seconds.
        Exempt the directors from such a limit.
      - If no probe of a service has ever passed and the service has few clients,
        ``lvs-agent status`` does not report that it is unreachable. Run ``lvs.cluster.verify``,
        which also examines the real servers.
      - If you add an allow-list to the servers of a service without traffic, the
        directors report the critical problem ``not-served`` until a client connects.
        Admit the directors too.
      - With NAT, or with a scheduler such as ``wlc``, a crash of the master can break
        the connections of its last seconds.
      - 'With the agent, the short form uses the scheduler ``mh``. A server that passes
        its checks but drops the packets for the VIP keeps its full share of new clients,
        whereas ``wlc`` gives it few. Linked directors report ``not-served``. Drain
        the server until it is repaired, or add ``TCP_CHECK: {data_path: true}`` to
        the service, which takes such a server out.'
      - Without the peer link, a split brain in which no adverts arrive is not reported
        for an instance with ``vmac_xmit_base``, with ``use_vmac`` and unicast, or
        with ``acquire``.
      major_changes:
      - 'If you copied an example of version 1.2, remove ``connect_timeout: 1`` from
        its ``HTTP_GET`` or its virtual server, and add ``TCP_CHECK: {connect_timeout:
        1}`` and, unless the engine is keepalived, ``fail_open: true``. With the short
        timeout, pages that take over a second put every server out of service. You
        can also move to the short form, which has all recommended settings.'
      - '``lvs_cluster`` has a short form. A ``vip`` and ``services`` of the types
        ``http``, ``https``, ``tcp``, ``udp``, ``dns``, ``postgresql`` and ``mysql``
        make a cluster with the recommended settings, and a ``vip`` with ``track``
        makes a floating IP. ``lvs.cluster.check`` writes the long form that it stands
        for.'
      minor_changes:
      - A DNS, NTP or RADIUS service with ``ops`` and NAT, whose responses reach no
        client, gets the warning ``ops-with-nat``.
      - Many messages of the agent, the playbooks and the configuration check, and
        some task names, are reworded in plain English. For example, "The change was
        taken back by the director itself" is now "The director reverted the change
        automatically". Codes, status keys, log fields and the lines that imitate
        keepalived are unchanged.
      - The command ``lvs-agent doctor`` counts the connections that clients still
        have open to a failed server.
      - The playbooks warn of a director outside the others' network, an address that
        is used twice, a script that is installed under another name, a misspelt variable,
        and ``group_vars`` that Ansible does not read. ``check`` refuses an invalid
        choice such as ``director_engine=keepalive``.
      - The preflight warns of a new ``virtual_router_id`` that another router on
        the network advertises.
      - The sandbox's verdict lists what it has assumed, repeats the warnings of ``check``,
        and says ``NOT PROVED`` for a made-up address, host, key or fact, and for
        a script that would not run. It fails if ``lvs_address`` puts the directors
        in different networks.
      - With ``fail_open`` in a virtual server, a service whose checks all fail goes
        on serving from all servers that can be reached.
      - With ``reset_connections`` in a virtual server, the clients of a failed server
        or a former primary get a reset at once.
      - With ``sloppy_tcp`` in a virtual server with ``mh`` or ``fo``, a crash of
        the master does not break the youngest connections by DR or TUN.
      - With ``standby_status`` or ``no_row_is_standby`` in a virtual server, a healthy
        replica raises no alarm.
      - '``docs/group_vars.schema.json`` lets an editor complete and validate ``lvs_cluster``
        and all other variables.'
      - '``lvs_cluster`` takes ``interface: auto``, ``ADDRESS/auto`` and ``weight:
        by_order``, and its errors name the file and the line.'
      - agent - a master reports a split brain (``two-masters``) with its likely cause
        and remedy, without the peer link or ``segment_watch``. For that it probes
        for one of its VIPs every 5 seconds.
      - check - the playbook and ``lvs-agent check`` advise against settings that
        lose clients in ordinary faults, such as a real server without a health check.
        The playbook also warns of a variable of the wrong type. Neither changes an
        exit status.
      - client probe - the master sends one request to each real server, so a broken
        one is found with any scheduler. Linked directors also report a server at
        which no client completes its handshake.
      - client probe - unequal weights and failures no longer add requests to a round,
        and port 22 gets only a SYN.
      - docs - the manual begins with a guide of ten pages, including a tutorial on
        virtual machines and a page on upgrades. Troubleshooting gives the repair
        for each symptom, and rules and exceptions have reference pages of their own.
      - doctor - a note names a UDP server behind NAT from which no reply has passed
        the director.
      - lvs_accept_regressions also takes ``vrrp_instance NAME``, ``vrrp_script NAME``
        and ``vrrp_track_check NAME``.
      - peer link - a director logs when another one has stopped or no longer responds.
        Only its return was logged.
      - site - the preflight warns of a new real server that would get clients while
        its application does not run.
      - site, upgrade - a director is examined and inspected in one ssh command instead
        of two.
      - site, upgrade, rollback - with ``--check``, the play ends with a summary of
        what would change on each host. An uninstall ends with a summary of what was
        removed.
      - site, upgrade, rollback, director - the steps are named tasks with conditions,
        in running order, and the same for any number of hosts. ``--list-tasks`` shows
        them, and Ansible prints those that it skips. The internal filter ``change_steps``
        is gone.
      - verdict - after ``DOES NOT SERVE`` it says how many services do serve. The
        new warning ``probe-inconclusive`` names failed requests that prove no outage.
      release_summary: A cluster now takes four lines, and gets the recommended settings
        for its kind of service. A split brain is reported by default, and a play
        no longer reverts a change for a fault that the change cannot have caused.
        If you copied the quick start of 1.2, change its health check as described
        below, because pages that take over a second make it remove every server.
    fragments:
    - closed-connections.yml
    - dns-hold-time.yml
    - drill-responses.yml
    - early-inspection.yml
    - inherited-resets.yml
    - local-delegate.yml
    - local-node.yml
    - manual.yml
    - messages.yml
    - mistakes.yml
    - one-judge.yml
    - protections.yml
    - readable-plays.yml
    - release-tests.yml
    - release.yml
    - services.yml
    - shared-stop.yml
    - short-form.yml
    - split-brain.yml
    - variables-and-sandbox.yml
    modules:
    - description: (Playbook step) Find the facts and the variables of an import that
        the clusters use
      name: cluster_variables_info
      namespace: ''
    release_date: '2027-01-04'
  1.4.0:
    changes:
      breaking_changes:
      - 'short form - TCP services of the types ``http``, ``https``, ``tcp`` and ``dns``
        use the scheduler ``wlc``, because with the hash ``mh`` a slow or hanging
        server kept its full share of clients. The next play makes the change and
        says so. It keeps open connections, except those that have been idle for over
        15 minutes. ``lvs_sched: mh``, an ``mh_`` keyword or ``sloppy_tcp: true``
        keeps the hash, and so do ``announce`` and ``peer_link: false``.'
      - short form - TCP services without the hash give the sync daemon ``maxlen 44``,
        so that a crash of the master breaks only its newest connection. The daemon
        then sends two multicast packets for each short connection. With a ``tcp``
        service or a database, IPVS keeps idle connections for 130 minutes instead
        of 15.
      - 'short form - a play that removes a server lets its connections finish for
        up to 300 s, and says which it had to cut. A new server gets clients only
        after its first check. ``drain_timeout: 0`` and ``check_first: false`` restore
        the former behaviour.'
      - 'short form, floating IP - a move from a living host breaks no TCP connection.
        The old host finishes them for up to 300 s, and then resets the rest. ``maintain``
        and ``lvs-agent standby --wait`` wait for that. ``finish_timeout: 0`` turns
        it off.'
      - short form, floating IP - an error of the health page that lasts less than
        3 s, and a link that is down for less than 1.8 s, no longer move the VIP.
        A lasting error therefore moves it after 3 s instead of at once. ``yield_after``
        in ``track`` changes that time.
      - 'short form, floating IP - it no longer leaves a working site when its check
        of health fails on all hosts. The VIP stays on the best host, and one host
        has it before any application runs. If an ordinary page such as ``/health``
        passes only on your active host, write ``fail_open: false`` in ``track`` before
        you upgrade. A database, a script, and any port or page that may ask for the
        primary still fail closed, and the play warns where it cannot tell (``track-fails-closed``).'
      - 'short form, floating IP - the verdict, ``status`` and ``doctor`` test the
        tracked port on the VIP; they were green while all clients were refused. If
        your clients use another port, write it as ``client_port`` in ``track``. ``client_port:
        0`` tests none.'
      bugfixes:
      - 'A default of a type no longer defeats a keyword in silence. For example,
        ``ops`` in ``type: udp`` spreads a sender''s datagrams, and weights count
        in ``type: dns``. Where the default stays, the play warns (``keyword-without-effect``).'
      - A stopped UDP server with several ports no longer passes its checks because
        Linux limits its ICMP errors.
      - Under SELinux, keepalived may connect to the ports of ``track``, and the play
        warns that it cannot track a unit.
      - '``query`` asks for an address instead of the SOA record, which dnsmasq refused
        for its own names and never cached. In ``track`` it is sent once a second
        instead of five times.'
      - '``udp-clients-stay`` also warns of a UDP service with one server, whose clients
        stay with it after it is replaced.'
      - agent - ``MYSQL_CHECK`` logs in to MySQL 8 and 9 with the default ``caching_sha2_password``,
        also after a restart.
      - agent - ``PGSQL_CHECK`` logs in under ``hostssl``, and with a password that
        SCRAM normalises.
      - agent - ``prove`` advised ``HTTP_GET`` for servers that have one.
      - agent - ``slow_start`` did nothing with the default weight of 1. ``check``
        also warns if the scheduler ignores weights.
      - agent - a DR or TUN server that had lost the VIP passed its checks and kept
        its clients, which could not connect. In a TCP service with ``redispatch``,
        as in the short form, it now gets weight 0 until it is repaired (``path-broken``).
      - agent - a backup that wakes from a pause listens for the master before it
        takes the VIP.
      - agent - a backup with a ``maxlen`` below 1024 in ``lvs_sync_daemon`` no longer
        drops the longer messages of a master without it.
      - agent - a director's probe that got no response, or sent only a SYN, counted
        as an active connection for a minute, which misled ``wlc`` and ``lc``.
      - agent - a master that had lost most of its real servers sent all clients to
        the rest, although a linked backup reached them all. It now yields to that
        backup.
      - agent - a tracked check finds an application that is bound only to the VIP
        or to the host's own address.
      - agent - after a director was paused in the middle of an update of its table,
        the next failed server stayed in for up to ten seconds longer. The delay is
        now two seconds at most.
      - agent - behind routers, a director that reached none of its servers went on
        attracting clients if its services failed open. It is now the routers' last
        resort.
      - agent - systemd's watchdog no longer kills a new version after 30 seconds
        while it starts on an overloaded director.
      - agent - the status showed wrong weights for a failed UDP server, for a server
        that DNS had dropped, and on a backup that is a real server. The status page
        showed a server with a deferred drain as drained.
      - agent - the status stayed green if one server had lacked the VIP from the
        start, and the scheduler sent every probe there.
      - agent - the status was green while another program, such as kube-proxy, deleted
        services from the IPVS table again and again. The agent now reports ``table-contested``,
        and repairs the table every 2 s meanwhile.
      - agent - with TUN, a connection could hang after a failover or the return of
        the master if the new master had copied it before its server passed the checks
        there, as after each start with a database.
      - 'agent - with ``type: mysql`` or ``no_row_is_standby``, a node of Galera or
        Group Replication that has lost the quorum no longer keeps the clients.'
      - agent - with ``wlc``, the status stayed green while the responses of one server
        got lost, because that server got only about one client a minute. Linked directors
        now report ``not-served`` after about six minutes.
      - agent - with ``yield_on_failure``, a host whose application is dead gives
        the VIP to one whose check merely fails, and a master that recovers in time
        keeps it.
      - check - a script that was saved with Windows line ends cannot start, so the
        VIP never left a dead service. ``check``, the sandbox, ``site`` and ``lvs-agent
        check`` now name the line ends, and refuse a tracked script that is started
        by its ``#!`` line.
      - check - the sysctls in ``check_dest`` are those that a play sets, and two
        equal passwords keep their own variables in ``long-form.yml``.
      - check - there are warnings for ``/readyz`` on port 6443 without TLS, for a
        ``vrrp_track_check`` whose weight is too small for a failover, and for VIPs
        that have different checks but move together.
      - director - a play now warns that the engine keepalived ignores ``active_active``.
      - director - an uninstall removes the services that a crashed agent has left
        in the IPVS table.
      - director - beside a UDP service with one server, a brief failure of a check
        reset the open connections of a TCP service. As in 1.2, they survive. Where
        a UDP service with several servers has that effect, the play names the TCP
        service and the remedy (``udp-weakens-tcp``).
      - director - if the kernel lacks the scheduler ``mh`` or ``fo``, ``module-missing``
        names another one.
      - director - with keepalived up to 2.3.1, apostrophes in the arguments of a
        script were lost, and so were backslashes in a tracked ``unit`` or ``path``.
      - playbooks - a variable of yours such as ``change_stage`` or ``health_ports``
        no longer disturbs a play. With ``-e change_stage=production``, ``site`` changed
        nothing and reported success.
      - playbooks - if a variable beside the importing playbook changes a cluster
        that is configured in the inventory, the warning ``shadowed-variable`` names
        it and both values. Version 1.3 took the new value in silence.
      - playbooks - if ssh, sudo or Python fails on a host, they print the reason
        and say what to repair. Some printed only ``error censored due to no log``.
      - playbooks - they run again, as in 1.2, without the password of a vault beside
        the importing playbook or at the top of a Molecule project, and with settings
        beside several importing playbooks. They warn of the files that they leave
        out.
      - plays and modules missed services of a large IPVS table if another network
        namespace of the director used IPVS too, as containers can. The verdict then
        reported that these had no server.
      - 'short form - ``type: postgresql`` with ``login`` prefers a server that accepts
        writes to one with ``default_transaction_read_only``.'
      - short form - a check in ``track`` uses the ``port`` beside it, and the owner
        of an address gets no ``nopreempt``.
      - short form - a server whose check got errors for a second lost its sticky
        clients for good. With the types ``http`` and ``https``, only new clients
        avoid it for the first 4 s.
      - short form - a service with ``floor`` no longer gets ``fail_open``. The play
        warned of that keyword, and behind routers of ``redispatch``, although you
        had not written them.
      - short form - each director requested the check's page once a second, however
        slow it was, so a busy pool refused clients. The types ``http`` and ``https``
        now request a slow page less often while its server is busy.
      - short form - the help for a wrong key, or for several values in one string,
        names what was meant, and is not repeated in the syntax of ``keepalived.conf``.
        A list of ports that is too long is refused at once.
      - short form - with keepalived, the master repeats its announcements, so that
        the VIP works after a pause of its host. A ``track`` that can never pass is
        reported.
      - upgrade - an agent hands over its connections before keepalived replaces it.
        With three directors and ``nopreempt``, undoing a harmful move gives the VIP
        back to the former master, and the play warns if it cannot.
      - verdict - after a change, an agent's earlier ``not-served`` is no longer shown
        for a service whose requests have all just been served.
      minor_changes:
      - A failed check names the address that it asked, quotes a wrong response instead
        of reporting silence, and says if the server wants TLS, no TLS, a site's name
        or HTTP/1.1.
      - '``TCP_CHECK`` has ``half_open``, with which the application never sees the
        check. The short form sets it on the ports 22 and 2222, where checks used
        up OpenSSH''s ``PerSourcePenalties``.'
      - '``one_primary`` is a keyword of any service, tracked check and script, and
        the default for databases. A hiccup or a refused login moves no client, a
        second primary gets none and is critical, and linked directors agree on the
        primary. A pair of MySQL servers that both accept writes raises no alarm,
        and its clients do not fail back by themselves.'
      - '``type: dns`` takes out a resolver that has lost its upstream while another
        one answers. For that, the new ``UPSTREAM_CHECK`` asks each server for a new
        name every 10 s; ``UPSTREAM_CHECK: false`` turns it off. If all resolvers
        lose their upstream, ``status`` warns with ``upstream-lost``.'
      - '``type: redis`` follows the primary of Redis or Valkey, as a service and
        in ``track``.'
      - agent - ``PGSQL_CHECK`` and ``MYSQL_CHECK`` use TLS where the server offers
        it, and go on without it where it is broken. ``tls``, ``tls_verify``, ``tls_ca``,
        ``tls_name``, ``tls_certificate`` and ``tls_key`` configure it.
      - agent - ``status`` and the status page say why a server does not have its
        configured weight. In ``status --json``, each server has ``reasons`` and,
        while its connections are limited, a ``limit``. A failed check has a ``kind``,
        and the HTTP ``status`` where that is the reason.
      - agent - in a TCP service with ``redispatch``, the warning ``connections-pile-up``
        names a server that passes its checks and does not finish its connections.
      - agent - in a TCP service with ``wlc`` and ``redispatch``, as in the short
        form, the agent corrects the weights while idle or stale connections would
        overload some servers.
      - agent - the keywords ``drain_timeout``, ``check_first``, ``bad_response_grace``,
        ``max_delay_loop``, ``finish_timeout`` and ``yield_after``, which the short
        form sets, can be written in the long form too.
      - agent - with ``sticky_drain`` in ``global_defs``, sticky clients stay with
        a drained server until their sessions end, and a drain waits for them.
      - director_standby - the states ``master`` and ``elected`` and the options ``routers``
        and ``duration`` move single virtual routers for a limited time.
      - docs - one page explains failover, one lists the differences from keepalived,
        and one has the results of tests. The manual also covers virtual machines,
        Prometheus, patching the servers, and changing a VIP.
      - 'peer link - ``lvs_sync_daemon`` without ``interface``, such as ``{maxlen:
        44}``, adds its options to the daemon that the link sets up.'
      - peer link - a link on the VIP's network prevents and ends a split brain. If
        a switch or a firewall drops the adverts, the link carries their copies, and
        both directors warn with ``adverts-relayed``. A full partition still causes
        a split brain.
      - peer link - with ``unicast_peer``, a backup copies the master's connections
        over the link, so that they survive a crash without multicast.
      - playbooks - ``site``, ``upgrade`` and ``rollback`` say before the verdict
        what they have changed on each host. ``drain`` ends with the number of connections
        that are left, and ``maintain`` with the directors that it has maintained.
        A good run no longer prints headings that announce a rollback, so some tasks
        have new names.
      - playbooks - a large cluster is checked several times faster, and ``site``
        needs less CPU time on the controller.
      - playbooks - an inventory may have only the names of the hosts. Each address
        in the VIP's network is then taken from the host's facts.
      - 'short form - ``patroni: true`` also works if Patroni''s REST API uses TLS
        (``tls_fallback`` in ``HTTP_GET``). An ``SSL_GET`` beside it takes the place
        of that check, unless it names another port or address.'
      - short form - ``track`` takes several units and ports, and each VIP can have
        its own ``track``.
      release_summary: A cluster of 1.3 in the short form gets new defaults with its
        next play. TCP services follow the load instead of a hash, a removed server
        finishes its connections, a database follows one primary, and a floating IP
        stays on the best host when its check of health fails on all. Read the upgrade
        notes first, because a few setups need one more line; ``docs/howto/upgrade.md``
        lists them. Apart from that, a planned move of a floating IP breaks no connection,
        the peer link prevents a split brain, Redis has a type, and the status reports
        several outages in which it was green.
      security_fixes:
      - playbooks - an error no longer prints a password that stands in the wrong
        place, such as a block that is indented too deeply or a mapping in a variable
        that takes a number. Messages and diffs also mask the password of a URL.
    fragments:
    - cluster-of-1.3.yml
    - databases-as-shipped.yml
    - floating-ip.yml
    - load-balancer.yml
    - one-primary.yml
    - plays.yml
    - silence-and-errors.yml
    plugins:
      filter:
      - description: Decide the steps of a planned move of VIPs (playbook step)
        name: hand_over_steps
        namespace: null
    release_date: '2027-01-05'
  1.5.0:
    changes:
      breaking_changes:
      - agent - In a TCP service with ``redispatch``, as in the short form, a failed
        server whose check goes on getting bad responses loses its connections after
        24 s if another server works. Before, clients that reused their connection
        got its errors for ever. If your servers fail their health page before a deploy
        and need longer to finish, write ``bad_response_timeout`` in the service after
        the upgrade; 0 is no limit.
      - agent - The text of ``lvs-agent status`` has a new layout of at most 100 columns,
        and shows priorities, passing checks, the revision and other internals only
        with ``--verbose``. Scripts that read the text should use ``--json``, which
        keeps its keys.
      - agent - ``finish_timeout`` also holds when the agent stops and the file has
        a check that fails closed. Such a check used to reset the connections of all
        floating IPs, even those of a proxy beside a database. Remove a ``finish_timeout``
        that you wrote for a database.
      - modules - Those whose description begins with ``(Role step)`` or ``(Playbook
        step)`` are private. Their names, options and results can change in any release,
        and ``ansible-doc`` no longer explains them.
      - one_primary - A drain of the primary, even with ``--floor 0``, sends no writes
        to a server that may lack data. Choose between two primaries with the new
        command ``lvs-agent elect SERVER``.
      - 'one_primary - A former primary gets no clients until it has been a replica,
        however long its successor is away, and ``status`` reports ``primary-unknown``.
        If your servers share their storage, write ``same_data: true``. On a floating
        IP such a host is in FAULT, and the reason ``second-primary`` is gone.'
      - 'one_primary, MySQL and MariaDB - Two writable servers are not taken for a
        pair any more, because a replica is writable by default. Before you upgrade,
        grant the check''s account ``REPLICATION CLIENT`` (MariaDB ``SLAVE MONITOR``),
        or write ``same_data: true`` for a real pair. Otherwise it does not fail over
        by itself. The play warns with ``pair-or-replica`` until ``same_data`` is
        true or false.'
      - one_primary, MySQL and MariaDB - With that grant, a server that replicates
        from another gets no clients. End a promotion with ``RESET REPLICA ALL``.
        A member of Group Replication now fails its check outside its group.
      - one_primary, floating IP - After a start, the host of a PostgreSQL, MySQL
        or Redis primary waits for a linked host, unless that was down before. ``lvs-agent
        takeover`` ends the wait.
      - playbooks - To upgrade from a release before 1.4, first install 1.4 and run
        its ``lvs.cluster.upgrade``. A play that finds an older agent changes nothing
        in that cluster, and says so. Take the same step with the packages. Stored
        state of all releases still opens.
      - rollback playbook - A second rollback is refused and changes nothing. Before,
        it brought back the revision that the first one had taken away. To do that,
        or to go further back, add ``-e rollback_revision=ID``; the refusal has both
        ids. A rollback that 1.4 has made is not remembered.
      - short form - A ``track`` with a database's ``type`` and a ``script`` follows
        one primary too.
      - 'short form - Every port in ``track`` is now tested on the VIP, and no longer
        only 14 well-known ones. If yours serves only the check, write the clients''
        port as ``client_port`` in ``track`` before the upgrade, or ``client_port:
        0``. Otherwise the play and ``status`` warn with ``client-port-unknown``,
        or you get an error if no other TCP port is open on the VIP.'
      - 'short form - ``type: tcp`` with ``protocol: udp`` is refused, because its
        check could never pass on a server that has only UDP. Write ``type: udp``.
        If the servers also listen on that TCP port, add ``TCP_CHECK: {}`` instead.'
      - 'short form, floating IP - Only an application with a check of health, such
        as HAProxy or nginx, finishes its connections after a move. All others are
        reset, also with a script or without ``track``. Before, a database that was
        tracked by its unit, its port or a script took writes on both hosts for up
        to 300 s. If all your hosts may serve at once, write ``fail_open: true`` in
        ``track`` before you upgrade, or ``finish_timeout: 300`` beside ``vip``.'
      - 'short form, floating IP - The unit of an unknown program and the LDAP ports
        count as checks of a role, so they fail closed, and the play warns with ``track-fails-closed``.
        Write ``fail_open: true`` in ``track`` to keep what 1.4 did.'
      - verdict - For a floating IP, the first line is ``the cluster serves`` only
        after a request or a handshake has been served. If ``track`` has only a unit
        or a script, name the port in ``lvs_verify_ports``. The exit status is as
        before.
      bugfixes:
      - MYSQL_CHECK - The advice for error 1129 works on MySQL 8.4, and Group Replication
        needs no grant.
      - REDIS_CHECK - The primaries of Redis Cluster do not raise ``two-primaries``.
      - agent - If the repair of copied TUN connections fails, the agent tries again
        every five seconds, and the status shows ``connections-missing`` until it
        succeeds. Before, a failover could break those connections while the status
        was clean.
      - agent - On a quiet site, a server that had lost the VIP could keep its stuck
        clients until further clients came. The agent overlooked clients of its first
        second, and those that the kernel had not yet added to its totals.
      - agent - The log no longer says that a dead server is up when its service fails
        open.
      - agent - The log, the status and an incident no longer call a failover after
        a failed check a standby.
      - agent - The process of the peer link no longer grows. It grew by up to 300
        MB a day while the other director was stopped. Frequent requests no longer
        make the agent grow either.
      - agent - The status page keeps the last failure of a server after a reload,
        and the keyboard's focus when services change places.
      - agent - When thousands of connections began or ended at once, the socket of
        the backup's sync daemon overflowed, so that the backup missed connections
        or kept ended ones as active. The agent now starts the daemon with a larger
        socket.
      - agent - With ``unicast_peer`` and a large connection table, a crash of the
        master broke connections that were many seconds old. The master now relays
        the messages of its sync daemon over the peer link.
      - agent - ``fmt`` and ``convert --to yaml`` need time in proportion to the size
        of the file.
      - agent - ``lvs-agent release``, which systemd runs after the agent has ended,
        also removes the packet filters of a takeover or a partition. An agent that
        was killed at such a moment left them, and they drop the VIP's resets and
        the responses of NAT servers.
      - agent - ``mark-shared`` is also reported if the first server of the other
        service is of another family and uses TUN.
      - agent - ``notify_fault`` runs again when the application of a ``track`` that
        fails open dies, and ``notify_backup`` when it has recovered. ``notify``,
        FIFOs and mail get the same states. A master that keeps the VIP as the last
        resort runs nothing. The alert ``LvsVrrpFault`` fires for both, by the new
        metric ``lvs_agent_vrrp_unfit``; load the new rules into Prometheus.
      - agent, floating IP - A client behind a smaller MTU no longer hangs after a
        move. The new master passes the router's ICMP errors on.
      - agent, floating IP - A former master whose site gives bad responses resets
        a client as soon as that has got another response, and no longer after 15
        s. A failed check resets nobody while it fails on the new master too.
      - agent, floating IP - A move of a hundred VIPs no longer stalls their connections,
        because one run of ``ip`` and of ``nft`` serves all of them.
      - agent, floating IP - A resolver that begins to answer queries to the VIP with
        REFUSED is reported as ``not-served``.
      - agent, floating IP - A restart of systemd-networkd, as by ``netplan apply``,
        no longer resets the connections that a former master finishes, and neither
        does a restart of the agent on a busy machine.
      - agent, floating IP - No packet can circle between two hosts that both finish
        connections, also on kernels whose ``fwd`` does not lower the TTL.
      - agent, floating IP - The VIP leaves a proxy that serves its health page but
        gives errors to clients, and that is critical if all hosts do. Each host requests
        ``/`` from its own site every 2 s, and the verdict, ``doctor`` and linked
        directors request it from the VIP.
      - check - A URL in ``virtualhost`` now gets a warning, and so does a tracked
        process whose weight is too small for a failover.
      - director role - The firewall accepts the sync daemon's multicast from the
        director's own address also without the peer link. It dropped the agent's
        repairs of TUN connections and UDP flows. The next play reports that rule
        as changed.
      - guard - On a director that is short of CPU, it no longer reverts a change
        with ``nobody holds`` while another director has the VIP.
      - one_primary - A Galera donor gives way to a synced node, and a returning node
        makes no second writer.
      - one_primary - A member of Group Replication that had restarted outside its
        group could get the writes.
      - one_primary - A promoted PostgreSQL or Redis gets the clients at once. After
        ``SENTINEL FAILOVER``, the former primary got the writes of ten more seconds,
        and discarded them.
      - one_primary - A writable MySQL replica took the writes when its primary restarted,
        and so did a former primary after a power cut of all directors. The election
        is now stored in ``primaries.json``. ``pairs.json`` is not read, and stays
        for a rollback.
      - short form - A ``port`` with more than 10,000 ports is refused at once, in
        ``services`` and in ``track``.
      - 'short form - A ``track`` with ``type: dns`` that fails open gets the ``UPSTREAM_CHECK``
        that services of this type have, so the VIP leaves a resolver that has lost
        its upstream. It stays if all hosts have lost theirs. Each host now asks for
        a new name every 10 seconds; ``UPSTREAM_CHECK: false`` in ``track`` turns
        that off. The next play shows the new check as a change.'
      - 'short form - With ``type: udp``, a server that drops pings gets clients.
        The ping has the new keyword ``optional``, and counts only on a server that
        has once answered, which the agent stores in ``pings.json``. The next play
        shows the keyword as a change.'
      - 'short form - ``track`` accepts ``MYSQL_CHECK: {}`` and ``PGSQL_CHECK: {}``
        beside a database''s ``type``, as its error advises. With keepalived as the
        engine, that error names only remedies that keepalived can run.'
      - 'short form - ``type: dns`` finds a lost upstream also if ``query`` is a local
        name, or if the resolver answers from cached NSEC records. ``UPSTREAM_CHECK``
        now asks for new names below ``com``. It uses example.com and then ``query``,
        which becomes its ``fallback_name``, only while no server answers those.'
      - site - A real server that has left its service may stay in its group. The
        warning ``unused-real-server`` is gone.
      - site - The refusal to change the engine together with ``advert_int`` names
        the line to write.
      - verdict - It no longer counts a server as up that fails its check and is kept
        in service. For a service without servers it gives the check's result and
        a remedy for that, and no longer advises starting a service that runs.
      - verdict, doctor, linked directors - A balanced web site that serves only its
        health page is reported. They request ``/`` in place of the check's URL. If
        ``/`` has never been served, they warn with ``probe-inconclusive``; name another
        page in ``probe`` then.
      major_changes:
      - A UDP service behind a floating IP works although it is bound to all addresses,
        because its replies get the VIP as their source. The short form now sets ``reply_from_vip``
        for that.
      - 'A restart of an application refuses no new client. For three seconds its
        refusals are dropped, so the client repeats its SYN and reaches the restarted
        server or another one. ``redispatch`` does this: with DR and TUN by a table
        of nftables and the service ``lvs-firewall@server-NAME`` on the real servers,
        and with NAT on the directors. The short form now also sets ``redispatch``
        for a floating IP. Write ``redispatch: false`` if your clients wait less than
        a second for a connection.'
      - With ``send_from_vip``, the master of a floating IP also opens its own connections
        from the VIP.
      minor_changes:
      - agent - A demand for a client certificate counts as status 401 in an ``SSL_GET``
        that has no certificate.
      - agent - A tracked check of a local port is quiet while it passes. The kernel
        is asked at each interval whether the port is open, which the application
        does not notice. A ``TCP_CHECK`` connects only every 5 seconds, so that an
        idle mail server no longer logs five connections a second. A check with ``yield_after``
        sends eight requests in that time. A database gets one login a second, and
        the other queries use that session. systemd signals the changes of a tracked
        unit.
      - agent - An HTTP check that gets a wrong status names the expected one.
      - agent - Every check that uses TLS watches the date of the server's certificate,
        also without ``tls_verify``. ``status`` has the problems ``certificate-expiring``
        and ``certificate-expired``, with the metric ``lvs_agent_certificate_expiry_timestamp_seconds``
        and the alert ``LvsCertificateNotRenewed``. The warning comes in the last
        fifth of the lifetime, at most 14 days before the end. ``tls_expiry`` still
        sets a number of days, and ``tls_expiry 0`` ignores the date.
      - agent - It needs 10 MB less memory, because it loads only the parts of pyroute2
        that it uses.
      - agent - One cause is one problem, however many services it hits. It names
        what the check has seen, and a remedy for that. The items of ``problems``
        in ``status --json`` have the new keys ``cause``, ``remedy`` and ``subjects``.
        The metric ``lvs_agent_problem`` still has a sample for each subject.
      - agent - The status page links each problem to its row, counts the servers
        that get clients, and has events for tracked checks and failed probes. Its
        filter prefers a whole name or address.
      - agent - ``check`` needs two thirds of its former time for a small file.
      - agent - ``dns-not-stored`` and ``ledger-not-stored`` are now reported as ``state-not-saved``,
        like every other file that cannot be written.
      - agent - ``lvs-agent status`` and the status page show all linked directors
        by name, and whether each could take over. If the other one could not, they
        give its failing check, and the warning ``no-backup``.
      - agent - ``lvs-agent status`` shows the open connections of each server.
      - 'agent - ``run: postfix`` beside ``vip``, or ``run`` in a ``vrrp_instance``,
        names systemd units that run only on the host with the VIP. The VIP moves
        if they fail, and the new host starts them only after the old one has stopped
        them. It is no fencing.'
      - agent - ``simulate`` is faster with many services, and ``completion`` no longer
        delays a new shell.
      - agent, director_standby - ``lvs-agent standby --now`` and the option ``now``
        move all clients of a floating IP at once.
      - agent, floating IP - The former master of a floating IP also finishes, and
        counts, the connections to a container's published port and to a redirected
        port.
      - agent, floating IP - ``track`` and ``vrrp_track_check`` take ``virtualhost``
        and ``probe``, as a service does.
      - check - The warning ``started-by-notify`` names a tracked service that only
        ``notify_master`` starts, which can never fail over.
      - check, site - The warning ``unreachable-from-servers`` names the remedy if
        real servers cannot reach a database or another service of their cluster,
        because they have its VIP themselves or share a network with its NAT servers.
        An example of the manual had that fault.
      - convert - heartbeat's init scripts without arguments become ``run`` in place
        of notify scripts, so their failure moves the address.
      - doctor, verdict - They report a stuck process or an unusable IPVS table under
        the code that ``status`` has for it. ``engine-stuck`` now means only that
        the agent does not respond. ``status`` reports ``checks-pending``, as the
        verdict does.
      - doctor, verdict - They show each cause once, with all services and hosts that
        it hits. The verdict's ``two-holders`` is now ``two-masters``, as in ``status``;
        ``lvs_ignore_findings`` and ``lvs-agent explain`` take both names.
      - maintain and drain playbooks - ``drain_reload=UNIT`` reloads the application
        after a drain or a move, so that clients with HTTP/2 or keep-alive leave.
        ``drain_timeout`` is the longest wait for connections in both; ``drain_wait``
        and ``drain_deadline`` still work.
      - 'maintain playbook - With ``maintain_servers`` it rolls through real servers:
        one drain for the whole cluster, your tasks, and new results of every director''s
        checks. It stops at the first server that fails, and leaves it drained. The
        playbook that the manual of 1.4 shows still runs, but installs a release that
        fails its checks on all servers but one; replace it.'
      - manual - Each subject has one page, which begins with an example and ends
        with its limits. The folder ``docs/howto`` is gone, so renew your bookmarks
        from ``docs/index.md``; Troubleshooting is ``docs/troubleshooting.md``.
      - playbooks - A host that cannot be asked is shown as ``ok`` with a warning,
        because Ansible deprecates skipping by an action.
      - playbooks - A real server is sent only its own part of the cluster, which
        saves the controller much time with many servers.
      - real_server_state - The state ``checked`` waits for new results of a server's
        checks. ``drain_timeout`` is another name of ``deadline``.
      - short form - The play warns with ``silent-network`` if floating IPs in several
        networks move together and nothing is pinged. Such a pair of routers does
        not fail over when one network goes silent.
      - short form - ``notify_master``, ``notify_backup``, ``notify_fault`` and ``notify_stop``
        beside several VIPs that move together run once for a move, and no longer
        once for each VIP.
      - short form - ``track`` takes ``process``, ``interface`` and ``ping``, and
        an item of ``vip`` takes ``dev``.
      - 'short form - ``type: https`` with a ``virtualhost`` gets the new keyword
        ``reject_expired``, so a server with an expired certificate leaves, and a
        floating IP moves away from one. If all have expired, they keep their clients,
        and that is critical. The next play shows the keyword as a change.'
      - site, upgrade, rollback and maintain playbooks - They lock the directors of
        their clusters. A second play waits for 30 seconds, and is then refused. The
        lock of a dead controller ends within that time. To run plays on one cluster
        at once, add ``-e lvs_lock=false``.
      release_summary: "**Version 1.4 can lose writes that a database has acknowledged.**
        Upgrade if a VIP leads to a database. With its defaults, 1.4 sends\nwrites
        to the wrong server in these five ways:\n\n- When a primary of MySQL or MariaDB
        restarts, a writable replica gets the clients and keeps them. Replicas are
        writable by default.\n- After ``SENTINEL FAILOVER``, the former Redis primary
        gets the writes for about ten more seconds, and then discards them.\n- A member
        of Group Replication that has restarted outside its group can get the clients,
        and the group never sees their writes.\n- A former primary that still accepts
        writes can get the clients back: after a power cut of all directors, or when
        the real primary\n  is away for 15 seconds.\n- After a planned move of a floating
        IP, a database that is tracked by its unit, its port or a script takes writes
        on both hosts for up\n  to 300 seconds.\n\nIf one of these may have happened
        to you, look on the other server for the missing writes before you rebuild
        it.\n\nVersion 1.5 asks the databases which server is the primary, and stores
        the answer. If it cannot tell, it refuses the clients. Writes can\nstill be
        lost where replication is asynchronous, and between ``SENTINEL FAILOVER``
        and the next check. ``docs/databases.md`` has all limits.\n\n**To upgrade,**
        take the steps that apply to you. Version 1.4 does not know ``same_data``,
        so run none of its plays once you have written it.\n\n1. If your directors
        run a release before 1.4, upgrade them to 1.4 first.\n2. For MySQL, grant
        the check's account ``REPLICATION CLIENT``; for MariaDB, grant it ``SLAVE
        MONITOR``. Then write ``same_data: false``.\n   Without the grant, a pair
        of servers that replicate from each other fails over by itself only with ``same_data:
        true``. Never write\n   that for a primary and its replica. From now on, end
        each promotion with ``RESET REPLICA ALL``.\n3. If your database servers share
        their storage, write ``same_data: true``.\n4. Remove a ``finish_timeout``
        that you wrote for a database. A move of a floating IP now resets the connections,
        unless the application\n   has a check of health, as HAProxy and nginx do.
        For another application whose hosts may all serve at once, write ``fail_open:
        true``\n   in ``track``, or ``finish_timeout: 300`` beside ``vip``.\n5. If
        the port in ``track`` serves only the check, write the clients' port as ``client_port``,
        or write ``client_port: 0``.\n6. If the agent logs \"it logs in without TLS\"
        for a PostgreSQL server with the method ``password``, ``ldap``, ``pam`` or
        ``radius``,\n   repair that server's TLS. The check no longer falls back to
        sending the password in clear text.\n7. Let scripts read ``lvs-agent status
        --json``, because the text has a new layout. Replace the playbook for a rolling
        deploy from the\n   manual of 1.4 by ``lvs.cluster.maintain``.\n8. Read the
        upgrade notes below for the rarer cases. Then install this release, and run\n
        \  ``ansible-playbook -i inventory.yml lvs.cluster.upgrade``. It causes no
        failover, and ``docs/upgrade.md`` shows how to go back.\n\nApart from that,
        new clients wait for an application that restarts, ``maintain`` rolls a deploy
        through the real servers, and a floating IP\nleaves a proxy that gives its
        clients errors. Checks watch the dates of certificates, and the manual has
        one page for each subject.\n"
      removed_features:
      - 'agent - The weights of ``wlc`` are no longer corrected for idle connections,
        and ``status`` no longer gives the reason ``corrected``. The correction sent
        bursts of clients, such as WebSockets after a restart, to the server that
        already had the most connections. If most of your connections are idle and
        your servers have little room, write ``lvs_sched: mh``.'
      - director_commit - the options ``_archive``, ``_digest``, ``_expected``, ``_needs``,
        ``_source``, ``_step``, ``_table``, ``_token`` and ``_version`` are gone,
        with their aliases that begin with ``private``. They had no effect.
      - directors - ``drains.json`` and ``weights.json`` in ``/var/lib/lvs-agent``,
        and ``current.*`` and ``previous.*`` in ``/var/lib/lvs-cluster/confirmed``,
        are read and then deleted. They were copies of what ``ledger.json`` and ``revisions.json``
        have, so they no longer stand in if one of these is damaged.
      - modules - The former names ``cluster_probe``, ``director_look``, ``incident_log``
        and ``real_server_probe`` are gone. They were redirects to ``cluster_health_info``,
        ``director_drift_info``, ``incident_log_info`` and ``real_server_health_info``.
      - playbooks - The warning ``shadowed-variable`` is gone, and so are the warnings
        that a service changes from ``mh`` to ``wlc`` or gains ``UPSTREAM_CHECK``.
        They told of differences from 1.2 and 1.3.
      security_fixes:
      - agent - A real server can no longer hold up the checks with a long integer
        in an HTTP/2 header (CVE-2026-59980 of hpack), nor a name server the lookups
        of ``dns_pool`` with chains of pointers (CVE-2026-114605 of dnspython).
      - agent - ``PGSQL_CHECK`` no longer sends its password in clear text after TLS
        has failed, or to a server that has stopped offering TLS. This concerns the
        methods ``password``, ``ldap``, ``pam`` and ``radius``. If the agent logs
        "it logs in without TLS" for such a server, repair its TLS before you upgrade,
        or write ``tls off`` in the check.
      - director, real_server and drill roles - A block that is indented under the
        wrong variable is refused without printing it. Ansible's validation of arguments
        printed it with its passwords. ``ansible-doc`` now lists a role's variables
        under the entry point ``variables``.
    fragments:
    - 1.5.0.yml
    - certificates-are-watched.yml
    - client-request.yml
    - clients-leave-errors.yml
    - connections-end-with-a-move.yml
    - costs.yml
    - databases-say-who-is-primary.yml
    - dropped-pings.yml
    - earlier-versions.yml
    - manual.yml
    - mistakes-named.yml
    - moves-everywhere.yml
    - one-cause.yml
    - packets-from-the-vip.yml
    - password-stays-inside-tls.yml
    - plain-wlc.yml
    - quiet-checks.yml
    - relayed-sync.yml
    - release-removes-filters.yml
    - restart-refuses-nobody.yml
    - rolling-deploy.yml
    - run.yml
    - second-rollback.yml
    - servers-as-clients.yml
    - short-form-for-routers.yml
    - starved-guard.yml
    - status-for-the-woken.yml
    - stuck-on-a-quiet-site.yml
    - track-asks-upstream.yml
    - tunnel-repair.yml
    - unfit-host-notifies.yml
    modules:
    - description: (Playbook step) Keep other plays away from a director
      name: play_lock
      namespace: ''
    - description: (Playbook step) Wait on a drained real server until its clients
        have left
      name: real_server_clients_info
      namespace: ''
    - description: (Role step) Validate the variables of a role without printing their
        values
      name: role_variables_info
      namespace: ''
    - description: (Playbook step) Reload an application, so that it ends its lasting
        connections politely
      name: unit_reload
      namespace: ''
    plugins:
      filter:
      - description: List the directors that a host of a play locks (playbook step)
        name: lock_hosts
        namespace: null
      - description: Check the options of a maintenance, and plan that of real servers
          (playbook step)
        name: maintenance_plan
        namespace: null
    release_date: '2027-01-09'
  1.6.0:
    changes:
      breaking_changes:
      - any cluster - From a release before 1.5, upgrade to 1.5 first, also if you
        use the packages.
      - any cluster - To read the status page or metrics at a VIP from a listener
        on ``0.0.0.0`` or ``::``, name your networks in ``metrics_allow``.
      - any cluster - If ``status`` warns with ``probe-inconclusive`` although clients are
        served, name a page that they use in ``probe``. Each error of that page counts,
        so exempt the directors from your rate limits.
      - databases - After you restore the primary to an earlier time, run ``lvs-agent
        elect`` or ``lvs-agent takeover``.
      - databases - ``lvs-agent takeover`` now makes a writable database the primary
        even beside a working master. Let your scripts first check that the host is
        not in FAULT.
      - floating IP - During a restart, clients wait only on tracked ports, and on
        a web site's 80 and 443. Name another port as ``client_port`` in ``track``.
      - floating IP - If ``status`` warns with ``unit-unwatched``, track a port or
        a process too. A play refuses to add such a unit alone.
      - 'floating IP - If a known proxy''s page fails on all hosts, the VIP stays,
        unless the page names a role. If yours passes only on the active host, add
        ``fail_open: false`` to ``track``.'
      - floating IP - In the short form, VIPs with equal ``track`` keys of their own
        move separately, and each runs the notify scripts. To keep them together,
        write that ``track`` beside ``vip``.
      - 'floating IP - In the short form, a VIP without a service no longer fails
        back in a cluster with services, nor do VIPs that move with it. To keep the
        failback, write ``preempt: true`` beside ``vip``.'
      - 'floating IP - Only the checks in ``track`` move the VIP. If your health page
        passes while your site fails, add ``probe: {path: /}`` to ``track``.'
      - floating IP - The other host no longer starts a unit of ``run`` whose daemon
        has survived its stop. If a one-shot unit always fails its stop command, write
        ``ExecStop=-COMMAND``, or planned moves stop there.
      - load balancer - A waiting task of ``real_server_state`` fails if somebody
        returns the server to service. Let your play handle that.
      - 'load balancer - An undrained server whose check gets errors loses its connections
        after about 9 seconds instead of 28. Drain it before a deploy, or write ``bad_response_timeout:
        24`` in the service.'
      - 'load balancer - Errors of ``/`` revert a change only if a check or ``probe``
        names that page. If they should, write ``probe: {path: /}`` in the service.'
      - 'load balancer - If a host that is no ``peer`` needs the sync daemon''s packets,
        or the directors use ipvlan, add ``ttl: 2`` to ``lvs_sync_daemon``.'
      - 'load balancer - In the short form with ``snat`` or ``acquire``, or if its
        VIP moves with a floating IP, it gets ``advert_int: 1`` and ``nopreempt``.
        Upgrade without ``--limit``, or keep the old values with ``advert_int: 0.2``
        and ``preempt: true`` beside ``vip``.'
      - load balancer - Sticky clients stay while a drain waits, so each server may
        take the whole ``drain_timeout``. To move them at once, use ``drain_state=maintenance``
        or ``lvs-agent drain --move-sticky``.
      - load balancer - TUN over ``tunl0`` restores a real server's own ``net.ipv4.conf.all.rp_filter``.
        If that is 1, and tunnel packets arrive on an interface without a route back
        to the director, first set that interface's ``rp_filter`` to 2. To take a
        server of several TUN clusters back to 1.5, run one play for all of them.
      - scripts - In the short form, give each script and its directories to root,
        or name another user with ``user`` in ``track`` or ``script_user`` in ``global_defs``.
        Until then, the play stops with ``unsafe-script``. If your scripts run as
        ``keepalived_script``, write that name as ``script_user``, or they will run
        as root.
      - scripts - With ``enable_script_security`` in the long form, a play refuses
        to add a forbidden script. Run the upgrade with ``--check`` first, and repair
        each path that ``unsafe-script`` names.
      bugfixes:
      - A restarted Redis replica gets the clients when Sentinel promotes it.
      - A slow or restricted ``/`` no longer keeps a floating IP on a master that
        hangs.
      - A tracked unit fails when its daemon dies, even if systemd calls it active.
      - Adding a VIP no longer runs its sync group's notify scripts.
      - Another cluster with the same ``virtual_router_id`` no longer takes the VIP
        away.
      - Clients that a firewall rejects no longer hang, nor do those of a floating IP
        whose former master is cut off from them but still linked.
      - Hundreds of tracked VIPs start and move quickly.
      - The failing check of one VIP no longer resets the clients of another, whose
        check fails on both hosts.
      - The status warns with ``probe-inconclusive`` if a VIP gives only HTTP errors while
        its checks pass.
      - The report of ``incident`` shows no outage of a VIP before it was added or
        after it was removed.
      - UDP senders reach a VIP that returns, and a floating IP no longer slows down
        the host's other UDP flows.
      major_changes:
      - Plays forecast what clients will notice. With ``lvs_strict``, drift fails
        ``--check`` and ``verify``, and a play that would break connections stops
        unless you give ``lvs_accept_forecast``.
      - 'With ``conntrack_sync: true``, a pair of routers keeps its forwarded connections.
        When you turn it on, stop your own conntrackd, and remove the scripts that
        load its state.'
      minor_changes:
      - A slow or failing ``/`` that nothing names gives only the warning ``probe-inconclusive``,
        and ``server-failing`` waits for a failed retry.
      - Drains, weights, standbys and revisions record their user, time and reason.
      - Linked directors request the page in a service's ``probe`` between plays too,
        in place of ``/``.
      - The command ``lvs-agent is-master`` serves cron jobs, and ``lvs-agent convert
        --to short`` writes the short form.
      - The commands of ``acquire`` and ``verify`` run once for VIPs that move together
        and have the same commands.
      - The log event of an election is ``elected``.
      - The play installs ``nftables`` on directors. Without ``nft``, the short form
        chooses neither short timers nor a failback.
      - The playbook ``check`` says what the cluster will do by itself.
      - The playbook ``rollback`` takes the lock from a play that only waits for a
        drain.
      - The playbooks ``drain`` and ``weight`` take groups, and ``drain_switch_to``
        switches between them.
      - The status warns with ``replica-behind``, ``writes-missing``, ``fault-follows-vip``
        and ``not-reloaded``. The warning ``pair-or-replica`` is gone.
      release_summary: '**Version 1.5 can lose writes that a database has acknowledged.**
        It sends writes to a server that lacks data in these cases:


        - A PostgreSQL standby is restored from an old backup, or is promoted after
        its replication has stopped.

        - The primary returns empty.

        - One half of a MySQL or MariaDB pair has not kept up, and the other half
        restarts.

        - A partition heals, and the former primary briefly gets the clients back.


        If this may have happened to you, look for the missing writes on both servers
        before you rebuild either.


        **Version 1.5 can also break working connections:**


        - Overload or a maintenance page moves a floating IP back and forth, and each
        move resets connections.

        - A drained server loses its connections when its health page gives errors,
        as in a graceful stop.

        - A director whose link is up before it passes frames takes the VIP despite
        ``nopreempt``.

        - With ``unicast_peer``, adding or removing a director can put a master into
        FAULT.

        - With ``snat``, a master that pauses for a second loses all connections.

        - A service on a new VIP makes the other floating IPs fail back.


        Version 1.6 corrects these faults, some of them only with the short form or
        the peer link.

        Its database checks read how far each server''s data goes, which protects
        you once all directors are

        upgraded. Asynchronous replication can still lose writes; ``docs/databases.md``
        has the limits.


        In this release, plays also forecast what clients will notice, a pair of routers
        keeps its connections, and one command switches between

        blue and green servers.


        **To upgrade,** follow the upgrade notes that apply to you, install this release,
        and run

        ``ansible-playbook -i inventory.yml lvs.cluster.upgrade``. ``docs/upgrade.md``
        shows how to go back.

        '
      security_fixes:
      - An HTTP listener on ``0.0.0.0`` or ``::`` no longer shows the status to anybody
        who asks a VIP.
      - The keyword ``enable_script_security`` also examines access control lists,
        chains of symbolic links, and other users' links in ``/tmp``.
      - The short form runs no script as root that another user can change.
      - With the peer link, the sync daemon's packets, which contain clients' addresses,
        go only to the directors, and ``nft`` drops those of other hosts. Three or
        more directors need ``nft`` 1.0.1 and Linux 5.16.
    fragments:
    - 1.6.0.yml
    plugins:
      filter:
      - description: List the real servers that a variable names (playbook step)
        name: named_servers
        namespace: null
    release_date: '2027-01-09'
