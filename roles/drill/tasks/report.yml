---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Fetch the log of the probe
  lvs.cluster.delegated:
    builtin: fetch
    options:
      src: "/run/{{ drill_id }}.jsonl"
      dest: "{{ drill_dest }}/{{ drill_id }}/probe.jsonl"
      flat: true
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Remove the log from the host of the probe
  lvs.cluster.delegated:
    builtin: file
    options:
      path: "/run/{{ drill_id }}.jsonl"
      state: absent
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Write the report
  lvs.cluster.drill_report:
    log: "{{ drill_dest }}/{{ drill_id }}/probe.jsonl"
    dest: "{{ drill_dest }}/{{ drill_id }}"
    scenario: "{{ drill_scenario }}"
    title: "{{ lvs_drill_what.title }}"
    kind: "{{ lvs_drill_what.kind }}"
    target: "{{ drill_targets | join(' ') }}"
    engine: "{{ drill_engine }}"
    directors: "{{ drill_directors }}"
    max_blackout: "{{ drill_max_blackout | default(omit) }}"
    max_lost: "{{ drill_max_lost | default(omit) }}"
    names: "{{ lvs_drill_judged.names }}"
    previous: "{{ drill_previous | default(omit) }}"
  register: drill_report
  run_once: true

- name: Fail if a limit was exceeded
  ansible.builtin.assert:
    that:
      - drill_report.verdict != 'failed'
      - lvs_drill_watched.dark | float == 0
    fail_msg: "{{ drill_report.reasons | join('; ') or 'aborted: the service did not respond for too long' }}; see {{ drill_report.files[2] }}"
    success_msg: >-
      {{ [drill_report.verdict, drill_report.reasons | join('; ')] | select | join(' (') }}{{ ')' if drill_report.reasons }}:
      {{ '%.2f' | format(drill_report.report.measured.blackout) }} s without a response after the fault,
      {{ '%.2f' | format(drill_report.report.measured.return_blackout) }} s after the repair,
      {{ drill_report.report.measured.lost }} of {{ drill_report.report.measured.requests }} requests lost{{
      ', theory %.2f s' | format(drill_report.report.theory.seconds) if drill_report.report.theory.seconds is not none
      }}; see {{ drill_report.files[2] }}
  run_once: true
