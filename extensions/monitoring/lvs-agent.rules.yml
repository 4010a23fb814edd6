# SPDX-License-Identifier: GPL-3.0-or-later
# Made by tools/write-monitoring; never edited by hand.
groups:
  - name: lvs-agent
    rules:
      - alert: LvsAgentDown
        expr: "up{job=\"lvs-agent\"} == 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No metrics from the director {{ $labels.instance }}"
      - alert: LvsProblem
        expr: "lvs_agent_problem{level=\"critical\",code!=\"not-announced\"} == 1"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.code }} {{ $labels.subject }} on {{ $labels.instance }}: lvs-agent status says more"
      - alert: LvsStatusNotClean
        expr: "count without (code, subject) (lvs_agent_problem{level=\"warning\",code!~\"server-drained|server-down|in-standby|certificate-expir.*\"})"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "lvs-agent status on {{ $labels.instance }} lists {{ $value }} warnings"
      - alert: LvsNoMaster
        expr: "sum by (cluster, vrrp_instance) (lvs_agent_vrrp_state{state=\"MASTER\"}) == 0"
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "Nobody is MASTER of {{ $labels.cluster }} {{ $labels.vrrp_instance }}"
      - alert: LvsTwoMasters
        expr: "sum by (cluster, vrrp_instance) (lvs_agent_vrrp_state{state=\"MASTER\"}) > 1"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} hosts are MASTER of {{ $labels.cluster }} {{ $labels.vrrp_instance }}: do they hear each other?"
      - alert: LvsVrrpFault
        expr: "(lvs_agent_vrrp_state{state=\"FAULT\"} == 1 unless ignoring (state) lvs_agent_vrrp_standby == 1) or ignoring (state) lvs_agent_vrrp_unfit == 1"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.vrrp_instance }} on {{ $labels.instance }} is in FAULT, or its application fails: no redundancy"
      - alert: LvsMastershipFlaps
        expr: "increase(lvs_agent_vrrp_events_total{event=\"transitions\"}[10m]) > 6"
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.vrrp_instance }} on {{ $labels.instance }} changed its state {{ $value }} times in 10 minutes"
      - alert: LvsVrrpLate
        expr: "increase(lvs_agent_vrrp_stalls_total[15m]) > 0"
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "The VRRP process on {{ $labels.instance }} was more than 0.5 s late in the last 15 minutes: too busy a host"
      - alert: LvsAdvertsDiscarded
        expr: "sum by (instance, vrrp_instance, cause) (rate(lvs_agent_vrrp_discards_total{cause!=\"own\"}[5m])) > 0.1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.vrrp_instance }} on {{ $labels.instance }} discards adverts: {{ $labels.cause }}"
      - alert: LvsDirectorSilent
        expr: "lvs_agent_director_answers == 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.director }} does not respond to {{ $labels.instance }}: connections are not handed over"
      - alert: LvsNotServed
        expr: "min by (cluster, target) (lvs_agent_probe_served) == 0"
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "Requests to {{ $labels.cluster }} {{ $labels.target }} fail: run lvs-agent doctor on the master"
      - alert: LvsConnectionsMissing
        expr: "lvs_agent_connections_missing_share > 0.1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value | humanizePercentage }} of the connections: a failure would break them"
      - alert: LvsChildDies
        expr: "increase(lvs_agent_child_deaths_total[15m]) > 0"
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.child }} child on {{ $labels.instance }} died; journalctl -u lvs-agent says why"
      - alert: LvsChildAway
        expr: "lvs_agent_child_up == 0"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.child }} child on {{ $labels.instance }} does not serve"
      - alert: LvsReloadRefused
        expr: "lvs_agent_config_refused == 1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refused its file and runs the one before"
      - alert: LvsQuorumLost
        expr: "lvs_agent_quorum_up == 0"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.virtual_server }} has no quorum, as {{ $labels.instance }} sees it"
      - alert: LvsRealServerDown
        expr: "(lvs_agent_real_server_up == 0 unless lvs_agent_real_server_standby)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.real_server }} of {{ $labels.virtual_server }} is down, as {{ $labels.instance }} sees it"
      - alert: LvsCertificateNotRenewed
        expr: "lvs_agent_problem{level=\"warning\",code=~\"certificate-expir.*\"} == 1"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.code }} in {{ $labels.subject }}: lvs-agent status on {{ $labels.instance }} has server and date"
      - alert: LvsDrainForgotten
        expr: "lvs_agent_real_server_drained == 1"
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.real_server }} is drained on {{ $labels.instance }} for a day"
      - alert: LvsStandbyForgotten
        expr: "lvs_agent_problem{code=\"in-standby\"} == 1"
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is in standby for two hours: lvs-agent standby --end returns it to service"
      - alert: LvsNotAnnounced
        expr: "max by (cluster, address) (lvs_agent_announced) == 0"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "No director announces {{ $labels.address }} to the routers"
      - alert: LvsRouterSessionDown
        expr: "lvs_agent_router_session_up == 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no BGP session with the router {{ $labels.router }}, which sends it nothing"
      - alert: LvsSegmentFinding
        expr: "lvs_agent_segment_findings > 0"
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees {{ $labels.code }} on its segment; lvs-agent status says where and how to mend it"
      - alert: LvsTableAway
        expr: "lvs_agent_table_reachable == 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The kernel's table on {{ $labels.instance }} is out of reach"
      - alert: LvsTableRefused
        expr: "increase(lvs_agent_table_refused_total[10m]) > 0"
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "The kernel on {{ $labels.instance }} refuses changes of its table"
      - alert: LvsTableRepaired
        expr: "increase(lvs_agent_table_repaired_total[1h]) > 3"
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "Somebody else changes the table on {{ $labels.instance }}"
