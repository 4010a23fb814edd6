---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs another version of the agent, or another engine (-e director_engine=keepalived or -e director_engine=agent). It is
# the same transaction as `site`, with two differences: real servers are not changed, and a master whose engine changes first
# moves its VIPs to a director that can serve them.
- name: Check the clusters and their hosts
  ansible.builtin.import_playbook: plays/preflight.yml
  vars:
    lvs_change_kind: upgrade

- name: Inspect the directors
  ansible.builtin.import_playbook: plays/inspect.yml

- name: Make the change
  ansible.builtin.import_playbook: plays/change.yml
