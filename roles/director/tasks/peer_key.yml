---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gives this director the key of the peer link. It asks all directors of the cluster, also those that --limit leaves out.
- name: Find the directors that share the key
  lvs.cluster.cluster_check:
    peers: true
  register: director_cluster

- name: Ask the directors which key of the peer link they have
  lvs.cluster.director_peer_key:
  loop: "{{ director_cluster.peers }}"
  delegate_to: "{{ item }}"
  register: director_keys
  no_log: true # one unreachable host would make Ansible print the results of all
  ignore_errors: true # a dead director must not keep the others from serving
  ignore_unreachable: true

- name: Copy the key
  vars:
    director_key_plan: >-
      {{ hostvars | lvs.cluster.peer_key_plan(groups, inventory_hostname, ansible_play_batch, director_keys.results) }}
  block:
    - name: Read the key, or create it
      lvs.cluster.director_peer_key:
        state: fetched
      delegate_to: "{{ director_key_plan.source }}"
      register: director_key
      no_log: true
      ignore_errors: true # the last task gives the reason, which no_log hides
      ignore_unreachable: true

    # Its result replaces the variable that has the key.
    - name: Store the key
      lvs.cluster.director_peer_key:
        state: stored
        key: "{{ director_key.key | default('') }}"
      register: director_key
      no_log: true
      ignore_errors: true
      ignore_unreachable: true

    - name: Check that the director has the key
      ansible.builtin.assert:
        that: director_key.fingerprint is defined
        success_msg: "{{ director_key_plan.note }}"
        fail_msg: >-
          the key of the peer link could not be copied from {{ director_key_plan.source }}:
          {{ director_key.msg | default('') }}. Check that host and this one, and run the play again
