---
# SPDX-License-Identifier: GPL-3.0-or-later
# The hosts also repair the fault by themselves. These tasks repair it at once if the drill was aborted, and wait for the end.
- name: Wait until the hosts can be reached again
  ansible.builtin.wait_for_connection:
    timeout: "{{ (drill_hold | float + 120) | int }}"
  when: inventory_hostname in drill_targets and lvs_drill_what.leaves | default(false)

- name: Repair the fault
  lvs.cluster.drill_fault:
    name: "{{ drill_id }}"
    state: restored
  when: inventory_hostname in drill_targets

- name: Observe the cluster after the repair
  lvs.cluster.drill_probe:
    log: "/run/{{ drill_id }}.jsonl"
    state: followed
    seconds: "{{ drill_after }}"
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Stop the probe
  lvs.cluster.drill_probe:
    log: "/run/{{ drill_id }}.jsonl"
    state: stopped
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Unlock the hosts for other drills
  lvs.cluster.drill_fault:
    name: "{{ drill_id }}"
    state: unlocked
