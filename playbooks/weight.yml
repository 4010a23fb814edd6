---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.weight -e weight_server=192.0.2.11 -e weight_value=5 [-e weight_port=80]
# ansible-playbook lvs.cluster.weight -e weight_server=192.0.2.11 -e weight_reset=true
# Gives a real server another weight than the description does, on all directors, until it is reset. weight_server is an
# address, a name in the agent's status, a host or group in the inventory, or a list of these.
# Directors of other clusters, which do not have the server, are not changed. Nothing is changed if no director has the
# server, or if one of the directors refuses, as one that runs keepalived does. A director that is dead or broken fails alone.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml
  vars:
    lvs_recalls_addresses: "{{ weight_server | default('') | lvs.cluster.named_servers(groups) | select('in', groups['all']) | list | length > 0 }}"

- name: Set the weight of a real server, or reset it
  hosts: "{{ lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    lvs_weight_servers: "{{ weight_server | lvs.cluster.named_servers(groups, hostvars, lvs_variables.imported) }}"
    lvs_weight_answers: "{{ ansible_play_hosts | map('extract', hostvars, 'lvs_weight_seen') | list }}"
  tasks:
    - name: Check the variables
      ansible.builtin.assert:
        that:
          - weight_server is defined
          - (weight_value is defined) != (weight_reset | default(false) | bool)
        fail_msg: give -e weight_server=HOST, and either -e weight_value=N or -e weight_reset=true
        quiet: true

    - name: Find the directors that use the server, and check that its weight can be set
      lvs.cluster.real_server_weight: &weight_asked
        server: "{{ lvs_weight_servers.values() | flatten }}"
        port: "{{ weight_port | default(omit) }}"
        weight: "{{ weight_value | default(omit) }}"
        state: "{{ 'present' if weight_value is defined else 'absent' }}"
      check_mode: true
      register: lvs_weight_seen
      changed_when: false
      failed_when: lvs_weight_seen is failed and lvs_weight_seen.real_servers is not defined and lvs_weight_seen.refused is not defined

    - name: Refuse a server that no director has
      ansible.builtin.fail:
        msg: "{{ lvs_weight_seen.msg }}"
      when: lvs_weight_answers | rejectattr('real_servers', 'defined') | list == []

    - name: Stop if a director refuses
      ansible.builtin.fail:
        msg: >-
          {% for host in ansible_play_hosts if hostvars[host].lvs_weight_seen.refused is defined
          %}{{ host }}: {{ hostvars[host].lvs_weight_seen.msg }}; {% endfor %}nothing was changed
      when: lvs_weight_answers | selectattr('refused', 'defined') | list != []
      run_once: true

    - name: Refuse a list with a server that no director has
      ansible.builtin.fail:
        msg: "{{ item.key }} is a real server of no director that has responded; nothing was changed"
      loop: "{{ lvs_weight_servers | dict2items }}"
      when:
        - lvs_weight_servers | length > 1
        - lvs_weight_answers | map(attribute='known', default=[]) | flatten | intersect(item.value) | length == 0
      run_once: true

    - name: Say what clients will notice
      lvs.cluster.cluster_verdict:
        step: text
        expected: {}
        results: {}
        show:
          weight_forecast:
            server: "{{ weight_server if weight_server is string else weight_server | join(',') }}"
            weight: "{{ weight_value | default(0) }}"
            results: "{{ lvs_weight_answers }}"
      run_once: true

    - name: Change the weight of the real server
      lvs.cluster.real_server_weight: *weight_asked
      when: lvs_weight_seen.real_servers is not defined
      register: lvs_weight_set

    - name: Bring directors up to date that have missed a drain or a weight
      ansible.builtin.import_tasks: tasks/ledgers.yml
      when: lvs_weight_seen.real_servers is not defined

    - name: Show the weights that are set at run time
      ansible.builtin.debug:
        msg: "{{ lvs_weight_set.weights or 'none: all servers have the weights of the cluster configuration' }}"
      when: lvs_weight_set is not skipped
