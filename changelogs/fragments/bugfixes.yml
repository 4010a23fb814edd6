---
security_fixes:
  - The password of a health check is masked in the log and the status if the server echoes it.
bugfixes:
  - agent - a starting agent no longer removes the IPVS services of another, and is not refused for a pid file with the same base name.
  - agent - after a crash, the service removes the VIPs also with ``-i``, ``-s`` or ``net_namespace``.
  - >-
    agent - commands and IPVS work on 32-bit systems with a 64-bit ``time_t``, and advertised routes are read correctly on big-endian
    systems.
  - agent - the status page and mail alerts go on working when an upgrade replaces Python. The status reports ``python-replaced``.
  - agent - without ``-n`` the command returns only when the pid file exists, and dumps cause ``IN_CLOSE_WRITE`` under their own name.
  - bgp - a stop and ``withdraw --wait`` no longer take live traffic for idle.
  - bgp - the metric ``lvs_agent_announced`` is 0, and the verdict does not count the director, while its routes reach no router.
  - >-
    bgp - with iBGP, a VIP that is advertised as a last resort gets a lower local preference, because routers dropped its longer AS
    path. BIRD accepts the file for an iBGP router with ``bfd``.
  - checks - a server behind a blackhole or prohibit route is down. ``UDP_CHECK`` with a short ``connect_timeout`` detects a host that is off.
  - checks - after a start with a certificate or key that cannot be loaded, healthy servers stay in, and the status reports ``checks-not-made``.
  - >-
    checks - ``FTP_CHECK`` handles preliminary replies and numbers inside a banner, ``IMAP_CHECK`` handles PREAUTH, and ``SIP_CHECK``
    handles keep-alives and provisional responses with a body. The size limits of responses hold however the bytes arrive.
  - >-
    checks - HTTP checks skip interim responses, and accept a complete response even if the server resets the connection or leaves it
    open. HTTP/2 and gRPC checks accept spaces around the value of a header, and name a malformed header.
  - checks - the TLS server name no longer has the port or the final dot of ``virtualhost``.
  - command line - a misspelt prefix such as ``@lvs-agent`` gets a warning. Its line was skipped silently.
  - >-
    command line - ``convert`` reads files of ldirectord and piranha with CRLF or trailing spaces, and no longer takes files of other
    programs for ``haresources``. It converts ``maintenancedir``, and keeps ``state MASTER`` where that disables ``nopreempt``.
  - >-
    load agent - a carriage return or another control character in its ``run`` stays text, and its command prints numbers with a
    decimal point in every locale.
  - >-
    monitoring - a tracked check that cannot be made, and forwarding that is off on the interface of NAT servers, are reported.
    A drained server is shown with the weight that it has in the kernel.
  - >-
    monitoring - the HTTP listener retries until it can listen, and is the problem ``monitoring-down`` meanwhile. It accepts OPTIONS,
    which is HAProxy's default probe, and absolute request targets.
  - notify - a FIFO script that dies is restarted and reported. A reload terminates one that was replaced, edited or removed.
  - >-
    notify - a script that has hung for a minute no longer delays ``notify_master`` by 30 seconds, and a slow ``notify_master`` is not
    terminated because the ``notify`` of the same event waits.
  - >-
    notify - an instance that a reload removes while it is in FAULT is not notified of FAULT again, and a sync group whose state a
    reload changes is notified once.
  - >-
    notify - the scripts of a virtual or real server run in the order of its events, also across a reload that changes its name or port.
    ``quorum_down`` of a removed service runs before ``quorum_up`` of a new one.
  - >-
    peer link - a planned handover no longer loses quiet connections that are very new, that reuse a client's port, or that are older
    than the TCP timeout of IPVS.
  - peer link - a failback waits for the master's connections also when the link pauses, and works with a ``maxlen`` below 1400.
  - >-
    playbooks - a host whose tasks fail is skipped like an unreachable one, and no longer ends the play for all. A broken director does
    not stop ``drain`` and ``weight`` on the others.
  - playbooks - a configuration that uses facts works with ansible-core 2.16 and 2.18, and while a director is unreachable.
  - playbooks - a new version of the agent is no longer reverted on a busy director while its restart makes progress.
  - >-
    playbooks - a warning of sudo or the output of a login no longer makes a change fail and revert, and is not taken for a host's time
    in incident reports.
  - >-
    playbooks - a wrong health check with retries or a long ``delay_loop`` is reverted on the first director, with either engine, and
    the error has the check's result.
  - playbooks - real servers keep their old settings while a director that the inventory lacks is master.
  - playbooks - the IPv4 and the IPv6 service of one firewall mark are told apart, and the IPv6 one can be drained under keepalived.
  - >-
    playbooks - the preflight reports ``mark-in-use`` if Podman, CNI's portmap, kube-proxy or another program reacts to a bit in the
    mark of a service with ``ports``.
  - real servers - a drain no longer fails ``data_path`` checks, and cuts no connection when it makes the backup servers take over.
  - >-
    real servers - ``floor`` no longer hides failed servers from ``quorum_of``. A director whose quorum holds only because of ``floor``
    yields to any other, and serves if none is better.
  - >-
    real servers - one that changes from NAT or TUN to DR under traffic no longer loses its new clients. The director gets a host route
    to it, with protocol number 77.
  - real servers - ``quorum_of`` with ``ha_suspend`` no longer keeps a director in FAULT after its servers have recovered.
  - real servers - with ``mh-fallback``, a director that starts while a server is drained or down hashes like the other directors.
  - >-
    reload - a real server, or a tracked script, check, process or BFD session, that is down stays down after an edit, a restart or
    the crash of a process. Dynamic weights, slow starts and ``preempt_delay`` continue, and notify scripts do not run again.
  - >-
    reload - a sync group that is formed of a master and a backup no longer stays split between two directors, and one that changes
    during a failback leaves no instance at priority 1.
  - >-
    reload - a time in ``reload_time_file`` is no longer lost or late when it is less than a second ahead, when the next one is written
    within the same second, or when the keyword is removed and added again.
  - >-
    reload - missing addresses, routes and rules with ``no_track`` are set. ``init_file`` creates a missing file, also for a
    ``FILE_CHECK``, as in keepalived.
  - roles - a director that begins to forward IPv6 keeps the routes that it has learned from router advertisements.
  - >-
    roles - ``director`` sets ``net.ipv4.vs.expire_quiescent_template`` for backup servers with persistence and ``inhibit_on_failure``,
    so that clients leave a failed server. ``lvs-agent check`` and ``status`` warn where it is missing.
  - roles - programs run in the C locale, so an active ufw is detected in every language.
  - roles - they work with Mitogen, use an installed voluptuous, and no longer give their own copy of it to other collections.
  - tracking - a script that hangs runs at every interval, so it is noticed as early as by keepalived.
  - >-
    tracking - ``track_process`` does not count zombies, and does not fail over when a process is replaced without a gap.
    ``full_command`` and ``param_match initial`` without parameters match a process that has arguments.
  - >-
    verdict - it finds DR and TUN servers whose gateway is a director that drops their responses (``no-way-back``), and NAT responses
    that Docker's ``FORWARD`` policy drops.
  - >-
    verdict - it no longer says that a cluster serves while a dead or unprepared server gets clients, or an unknown host is master of a
    VIP. It names a drained server, a director's missing file, and why a server of a group gets no clients.
  - >-
    vrrp - a master repeats its gratuitous ARP only while no other host has the VIP, so a master that is cut off does not take the
    clients back.
  - >-
    vrrp - adverts are never sent from the VIP of another instance, which caused a lasting split brain with unicast. Renumbering the
    host no longer causes a FAULT.
  - vrrp - ``kernel_rx_buf_size`` only enlarges the receive buffer, because a small one loses adverts on a busy segment.
  - vrrp - ``use_vmac`` works on an interface that is itself a macvlan, as in containers.
  - >-
    peer link - the master no longer asks a director that is starting for its connections. That could send a large table back while it
    was being received, and prolong the failback by minutes.
  - >-
    playbooks - a running director is no longer taken for a new host if its ``keepalived.conf`` is missing, or if it cannot apply a
    setting such as the owner of a script. A change of the VRID could then cause a split brain.
  - >-
    command line - without a file, ``doctor`` and ``segment`` read the running agent's file with its ``--config-id``, which the status
    reports as ``config.config_id``.
