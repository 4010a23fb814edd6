---
# SPDX-License-Identifier: GPL-3.0-or-later
# Observes the segment until it has no faults, 20 times at most. The drill itself then refuses a cluster that is not healthy.
- name: Find faults on the segment
  ansible.builtin.import_tasks: observe.yml

- name: Count the observations
  ansible.builtin.set_fact:
    lvs_drill_observations: "{{ lvs_drill_observations | int + 1 }}"

- name: Observe the segment again
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/recover.yml"
  when:
    - lvs_drill_wrong | length > 0 or not lvs_drill_held_well | bool
    - lvs_drill_observations | int < 20
