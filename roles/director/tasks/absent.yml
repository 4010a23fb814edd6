---
# SPDX-License-Identifier: GPL-3.0-or-later
# The playbooks make their summary from the registered results.
- name: Stop the engines
  lvs.cluster.director_engine:
    state: absent
  register: lvs_director_absent_engine
  when: director_service_manager == 'systemd'

# The agent has withdrawn the addresses before it stopped.
- name: End the announcements to the routers
  lvs.cluster.director_announce:
    state: absent
    service_manager: "{{ director_service_manager }}"
  register: lvs_director_absent_announce

- name: Remove the record of confirmed configurations
  lvs.cluster.director_commit:
    state: absent
  register: lvs_director_absent_history

- name: Remove the agent
  lvs.cluster.agent_package:
    state: absent
  register: lvs_director_absent_agent

- name: Restore the configuration
  lvs.cluster.keepalived_config:
    state: absent
  register: lvs_director_absent_file

- name: Restore the files that the scripts replaced
  lvs.cluster.director_scripts:
    state: absent
  register: lvs_director_absent_scripts

- name: Restore the firewall
  lvs.cluster.director_firewall:
    state: absent
  register: lvs_director_absent_firewall

- name: Restore the kernel settings
  lvs.cluster.director_kernel:
    state: absent
  register: lvs_director_absent_kernel

# This is the last task, because keepalived may take over addresses and then needs the host's earlier settings.
- name: Restore the keepalived service that ran before
  lvs.cluster.director_engine:
    state: restored
  register: lvs_director_absent_keepalived
  when: director_service_manager == 'systemd'
