---
release_summary: |
  **Version 1.5 can lose writes that a database has acknowledged.** It sends writes to a server that lacks data in these cases:

  - A PostgreSQL standby is restored from an old backup, or is promoted after its replication has stopped.
  - The primary returns empty.
  - One half of a MySQL or MariaDB pair has not kept up, and the other half restarts.
  - A partition heals, and the former primary briefly gets the clients back.

  If this may have happened to you, look for the missing writes on both servers before you rebuild either.

  **Version 1.5 can also break working connections:**

  - Overload or a maintenance page moves a floating IP back and forth, and each move resets connections.
  - A drained server loses its connections when its health page gives errors, as in a graceful stop.
  - A director whose link is up before it passes frames takes the VIP despite ``nopreempt``.
  - With ``unicast_peer``, adding or removing a director can put a master into FAULT.
  - With ``snat``, a master that pauses for a second loses all connections.
  - A service on a new VIP makes the other floating IPs fail back.

  Version 1.6 corrects these faults, some of them only with the short form or the peer link.
  Its database checks read how far each server's data goes, which protects you once all directors are
  upgraded. Asynchronous replication can still lose writes; ``docs/databases.md`` has the limits.

  In this release, plays also forecast what clients will notice, a pair of routers keeps its connections, and one command switches between
  blue and green servers.

  **To upgrade,** follow the upgrade notes that apply to you, install this release, and run
  ``ansible-playbook -i inventory.yml lvs.cluster.upgrade``. ``docs/upgrade.md`` shows how to go back.
breaking_changes:
  - >-
    any cluster - From a release before 1.5, upgrade to 1.5 first, also if you use the packages.
  - >-
    any cluster - To read the status page or metrics at a VIP from a listener on ``0.0.0.0`` or ``::``, name your networks in ``metrics_allow``.
  - >-
    databases - ``lvs-agent takeover`` now makes a writable database the primary even beside a working master. Let your scripts first check that
    the host is not in FAULT.
  - >-
    databases - After you restore the primary to an earlier time, run ``lvs-agent elect`` or ``lvs-agent takeover``.
  - >-
    floating IP - Only the checks in ``track`` move the VIP. If your health page passes while your site fails, add ``probe: {path: /}`` to ``track``.
  - >-
    floating IP - If a known proxy's page fails on all hosts, the VIP stays, unless the page names a role. If yours passes only on the active host,
    add ``fail_open: false`` to ``track``.
  - >-
    floating IP - During a restart, clients wait only on tracked ports, and on a web site's 80 and 443. Name another port as
    ``client_port`` in ``track``.
  - >-
    floating IP - In the short form, VIPs with equal ``track`` keys of their own move separately, and each runs the notify scripts. To keep them together, write that
    ``track`` beside ``vip``.
  - >-
    floating IP - In the short form, a VIP without a service no longer fails back in a cluster with services, nor do VIPs that move with it. To keep the failback,
    write ``preempt: true`` beside ``vip``.
  - >-
    floating IP - The other host no longer starts a unit of ``run`` whose daemon has survived its stop. If a one-shot unit always fails its stop
    command, write ``ExecStop=-COMMAND``, or planned moves stop there.
  - >-
    floating IP - If ``status`` warns with ``unit-unwatched``, track a port or a process too. A play refuses to add such a unit alone.
  - >-
    load balancer - In the short form with ``snat`` or ``acquire``, or if its VIP moves with a floating IP, it gets ``advert_int: 1`` and ``nopreempt``. Upgrade without
    ``--limit``, or keep the old values with ``advert_int: 0.2`` and ``preempt: true`` beside ``vip``.
  - >-
    load balancer - An undrained server whose check gets errors loses its connections after about 9 seconds instead of 28. Drain it before a deploy,
    or write ``bad_response_timeout: 24`` in the service.
  - >-
    load balancer - Errors of ``/`` revert a change only if a check or ``probe`` names that page. If they should, write
    ``probe: {path: /}`` in the service.
  - >-
    load balancer - Sticky clients stay while a drain waits, so each server may take the whole ``drain_timeout``. To move them at once, use
    ``drain_state=maintenance`` or ``lvs-agent drain --move-sticky``.
  - >-
    load balancer - A waiting task of ``real_server_state`` fails if somebody returns the server to service. Let your play handle that.
  - >-
    load balancer - If a host that is no ``peer`` needs the sync daemon's packets, or the directors use ipvlan, add ``ttl: 2`` to ``lvs_sync_daemon``.
  - >-
    load balancer - TUN over ``tunl0`` restores a real server's own ``net.ipv4.conf.all.rp_filter``. If that is 1, and tunnel packets arrive on an
    interface without a route back to the director, first set that interface's ``rp_filter`` to 2. To take a server of several TUN clusters back to
    1.5, run one play for all of them.
  - >-
    scripts - In the short form, give each script and its directories to root, or name another user with ``user`` in ``track`` or ``script_user`` in
    ``global_defs``. Until then, the play stops with ``unsafe-script``. If your scripts run as ``keepalived_script``, write that name as
    ``script_user``, or they will run as root.
  - >-
    scripts - With ``enable_script_security`` in the long form, a play refuses to add a forbidden script. Run the upgrade with ``--check`` first, and
    repair each path that ``unsafe-script`` names.
