---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.segment -e segment_address=192.0.2.80 [-e segment_interface=eth0] [-e segment_client=192.0.2.10]
# Checks the network segment from all hosts at once, and changes nothing. It finds out which hosts have the addresses and which
# hosts send VRRP advertisements. It also checks the way back of the real servers behind NAT: those of the cluster's
# description, and those that segment_gateways lists with their gateways, for the client segment_client. It fails if
# something is wrong, and says what it did not check.
# With -e segment_capture=10 it first captures for ten seconds on each host what directors say to each other and who answers
# for the addresses. The files are in reports/captures on the controller, or in segment_dest.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml
  vars:
    lvs_recalls_addresses: true

- name: Check the network segment
  hosts: "{{ ([lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors')]
    + [lvs_real_servers_group | default(hostvars[groups['all'][0]].lvs_real_servers_group) | default('real_servers')]
    | select('in', groups) | list) | join(':') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    lvs_segment_addresses: "{{ [segment_address] | flatten }}"
    lvs_segment_ways: "{{ segment_gateways | default({}) }}"
  tasks:
    - name: Capture what is sent on the segment
      lvs.cluster.segment_capture:
        interface: "{{ segment_interface | default(omit) }}"
        address: "{{ lvs_segment_addresses }}"
        seconds: "{{ segment_capture }}"
        dest: "{{ segment_dest | default('reports/captures' | realpath) }}"
      register: lvs_segment_captured
      when: segment_capture | default(0) | float > 0

    - name: Show where the captures are
      ansible.builtin.debug:
        msg: >-
          {{ lvs_segment_captured.file }}: {{ lvs_segment_captured.frames }} frames by {{ lvs_segment_captured.program }}{{
          ', the file is full' if lvs_segment_captured.cut }}
      when: lvs_segment_captured.file is defined

    - name: Observe the segment from each host
      lvs.cluster.arp_probe:
        interface: "{{ segment_interface | default(omit) }}"
        address: "{{ lvs_segment_addresses }}"
        route_to: "{{ segment_client | default('') if inventory_hostname in lvs_segment_ways else '' }}"
      register: lvs_segment_seen

    - name: Check the results for faults
      lvs.cluster.cluster_findings:
        address: "{{ lvs_segment_addresses }}"
        directors: "{{ groups[lvs_directors_group | default('directors')] }}"
        real_servers: "{{ groups[lvs_real_servers_group | default('real_servers')] | default([]) }}"
        gateways: "{{ lvs_segment_ways }}"
        allowed: "{{ segment_allowed | default([]) }}"
        views: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['lvs_segment_seen', 'view']))) }}
      register: lvs_segment_judged
      run_once: true

    - name: Read the cluster's description, if there is one
      lvs.cluster.cluster_check:
      register: lvs_segment_check
      failed_when: false
      run_once: true

    - name: Follow the answers of the real servers
      when: lvs_segment_check.expected is defined
      block:
        - name: Examine the host
          lvs.cluster.cluster_health_info:
            expected: "{{ lvs_segment_check.expected }}"
          register: lvs_segment_probed

        - name: Compare the reports of the hosts
          lvs.cluster.cluster_verdict:
            expected: "{{ lvs_segment_check.expected }}"
            results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'lvs_segment_probed'))) }}"
            ignore: "{{ lvs_ignore_findings | default([]) }}"
          register: lvs_segment_verdict
          run_once: true

    - name: Report what is wrong and how to fix it
      vars:
        lvs_segment_bypasses: "{{ lvs_segment_verdict.findings | default([]) | selectattr('code', 'eq', 'no-way-back') | list }}"
        lvs_segment_unchecked: >-
          {{ lvs_segment_verdict.unchecked | join(', ') if lvs_segment_verdict.unchecked is defined
          else '' if lvs_segment_ways and segment_client is defined else 'real servers, without a valid configuration' }}
      ansible.builtin.assert:
        that: lvs_segment_judged.findings + lvs_segment_bypasses == []
        success_msg: >-
          nothing is wrong; {% for address, hosts in lvs_segment_judged.holders.items() %}{{ address }} is at
          {{ hosts | join(' and ') or 'nobody' }}{{ '; ' if not loop.last }}{% endfor
          %}{{ '; not checked: the path of the clients on ' ~ lvs_segment_unchecked if lvs_segment_unchecked }}
        fail_msg: >-
          {% for finding in lvs_segment_judged.findings %}{{ finding.code }}{{ ' on ' ~ finding.host if finding.host }}:
          {{ finding.what }}. Fix: {{ finding.mend }}. {% endfor %}{% for finding in lvs_segment_bypasses
          %}route-back on {{ finding.host }}: {{ finding.cause }}. Fix: {{ finding.remedy }}. {% endfor
          %}{{ 'nothing is wrong' if not lvs_segment_judged.findings + lvs_segment_bypasses }}
      run_once: true
