---
# SPDX-License-Identifier: GPL-3.0-or-later
# The first plays of `site` and `upgrade`. They refuse a cluster for a fault that no play can repair, and change nothing until then.
- name: Check the clusters on the controller
  # A play without hosts would pass. With a filter here, Ansible loads its filters once instead of in each task.
  hosts: "{{ 'all' if groups['all'] | length > 0 else undef('the inventory has no host') if ansible_limit is defined else 'localhost' }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  tasks:
    - name: Begin
      ansible.builtin.import_tasks: ../tasks/begin.yml
      tags: always

    - name: Check the cluster configurations
      ansible.builtin.import_tasks: ../tasks/check.yml
      tags: always

- name: Lock the clusters
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'lock') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  max_fail_percentage: 0 # a refusal must also stop the real servers, which are not in this play
  tags: always
  tasks:
    - name: Lock the clusters
      ansible.builtin.import_tasks: ../tasks/lock.yml

- name: Check the hosts before any of them changes
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'examine') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: always
  vars_files: [../vars/health.yml]
  vars:
    # The options with which the role real_server prepares this host. If they change nothing, the role need not run.
    lvs_health_real_server:
      name: "{{ real_server_name | default('default') }}"
      virtual_ipaddress: "{{ real_server_virtual_ipaddress | default([]) }}"
      lvs_method: "{{ real_server_lvs_method | default('DR') }}"
      clusters: >-
        {{ none if real_server_virtual_ipaddress | default([]) else lvs_checked.real_servers[inventory_hostname] | default([]) }}
      route: "{{ real_server_route | default('policy') }}"
      firewall: "{{ real_server_firewall | default('auto') }}"
      tunnel_mtu: "{{ real_server_tunnel_mtu | default(none) }}"
      load_agent: "{{ {} if real_server_load_agent | default(false) | bool else none }}"
      service_manager: "{{ real_server_service_manager | default('container' if lvs_health_in_container | bool else 'systemd') }}"
      state: "{{ real_server_state | default('present') }}"
      phase: add
  tasks:
    - name: Examine the host
      lvs.cluster.cluster_health_info:
        expected: "{{ lvs_health_expected_name }}"
        engine: "{{ director_engine | default('agent') }}"
        version: "{{ lvs_checked.directors[inventory_hostname].version | default(omit) }}"
        ports: "{{ lvs_health_ports }}"
        modules: "{{ [] if lvs_health_in_container | bool else director_kernel_modules | default(omit) }}"
        requests: running
        director: "{{ lvs_checked.directors[inventory_hostname] | default(omit) }}"
        real_server: "{{ lvs_health_real_server }}"
      register: lvs_health_first

    - &preflight
      name: Check that the play can succeed
      lvs.cluster.cluster_verdict:
        step: preflight
        expected: "{{ lvs_health_expected }}"
        results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'lvs_health_first'))) }}"
        ignore: "{{ lvs_health_ignored }}"
        warned: "{{ lvs_health_warnings }}"
        partial: true
      register: lvs_health_preflight
      run_once: true

# It has hosts only if a director lacks one. As in the first play, only the tasks have tags, because cluster_check reads the play's.
- name: Provide nft and conntrackd where they are missing
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'programs') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars_files: [../vars/health.yml]
  tasks:
    - name: Provide the programs
      tags: always
      block:
        - name: Install nftables, unless that has just failed
          when:
            - inventory_hostname in lvs_health_preflight.lacks_nft
            - lvs_health_first.report.director.nft == 'missing'
            - director_state | default('present') != 'absent'
            - "'directors' in lvs_checked.tags"
          block:
            - name: Run the role's tasks for nftables
              ansible.builtin.import_role:
                name: lvs.cluster.director
                tasks_from: nftables

            - name: Correct the director's report
              ansible.builtin.set_fact:
                lvs_health_first: >-
                  {{ lvs_health_first | combine({'inspection': {}})
                  | combine({'report': {'director': {'nft': 'unavailable' if lvs_lacks_nft | bool else 'present'}}}, recursive=true) }}

        - name: Install conntrackd for conntrack_sync
          when:
            - inventory_hostname in lvs_health_preflight.lacks_conntrackd
            - director_state | default('present') != 'absent'
            - "'directors' in lvs_checked.tags"
          block:
            - name: Run the role's tasks for conntrackd
              ansible.builtin.import_role:
                name: lvs.cluster.director
                tasks_from: conntrackd

            - name: Note conntrackd in the director's report
              ansible.builtin.set_fact:
                lvs_health_first: >-
                  {{ lvs_health_first
                  | combine({'report': {'director': {'conntrackd': 'unavailable' if lvs_lacks_conntrackd | bool else 'present'}}}, recursive=true) }}

        - name: Choose the timers again
          ansible.builtin.import_tasks: ../tasks/without_nft.yml
          vars:
            lvs_nft_result: "{{ lvs_health_first }}"

        - *preflight
