---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the revisions of the director
  lvs.cluster.director_commit:
    state: settled
    change:
      token: "{{ director_inspection.token }}"
      version: "{{ director_inspection.version | default('') }}"
  register: lvs_settled

- name: Record the rejection
  ansible.builtin.set_fact:
    lvs_judged:
      token: "{{ director_inspection.token }}"
      rejection: "{{ health_compared.rejections[inventory_hostname] | default('') }}"
