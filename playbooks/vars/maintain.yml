---
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables of the playbook `maintain`. It is not in the user's directory, so Ansible would not look there for the tasks.
maintain_file: "{{ ['.' | realpath, maintain_tasks | default('')] | path_join }}"
maintain_steps_dir: "{{ playbook_dir }}/tasks/maintain"
maintain_cluster: "{{ site_check.clusters.values() | select('contains', inventory_hostname) | flatten }}"
maintain_examined: "{{ maintain_cluster + maintain_planned.probe_hosts[inventory_hostname] | default([]) }}"
maintain_order: "{{ maintain_planned.maintenance[inventory_hostname].order }}"
maintain_unfinished: >-
  {{ maintain_order[:maintain_round] | map('extract', hostvars) | rejectattr('maintain_finished', 'defined')
  | map(attribute='inventory_hostname') | list
  + maintain_order[:maintain_round] | reject('in', ansible_play_hosts) | list }}
maintain_turn: >-
  {{ maintain_judged.maintenance[inventory_hostname]
  | default({'refusal': maintain_lost, 'handicaps': [maintain_lost], 'faults': [maintain_lost], 'outages': []}) }}
maintain_new_faults: "{{ maintain_turn.faults | difference(maintain_known_faults) }}"
maintain_lost: "{{ inventory_hostname }} could not be examined"
