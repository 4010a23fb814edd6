---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before the turn of a master in `upgrade`. If the old or the new master runs the agent, the old one keeps a VIP until the new
# one has it. If both run keepalived, or if the move fails, an ordinary planned failover follows.
- name: Examine the directors as they are now
  lvs.cluster.cluster_health_info:
    expected: "{{ health_expected }}"
    host: "{{ item }}"
    engine: "{{ director_engine | default('agent') }}"
    wait: true
  loop: "{{ upgrade_cluster }}"
  delegate_to: "{{ item }}"
  register: upgrade_probed
  no_log: true # one unreachable host would make Ansible print the results of all
  ignore_errors: true # a broken director is no successor

- name: Find a director that can serve the VIPs
  lvs.cluster.cluster_verdict:
    step: handover
    expected: "{{ health_expected }}"
    results: "{{ dict(upgrade_cluster | zip(upgrade_probed.results)) }}"
    ignore: "{{ health_ignored }}"
    partial: true
  register: upgrade_handover

- name: Move the VIPs to that director
  lvs.cluster.delegated:
    builtin: command
    options:
      argv: "{{ [upgrade_agent, item.command, '--for', '300', '--'] + item.instances }}"
  loop: "{{ upgrade_handover.moves }}"
  loop_control:
    label: "{{ item.instances | join(' ') }} to {{ item.successor }}"
  delegate_to: "{{ item.host }}"
  register: upgrade_moved
  changed_when: upgrade_moved.rc == 0
  failed_when: false

- name: Warn if the VIPs did not move
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ upgrade_agent }} {{ failure.item.command }} on {{ failure.item.host }} did not move the addresses, an
      ordinary failover follows.
      {{ failure.stderr | default(failure.stdout, true) | default(failure.msg | default(''), true) }}
  loop: "{{ upgrade_moved.results | selectattr('rc', 'defined') | selectattr('rc') | list }}"
  loop_control:
    loop_var: failure
    label: "{{ failure.item.host }}"

- name: Check that the successor serves
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/handed_over.yml"
  when: upgrade_handover.moves | length > 0
