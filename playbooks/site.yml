---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up all clusters of an inventory. It needs the groups `directors` and `real_servers` (or those that lvs_directors_group
# and lvs_real_servers_group name), and the variable lvs_cluster, the configuration of a cluster (or director_config for each
# director). A host that is dead or broken is skipped, and a cluster that fails stops no other.
# Tags: real_servers, directors.
- name: Check the clusters and their hosts
  ansible.builtin.import_playbook: plays/preflight.yml
  vars:
    lvs_change_kind: site

- name: Inspect the directors
  ansible.builtin.import_playbook: plays/inspect.yml

- name: Make the change
  ansible.builtin.import_playbook: plays/change.yml
