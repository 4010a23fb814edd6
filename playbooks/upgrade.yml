---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs another version of the agent, or another engine (-e director_engine=keepalived or -e director_engine=agent), on all
# directors, one by one. Directors that hold no virtual address are changed first. Each director watches the change and
# reverts it if service gets worse; the play then stops. Real servers are not changed. An address moves only to a director that
# can serve it. If there is none, the play stops.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml

- name: Check the clusters on the controller
  hosts: "{{ hostvars[groups['all'][0]].lvs_directors_group | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  vars_files: [vars/health.yml]
  tasks:
    - name: Check the descriptions
      ansible.builtin.import_tasks: tasks/check.yml

    - name: Run the preflight
      ansible.builtin.import_tasks: tasks/preflight.yml

    - name: Put the directors in order
      ansible.builtin.group_by:
        key: "lvs_now_{{ 'backups' if inventory_hostname in health_preflight.backups else 'masters' }}"
      changed_when: false

- name: Upgrade the directors that hold no address
  hosts: lvs_now_backups
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  roles:
    - role: lvs.cluster.director

# If either the old or the new holder of an address runs the agent, the old holder keeps the address until the new one has it.
# If both run keepalived, or if the move fails, an ordinary planned failover follows.
- name: Upgrade the directors that hold addresses
  hosts: lvs_now_masters
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  vars_files: [vars/health.yml]
  vars:
    upgrade_agent: /usr/local/sbin/lvs-agent # the full path, because sudo's secure_path may not contain the directory
    upgrade_cluster: "{{ site_check.clusters.values() | select('contains', inventory_hostname) | flatten }}"
  pre_tasks:
    - name: Examine the directors as they are now
      lvs.cluster.cluster_health_info:
        expected: "{{ health_expected }}"
        host: "{{ item }}"
        engine: "{{ director_engine | default('agent') }}"
        wait: true
      loop: "{{ upgrade_cluster }}"
      delegate_to: "{{ item }}"
      ignore_unreachable: true
      register: upgrade_probed

    - name: Find a director that can serve the addresses
      lvs.cluster.cluster_verdict:
        step: handover
        expected: "{{ health_expected }}"
        results: "{{ dict(upgrade_cluster | zip(upgrade_probed.results)) }}"
        ignore: "{{ health_ignored }}"
      register: upgrade_handover

    - name: Move the addresses to that director
      ansible.builtin.command:
        argv: "{{ [upgrade_agent, item.command, '--for', '300', '--'] + item.instances }}"
      loop: "{{ upgrade_handover.moves }}"
      loop_control:
        label: "{{ item.instances | join(' ') }} to {{ item.successor }}"
      delegate_to: "{{ item.host }}"
      register: upgrade_moved
      changed_when: upgrade_moved.rc == 0
      failed_when: false

    - name: Warn if the addresses did not move
      ansible.builtin.debug:
        msg: >-
          WARNING: {{ upgrade_agent }} {{ failure.item.command }} on {{ failure.item.host }} did not move the addresses, an
          ordinary failover follows.
          {{ failure.stderr | default(failure.stdout, true) | default(failure.msg | default(''), true) }}
      loop: "{{ upgrade_moved.results | selectattr('rc', 'defined') | selectattr('rc') | list }}"
      loop_control:
        loop_var: failure
        label: "{{ failure.item.host }}"
  roles:
    - role: lvs.cluster.director
  post_tasks:
    - name: Return to the priorities of the file
      ansible.builtin.command:
        argv: "{{ [upgrade_agent, 'takeover', '--end', '--'] + item.instances }}"
      loop: "{{ upgrade_handover.moves | selectattr('command', 'eq', 'takeover') | list }}"
      loop_control:
        label: "{{ item.host }}"
      delegate_to: "{{ item.host }}"
      changed_when: false
      failed_when: false

- name: Report whether the clusters serve
  hosts: "{{ hostvars[groups['all'][0]].lvs_directors_group | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/health.yml]
  vars:
    health_changed: true
  tasks:
    - name: Examine the directors and report
      ansible.builtin.import_tasks: tasks/examine.yml
      when: not ansible_check_mode
