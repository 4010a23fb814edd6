---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.verify
# Sends requests to each VIP, and prints who is master, how many servers are up, and the likely cause of a failure. It
# changes nothing, and fails if a cluster does not serve or none of its directors can be examined. A host that cannot be
# reached is no failure as long as the others serve.
- name: Check the clusters on the controller
  # A play without hosts would pass.
  hosts: "{{ 'all' if groups['all'] else undef('the inventory has no host') if ansible_limit is defined else 'localhost' }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  tasks:
    - name: Begin
      ansible.builtin.import_tasks: tasks/begin.yml
      vars:
        lvs_change_kind: site

    - name: Check the cluster configurations
      ansible.builtin.import_tasks: tasks/check.yml

    - name: Check that a cluster is selected
      ansible.builtin.assert:
        that: hostvars | lvs.cluster.change_hosts(groups, 'examine') | select('in', lvs_checked.clusters.values() | flatten) | list | length > 0
          or lvs_checked.clusters | length == 0
        fail_msg: "no director was examined: --limit or lvs_clusters leaves out all of them"
        quiet: true
      run_once: true

- name: Report whether the clusters serve
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'examine') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  vars_files: [vars/health.yml]
  vars:
    lvs_health_strict: true
    lvs_health_failure: >-
      {{ lvs_checked.refused | dict2items | selectattr('key', 'in', lvs_verify_clusters) | map(attribute='value') | unique
      | join(lvs_newline) }}
    lvs_verify_clusters: >-
      {{ lvs_checked.clusters.values() | flatten | select('in', ansible_play_hosts_all) | map('extract', hostvars)
      | map(attribute='lvs_cluster_name', default='default') | map('string') | list }}
    lvs_verify_other_revisions: >-
      {{ lvs_checked.directors | map('extract', hostvars) | selectattr('lvs_health_probed.report.director.revision', 'defined')
      | map(attribute='lvs_health_probed.report.director') | selectattr('revision')
      | rejectattr('digest', 'in', lvs_checked.directors.values() | map(attribute='digest') | list) | list }}
  tasks:
    - name: Examine the hosts
      ansible.builtin.import_tasks: tasks/probe.yml

    - name: Choose the timers again if a director lacks nft
      ansible.builtin.include_tasks: tasks/without_nft.yml
      vars:
        lvs_nft_result: "{{ lvs_health_probed }}"
      when:
        - lvs_verify_other_revisions | length > 0
        - >-
          lvs_checked.directors | map('extract', hostvars) | selectattr('lvs_health_probed.report.director.nft', 'defined')
          | rejectattr('lvs_health_probed.report.director.nft', 'eq', 'present') | list | length > 0

    - name: Judge the cluster configuration
      ansible.builtin.import_tasks: tasks/verdict.yml
      when: lvs_verify_other_revisions | length == 0

    - name: Judge the revision that runs instead
      ansible.builtin.include_tasks: tasks/running.yml
      when: lvs_verify_other_revisions | length > 0
