---
# SPDX-License-Identifier: GPL-3.0-or-later
# Nothing is sent and no host is contacted before this check has passed.
- name: Check that the host for the probe is named
  ansible.builtin.assert:
    that: drill_probe_host in groups['all'] or drill_probe_host in ('localhost', '127.0.0.1', '::1')
    fail_msg: >-
      {{ 'drill_probe_host is not set' if not drill_probe_host else drill_probe_host ~ ' is not a host of the inventory' }}:
      name the host that asks {{ drill_address }} as a client would, in drill_probe_host or as the first host of the group
      drill_probes. The controller is used only if it is named (localhost).
    quiet: true
  run_once: true

- name: Check the scenario, its confirmation and the time of day
  ansible.builtin.assert:
    that:
      - drill_scenario in drill_known
      - drill_confirm == drill_scenario
      - drill_engine in (drill_what.engines | default([drill_engine]))
      - drill_window == "" or (drill_now >= drill_window.split('-')[0] and drill_now < drill_window.split('-')[1])
      - drill_directors | length > 1
      - drill_directors | difference(ansible_play_hosts) == []
    fail_msg: >-
      The drill was not started, because one of these conditions is not met:
      drill_scenario is one of {{ drill_known | sort | join(', ') }}; drill_confirm repeats its name;
      the scenario supports the engine (some need the agent); the time now ({{ drill_now }})
      is within drill_window ({{ drill_window | default('any time', true) }});
      the cluster has at least two directors, and all of them are in the play.
    quiet: true
  vars:
    drill_known: "{{ (drill_scenarios | combine(drill_extra_scenarios)).keys() | list }}"
    drill_now: "{{ now(fmt='%H:%M') }}"
  run_once: true

- name: Find faults on the segment
  ansible.builtin.import_tasks: observe.yml

- name: Refuse to drill a cluster that is not healthy
  ansible.builtin.assert:
    that:
      - drill_wrong == []
      - drill_held_well | bool
    fail_msg: >-
      {{ drill_wrong | map(attribute='what') | join('; ')
         or ('not exactly one director has ' if drill_mode == 'vrrp' else 'fewer than two directors serve ') ~ drill_address }}.
      A second fault could stop all service. lvs.cluster.segment gives the remedy; run the drill again afterwards
    quiet: true
  run_once: true

- name: Check that the scenario fits the cluster
  ansible.builtin.assert:
    that: drill_mode in drill_what.modes | default([drill_mode])
    fail_msg: >-
      {{ drill_scenario }} is for {{ drill_what.modes | default([]) | join(' and ') }}, but {{ drill_address }} is served
      with {{ drill_mode }}
    quiet: true
  run_once: true

- name: Check that a scenario for real servers has one
  ansible.builtin.assert:
    that: drill_what.where not in ('real_server', 'real_servers') or drill_target | length > 0 or drill_real_servers | length > 0
    fail_msg: "{{ drill_scenario }} needs real servers, and the inventory has none. For a floating IP, use service_killed"
    quiet: true
  run_once: true

- name: Check that one of several serving directors can be selected
  ansible.builtin.assert:
    that: drill_target in drill_holders if drill_target else drill_probe_address | length > 0
    fail_msg: >-
      {{ drill_holders | join(', ') }} serve {{ drill_address }}: name one of them in drill_target, or set only
      drill_probe_address, so that the drill finds the one that serves the probe
    quiet: true
  when: drill_mode != 'vrrp' and drill_what.where == 'master'
  run_once: true

- name: Read the state of the engine on each director
  ansible.builtin.systemd_service:
    name: "{{ drill_unit }}"
  register: drill_service
  when: inventory_hostname in drill_directors

- name: Check that the engine is running
  ansible.builtin.assert:
    that: drill_service.status.ActiveState == 'active'
    fail_msg: "{{ drill_unit }} is {{ drill_service.status.ActiveState }} on {{ inventory_hostname }}"
    quiet: true
  when: inventory_hostname in drill_directors

- name: Set the names of this drill and find the master
  ansible.builtin.set_fact:
    drill_id: "{{ drill_scenario }}-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
    drill_token: "{{ lookup('ansible.builtin.password', '/dev/null', length=24, chars=['ascii_letters', 'digits']) }}"
    drill_master: "{{ drill_judged.holders[drill_address][0] }}"
  run_once: true

- name: Select the hosts for the fault
  ansible.builtin.import_tasks: select.yml

- name: Lock the hosts against other drills
  block:
    - name: Lock each host
      lvs.cluster.drill_fault:
        name: "{{ drill_id }}"
        state: locked
        hold: "{{ (drill_before | float) + (drill_hold | float) + (drill_after | float) + 300 }}"
  rescue:
    - name: Release the hosts that were locked
      lvs.cluster.drill_fault:
        name: "{{ drill_id }}"
        state: unlocked
    - name: Report which drill is running
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}"
