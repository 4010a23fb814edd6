---
# SPDX-License-Identifier: GPL-3.0-or-later
# The last step of site.yml.
# The preflight's report still holds for an unchanged real server, and for all hosts if the play changed nothing.
- name: Report whether the clusters serve
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list
    + hostvars | default(none) | lvs.cluster.change_plan(groups, 'probe_hosts')) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [directors, real_servers]
  vars_files: [../vars/health.yml]
  vars:
    health_advice: "{{ hostvars | lvs.cluster.change_plan(groups, 'advice') }}"
    health_earlier: "{{ health_unchanged_report }}"
    health_is_outdated: "{{ health_changed | bool and not hostvars | lvs.cluster.change_plan(groups, 'has_final_reports') }}"
    health_changed: >-
      {% set hosts = ansible_play_hosts | map('extract', hostvars) | list
      %}{{ hosts | selectattr('director_inspection.settled', 'defined') | rejectattr('director_inspection.settled') | list | length
      + hosts | selectattr('real_server_settled.changed', 'defined') | selectattr('real_server_settled.changed') | list | length
      + health_preflight.pending | default([]) | length > 0 }}
  tasks:
    - name: Judge the clusters
      ansible.builtin.include_tasks: "{{ '../tasks/examine.yml' if health_is_outdated | bool else '../tasks/verdict.yml' }}"
      when: not ansible_check_mode and health_expected | length > 0
