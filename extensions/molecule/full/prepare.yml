---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Have something to serve
  hosts: all
  gather_facts: false
  tasks:
    - name: Start the web server of the guests
      ansible.builtin.systemd_service:
        name: "{{ full_web_unit }}"
        state: started
      when: full_web_unit is defined and 'real_servers' in group_names
