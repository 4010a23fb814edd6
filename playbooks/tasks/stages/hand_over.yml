---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before the turn of a master in `upgrade`. If the old or the new master runs the agent, the old one keeps a VIP until the new
# one has it. If both run keepalived, or if the move fails, an ordinary planned failover follows.
- name: Examine the directors as they are now
  lvs.cluster.cluster_health_info:
    expected: "{{ lvs_health_expected }}"
    host: "{{ item }}"
    engine: "{{ director_engine | default('agent') }}"
    wait: true
  loop: "{{ lvs_upgrade_cluster }}"
  delegate_to: "{{ item }}"
  register: lvs_upgrade_probed
  vars:
    lvs_query: warn
  ignore_errors: true # a broken director is no successor

- name: Find a director that can serve the VIPs
  lvs.cluster.cluster_verdict:
    step: handover
    expected: "{{ lvs_health_expected }}"
    results: "{{ dict(lvs_upgrade_cluster | zip(lvs_upgrade_probed.results)) }}"
    ignore: "{{ lvs_health_ignored }}"
    partial: true
  register: lvs_upgrade_handover

- name: Move the VIPs to that director
  lvs.cluster.delegated:
    builtin: command
    options:
      argv: "{{ [lvs_upgrade_agent, item.command, '--for', '300', '--'] + item.instances }}"
  loop: "{{ lvs_upgrade_handover.moves }}"
  loop_control:
    label: "{{ item.instances | join(' ') }} to {{ item.successor }}"
  delegate_to: "{{ item.host }}"
  register: lvs_upgrade_moved
  changed_when: lvs_upgrade_moved.rc == 0
  failed_when: false

- name: Warn if the VIPs did not move
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ lvs_upgrade_agent }} {{ lvs_failure.item.command }} on {{ lvs_failure.item.host }} did not move the addresses, an
      ordinary failover follows.
      {{ lvs_failure.stderr | default(lvs_failure.stdout, true) | default(lvs_failure.msg | default(''), true) }}
  loop: "{{ lvs_upgrade_moved.results | selectattr('rc', 'defined') | selectattr('rc') | list }}"
  loop_control:
    loop_var: lvs_failure
    label: "{{ lvs_failure.item.host }}"

- name: Check that the successor serves
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/handed_over.yml"
  when: lvs_upgrade_handover.moves | length > 0
