---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stop the engine of a director that holds an address
  hosts: directors
  gather_facts: false
  vars:
    full_holders: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('full_director.director.holds')
      | map(attribute='inventory_hostname') | list }}
  tasks:
    - name: Wait until each director is master or backup
      lvs.cluster.director_info:
      register: full_director
      until: full_director.director.holds | length > 0 or full_director.director.instances.values() | reject('eq', 'BACKUP') | list == []
      retries: 20
      delay: 1

    - name: Check that an address is held
      ansible.builtin.assert:
        that: full_holders | length > 0
        fail_msg: no director holds an address; is the tracked service running?
        quiet: true
      run_once: true

    - name: Note the addresses for the next step
      ansible.builtin.copy:
        dest: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/held.json"
        content: "{{ ansible_play_hosts | map('extract', hostvars, ['full_director', 'director', 'holds']) | flatten | to_json }}"
        mode: "0600"
      delegate_to: localhost
      vars: {ansible_connection: local, ansible_become: false, ansible_python_interpreter: "{{ ansible_playbook_python }}"}
      run_once: true

    - name: Stop its engine
      ansible.builtin.systemd_service:
        name: "{{ 'lvs-agent' if full_director.director.engine == 'agent' else 'keepalived' }}"
        state: stopped
      when: inventory_hostname == full_holders[0]
