---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers lvs_checked again, because the short form has other timers if a director lacks nft. lvs_nft_result: the host's report.
- name: Note whether the director lacks nft
  ansible.builtin.set_fact:
    lvs_lacks_nft: "{{ lvs_nft_result.report.director.nft | default('present') != 'present' }}"

- name: Check every director's configuration with what it has
  lvs.cluster.cluster_check:
    partial: true
    without_facts: "{{ lvs_variables.lacking }}"
    failures: "{{ lvs_variables.failures }}"
  register: lvs_checked
  run_once: true
