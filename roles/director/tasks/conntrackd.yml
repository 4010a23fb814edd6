---
# SPDX-License-Identifier: GPL-3.0-or-later
# The agent runs the program itself. Sets lvs_lacks_conntrackd.
- &look
  name: Look for conntrackd
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
  loop: [/usr/sbin/conntrackd, /etc/debian_version]
  register: lvs_director_conntrackd

- name: Provide conntrackd
  when: not lvs_director_conntrackd.results[0].stat.exists
  block:
    - name: Install conntrackd, if need be with new package lists
      ansible.builtin.package:
        name: "{{ 'conntrackd' if lvs_director_conntrackd.results[1].stat.exists else 'conntrack-tools' }}"
        state: present
        update_cache: "{{ item }}"
      module_defaults:
        ansible.builtin.apt:
          install_recommends: false
          policy_rc_d: 101 # starts no service
          update_cache_retries: 1
      loop: [false, true]
      register: lvs_director_conntrackd_package
      failed_when: false
      when: not (item and lvs_director_conntrackd_package.changed | default(false))

    # On Debian it would start at the next boot, and log every connection.
    - name: Disable the package's own service
      ansible.builtin.systemd:
        name: conntrackd
        enabled: false
      when:
        - lvs_director_conntrackd_package is changed
        - director_service_manager == 'systemd'
        - not ansible_check_mode

- *look

- name: Note whether conntrackd is still missing
  ansible.builtin.set_fact:
    lvs_lacks_conntrackd: "{{ not lvs_director_conntrackd.results[0].stat.exists and not ansible_check_mode }}"
