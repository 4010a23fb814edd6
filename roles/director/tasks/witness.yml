---
# SPDX-License-Identifier: GPL-3.0-or-later
# For the playbooks, after commit.yml on a master: its guard still watches, and other hosts act as clients meanwhile.
- name: Send requests while the change is watched
  lvs.cluster.cluster_health_info:
    expected: "{{ lvs_plan.wanted if lvs_change.kind == 'rollback' else site_check.expected }}"
    host: "{{ item }}"
    version: "{{ site_check.directors[item].version | default(omit) }}"
    ports: "{{ health_ports }}"
    requests: expected
    watch: "{{ director_committed.pending }}"
  loop: "{{ director_committed.pending.witnesses | default({}) | list }}"
  delegate_to: "{{ item }}"
  timeout: "{{ director_committed.pending.timeout | default(0) }}"
  register: director_witnessed
  ignore_errors: true # the next task warns

- name: Confirm the change, or revert it
  lvs.cluster.director_commit:
    state: confirmed
    change:
      token: "{{ director_change.token }}"
      version: "{{ director_change.version }}"
      returns_rejection: true
      applied: "{{ director_committed }}"
      witnessed: "{{ director_witnessed.results | default([]) }}"
  register: director_committed
