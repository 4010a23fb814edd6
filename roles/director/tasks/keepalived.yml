---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check whether keepalived is installed
  ansible.builtin.stat:
    path: /usr/sbin/keepalived
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: lvs_director_keepalived

# Debian's package starts keepalived when it is installed, and systemd would then stop the agent. Nothing watches the
# director at that point, so the start is prevented. While keepalived.service is the agent, that is done already, and a
# mask would make systemd lose track of the agent.
- name: Install keepalived without starting it
  when: not lvs_director_keepalived.stat.exists
  block:
    - name: Check whether keepalived.service is the agent
      ansible.builtin.stat:
        path: /usr/local/lib/systemd/system/keepalived.service
      register: lvs_director_alias

    - name: Prevent the start of keepalived
      ansible.builtin.file:
        src: /dev/null
        dest: /run/systemd/system/keepalived.service
        state: link
        force: true
      changed_when: false
      when: director_service_manager == 'systemd' and not lvs_director_alias.stat.exists

    - name: Install keepalived
      ansible.builtin.package:
        name: keepalived
        state: present
        update_cache: true # a new system image has no package lists
  always:
    - name: Allow the start of keepalived
      ansible.builtin.file:
        path: /run/systemd/system/keepalived.service
        state: absent
      changed_when: false
      when: director_service_manager == 'systemd'

    - name: Reload the units of systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: director_service_manager == 'systemd'

- name: Check whether ipvsadm is installed
  ansible.builtin.stat:
    path: /usr/sbin/ipvsadm
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: lvs_director_ipvsadm

# With keepalived, the module real_server_state and the kernel's part of --check --diff need ipvsadm. The agent does not.
- name: Install ipvsadm
  ansible.builtin.package:
    name: ipvsadm
    state: present
    update_cache: true
  when: not lvs_director_ipvsadm.stat.exists
