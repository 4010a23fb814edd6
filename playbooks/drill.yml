---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.drill -e drill_scenario=kill -e drill_confirm=kill -e drill_address=192.0.2.80
# ansible-playbook lvs.cluster.drill -e drill_plan=game-day.yml
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml

- name: Drill
  hosts: "{{ ([lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors')]
    + [lvs_real_servers_group | default(hostvars[groups['all'][0]].lvs_real_servers_group) | default('real_servers')]
    | select('in', groups) | list) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Play one drill, or those of a plan
      ansible.builtin.include_role:
        name: lvs.cluster.drill
        tasks_from: "{{ 'main' if drill_plan is not defined else 'plan' }}"
