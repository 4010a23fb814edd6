---
# SPDX-License-Identifier: GPL-3.0-or-later
# The director has confirmed its new engine as a backup. If it fails the clients as master, the successor gets them again.
- name: Send requests while the VIPs return
  lvs.cluster.cluster_health_info:
    expected: "{{ lvs_health_expected }}"
    host: "{{ item }}"
    version: "{{ lvs_checked.directors[item].version | default(omit) }}"
    ports: "{{ lvs_health_ports }}"
    requests: expected
    watch:
      witnesses: "{{ lvs_upgrade_witnesses }}"
      settled: 0
      until: "{{ now().timestamp() + lvs_upgrade_handover.election_time }}"
  loop: "{{ lvs_upgrade_witnesses | list }}"
  delegate_to: "{{ item }}"
  register: lvs_upgrade_witnessed
  ignore_errors: true # the services are compared after the change

- name: Hand over again and stop
  when: lvs_upgrade_failures | length > 0
  vars:
    lvs_upgrade_failures: "{{ lvs_upgrade_witnessed.results | map(attribute='failures', default={}) | combine }}"
  block:
    - name: Move the VIPs to the successor again
      lvs.cluster.delegated:
        builtin: command
        options:
          argv: "{{ [lvs_upgrade_agent, 'takeover', '--for', '300', '--'] + item.instances }}"
      loop: "{{ lvs_upgrade_takeovers }}"
      loop_control:
        label: "{{ item.host }}"
      delegate_to: "{{ item.host }}"
      changed_when: true
      failed_when: false

    - name: Record that clients have failed, if they have
      ansible.builtin.set_fact:
        lvs_outcomes: "{{ lvs_outcomes + lvs_change_result | lvs.cluster.change_outcomes('turn', inventory_hostname) }}"
      vars:
        lvs_change_result: "{{ lvs_committed | combine({'rejection': lvs_upgrade_failures.values() | join(lvs_newline)}) }}"
