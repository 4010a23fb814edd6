---
release_summary: >-
  Upgrade if you use the peer link: in 1.1, its comparison of directors could cause outages. Linked directors now keep connections
  through a brief pause of the master, and keep testing whether clients are served. Plays can refuse to remove a working service,
  and test a copy of your cluster. Read the upgrade notes first.
breaking_changes:
  - agent - a backup that is also a DR or TUN server sets ``net.ipv4.vs.backup_only``. Before you return to keepalived or an
    earlier agent there, stop the agent without ``-I``.
  - agent - called as ``keepalived``, ``--config-test`` exits with 5 if the host lacks an interface of the file.
  - agent - with ``vrrp_strict``, ``status --check`` and ``doctor`` report ``vip-dropped``, because it drops all packets to a VIP.
    If the VIP is only a gateway, write ``no_accept``.
  - agent - ``doctor`` exits with 0 during a drain or a standby, and prints a note.
  - clouds - the recipe for AWS could find the same address in another VPC. Update your copy.
  - clouds - the recipe for Google Cloud could delete a working route. Update your copy.
  - dns_pool - a server is removed only after responses have lacked it for ``hold_time``, by default a minute, so that partial
    responses drain no healthy server. ``hold_time 0`` removes it at once, as before.
  - drain - before a rollback to 1.1, end any drain that ``status`` reports as ``drain-deferred``. That version would take the
    last server.
  - drain - ``drain``, ``undrain`` and ``weight`` exit with 1 on a backup whose peer link does not reach the master, because they
    have no effect on clients there. Check the scripts that call them.
  - Molecule - if you have copied the scenario ``default``, copy ``hosts.sh`` again and run ``molecule destroy``. The old script
    can kill unrelated containers.
  - peer link - a VIP no longer moves for a failed service while another of its services has servers that no backup checks,
    because the move could lose that service. Add a check to get the move back.
  - peer link - real servers get requests from the directors to the VIP. Where you have set ``lvs_probe`` to false, also set
    ``peer_probe off``. On NAT directors that probe, the role sets ``net.ipv4.conf.all.arp_announce=2``.
  - peer link - install ``nft`` on the directors, which now keep the table ``lvs_agent_partition``. With iptables alone, only
    about 100 client addresses are protected in a pause of the master.
  - peer link - after a crash of the master, the connections of its last two seconds get their reset after about 7 s instead of 1,
    because the backup cannot tell a crash from a pause.
  - playbooks - a file is refused if the host's keepalived would skip a protection such as ``auth_hmac``, an advert setting or an
    inner block. Upgrade keepalived, or remove the keyword.
  - playbooks - every cluster gets a new revision id once. For an unchanged cluster with keepalived, ``rollback`` does not count
    that as a change. Leave ``lvs_open_ports`` and ``lvs_fwmarks`` as they are in that play, because the old id does not cover them.
  - playbooks - variables that select hosts, such as ``lvs_directors_group``, are refused in ``vars`` of ``import_playbook``,
    where they were ignored. Move them to the inventory.
known_issues:
  - peer link - renaming a tracked object that fails on both directors returns a VIP to the director that serves less, until both
    files have the new name.
  - agent - on a backup that is also a DR or TUN server, a stop with ``-I`` leaves ``net.ipv4.vs.backup_only`` on. A keepalived
    that starts afterwards forwards nothing until you set it to 0.
  - peer link - a master that is paused or cut off for more than 5 s loses the connections of its last two seconds, as a crashed
    one does.
  - peer link - a pause of the master for 4 s should lose no connection, but has done so in a test. The cause is not known.
  - peer link - if a director is master because it serves more, and stalls for longer than the failover time, the worse director
    has the VIP for about 5 s.
  - peer link - if the firewalls of the real servers admit only clients, a service without traffic raises the critical problem
    ``not-served`` although it works. Admit the directors, or set ``peer_probe off``.
  - peer link - with NAT, a connection that is routed to a real server's own address and port can stall for up to 7 s when the
    backup stops.
