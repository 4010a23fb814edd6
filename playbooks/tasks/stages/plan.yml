---
# SPDX-License-Identifier: GPL-3.0-or-later
# One host plans for all hosts of the play, also for those that have skipped the stage.
- name: Plan the next stage
  ansible.builtin.set_fact:
    lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, lvs_plan.play, lvs_plan.position, hosts=ansible_play_batch) }}"
  run_once: true
