---
# SPDX-License-Identifier: GPL-3.0-or-later
# After the turn of a master in `upgrade`.
- name: Return to the priorities of the file
  lvs.cluster.delegated:
    builtin: command
    options:
      argv: "{{ [lvs_upgrade_agent, 'takeover', '--end', '--'] + item.instances }}"
  loop: "{{ lvs_upgrade_takeovers }}"
  loop_control:
    label: "{{ item.host }}"
  delegate_to: "{{ item.host }}"
  changed_when: false
  failed_when: false

- name: Check that the director serves with its new engine
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/handed_back.yml"
  when: lvs_upgrade_takeovers | length > 0 and lvs_upgrade_witnesses | length > 0 and lvs_committed.standing is defined
