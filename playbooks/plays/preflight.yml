---
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of site.yml. It examines every host once, changes nothing, and stops the play for a fault that no play can repair.
- name: Check the hosts before any of them changes
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list
    + hostvars | default(none) | lvs.cluster.change_plan(groups, 'probe_hosts')) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  vars_files: [../vars/health.yml]
  vars:
    # The options with which begin.yml prepares this host. If they change nothing, it need not ask the host again.
    # The module real_server compares them with the options that it gets, so a difference here costs only time.
    health_real_server:
      name: "{{ real_server_name | default('default') }}"
      virtual_ipaddress: "{{ real_server_virtual_ipaddress | default([]) }}"
      lvs_method: "{{ real_server_lvs_method | default('DR') }}"
      clusters: >-
        {{ none if real_server_virtual_ipaddress | default([]) else site_check.real_servers[inventory_hostname] | default([]) }}
      route: "{{ real_server_route | default('policy') }}"
      firewall: "{{ real_server_firewall | default('auto') }}"
      tunnel_mtu: "{{ real_server_tunnel_mtu | default(none) }}"
      load_agent: "{{ {} if real_server_load_agent | default(false) | bool else none }}"
      service_manager: "{{ real_server_service_manager | default('systemd') }}"
      state: "{{ real_server_state | default('present') }}"
      phase: add
  tasks:
    - name: Run the preflight
      ansible.builtin.import_tasks: ../tasks/preflight.yml