major_changes:
  - >-
    With ``conntrack_sync: true``, a pair of routers keeps its forwarded connections. When you turn it on, stop your own conntrackd, and remove the
    scripts that load its state.
  - >-
    Plays forecast what clients will notice. With ``lvs_strict``, drift fails ``--check`` and ``verify``, and a play that would break connections
    stops unless you give ``lvs_accept_forecast``.
minor_changes:
  - The playbook ``check`` says what the cluster will do by itself.
  - The playbooks ``drain`` and ``weight`` take groups, and ``drain_switch_to`` switches between them.
  - Drains, weights, standbys and revisions record their user, time and reason.
  - The command ``lvs-agent is-master`` serves cron jobs, and ``lvs-agent convert --to short`` writes the short form.
  - The status warns with ``replica-behind``, ``writes-missing``, ``fault-follows-vip`` and ``not-reloaded``. The warning ``pair-or-replica`` is gone.
  - A slow or failing ``/`` that nothing names gives only the warning ``probe-inconclusive``, and ``server-failing`` waits for a failed retry.
  - The log event of an election is ``elected``.
  - Linked directors request the page in a service's ``probe`` between plays too, in place of ``/``.
  - The commands of ``acquire`` and ``verify`` run once for VIPs that move together and have the same commands.
  - The playbook ``rollback`` takes the lock from a play that only waits for a drain.
  - The play installs ``nftables`` on directors. Without ``nft``, the short form chooses neither short timers nor a failback.
security_fixes:
  - The short form runs no script as root that another user can change.
  - The keyword ``enable_script_security`` also examines access control lists, chains of symbolic links, and other users' links in ``/tmp``.
  - >-
    With the peer link, the sync daemon's packets, which contain clients' addresses, go only to the directors, and ``nft`` drops those of other hosts.
    Three or more directors need ``nft`` 1.0.1 and Linux 5.16.
  - An HTTP listener on ``0.0.0.0`` or ``::`` no longer shows the status to anybody who asks a VIP.
bugfixes:
  - A slow or restricted ``/`` no longer keeps a floating IP on a master that hangs.
  - A restarted Redis replica gets the clients when Sentinel promotes it.
  - Another cluster with the same ``virtual_router_id`` no longer takes the VIP away.
  - Clients that a firewall rejects no longer hang.
  - A tracked unit fails when its daemon dies, even if systemd calls it active.
  - UDP senders reach a VIP that returns, and a floating IP no longer slows down the host's other UDP flows.
  - Adding a VIP no longer runs its sync group's notify scripts.
  - Hundreds of tracked VIPs start and move quickly.
  - The report of ``incident`` shows no outage of a VIP before it was added or after it was removed.
