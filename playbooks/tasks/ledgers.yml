---
# SPDX-License-Identifier: GPL-3.0-or-later
# After a drain or a weight: the directors of each cluster merge their ledgers, as they would over a peer link.
- name: Read the drains and weights
  lvs.cluster.director_ledger:
  register: lvs_ledger_seen

- name: Note the cluster that they belong to
  ansible.builtin.set_fact:
    lvs_ledger_cluster: "{{ lvs_cluster_name | default('default', true) }}"

- name: Merge the drains and weights of the cluster's other directors
  lvs.cluster.director_ledger:
    others: "{{ lvs_ledger_others }}"
  when: lvs_ledger_seen.ledger is defined and lvs_ledger_others | length > 0
  vars:
    lvs_ledger_others: >-
      {{ ansible_play_hosts | reject('eq', inventory_hostname) | map('extract', hostvars)
      | selectattr('lvs_ledger_seen.ledger', 'defined') | selectattr('lvs_ledger_cluster', 'eq', lvs_ledger_cluster)
      | map(attribute='lvs_ledger_seen.ledger') | list }}
