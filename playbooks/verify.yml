---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.verify
# Sends requests to each VIP, and prints who is master, how many servers are up, and the likely cause of a failure. It
# changes nothing, and fails if a cluster does not serve or none of its directors can be examined. A host that cannot be
# reached is no failure as long as the others serve.
- name: Check the clusters on the controller
  hosts: all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the descriptions
      ansible.builtin.import_tasks: tasks/check.yml

- name: Report whether the clusters serve
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list
    + hostvars | default(none) | lvs.cluster.change_plan(groups, 'probe_hosts')) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  ignore_unreachable: true
  vars_files: [vars/health.yml]
  vars:
    health_strict: true
    health_changed: false
  tasks:
    - name: Examine the hosts
      ansible.builtin.import_tasks: tasks/probe.yml

    - name: Judge the description, or the revision that runs instead
      ansible.builtin.include_tasks: "tasks/{{ 'running' if health_others | length > 0 else 'verdict' }}.yml"
      vars:
        health_others: >-
          {{ site_check.directors | map('extract', hostvars) | selectattr('health_probed.report.director.revision', 'defined')
          | map(attribute='health_probed.report.director') | selectattr('revision')
          | rejectattr('digest', 'in', site_check.directors.values() | map(attribute='digest') | list) | list }}
