---
# SPDX-License-Identifier: GPL-3.0-or-later
# Returns all directors of each cluster, and its real servers, to one revision that all of them have confirmed: the last one if
# they differ, otherwise the one before. It is a change like any other: watched, and reverted if service gets worse.
# It ends with the verdict.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml

- name: Inspect the directors
  hosts: "{{ hostvars[groups['all'][0]].lvs_directors_group | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  tasks:
    - name: Read the revisions of the director
      lvs.cluster.director_info:
      register: director_inspection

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

    - name: Read the revisions of the director
      lvs.cluster.director_info:
      register: director_inspection

- name: Find out whether clients are served
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list
    + hostvars | default(none) | lvs.cluster.change_plan(groups, 'probe_hosts')) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  ignore_unreachable: true
  tags: always
  vars_files: [vars/health.yml]
  vars:
    health_changed: false
  tasks:
    - name: Find what the directors run
      ansible.builtin.import_tasks: tasks/describe.yml

    - name: Examine the hosts
      ansible.builtin.import_tasks: tasks/probe.yml
      vars:
        health_expected: "{{ lvs_running_clusters }}"

    - name: Record which services work
      lvs.cluster.cluster_verdict:
        step: baseline
        expected: "{{ lvs_running_clusters }}"
        results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'health_probed'))) }}"
        ignore: "{{ health_ignored }}"
      register: health_preflight
      run_once: true

- name: Begin the change
  ansible.builtin.import_playbook: plays/begin.yml

- name: Roll the directors back, a failing master first and a serving one last
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'turns') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  tags: directors
  tasks:
    - name: Change the director
      block:
        - name: Restore the confirmed revision
          lvs.cluster.director_commit:
            state: previous
            change: "{{ hostvars | lvs.cluster.change_plan(groups, 'turn', inventory_hostname) }}"
            watch: "{{ director_watch | default(omit) }}"
            confirm_within: "{{ director_confirm_within | default(omit) }}"
          register: director_committed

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
  tasks:
    - name: Find what the directors run
      ansible.builtin.import_tasks: tasks/describe.yml

    - name: Judge the change
      ansible.builtin.import_tasks: tasks/judge.yml
      vars:
        health_expected: "{{ lvs_running_clusters }}"

- name: Finish the change
  ansible.builtin.import_playbook: plays/finish.yml

- name: Report whether the clusters serve
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list
    + hostvars | default(none) | lvs.cluster.change_plan(groups, 'probe_hosts')) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  ignore_unreachable: true
  tags: [directors, real_servers]
  vars_files: [vars/health.yml]
  vars:
    health_changed: true
  tasks:
    - name: Judge what the directors run now
      ansible.builtin.import_tasks: tasks/running.yml
      when: not ansible_check_mode
