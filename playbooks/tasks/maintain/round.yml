---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Maintain the next director of each cluster
  ansible.builtin.include_tasks: turn.yml
  when: maintain_order.index(inventory_hostname) == maintain_round
