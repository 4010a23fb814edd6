---
# SPDX-License-Identifier: GPL-3.0-or-later
# The successor has never had a client. If it fails them, the VIPs return before the master's engine stops.
- name: Send requests to the successor
  lvs.cluster.cluster_health_info:
    expected: "{{ lvs_health_expected }}"
    host: "{{ item }}"
    version: "{{ lvs_checked.directors[item].version | default(omit) }}"
    ports: "{{ lvs_health_ports }}"
    requests: expected
  loop: "{{ lvs_upgrade_cluster | union(lvs_upgrade_witnesses | list) }}"
  delegate_to: "{{ item }}"
  register: lvs_upgrade_probed
  vars:
    lvs_query: warn
  ignore_errors: true # the others decide

- name: Compare the services before and after the handover
  lvs.cluster.cluster_verdict:
    step: change
    expected: "{{ lvs_health_expected }}"
    results: "{{ dict(lvs_upgrade_probed.results | map(attribute='item') | zip(lvs_upgrade_probed.results)) }}"
    baseline: "{{ lvs_health_baseline }}"
    directors: ["{{ inventory_hostname }}"]
    ignore: "{{ lvs_health_ignored }}"
    partial: true
  register: lvs_upgrade_compared

- name: Hand back and stop
  when: lvs_upgrade_compared.rejections | length > 0 and not ansible_check_mode
  block:
    # The end of the move is not enough with nopreempt, and would wait for an election.
    - name: Move the VIPs back
      lvs.cluster.delegated:
        builtin: command
        options:
          argv: "{{ [lvs_upgrade_agent, 'standby' if item.command == 'takeover' else 'takeover', '--for', '30', '--'] + item.instances }}"
      loop: "{{ lvs_upgrade_handover.moves }}"
      loop_control:
        label: "{{ item.instances | join(' ') }}"
      delegate_to: "{{ item.host }}"
      changed_when: true
      failed_when: false

    - name: Record that clients have failed, if they have
      ansible.builtin.set_fact:
        lvs_committed:
          rejection: >-
            it keeps its engine, because clients failed at {{ lvs_upgrade_handover.moves | map(attribute='successor') | unique | join(', ') }}:
            {{ lvs_upgrade_compared.rejections.values() | first }}
