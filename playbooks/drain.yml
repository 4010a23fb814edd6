---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.drain -e drain_server=192.0.2.11 [-e drain_timeout=300] [-e drain_floor=2] [-e drain_reload=nginx]
# ansible-playbook lvs.cluster.drain -e drain_server=192.0.2.11 -e drain_state=maintenance
# ansible-playbook lvs.cluster.drain -e drain_server=192.0.2.11 -e drain_state=serving
# Removes a real server from the services of all directors at once and waits until its connections have ended; with
# drain_state=maintenance it does not wait. drain_state=serving returns the server to service. drain_server is an address,
# a name in the agent's status, or the name of a host in the inventory.
# Directors of other clusters, which do not have the server, are not changed. Nothing is changed if no director has the
# server, or if one of the directors refuses. A director that is dead or broken fails alone.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml
  vars:
    lvs_recalls_addresses: "{{ drain_server | default('') in groups['all'] }}"

- name: Drain a real server, or return it to service
  hosts: "{{ lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    lvs_drain_known: "{{ hostvars[drain_server] | default({}) }}"
    lvs_drain_addresses: >-
      {{ lvs_variables.imported[drain_server].lvs_address | default(lvs_drain_known.lvs_address)
      | default(lvs_drain_known.lvs_found.addresses) | default(lvs_drain_known.ansible_host) | default(drain_server) }}
    lvs_drain_units: "{{ [] if drain_state | default('') == 'serving' else drain_reload | default(lvs_drain_known.drain_reload | default([])) }}"
    lvs_drain_answers: "{{ ansible_play_hosts | map('extract', hostvars, 'lvs_drain_seen') | list }}"
  tasks:
    - name: Find the directors that use the server, and check that it may be drained
      lvs.cluster.real_server_state: &drain_asked
        server: "{{ [lvs_drain_addresses] | flatten }}"
        state: "{{ drain_state | default('drained') }}"
        deadline: "{{ drain_wait | default(drain_deadline | default(drain_timeout | default(60))) }}"
        floor: "{{ drain_floor | default(1) }}"
      check_mode: true
      register: lvs_drain_seen
      changed_when: false
      failed_when: lvs_drain_seen is failed and lvs_drain_seen.real_servers is not defined and lvs_drain_seen.refused is not defined

    - name: Refuse a server that no director has
      ansible.builtin.fail:
        msg: "{{ lvs_drain_seen.msg }}"
      when: lvs_drain_answers | rejectattr('real_servers', 'defined') | list == []

    - name: Stop if a director refuses
      ansible.builtin.fail:
        msg: >-
          {% for host in ansible_play_hosts if hostvars[host].lvs_drain_seen.refused is defined
          %}{{ host }}: {{ hostvars[host].lvs_drain_seen.msg }}; {% endfor %}nothing was changed
      when: lvs_drain_answers | selectattr('refused', 'defined') | list != []
      run_once: true

    - name: Say what clients will notice
      lvs.cluster.cluster_verdict:
        step: text
        expected: {}
        results: {}
        show:
          drain_forecast:
            server: "{{ drain_server }}"
            state: "{{ drain_state | default('drained') }}"
            results: "{{ lvs_drain_answers }}"
      run_once: true

    - name: Move the clients that keep their connections
      when: lvs_drain_units is truthy
      block:
        - name: Check that the server is a host of the inventory
          ansible.builtin.assert:
            that: drain_server in groups['all']
            fail_msg: "drain_reload: the play cannot log in to {{ drain_server }}: name it as the inventory does. Nothing was changed"
            quiet: true
          run_once: true

        - name: Check that the application can be reloaded
          lvs.cluster.unit_reload:
            units: "{{ lvs_drain_units }}"
          check_mode: true
          changed_when: false
          delegate_to: "{{ drain_server }}"
          run_once: true
          ignore_unreachable: true # a dead server must be drained too

        - name: Send the server no new connections
          lvs.cluster.real_server_state:
            server: "{{ [lvs_drain_addresses] | flatten }}"
            state: maintenance
            floor: "{{ drain_floor | default(1) }}"
          when: lvs_drain_seen.real_servers is not defined

        - name: Ask the application to end its lasting connections
          lvs.cluster.unit_reload:
            units: "{{ lvs_drain_units }}"
          delegate_to: "{{ drain_server }}"
          run_once: true
          ignore_unreachable: true

    - name: Change the state of the real server
      lvs.cluster.real_server_state: *drain_asked
      when: lvs_drain_seen.real_servers is not defined
      register: lvs_drained

    - name: Bring directors up to date that have missed a drain or a weight
      ansible.builtin.import_tasks: tasks/ledgers.yml
      when: lvs_drain_seen.real_servers is not defined

    - name: Show the result
      lvs.cluster.cluster_verdict:
        step: text
        expected: {}
        results: {}
        show:
          drain:
            server: "{{ drain_server }}"
            state: "{{ drain_state | default('drained') }}"
            results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'lvs_drained'))) }}"
            failed: "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts) | list }}"
      run_once: true
