---
# SPDX-License-Identifier: GPL-3.0-or-later
# Plays one drill of a plan. The task that includes this file sets the variables of the drill, and lvs_drill_number (from 0) and
# lvs_drill_row, its place in the plan. If the drill fails, the plan ends here.
- name: Play the drill, or end the plan
  block:
    - name: Enter the beginning of the drill into the report
      lvs.cluster.drill_plan_report:
        plan: "{{ lvs_drill_planned }}"
        dest: "{{ drill_dest }}"
        number: "{{ lvs_drill_number }}"
      register: lvs_drill_day
      run_once: true

    - name: Clear the results of the previous drill
      ansible.builtin.set_fact:
        drill_report: {}
        lvs_drill_observations: 0

    - name: Wait before the drill
      ansible.builtin.pause:
        seconds: "{{ lvs_drill_row.pause | int }}"
      when: lvs_drill_row.pause | int > 0

    - name: Ask for the confirmation of the drill
      ansible.builtin.pause:
        prompt: "{{ lvs_drill_what.title }}. To confirm this drill, type {{ lvs_drill_row.unconfirmed | join(', ') }}"
      register: lvs_drill_asked
      when: lvs_drill_row.unconfirmed | length > 0

    - name: Check the confirmation
      ansible.builtin.assert:
        that: lvs_drill_row.unconfirmed | map('lower') | difference(lvs_drill_typed) | length == 0
        fail_msg: "not confirmed by {{ lvs_drill_row.unconfirmed | join(', ') }}"
        quiet: true
      vars:
        lvs_drill_typed: "{{ (lvs_drill_asked.user_input | default('')).lower().split(',') | map('trim') | list }}"
      run_once: true

    - name: Wait until the cluster has recovered from the previous drill
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/recover.yml"
      when: lvs_drill_number | int > 0

    - name: Play the drill
      ansible.builtin.include_role:
        name: lvs.cluster.drill

    - name: Enter the result into the report
      lvs.cluster.drill_plan_report:
        plan: "{{ lvs_drill_planned }}"
        dest: "{{ drill_dest }}"
        number: "{{ lvs_drill_number }}"
        report: "{{ drill_report.report }}"
        page: "{{ drill_report.files[2] }}"
      register: lvs_drill_day
      run_once: true
  rescue:
    - name: Enter the failure into the report
      lvs.cluster.drill_plan_report:
        plan: "{{ lvs_drill_planned }}"
        dest: "{{ drill_dest }}"
        number: "{{ lvs_drill_number }}"
        report: "{{ drill_report.report | default({}) }}"
        page: "{{ drill_report.files[2] | default('') }}"
        failure: "{{ lvs_drill_failures | first | default('a host could not be reached') }}"
      vars:
        lvs_drill_failures: >-
          {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('ansible_failed_result.msg', 'defined')
             | map(attribute='ansible_failed_result.msg') | list }}
      register: lvs_drill_day
      run_once: true

    - name: End the plan
      ansible.builtin.fail:
        msg: |-
          The plan ended at drill {{ lvs_drill_number | int + 1 }}; see {{ lvs_drill_day.files[0] }}
          {% for line in lvs_drill_day.summary %}
          {{ line }}
          {% endfor %}
      run_once: true
