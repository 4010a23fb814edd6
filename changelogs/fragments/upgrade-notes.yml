---
# The changelog sorts the entries of a section, so the common beginning keeps these together.
major_changes:
  - >-
    When you upgrade - a failed request to a VIP is an error of the verdict. If a filter outside the hosts stops requests from the
    backup director, name a client in ``lvs_probe_hosts``, or set ``lvs_probe=false``.
  - >-
    When you upgrade - a play refuses a change that would send clients to a real server that it cannot prepare, and
    ``real_server_state=absent`` for a server that a director may still use. The role ``director`` alone refuses a change that all
    directors must make together. ``director_force=true`` overrides all three. Two clusters with the same VIP or VRID on one network
    are refused too, and ``rollback`` needs ``lvs_clusters`` or ``--limit`` if several clusters have an earlier revision.
  - >-
    When you upgrade - install the alert rules of ``extensions/monitoring/lvs-agent.rules.yml`` again, because those of 1.0 would fire
    during maintenance. A server that is down, failing, drained or not checked yet is now a warning, and a withdrawn VIP is critical,
    in the status, the metrics and the exit status of ``lvs-agent doctor``.
  - >-
    When you upgrade - with a peer link, ``lvs-agent drain``, ``undrain`` and ``weight`` on one director apply to all. Without one,
    the playbooks ``site``, ``drain`` and ``weight`` copy them to the others. Drains that were made with 1.0 stay on their director.
  - >-
    When you upgrade - set ``peer_compare off`` if directors have a peer link and only the master can reach the real servers.
  - >-
    When you upgrade - ``lvs-agent standby`` survives a reboot. It fails if only a director that is in standby or cannot serve
    could take over.
  - >-
    When you upgrade - the next play reloads the agent's file once, to name the real servers after their inventory hosts.
    ``name: false`` in a real server prevents that.
  - >-
    When you upgrade - these keywords were ignored and now take effect: ``lvs_sync_daemon_interface``, ``nftables_ipvs`` with its
    priority and first mark, ``include_check``, ``process_names``, ``disable_local_igmp``, ``config_save_dir``,
    ``vrrp_rx_bufs_policy`` and ``vrrp_rx_bufs_multiplier``.
  - >-
    When you upgrade - HTTP checks frame responses by RFC 9112. ``regex`` searches the decoded body and nothing beyond
    ``Content-Length``, and a truncated body fails ``regex_no_match``. Digests are unchanged. ``lvs-agent check`` and a reload refuse
    certificates and keys that a check cannot load.
  - >-
    When you upgrade - review scripts that match the wording of messages. For example, the verdict prints ``master: d1`` for
    ``held by d1`` and ``data path`` for ``clients' path``, and the log has ``total weight 2, required 1`` for a quorum's ``2 of 1``.
    Modules name the IPv6 service of a firewall mark ``FWM 5 IPv6``. Codes, JSON keys, metrics and journal fields are unchanged.
