---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: End the standby at once
  lvs.cluster.director_standby:
    state: serving
    reclaim: "{{ maintain_standby.mastered }}"
    timeout: "{{ maintain_timeout | default(omit) }}"
  register: maintain_reclaimed
  failed_when: false

- name: Stop the maintenance of this cluster
  lvs.cluster.cluster_verdict:
    step: text
    expected: {}
    results: {}
    show:
      failure: >-
        {{ inventory_hostname }} was not maintained, because clients failed while it stood by.
        {{ 'It has taken them back' if maintain_reclaimed.linked is defined else 'Now ' ~ maintain_reclaimed.msg | default('it is lost') }}.
        Repair the director that took over, and run the playbook again. During the standby:
      notes: "{{ maintain_judged.lines }}"
