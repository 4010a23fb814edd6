---
# SPDX-License-Identifier: GPL-3.0-or-later
requires_ansible: ">=2.16.0"
action_groups:
  cluster:
    - agent_package
    - arp_probe
    - client_probe_info
    - cluster_adopt
    - cluster_check
    - cluster_findings
    - cluster_host_info
    - cluster_probe
    - cluster_verdict
    - director_announce
    - director_commit
    - director_engine
    - director_firewall
    - director_info
    - director_kernel
    - drill_fault
    - drill_plan
    - drill_plan_report
    - drill_probe
    - drill_report
    - incident_log
    - incident_report
    - ipvs_info
    - keepalived_config
    - keepalived_config_info
    - real_server
    - real_server_probe
    - real_server_state
    - real_server_weight
    - segment_capture
