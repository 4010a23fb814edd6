---
# SPDX-License-Identifier: GPL-3.0-or-later
# turn.yml imports a file, so Ansible also templates this path before any task runs. ansible_search_path is undefined then.
- name: Maintain the next director of each cluster
  ansible.builtin.include_tasks: "{{ lvs_maintain_steps_dir }}/turn.yml"
  when: lvs_maintain_order.index(inventory_hostname) == lvs_maintain_round
