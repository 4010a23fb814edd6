---
# SPDX-License-Identifier: GPL-3.0-or-later
# BIRD announces the addresses that the agent serves. Its package has another name in each family of distributions.
- name: Check whether BIRD is installed
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
    get_mime: false
    get_attributes: false
  loop: [/usr/sbin/bird, /etc/debian_version]
  register: lvs_director_bird

- name: Provide BIRD
  when: not lvs_director_bird.results[0].stat.exists
  block:
    - name: Install BIRD
      ansible.builtin.package:
        name: "{{ 'bird2' if lvs_director_bird.results[1].stat.exists else 'bird' }}"
        state: present
        update_cache: true
  rescue:
    - name: Say where BIRD comes from
      ansible.builtin.fail:
        msg: >-
          announce needs BIRD, which was not installed: {{ ansible_failed_result.msg | default('see above') }}
          {{ '' if lvs_director_bird.results[1].stat.exists else '(On Enterprise Linux it comes from EPEL: enable that repository.)' }}
