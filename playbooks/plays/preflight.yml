---
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of site.yml. It examines every host once, changes nothing, and stops the play for a fault that no play can repair.
- name: Check the hosts before any of them changes
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list) | join(':') }}"
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  vars_files: [../vars/health.yml]
  tasks:
    - name: Run the preflight
      ansible.builtin.import_tasks: ../tasks/preflight.yml
