---
# SPDX-License-Identifier: GPL-3.0-or-later
# Nothing is sent and no host is contacted until the settings have passed their checks.
- name: Check that the host for the probe is named
  ansible.builtin.assert:
    that: drill_probe_host in groups['all'] or drill_probe_host in ('localhost', '127.0.0.1', '::1')
    fail_msg: >-
      {{ 'drill_probe_host is not set' if not drill_probe_host else drill_probe_host ~ ' is not a host of the inventory' }}:
      name the host that asks {{ drill_address }} as a client would, in drill_probe_host or as the first host of the group
      drill_probes. The controller is used only if it is named (localhost).
    quiet: true
  run_once: true

- name: Check that the scenario exists
  ansible.builtin.assert:
    that: drill_scenario in lvs_drill_known
    fail_msg: >-
      The drill was not started, because there is no scenario {{ drill_scenario }}.
      Set drill_scenario to one of {{ lvs_drill_known | sort | join(', ') }}.
    quiet: true
  vars:
    lvs_drill_known: "{{ (drill_scenarios | combine(drill_extra_scenarios)).keys() | list }}"
  run_once: true

- name: Check that the scenario is confirmed
  ansible.builtin.assert:
    that: drill_confirm == drill_scenario
    fail_msg: The drill was not started. It causes a real fault, so confirm it with -e drill_confirm={{ drill_scenario }}
    quiet: true
  run_once: true

- name: Check that the scenario works with the engine
  ansible.builtin.assert:
    that: drill_engine in (lvs_drill_what.engines | default([drill_engine]))
    fail_msg: >-
      The drill was not started, because {{ drill_scenario }} needs the engine {{ lvs_drill_what.engines | default([]) | join(' or ') }},
      and the directors run {{ drill_engine }}. Choose another scenario.
    quiet: true
  run_once: true

- name: Check the time of day
  ansible.builtin.assert:
    that: >-
      not drill_window or lvs_drill_times[0] <= lvs_drill_now < lvs_drill_times[-1]
      or (lvs_drill_spans_midnight | bool and not lvs_drill_times[-1] <= lvs_drill_now < lvs_drill_times[0])
    fail_msg: >-
      The drill was not started, because it is {{ lvs_drill_now }} on the controller, which is outside drill_window ({{ drill_window }}).
      Run it later, or set another window as HH:MM-HH:MM.
    quiet: true
  vars:
    lvs_drill_now: "{{ now(fmt='%H:%M') }}"
    # Times are compared as text, so an hour needs two digits.
    lvs_drill_times: "{{ drill_window.split('-')[:2] | map('trim') | map('regex_replace', '^(?=[0-9]:)', '0') | list }}"
    lvs_drill_spans_midnight: >-
      {{ lvs_drill_times | select('match', '([01][0-9]|2[0-3]):[0-5][0-9]$') | list | length == 2 and lvs_drill_times[0] > lvs_drill_times[-1] }}
  run_once: true

- name: Check that all directors take part
  ansible.builtin.assert:
    that:
      - drill_directors | length > 1
      - drill_directors | difference(ansible_play_hosts) == []
    fail_msg: >-
      The drill was not started, because it needs at least two directors, and all of them in the play.
      The cluster has {{ drill_directors | join(', ') or 'none' }}, and the play has
      {{ drill_directors | select('in', ansible_play_hosts) | join(', ') or 'none' }}. Check the inventory and --limit.
    quiet: true
  run_once: true

- name: Find faults on the segment
  ansible.builtin.import_tasks: observe.yml

- name: Refuse to drill a cluster that is not healthy
  ansible.builtin.assert:
    that:
      - lvs_drill_wrong == []
      - lvs_drill_held_well | bool
    fail_msg: >-
      {{ lvs_drill_wrong | map(attribute='what') | join('; ')
         or ('not exactly one director has ' if lvs_drill_mode == 'vrrp' else 'fewer than two directors serve ') ~ drill_address }}.
      A second fault could stop all service. lvs.cluster.segment gives the remedy; run the drill again afterwards
    quiet: true
  run_once: true

- name: Check that the scenario fits the cluster
  ansible.builtin.assert:
    that: lvs_drill_mode in lvs_drill_what.modes | default([lvs_drill_mode])
    fail_msg: >-
      {{ drill_scenario }} is for {{ lvs_drill_what.modes | default([]) | join(' and ') }}, but {{ drill_address }} is served
      with {{ lvs_drill_mode }}
    quiet: true
  run_once: true

- name: Check that a scenario for real servers has one
  ansible.builtin.assert:
    that: lvs_drill_what.where not in ('real_server', 'real_servers') or drill_target | length > 0 or drill_real_servers | length > 0
    fail_msg: "{{ drill_scenario }} needs real servers, and the inventory has none. For a floating IP, use service_killed"
    quiet: true
  run_once: true

- name: Check that one of several serving directors can be selected
  ansible.builtin.assert:
    that: drill_target in lvs_drill_holders if drill_target else drill_probe_address | length > 0
    fail_msg: >-
      {{ lvs_drill_holders | join(', ') }} serve {{ drill_address }}: name one of them in drill_target, or set only
      drill_probe_address, so that the drill finds the one that serves the probe
    quiet: true
  when: lvs_drill_mode != 'vrrp' and lvs_drill_what.where == 'master'
  run_once: true

- name: Read the state of the engine on each director
  ansible.builtin.systemd_service:
    name: "{{ drill_unit }}"
  register: lvs_drill_service
  when: inventory_hostname in drill_directors

- name: Check that the engine is running
  ansible.builtin.assert:
    that: lvs_drill_service.status.ActiveState == 'active'
    fail_msg: "{{ drill_unit }} is {{ lvs_drill_service.status.ActiveState }} on {{ inventory_hostname }}"
    quiet: true
  when: inventory_hostname in drill_directors

- name: Set the names of this drill and find the master
  ansible.builtin.set_fact:
    drill_id: "{{ drill_scenario }}-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
    lvs_drill_token: "{{ lookup('ansible.builtin.password', '/dev/null', length=24, chars=['ascii_letters', 'digits']) }}"
    drill_master: "{{ lvs_drill_judged.holders[drill_address][0] }}"
  run_once: true

- name: Select the hosts for the fault
  ansible.builtin.import_tasks: select.yml

- name: Check that the takeover would not send the clients to a database without their writes
  lvs.cluster.director_standby:
    state: master
  check_mode: true
  changed_when: false
  when: drill_scenario == 'takeover' and inventory_hostname in drill_targets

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
