---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.drain -e drain_server=192.0.2.11 [-e drain_timeout=300] [-e drain_floor=2] [-e drain_reload=nginx]
# ansible-playbook lvs.cluster.drain -e drain_server=192.0.2.11 -e drain_state=maintenance
# ansible-playbook lvs.cluster.drain -e drain_server=192.0.2.11 -e drain_state=serving
# ansible-playbook lvs.cluster.drain -e drain_server=blue -e drain_switch_to=green
# Removes a real server from the services of all directors at once and waits until its connections have ended; with
# drain_state=maintenance it does not wait. drain_state=serving returns the server to service. drain_server is an address,
# a name in the agent's status, a host or group in the inventory, or a list of these. drain_switch_to names servers in the same
# way, which return to service first.
# Directors of other clusters, which do not have the server, are not changed. Nothing is changed if no director has the
# server, or if one of the directors refuses. A director that is dead or broken fails alone.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml
  vars:
    lvs_recalls_addresses: "{{ lvs_drain_hosts | length > 0 }}"
    lvs_drain_hosts: >-
      {{ [drain_server | default(''), drain_switch_to | default('')] | map('lvs.cluster.named_servers', groups) | map('list') | flatten
      | intersect(groups['all']) }}

- name: Drain a real server, or return it to service
  hosts: "{{ lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    lvs_drain_servers: "{{ drain_server | lvs.cluster.named_servers(groups, hostvars, lvs_variables.imported) }}"
    lvs_drain_addresses: "{{ lvs_drain_servers.values() | flatten }}"
    lvs_drain_successors: "{{ drain_switch_to | default([]) | lvs.cluster.named_servers(groups, hostvars, lvs_variables.imported) }}"
    lvs_drain_named: "{{ lvs_drain_servers | combine(lvs_drain_successors) }}"
    lvs_drain_seconds: "{{ drain_wait | default(drain_deadline | default(drain_timeout | default(60))) }}"
    lvs_drain_waits: "{{ drain_state | default('drained') == 'drained' }}"
    lvs_drain_reloaded: >-
      {{ [] if drain_state | default('') == 'serving' else (lvs_drain_servers | list if drain_reload else []) if drain_reload is defined
      else lvs_drain_servers | select('in', groups['all']) | map('extract', hostvars) | selectattr('drain_reload', 'defined')
      | selectattr('drain_reload') | map(attribute='inventory_hostname') | list }}
    lvs_drain_answers: "{{ ansible_play_hosts | map('extract', hostvars, 'lvs_drain_seen') | list }}"
  tasks:
    - name: Check the variables
      ansible.builtin.fail:
        msg: drain_switch_to must name the servers that replace drained ones, so it cannot be empty or stand beside drain_state=serving
      when: drain_switch_to is defined and (drain_state | default('') == 'serving' or lvs_drain_successors | length == 0)
      run_once: true

    - name: Find the directors that use the server, and check that it may be drained
      lvs.cluster.real_server_state: &drain_asked
        server: "{{ [lvs_drain_addresses] | flatten }}"
        state: "{{ drain_state | default('drained') }}"
        deadline: "{{ lvs_drain_seconds }}"
        replacement: "{{ lvs_drain_successors.values() | flatten }}"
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

    - name: Refuse a list with a server that no director has
      ansible.builtin.fail:
        msg: "{{ item.key }} is a real server of no director that has responded; nothing was changed"
      loop: "{{ lvs_drain_named | dict2items }}"
      when:
        - lvs_drain_named | length > 1
        - lvs_drain_answers | map(attribute='known', default=[]) | flatten | intersect(item.value) | length == 0
      run_once: true

    - name: Say what clients will notice
      lvs.cluster.cluster_verdict:
        step: text
        expected: {}
        results: {}
        show:
          drain_forecast:
            server: "{{ drain_server if drain_server is string else drain_server | join(',') }}"
            state: "{{ drain_state | default('drained') }}"
            results: "{{ lvs_drain_answers }}"
            seconds: "{{ lvs_drain_seconds }}"
            successors: "{{ lvs_drain_successors | list }}"
            reloaded: "{{ lvs_drain_reloaded }}"
      run_once: true

    - name: Check that the applications can be reloaded
      when: lvs_drain_reloaded | length > 0
      run_once: true
      block:
        - name: Check that the servers are hosts of the inventory
          ansible.builtin.assert:
            that: item in groups['all']
            fail_msg: "drain_reload: the play cannot log in to {{ item }}: name it as the inventory does. Nothing was changed"
            quiet: true
          loop: "{{ lvs_drain_reloaded }}"

        - name: Check that the application can be reloaded
          lvs.cluster.unit_reload: &drain_units
            units: "{{ drain_reload | default(hostvars[item].drain_reload) }}"
          check_mode: true
          changed_when: false
          loop: "{{ lvs_drain_reloaded }}"
          delegate_to: "{{ item }}"
          ignore_unreachable: true # a dead server must be drained too

    # All directors do this before any drains, so that none is ever without servers.
    - name: Return the servers of drain_switch_to to service
      lvs.cluster.real_server_state:
        server: "{{ lvs_drain_successors.values() | flatten }}"
        state: serving
      when: lvs_drain_successors.values() | flatten | intersect(lvs_drain_seen.known | default([])) | length > 0

    - name: Move the clients that keep their connections
      when: lvs_drain_reloaded | length > 0
      block:
        - name: Send the server no new connections
          lvs.cluster.real_server_state:
            server: "{{ [lvs_drain_addresses] | flatten }}"
            state: maintenance
            replacement: "{{ lvs_drain_successors.values() | flatten }}"
            floor: "{{ drain_floor | default(1) }}"
            sticky_timeout: "{{ lvs_drain_seconds if lvs_drain_waits | bool else 0 }}"
          when: lvs_drain_seen.real_servers is not defined
          register: lvs_drain_begun

        # After a reload they would only come back.
        - name: Let the sticky clients finish
          lvs.cluster.real_server_state: *drain_asked
          when: lvs_drain_begun.sessions | default(0) > 0

        - name: Ask the application to end its lasting connections
          lvs.cluster.unit_reload: *drain_units
          loop: "{{ lvs_drain_reloaded }}"
          delegate_to: "{{ item }}"
          run_once: true
          ignore_unreachable: true

    - name: Change the state of the real server
      lvs.cluster.real_server_state:
        <<: *drain_asked
        sticky_timeout: "{{ 0 if lvs_drain_reloaded | length > 0 else omit }}"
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
            server: "{{ drain_server if drain_server is string else drain_server | join(',') }}"
            state: "{{ drain_state | default('drained') }}"
            results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'lvs_drained'))) }}"
            failed: "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts) | list }}"
      run_once: true
