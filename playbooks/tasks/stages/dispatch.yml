---
# SPDX-License-Identifier: GPL-3.0-or-later
# A stage that only some hosts run. All pass through this file together, or the idle ones would plan before the stage has ended.
- name: Select the hosts of the stage
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ change_request.tasks }}.yml"

# The task of next.yml, because ansible-core 2.16 cannot import below a templated include.
- name: Go to the next stage
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ change_step.file }}.yml"
  loop: "{{ change_steps }}"
  loop_control:
    loop_var: change_step_{{ change_depth | int + 1 }}
    label: "{{ change_step.label }}"
