---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.maintain [-e maintain_tasks=patch.yml] [-e maintain_reboot=true]
# Takes the directors of each cluster one at a time through standby, your tasks, a reboot, and the verdict. It never takes out
# the last director that can serve. After a failure the director stays in standby, and the rest of its cluster is left
# alone; other clusters go on.
# With -e maintain_servers=GROUP it takes these real servers instead: see plays/maintain_servers.yml.
- name: Check the clusters on the controller
  # A play without hosts would pass.
  hosts: "{{ 'all' if groups['all'] else undef('the inventory has no host') if ansible_limit is defined else 'localhost' }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  tasks:
    - name: Begin
      ansible.builtin.import_tasks: tasks/begin.yml
      vars:
        lvs_change_kind: site

    - name: Check the cluster configurations
      ansible.builtin.import_tasks: tasks/check.yml

    - name: Plan the maintenance
      ansible.builtin.import_tasks: tasks/maintain/plan.yml

- name: Maintain the real servers
  ansible.builtin.import_playbook: plays/maintain_servers.yml

- name: Maintain the directors
  hosts: >-
    {{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'examine')
    + ['&' ~ lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors')]
    + (['!all'] if hostvars['localhost'].lvs_maintain_plan.order | default([]) else []) }}
  gather_facts: false
  strategy: ansible.builtin.linear
  vars_files: [vars/health.yml, vars/maintain.yml]
  tasks:
    - name: Lock the clusters
      ansible.builtin.import_tasks: tasks/lock.yml

    - name: Leave out a director that is removed
      ansible.builtin.meta: end_host
      when: director_state | default('present') == 'absent'

    - name: Check that the cluster configuration is valid
      ansible.builtin.assert:
        that: inventory_hostname in lvs_checked.directors
        fail_msg: >-
          {{ lvs_checked.refused[lvs_cluster_name | default('default', true) | string]
          | default(lvs_checked.left_out[inventory_hostname] | default('')) }}
        quiet: true

    - name: Check the options
      ansible.builtin.import_tasks: tasks/maintain/options.yml

    - name: Examine the director
      lvs.cluster.cluster_health_info:
        expected: "{{ lvs_health_expected_name }}"
        version: "{{ lvs_checked.directors[inventory_hostname].version }}"
      register: lvs_health_first

    - name: Choose the timers again if a director lacks nft
      ansible.builtin.include_tasks: tasks/without_nft.yml
      vars:
        lvs_nft_result: "{{ lvs_health_first }}"
      when: >-
        ansible_play_hosts | map('extract', hostvars) | selectattr('lvs_health_first.report.director.nft', 'defined')
        | rejectattr('lvs_health_first.report.director.nft', 'eq', 'present') | list | length > 0

    - name: Choose the order
      lvs.cluster.cluster_verdict:
        step: maintenance
        expected: "{{ lvs_health_expected }}"
        results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'lvs_health_first'))) }}"
        required: true
      register: lvs_maintain_planned
      run_once: true

    - name: Say what clients will notice
      lvs.cluster.cluster_verdict:
        step: text
        expected: {}
        results: {}
        show:
          failure: "{{ '' if ansible_check_mode else lvs_maintain_forecast.refusal }}"
          notes: "{{ lvs_maintain_forecast.lines }}"
      vars:
        lvs_maintain_forecast: "{{ lvs_maintain_planned.forecasts[inventory_hostname] | default({'refusal': '', 'lines': []}) }}"
      when: inventory_hostname == lvs_maintain_order[0] or lvs_maintain_forecast.refusal | length > 0

    # All hosts pass through every round together. In each, one director of each cluster has its turn.
    - name: Run the rounds
      ansible.builtin.include_tasks: tasks/maintain/round.yml
      loop: "{{ range(lvs_maintain_planned.maintenance.values() | map(attribute='order') | map('length') | max) | list }}"
      loop_control:
        loop_var: lvs_maintain_round

    - name: Show the result
      ansible.builtin.debug:
        msg: >-
          {{ ['maintained: ' ~ lvs_maintain_order | join(', then ')] + lvs_maintain_resets
          + ([] if ansible_check_mode else lvs_maintain_judged.reviews[inventory_hostname] | default([])) + lvs_maintain_judged.lines }}
      when: inventory_hostname == lvs_maintain_order[-1]

- name: End the maintenance
  hosts: all
  gather_facts: false
  strategy: ansible.builtin.linear
  tasks:
    - name: Unlock the clusters
      ansible.builtin.import_tasks: tasks/unlock.yml
