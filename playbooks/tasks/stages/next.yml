---
# SPDX-License-Identifier: GPL-3.0-or-later
# Plans and includes in one task, because Ansible prints every task. The loop's variable keeps the plan fixed while the stage
# runs. It is numbered because Ansible warns if nested loops have the same one.
- name: Go to the next stage
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ change_step.file }}.yml"
  loop: "{{ change_steps }}"
  loop_control:
    loop_var: change_step_{{ change_depth | int + 1 }}
    label: "{{ change_step.label }}"
