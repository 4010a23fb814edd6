---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: End the standby at once
  lvs.cluster.director_standby:
    state: serving
    reclaim: "{{ lvs_maintain_standby.mastered }}"
    timeout: "{{ maintain_timeout | default(omit) }}"
  register: lvs_maintain_reclaimed
  failed_when: false

- name: Stop the maintenance of this cluster
  lvs.cluster.cluster_verdict:
    step: text
    expected: {}
    results: {}
    show:
      failure: >-
        {{ inventory_hostname }} was not maintained, because clients failed while it stood by.
        {{ 'It has taken them back' if lvs_maintain_reclaimed.linked is defined else 'Now ' ~ lvs_maintain_reclaimed.msg | default('it is lost') }}.
        Repair the director that took over, and run the playbook again. During the standby:
      notes: "{{ lvs_maintain_judged.lines }}"
