---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gives this director the key of the peer link. It asks all directors of the cluster, also those that --limit leaves out.
- name: Find the directors that share the key
  lvs.cluster.cluster_check:
    peers: true
  register: lvs_director_cluster

- name: Ask the directors which key of the peer link they have
  lvs.cluster.director_peer_key:
  loop: "{{ lvs_director_cluster.peers }}"
  delegate_to: "{{ item }}"
  register: lvs_director_keys
  vars:
    lvs_query: warn
  ignore_errors: true # a dead director must not keep the others from serving
  ignore_unreachable: true

- name: Copy the key
  vars:
    lvs_director_key_plan: >-
      {{ hostvars | lvs.cluster.peer_key_plan(groups, inventory_hostname, ansible_play_batch, lvs_director_keys.results) }}
  block:
    - name: Read the key, or create it
      lvs.cluster.director_peer_key:
        state: fetched
      delegate_to: "{{ lvs_director_key_plan.source }}"
      register: lvs_director_key
      no_log: true
      ignore_errors: true # the last task gives the reason, which no_log hides
      ignore_unreachable: true

    # Its result replaces the variable that has the key.
    - name: Store the key
      lvs.cluster.director_peer_key:
        state: stored
        key: "{{ lvs_director_key.key | default('') }}"
      register: lvs_director_key
      no_log: true
      ignore_errors: true
      ignore_unreachable: true

    - name: Check that the director has the key
      ansible.builtin.assert:
        that: lvs_director_key.fingerprint is defined
        success_msg: "{{ lvs_director_key_plan.note }}"
        fail_msg: >-
          the key of the peer link could not be copied from {{ lvs_director_key_plan.source }}:
          {{ lvs_director_key.msg | default('') }}. Check that host and this one, and run the play again
