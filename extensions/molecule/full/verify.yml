---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: See that the other director serves
  hosts: directors
  gather_facts: false
  vars:
    full_held: "{{ lookup('file', lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/held.json') | from_json }}"
    full_balances: "{{ 'virtual_server' in director_config | default(lvs_cluster) | string }}"
  tasks:
    - name: Wait until the other director holds the addresses, and has servers if it balances load
      lvs.cluster.director_info:
      register: full_now
      until: >-
        not full_now.director.engine or (full_held is subset(full_now.director.holds)
        and (full_now.director.servers | length > 0 or not full_balances))
      retries: 20
      delay: 1

    - name: Check that each address has one holder
      ansible.builtin.assert:
        that: ansible_play_hosts | map('extract', hostvars, ['full_now', 'director', 'holds']) | flatten | sort == full_held | sort
      run_once: true

- name: Ask as a client
  hosts: localhost
  gather_facts: false
  vars:
    client: "{{ hostvars[groups['directors'][0]].full_client | default([]) }}"
    address: "{{ hostvars[groups['directors'][0]].vip | default('') }}"
  tasks:
    - name: Ask for the page
      ansible.builtin.command:
        argv: "{{ client + ['curl', '--silent', '--fail', '--max-time', '3', 'http://' ~ address ~ '/'] }}"
      register: answer
      until: answer.rc == 0
      retries: 10
      delay: 1
      changed_when: false
      when: address | length > 0
