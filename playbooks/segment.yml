---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.segment -e segment_address=192.0.2.80 [-e segment_interface=eth0] [-e segment_client=192.0.2.10]
# Checks the network segment from all hosts at once, and changes nothing. It finds out which hosts have the addresses and which
# hosts send VRRP advertisements. For real servers behind NAT, listed with their gateways in segment_gateways, it also checks
# the route of their answers to segment_client. It fails if something is wrong.
# With -e segment_capture=10 it first captures for ten seconds on each host what directors say to each other and who answers
# for the addresses. The files are in reports/captures on the controller, or in segment_dest.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml

- name: Check the network segment
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_directors_group | default('directors')]
    + [hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list) | join(':') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    segment_addresses: "{{ [segment_address] | flatten }}"
    segment_ways: "{{ segment_gateways | default({}) }}"
  tasks:
    - name: Capture what is sent on the segment
      lvs.cluster.segment_capture:
        interface: "{{ segment_interface | default(omit) }}"
        address: "{{ segment_addresses }}"
        seconds: "{{ segment_capture }}"
        dest: "{{ segment_dest | default((lookup('ansible.builtin.env', 'PWD') or playbook_dir) ~ '/reports/captures') }}"
      register: segment_captured
      when: segment_capture | default(0) | float > 0

    - name: Show where the captures are
      ansible.builtin.debug:
        msg: >-
          {{ segment_captured.file }}: {{ segment_captured.frames }} frames by {{ segment_captured.program }}{{
          ', the file is full' if segment_captured.cut }}
      when: segment_captured.file is defined

    - name: Observe the segment from each host
      lvs.cluster.arp_probe:
        interface: "{{ segment_interface | default(omit) }}"
        address: "{{ segment_addresses }}"
        route_to: "{{ segment_client | default('') if inventory_hostname in segment_ways else '' }}"
      register: segment_seen

    - name: Check the results for faults
      lvs.cluster.cluster_findings:
        address: "{{ segment_addresses }}"
        directors: "{{ groups[lvs_directors_group | default('directors')] }}"
        real_servers: "{{ groups[lvs_real_servers_group | default('real_servers')] | default([]) }}"
        gateways: "{{ segment_ways }}"
        allowed: "{{ segment_allowed | default([]) }}"
        views: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['segment_seen', 'view']))) }}
      register: segment_judged
      run_once: true

    - name: Report what is wrong and how to fix it
      ansible.builtin.assert:
        that: segment_judged.findings == []
        success_msg: >-
          nothing is wrong; {% for address, hosts in segment_judged.holders.items() %}{{ address }} is at
          {{ hosts | join(' and ') or 'nobody' }}{{ '; ' if not loop.last }}{% endfor %}
        fail_msg: >-
          {% for finding in segment_judged.findings %}{{ finding.code }}{{ ' on ' ~ finding.host if finding.host }}:
          {{ finding.what }}. Mend: {{ finding.mend }}. {% endfor %}{{ 'nothing is wrong' if not segment_judged.findings }}
      run_once: true
