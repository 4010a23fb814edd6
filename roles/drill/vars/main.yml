---
# SPDX-License-Identifier: GPL-3.0-or-later
# drill_scenarios lists the scenarios. `where` is master, backup, real_server (the first one) or real_servers (all of them).
# `do` and `undo` are shell commands that run on those hosts. `kind` is how the fault looks to the other director (see
# lvs.cluster.drill_report). A scenario with `engines` works only with these engines. With `leaves`, the hosts cannot be
# reached while the fault lasts. `drill_peers` are the addresses of the other directors. A scenario with `modes` works only
# where the address is served so (see lvs.cluster.cluster_findings).
drill_units: {agent: lvs-agent, keepalived: keepalived}
drill_unit: "{{ drill_units[drill_engine] }}"
lvs_drill_what: "{{ (drill_scenarios | combine(drill_extra_scenarios))[drill_scenario] }}"
lvs_drill_probe_place: "{{ '[' ~ drill_probe_address ~ ']' if ':' in drill_probe_address else drill_probe_address }}:{{ drill_mark_port }}"
lvs_drill_wrong: "{{ lvs_drill_judged.findings | rejectattr('code', 'in', drill_allowed_findings) | list }}"
lvs_drill_mode: "{{ lvs_drill_judged.modes[drill_address] }}"
lvs_drill_holders: "{{ lvs_drill_judged.holders[drill_address] }}"
lvs_drill_held_well: "{{ lvs_drill_holders | length == 1 if lvs_drill_mode == 'vrrp' else lvs_drill_holders | length > 1 }}"
drill_peers: >-
  {{ lvs_drill_judged.names | default({}) | dict2items
     | selectattr('value', 'in', drill_directors | difference([inventory_hostname]))
     | map(attribute='key') | reject('match', '^(..:){5}..$') | list }}

# Some kernels support only nftables, others only iptables. The commands try each of them and use the first that works; the
# commands that undo it remove the rules from all of them.
drill_block_vrrp: >-
  nft -- 'add table inet lvs_drill; add chain inet lvs_drill in { type filter hook input priority -300; };
  add rule inet lvs_drill in meta l4proto { 51, 112 } drop' 2>/dev/null
  || for p in 51 112; do for t in iptables-legacy iptables;
  do if $t -w -I INPUT -p $p -j DROP 2>/dev/null; then break; fi; done; done
drill_unblock_vrrp: >-
  nft delete table inet lvs_drill 2>/dev/null; for p in 51 112; do for t in iptables-legacy iptables;
  do $t -w -D INPUT -p $p -j DROP 2>/dev/null; done; done; true
drill_block_peers: >-
  nft -- 'add table inet lvs_drill; add chain inet lvs_drill in { type filter hook input priority -300; };
  add chain inet lvs_drill out { type filter hook output priority -300; };
  add rule inet lvs_drill in meta l4proto { 51, 112 } drop; add rule inet lvs_drill out meta l4proto { 51, 112 } drop;
  {% for peer in drill_peers %}{% set family = 'ip6' if ':' in peer else 'ip' %}
  add rule inet lvs_drill in {{ family }} saddr {{ peer }} drop;
  add rule inet lvs_drill out {{ family }} daddr {{ peer }} drop;{% endfor %}' 2>/dev/null
  || for c in 'INPUT -p 51' 'INPUT -p 112' 'OUTPUT -p 51' 'OUTPUT -p 112'
  {%- for peer in drill_peers if ':' not in peer %} 'INPUT -s {{ peer }}' 'OUTPUT -d {{ peer }}'{% endfor %};
  do for t in iptables-legacy iptables; do if $t -w -I $c -j DROP 2>/dev/null; then break; fi; done; done
drill_unblock_peers: >-
  nft delete table inet lvs_drill 2>/dev/null; for c in 'INPUT -p 51' 'INPUT -p 112' 'OUTPUT -p 51' 'OUTPUT -p 112'
  {%- for peer in drill_peers if ':' not in peer %} 'INPUT -s {{ peer }}' 'OUTPUT -d {{ peer }}'{% endfor %};
  do for t in iptables-legacy iptables; do $t -w -D $c -j DROP 2>/dev/null; done; done; true

