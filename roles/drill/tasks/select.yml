---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Select the hosts on which to cause the fault
  ansible.builtin.set_fact:
    drill_targets: "{{ [drill_target] if drill_target else lvs_drill_choice[lvs_drill_what.where] }}"
  vars:
    lvs_drill_choice:
      master: ["{{ drill_master }}"]
      backup: ["{{ (drill_directors | difference([drill_master]))[0] }}"]
      real_server: "{{ drill_real_servers[:1] }}"
      real_servers: "{{ drill_real_servers }}"
  run_once: true
