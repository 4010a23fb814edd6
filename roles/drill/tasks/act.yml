---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start the probe
  lvs.cluster.drill_probe:
    log: "/run/{{ drill_id }}.jsonl"
    limit: "{{ (drill_before | float) + (drill_hold | float) + (drill_after | float) + 240 }}"
    address: "{{ drill_address }}"
    port: "{{ drill_port }}"
    protocol: "{{ drill_protocol }}"
    path: "{{ drill_path }}"
    virtualhost: "{{ drill_virtualhost }}"
    name_header: "{{ drill_name_header }}"
    interval: "{{ drill_interval }}"
    udp_port: "{{ drill_udp_port }}"
    interface: "{{ drill_probe_interface }}"
    mark_port: "{{ drill_mark_port if drill_probe_address else 0 }}"
    mark_token: "{{ lvs_drill_token }}"
    director_mac: "{{ lvs_drill_judged.answering[drill_address] }}"
  register: lvs_drill_started
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Prove to the probe that a director of this cluster answers
  lvs.cluster.drill_fault:
    name: "{{ drill_id }}"
    state: proved
    address: "{{ drill_address }}"
    probes: ["{{ lvs_drill_probe_place }}"]
    token: "{{ lvs_drill_token }}"
  when:
    - lvs_drill_mode == 'vrrp'
    - inventory_hostname == drill_master
    - hostvars[ansible_play_hosts_all[0]].lvs_drill_started.waits | default(false)

- name: Find a director that serves the probe, where several serve the address
  when: lvs_drill_mode != 'vrrp' and drill_probe_address | length > 0
  vars:
    lvs_drill_proofs: "{{ lvs_drill_holders | map('extract', hostvars, 'lvs_drill_proof') | list }}"
    lvs_drill_reached: "{{ lvs_drill_holders | zip(lvs_drill_proofs) | selectattr('1.proved', 'defined') | map('first') | list }}"
  block:
    - name: Let each director try to prove that it answers
      lvs.cluster.drill_fault:
        name: "{{ drill_id }}"
        state: proved
        address: "{{ drill_address }}"
        probes: ["{{ lvs_drill_probe_place }}"]
        token: "{{ lvs_drill_token }}"
        limit: 5
      register: lvs_drill_proof
      failed_when: false
      when: inventory_hostname in lvs_drill_holders

    - name: Check that one of them succeeded
      ansible.builtin.assert:
        that: lvs_drill_reached | length > 0
        fail_msg: "{{ lvs_drill_proofs[0].msg | default('no director gets the packets of the probe') }}"
        quiet: true
      run_once: true

    - name: Let that director count as the master
      ansible.builtin.set_fact:
        drill_master: "{{ lvs_drill_reached[0] }}"
      run_once: true

    - name: Select the hosts for the fault again
      ansible.builtin.import_tasks: select.yml

- name: Check that the cluster answers
  lvs.cluster.drill_probe:
    log: "/run/{{ drill_id }}.jsonl"
    state: followed
    seconds: "{{ drill_before }}"
    dark: 1
  register: lvs_drill_first
  failed_when: lvs_drill_first is failed or lvs_drill_first.dark | default(0) > 0
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Record the time of the fault from the controller
  lvs.cluster.drill_probe:
    log: "/run/{{ drill_id }}.jsonl"
    state: marked
    label: fault
  when: not drill_probe_address
  delegate_to: "{{ drill_probe_host }}"
  run_once: true

- name: Schedule the repair, then cause the fault
  lvs.cluster.drill_fault:
    name: "{{ drill_id }}"
    do: "{{ lvs_drill_what.do }}"
    undo: "{{ lvs_drill_what.undo }}"
    hold: "{{ drill_hold }}"
    probes: "{{ [lvs_drill_probe_place] if drill_probe_address else [] }}"
    token: "{{ lvs_drill_token }}"
  when: inventory_hostname in drill_targets

- name: Wait, but not for longer than the limit allows
  lvs.cluster.drill_probe:
    log: "/run/{{ drill_id }}.jsonl"
    state: followed
    seconds: "{{ (drill_hold | float) + 0.5 }}"
    dark: "{{ drill_abort_after }}"
  register: lvs_drill_watched
  delegate_to: "{{ drill_probe_host }}"
  run_once: true
