---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up all clusters of an inventory. It needs the groups `directors` and `real_servers` (or those that lvs_directors_group
# and lvs_real_servers_group name), and the variable lvs_cluster, the description of a cluster (or director_config for each
# director). The order is:
# 1. All descriptions are checked on the controller, before any host is changed.
# 2. A change that an earlier play left pending is finished or reverted.
# 3. The real servers get their new settings.
# 4. The directors are changed one by one, or together if none serves yet. If one rejects the change, or a service that
#    worked fails afterwards, all return to the previous revision.
# 5. The settings that no director needs any more are removed from the real servers.
# Hosts that cannot be reached are skipped and named at the end. plugins/plugin_utils/change decides who does what.
# Tags: real_servers, directors.
- name: Check the clusters on the controller
  hosts: all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: always
  tasks:
    - name: Check the descriptions
      ansible.builtin.import_tasks: tasks/check.yml

- name: Check the hosts before any of them changes
  ansible.builtin.import_playbook: plays/preflight.yml

- name: Inspect the directors
  hosts: "{{ hostvars[groups['all'][0]].lvs_directors_group | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  tasks:
    - name: Inspect the director
      ansible.builtin.import_tasks: tasks/look.yml

- name: End the change of an interrupted play
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'pending') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  tags: always
  tasks:
    - name: Finish or revert what is pending
      lvs.cluster.director_commit:
        state: settled
        change:
          token: "{{ director_inspection.token }}"
          release: "{{ hostvars | lvs.cluster.change_plan(groups, 'release', inventory_hostname) }}"
          wanted: "{{ hostvars | lvs.cluster.change_plan(groups, 'wanted', inventory_hostname) }}"

    - name: Inspect the director
      ansible.builtin.import_tasks: tasks/look.yml

- name: Begin the change
  ansible.builtin.import_playbook: plays/begin.yml
  vars:
    real_server_unchanged: "{{ health_probed.unchanged | default({}) }}"

- name: Send a new version of the agent
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'receivers') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  ignore_unreachable: true
  tags: directors
  tasks:
    - name: Unpack the agent next to the one that runs
      lvs.cluster.agent_package:
        state: unpacked
      register: lvs_unpacked
      ignore_errors: true # the director's turn tries again, and a failure there reverts the whole cluster

- name: Set up the directors, those that hold no address first
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'turns') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: "{{ hostvars | lvs.cluster.change_plan(groups, 'batch') if hostvars is defined else 1 }}"
  tags: directors
  tasks:
    - name: Change the director
      block:
        - name: Set up the director
          ansible.builtin.import_role:
            name: lvs.cluster.director
          vars:
            director_change: "{{ hostvars | lvs.cluster.change_plan(groups, 'turn', inventory_hostname) }}"

        - name: Record the result
          ansible.builtin.set_fact:
            lvs_turn:
              token: "{{ director_inspection.token }}"
              standing: "{{ director_committed.standing | default(none) }}"
      rescue:
        - name: Record the rejection
          ansible.builtin.set_fact:
            lvs_turn:
              token: "{{ director_inspection.token }}"
              standing: "{{ director_committed.standing | default(none) }}"
              rejection: "{{ ansible_failed_result.msg | default(ansible_failed_task.name, true) }}"

        - name: Keep the director in the later plays # ansible-core 2.16 would count it as failed
          ansible.builtin.meta: clear_host_errors

        - name: Change no further director
          ansible.builtin.meta: end_play

- name: Release the held directors
  ansible.builtin.import_playbook: plays/release.yml

- name: Check that clients are still served
  hosts: "{{ (none if ansible_check_mode else hostvars | default(none)) | lvs.cluster.change_plan(groups, 'judged') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  ignore_unreachable: true
  tags: directors
  vars_files: [vars/health.yml]
  vars:
    health_changed: true
    health_earlier: "{{ health_unchanged_report }}"
  tasks:
    - name: Judge the change
      ansible.builtin.import_tasks: tasks/judge.yml

- name: Finish the change
  ansible.builtin.import_playbook: plays/finish.yml

- name: Report whether the clusters serve
  ansible.builtin.import_playbook: plays/verdict.yml