drill_scenarios:
  takeover:
    title: The backup takes over, as asked
    kind: planned
    where: backup
    engines: [agent]
    modes: [vrrp]
    do: ["/usr/local/sbin/lvs-agent takeover --for 3600"]
    undo: ["/usr/local/sbin/lvs-agent takeover --end"]
  standby:
    title: The master stands by, as asked
    kind: planned
    where: master
    engines: [agent]
    modes: [vrrp, active_active]
    do: ["/usr/local/sbin/lvs-agent standby --for 3600"]
    undo: ["/usr/local/sbin/lvs-agent standby --end"]
  withdraw:
    title: A director is withdrawn from the routers, as asked
    kind: planned
    where: master
    engines: [agent]
    modes: [announce]
    do: ["/usr/local/sbin/lvs-agent withdraw"]
    undo: ["/usr/local/sbin/lvs-agent announce"]
  stop:
    title: The engine is stopped
    kind: graceful
    where: master
    do: ["systemctl stop {{ drill_unit }}"]
    undo: ["systemctl start {{ drill_unit }}"]
  kill:
    title: The engine is killed (SIGKILL)
    kind: silent
    where: master
    do: ["systemctl kill -s KILL {{ drill_unit }}"]
    undo: ["systemctl reset-failed {{ drill_unit }} || true", "systemctl start {{ drill_unit }}"]
  freeze:
    title: The engine is frozen (SIGSTOP)
    kind: silent
    where: master
    do: ["systemctl kill -s STOP {{ drill_unit }}"]
    undo: ["systemctl kill -s CONT {{ drill_unit }}", "systemctl start {{ drill_unit }}"]
  link_down:
    title: The link goes down
    kind: silent
    where: master
    leaves: true
    do: ["ip link set dev {{ drill_interface }} down"]
    undo: ["ip link set dev {{ drill_interface }} up"]
  one_way_loss:
    title: Adverts are lost one way
    kind: none
    where: backup
    modes: [vrrp, active_active]
    do: ["{{ drill_block_vrrp }}"]
    undo: ["{{ drill_unblock_vrrp }}"]
  partition:
    title: The directors are cut off from each other
    kind: none
    where: backup
    do: ["{{ drill_block_peers }}"]
    undo: ["{{ drill_unblock_peers }}"]
  reboot:
    title: The director is rebooted
    kind: graceful
    where: master
    leaves: true
    do: ["systemctl --no-block reboot"]
    undo: []
  service_killed:
    title: The service that the master tracks is killed
    kind: service
    where: master
    modes: [vrrp]
    do: ["systemctl kill -s KILL {{ drill_service_unit | quote }}; systemctl stop {{ drill_service_unit | quote }}"]
    undo:
      - systemctl reset-failed {{ drill_service_unit | quote }} || true
      - systemctl start {{ drill_service_unit | quote }}
      - systemctl start {{ drill_unit }} # a check script may have stopped it
  real_server_killed:
    title: A real server is killed
    kind: server
    where: real_server
    do: ["systemctl kill -s KILL {{ drill_real_server_unit }}; systemctl stop {{ drill_real_server_unit }}"]
    undo: ["systemctl reset-failed {{ drill_real_server_unit }} || true", "systemctl start {{ drill_real_server_unit }}"]
  real_server_slow:
    title: A real server is slow
    kind: server
    where: real_server
    do: ["tc qdisc replace dev {{ drill_interface }} root netem delay 3s"]
    undo: ["tc qdisc del dev {{ drill_interface }} root"]
  all_real_servers:
    title: All real servers of the service are stopped
    kind: server
    where: real_servers
    do: ["systemctl stop {{ drill_real_server_unit }}"]
    undo: ["systemctl start {{ drill_real_server_unit }}"]
  reload_under_load:
    title: The configuration is reloaded five times under load
    kind: none
    where: master
    do: ["for n in 1 2 3 4 5; do systemctl reload {{ drill_unit }} || exit 1; sleep 1; done"]
    undo: ["systemctl start {{ drill_unit }}"]
  clock_step:
    title: The wall clock is set an hour ahead
    kind: none
    where: master
    do: ["date -s @$(($(date +%s) + 3600)) && touch /run/lvs-drill/clock"]
    undo: ["if rm /run/lvs-drill/clock 2>/dev/null; then date -s @$(($(date +%s) - 3600)); fi"]
  check_storm:
    title: The service of a real server comes and goes
    kind: server
    where: real_server
    do:
      - >-
        for n in 1 2 3 4 5 6; do systemctl stop {{ drill_real_server_unit }}; sleep 0.5;
        systemctl start {{ drill_real_server_unit }}; sleep 0.5; done
    undo: ["systemctl reset-failed {{ drill_real_server_unit }} || true", "systemctl start {{ drill_real_server_unit }}"]
