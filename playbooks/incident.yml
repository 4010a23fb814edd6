---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook lvs.cluster.incident -e since=03:00 [-e until=04:00] [-e incident_dest=reports/incident]
# Reads what all directors logged in that time and writes one page about it on the controller. It changes nothing on any host.
# What lvs.cluster.segment captured in that time is on the page too, and so are captures that lie on the directors:
# -e incident_captures=/var/tmp/*.pcap
# If a director cannot be reached, the page names it and is made from the logs of the others.
- name: Find the directors
  ansible.builtin.import_playbook: groups.yml

- name: Report what happened on the directors
  hosts: "{{ lvs_directors_group | default(hostvars[groups['all'][0]].lvs_directors_group) | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read what the directors logged
      lvs.cluster.incident_log_info:
        since: "{{ since | default('-1h') }}"
        until: "{{ until | default('now') }}" # noqa: jinja[spacing]
        captures: "{{ [incident_captures | default([])] | flatten }}"
      register: lvs_incident_seen
      ignore_errors: true
      ignore_unreachable: true

    - name: Write the report
      lvs.cluster.incident_report:
        logs: "{{ dict(ansible_play_hosts_all | zip(lvs_incident_answers)) }}"
        dest: "{{ incident_dest | default('reports/incident' | realpath) }}"
        captures: "{{ segment_dest | default('reports/captures' | realpath) }}"
      vars:
        lvs_incident_answers: >-
          {{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='lvs_incident_seen', default={}) | list }}
      register: lvs_incident_told
      changed_when: false # it writes on the controller, and changes no host
      run_once: true

    - name: Show the summary
      ansible.builtin.debug:
        msg: "{{ lvs_incident_told.summary + ['full report: ' ~ lvs_incident_told.files[0]] }}"
      run_once: true
