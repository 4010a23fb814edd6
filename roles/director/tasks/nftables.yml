---
# SPDX-License-Identifier: GPL-3.0-or-later
# Only the program nft is wanted. No package enables nftables.service, which would flush the host's ruleset.
# A director also works without it, so a failure stops nothing. Sets lvs_lacks_nft, which the short form reads.
- name: Look for nft
  ansible.builtin.stat:
    path: /usr/sbin/nft
    get_checksum: false
  register: lvs_director_nft

- name: Provide nft
  when: not lvs_director_nft.stat.exists
  block:
    - name: Install nftables, if need be with new package lists
      ansible.builtin.package:
        name: nftables
        state: present
        update_cache: "{{ item }}"
      module_defaults:
        ansible.builtin.apt:
          install_recommends: false
          policy_rc_d: 101 # starts no service
          update_cache_retries: 1
      loop: [false, true]
      register: lvs_director_nftables
      failed_when: false
      when: not (item and lvs_director_nftables.changed | default(false))

    - name: Look for nft again
      ansible.builtin.stat:
        path: /usr/sbin/nft
        get_checksum: false
      register: lvs_director_new_nft

    - name: Note whether nft is still missing
      ansible.builtin.set_fact:
        lvs_lacks_nft: "{{ not lvs_director_new_nft.stat.exists and not (ansible_check_mode and lvs_director_would_get_nft | bool) }}"
      vars:
        # A new host may have no package lists yet, and check mode fetches none.
        lvs_director_would_get_nft: "{{ lvs_director_nftables.changed or not lvs_health_first.report.director.engine | default('unknown') }}"

    - name: Spare the next plays the wait for the package manager
      ansible.builtin.file:
        path: /run/lvs-cluster-no-nftables
        state: touch
        mode: "0644"
      changed_when: false
      when: lvs_lacks_nft | bool
