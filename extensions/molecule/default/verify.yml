---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Inspect the directors
  hosts: d2
  gather_facts: false
  tasks:
    - name: Wait until d2 has the virtual address
      ansible.builtin.command: ip -o -4 address show dev eth0
      register: held
      until: vip in held.stdout
      retries: 20
      delay: 1
      changed_when: false

- name: Inspect the real servers
  hosts: real_servers
  gather_facts: false
  tasks:
    - name: Read lo and its sysctls
      ansible.builtin.shell: |
        ip -o -4 address show dev lo
        cd /proc/sys/net/ipv4/conf/all; cat arp_ignore arp_announce
      register: prepared
      changed_when: false

    - name: Check that the virtual address is there and never answers ARP
      ansible.builtin.assert:
        that:
          - (vip ~ '/32') in prepared.stdout
          - prepared.stdout_lines[-2:] == ['1', '2']

- name: Put the real servers back
  hosts: real_servers
  gather_facts: false
  tasks:
    - name: Leave the cluster
      lvs.cluster.real_server:
        state: absent

    - name: Read lo
      ansible.builtin.command: ip -o -4 address show dev lo
      register: after
      changed_when: false

    - name: Check that the virtual address is gone
      ansible.builtin.assert:
        that: vip not in after.stdout
