---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes each real server, or each batch, through a drain on all of its directors, your tasks, and the directors' checks. A server
# that fails stays drained, and the servers after it are left alone. A director's turn is in ../tasks/maintain/turn.yml.
- name: Check the real servers
  hosts: &servers "{{ hostvars['localhost'].lvs_maintain_plan.order | default([]) or ['ungrouped', '!ungrouped'] }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  max_fail_percentage: 0 # it does not count a dead server, which is skipped
  vars_files: [../vars/maintain.yml]
  tasks:
    - name: Lock the clusters
      ansible.builtin.import_tasks: ../tasks/lock.yml
      vars:
        lvs_lock_hosts: "{{ hostvars['localhost'].lvs_maintain_plan.directors if inventory_hostname == ansible_play_hosts[0] else [] }}"

    - name: Check the options
      ansible.builtin.import_tasks: ../tasks/maintain/options.yml

    - name: Note the servers that take part
      ansible.builtin.set_fact:
        lvs_maintain_reached: "{{ ansible_play_hosts }}"
      run_once: true

- name: Maintain the real servers
  hosts: *servers
  gather_facts: false
  strategy: ansible.builtin.linear
  serial: "{{ hostvars['localhost'].lvs_maintain_plan.batch | default(1) }}"
  vars_files: [../vars/maintain.yml]
  vars:
    lvs_maintain_server: "{{ hostvars['localhost'].lvs_maintain_plan.servers[inventory_hostname] }}"
    lvs_maintain_failed: "{{ lvs_maintain_reached | reject('in', ansible_play_hosts) | list }}"
    # The directors are asked in turn, and share one deadline.
    lvs_maintain_seconds_left: "{{ [0, (lvs_maintain_deadline | float - now().timestamp()) | round(0, 'ceil') | int] | max }}"
  tasks:
    - name: Check that the servers before this one are done
      ansible.builtin.assert:
        that: lvs_maintain_failed | length == 0
        fail_msg: "{{ inventory_hostname }} was left alone, because the maintenance of {{ lvs_maintain_failed | join(', ') }} has failed"
        quiet: true

    - name: Take the server out of service
      block:
        - name: Send the server no new connections
          lvs.cluster.real_server_state:
            server: "{{ lvs_maintain_server.addresses }}"
            state: maintenance
            sticky_timeout: "{{ drain_timeout | default(300) }}"
            floor: "{{ drain_floor | default(1) }}"
          loop: "{{ lvs_maintain_server.directors }}"
          delegate_to: "{{ item }}"
          register: lvs_maintain_drained
      rescue:
        - name: Undo the drain where it was not refused
          lvs.cluster.real_server_state: &serving
            server: "{{ lvs_maintain_server.addresses }}"
            state: serving
          loop: "{{ lvs_maintain_drained.results | select('changed') | map(attribute='item') | list }}"
          delegate_to: "{{ item }}"

        - name: Stop before this server
          ansible.builtin.fail:
            msg: "{{ lvs_maintain_failure }}. It was left alone"

    - name: Maintain the server, and return it to service
      block:
        - name: Let a rollback in during the wait
          lvs.cluster.play_lock:
            state: waiting
          loop: "{{ hostvars['localhost'].lvs_maintain_plan.directors }}"
          delegate_to: "{{ item }}"

        # After a reload they would only come back.
        - name: Let the sticky clients finish
          lvs.cluster.real_server_state:
            server: "{{ lvs_maintain_server.addresses }}"
            state: drained
            deadline: "{{ drain_timeout | default(300) }}"
            floor: "{{ drain_floor | default(1) }}"
          loop: "{{ (lvs_maintain_drained.results | rejectattr('is_backup') | selectattr('sessions') | map(attribute='item') | list)[:1] }}"
          delegate_to: "{{ item }}"
          when: drain_reload is defined

        - name: Ask the application to end its lasting connections
          lvs.cluster.unit_reload:
            units: "{{ drain_reload }}"
          when: drain_reload is defined

        - name: Begin the wait for the connections
          ansible.builtin.set_fact:
            lvs_maintain_deadline: "{{ now().timestamp() + drain_timeout | default(300) | int }}"

        # A director keeps a connection whose end it has not seen for a quarter of an hour, so the server is asked if it can tell.
        - name: Wait on the server for its connections to end
          lvs.cluster.real_server_clients_info:
            ports: "{{ lvs_maintain_server.ports }}"
            addresses: "{{ lvs_maintain_server.addresses }}"
            deadline: "{{ lvs_maintain_seconds_left }}"
          register: lvs_maintain_waited
          when: lvs_maintain_server.ports | length > 0

        # Only they know the sticky clients. A backup has only copies.
        - name: Wait on the directors for its connections to end
          lvs.cluster.real_server_state:
            server: "{{ lvs_maintain_server.addresses }}"
            state: drained
            deadline: "{{ lvs_maintain_seconds_left }}"
            sticky_timeout: "{{ 0 if drain_reload is defined else omit }}"
            floor: "{{ drain_floor | default(1) }}"
          loop: "{{ lvs_maintain_drained.results | rejectattr('is_backup') | map(attribute='item') | list }}"
          delegate_to: "{{ item }}"
          when: not lvs_maintain_waited.is_known | default(false) or lvs_maintain_drained.results | map(attribute='sessions') | sum > 0

        - name: Stop if another play has taken over
          lvs.cluster.play_lock:
            state: resumed
          loop: "{{ hostvars['localhost'].lvs_maintain_plan.directors }}"
          delegate_to: "{{ item }}"

        - name: Do the work
          ansible.builtin.import_tasks: ../tasks/maintain/work.yml

        - name: Begin the wait for the checks
          ansible.builtin.set_fact:
            lvs_maintain_deadline: "{{ now().timestamp() + maintain_timeout | default(300) | int }}"

        - name: Wait until the server passes the checks of every director
          lvs.cluster.real_server_state:
            server: "{{ lvs_maintain_server.addresses }}"
            state: checked
            deadline: "{{ lvs_maintain_seconds_left }}"
          loop: "{{ lvs_maintain_server.directors }}"
          delegate_to: "{{ item }}"

        - name: Return the server to service
          lvs.cluster.real_server_state: *serving
          loop: "{{ lvs_maintain_server.directors }}"
          delegate_to: "{{ item }}"
      rescue:
        - name: Stop at this server
          ansible.builtin.fail:
            msg: >-
              {{ lvs_maintain_failure }}. It stays drained. Repair it and run the playbook again, or return it with
              lvs.cluster.drain -e drain_server={{ inventory_hostname }} -e drain_state=serving
