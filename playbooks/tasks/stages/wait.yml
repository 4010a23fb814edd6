---
# SPDX-License-Identifier: GPL-3.0-or-later
# The agent drains a removed server by itself. The play only waits, so that the server keeps its VIP meanwhile.
- name: Ask which removed servers still have clients
  lvs.cluster.director_commit:
    state: finished
    change: "{{ lvs_change_wait }}"
  register: lvs_change_finishing
  ignore_errors: true # the other directors have copies of its connections

- name: Let a rollback in during the wait
  lvs.cluster.play_lock:
    state: waiting
  loop: &locked >-
    {{ groups[lvs_directors_group | default('directors')] if ansible_play_hosts | map('extract', hostvars)
    | selectattr('lvs_change_finishing.seconds_left', 'defined') | selectattr('lvs_change_finishing.seconds_left') | list else [] }}
  delegate_to: "{{ item }}"
  run_once: true

- name: Wait for the clients of the removed servers, at most for drain_timeout
  lvs.cluster.director_commit:
    state: finished
    change: "{{ lvs_change_wait | combine({'seconds': lvs_change_finishing.seconds_left}) }}"
  when: lvs_change_finishing.seconds_left | default(0) > 0
  timeout: "{{ lvs_change_finishing.seconds_left | default(0) + 30 }}" # ssh does not notice that a director has died
  register: lvs_result
  ignore_errors: true

- name: Connect anew after a wait without an answer
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/reconnect.yml"
  when: lvs_result is failed

- name: Stop if another play has taken over
  lvs.cluster.play_lock:
    state: resumed
  loop: *locked
  delegate_to: "{{ item }}"
  run_once: true
  any_errors_fatal: true
  register: lvs_change_resumed

- name: Stop if no director can tell whether another play has taken over
  ansible.builtin.fail:
    msg: No director responds after the wait, so the real servers keep their old settings. Run the play again when one does.
  vars:
    lvs_change_silences: >-
      {{ lvs_change_resumed.results | selectattr('is_silent', 'defined')
      | selectattr('item', 'in', hostvars | lvs.cluster.lock_hosts(groups, inventory_hostname, [inventory_hostname]))
      | map(attribute='is_silent') | list }}
  when:
    - lvs_result is not skipped
    - lvs_change_silences | length > 0 and lvs_change_silences is all
  any_errors_fatal: true

# If this fails, the next play does it.
- name: Close the firewall for the responses of former NAT servers
  lvs.cluster.director_firewall:
    needs: "{{ lvs_checked.directors[inventory_hostname].needs.firewall }}"
    backend: "{{ director_firewall | default('auto') }}"
  when:
    - lvs_change_request.renews_firewall
    - lvs_checked.directors[inventory_hostname].needs.firewall.draining is defined
    - lvs_result is not failed
  ignore_errors: true # noqa: ignore-errors

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: >-
      {{ lvs_outcomes + (lvs_change_finishing if lvs_result is skipped else lvs_result)
      | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
