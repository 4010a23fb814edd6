---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the addresses in the directors' files
  lvs.cluster.delegated:
    builtin: command
    options:
      argv: [sed, -n, "/^# lvs_address /p", /etc/keepalived/keepalived.conf]
  loop: "{{ lvs_variables.recall_from }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  register: lvs_recalled
  vars:
    lvs_query: silent
  check_mode: false
  changed_when: false
  ignore_errors: true
  ignore_unreachable: true
  run_once: true

- name: Read the variables with these addresses
  lvs.cluster.cluster_variables_info:
    ignore: "{{ lvs_variables_ignored | default([]) }}"
    recall: "{{ lvs_recalls_addresses | default(false) }}"
    recorded: "{{ lvs_recalled.results | map(attribute='stdout', default='') | list }}"
  register: lvs_variables
  run_once: true
