---
# SPDX-License-Identifier: GPL-3.0-or-later
# For the playbooks, after commit.yml on a master: its guard still watches, and other hosts act as clients meanwhile.
- name: Send requests while the change is watched
  lvs.cluster.cluster_health_info:
    expected: "{{ lvs_plan.wanted if lvs_change.kind == 'rollback' else lvs_checked.expected }}"
    host: "{{ item }}"
    version: "{{ lvs_checked.directors[item].version | default(omit) }}"
    ports: "{{ lvs_health_ports }}"
    requests: expected
    watch: "{{ lvs_committed.pending }}"
  loop: "{{ lvs_committed.pending.witnesses | default({}) | list }}"
  delegate_to: "{{ item }}"
  timeout: "{{ lvs_committed.pending.timeout | default(0) }}"
  register: lvs_director_witnessed
  ignore_errors: true # the next task warns

- name: Confirm the change if the requests were served
  lvs.cluster.director_commit:
    state: confirmed
    change:
      token: "{{ lvs_director_change.token }}"
      version: "{{ lvs_director_change.version }}"
      returns_rejection: true
      applied: "{{ lvs_committed }}"
      witnessed: "{{ lvs_director_witnessed.results | default([]) }}"
  register: lvs_committed
