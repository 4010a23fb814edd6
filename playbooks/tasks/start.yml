---
# SPDX-License-Identifier: GPL-3.0-or-later
# The loop keeps the plan fixed while the stage runs. Each host plans for itself, which reads the variables of all, so
# many hosts plan once instead.
- name: Begin
  ansible.builtin.include_tasks: "stages/{{ change_next if change_first else 'next' }}.yml"
  loop: "{{ [hostvars | lvs.cluster.change_plan(groups, change_play) if ansible_play_batch | length <= 4 else {}] }}"
  loop_control:
    loop_var: change_first
    label: "{{ change_first.stage | default(change_play) }}"
