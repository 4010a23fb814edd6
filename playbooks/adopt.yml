---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook -i hosts lvs.cluster.adopt [-e adopt_dest=FOLDER] [-e adopt_force=true] [-e adopt_look=false]
# Describes a cluster that was set up with other tools. It reads the settings of all hosts in the inventory and changes none
# of them. It writes a new inventory, with the description of the whole cluster, into a new directory on the controller
# (by default `adopted`), and shows what the site playbook would change with that inventory.
- name: Describe an existing cluster
  # A play without hosts would pass.
  hosts: "{{ 'all' if groups['all'] else undef('the inventory has no host') if ansible_limit is defined else 'localhost' }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that there are hosts
      ansible.builtin.assert:
        that: groups['all'] | length > 0
        fail_msg: "the inventory has no host: name one with -i, and see Ansible's warnings above"
        quiet: true
      run_once: true

    # The next task hides its result, and with it the reason of a failure.
    - name: Check that each host can be reached
      ansible.builtin.ping:

    - name: Read the settings of each host
      lvs.cluster.cluster_host_info:
      register: lvs_adopt_found
      no_log: true # the configuration of health checks may contain passwords
      ignore_errors: true

    - name: Check that they could be read
      ansible.builtin.assert:
        that: lvs_adopt_found.host is defined
        fail_msg: "{{ lvs_adopt_found.msg | default('') }}"
        quiet: true

    - name: Describe the cluster
      lvs.cluster.cluster_adopt:
        views: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['lvs_adopt_found', 'host']))) }}
        dest: "{{ adopt_dest | default('adopted') }}"
        force: "{{ adopt_force | default(false) }}"
      register: lvs_adopt_made
      run_once: true

    - name: Show what was found
      ansible.builtin.debug:
        msg:
          directors: "{{ lvs_adopt_made.directors }}"
          real servers: "{{ lvs_adopt_made.real_servers }}"
          what the kernel's table would change by: "{{ lvs_adopt_made.tables }}"
          to know and to do: "{{ lvs_adopt_made.findings }}"
      run_once: true

    # This runs on the controller, in check mode, and changes nothing there or on any host.
    - name: Run the site playbook in check mode
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -c # -m would import a user's random.py from the working directory
          - import sys; sys.path[:] = filter(None, sys.path); from ansible.__main__ import main; main()
          - playbook
          - --inventory={{ lvs_adopt_made.dest }}/inventory.yml
          - --check
          - "{{ playbook_dir }}/site.yml"
        chdir: "{{ '.' | realpath }}" # where the user's ansible.cfg is
      environment:
        ANSIBLE_NOCOLOR: "1"
        ANSIBLE_FORCE_COLOR: "0"
        ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: "1"
        ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default # its summary is read below
        ANSIBLE_CALLBACK_RESULT_FORMAT: json
        ANSIBLE_CALLBACK_FORMAT_PRETTY: "1"
        ANSIBLE_DIFF_ALWAYS: "0"
        ANSIBLE_DISPLAY_OK_HOSTS: "1"
        ANSIBLE_VERBOSITY: "0"
      delegate_to: localhost
      vars:
        ansible_connection: local
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      register: lvs_adopt_site
      changed_when: false
      failed_when: false
      run_once: true
      when: adopt_look | default(true) | bool and not ansible_check_mode

    - name: Show what the site playbook would change
      ansible.builtin.debug:
        msg: "{{ (lvs_adopt_errors if lvs_adopt_site.rc else lvs_adopt_result) + lvs_adopt_site.stderr_lines }}"
      vars:
        lvs_adopt_errors: >-
          {{ lvs_adopt_site.stdout_lines | reject('match', '$|(PLAY|TASK|NO MORE|skipping:|included:|(ok|changed): [^{]*$)') | list }}
        # The last message of the play has its summary and its verdict.
        lvs_adopt_result: >-
          {{ (lvs_adopt_site.stdout | regex_findall('(?ms)^ok: [^\n]* => ([{]$.*?^[}])$')
          | map('from_json') | selectattr('msg', 'defined') | map(attribute='msg') | list)[-1:] | flatten }}
      run_once: true
      when: lvs_adopt_site is not skipped

    - name: Check that the preview ran on every host
      ansible.builtin.assert:
        that: lvs_adopt_site.rc == 0 and lvs_adopt_missed | length == 0
        fail_msg: >-
          the site play refuses the configuration, or did not reach every host{{ ' (' ~ lvs_adopt_missed | join(', ') ~ ')' if
          lvs_adopt_missed else '' }}; see above. It gets only the new inventory, not this command's options such as -u or -K
        quiet: true
      vars:
        lvs_adopt_missed: >-
          {{ (lvs_adopt_made.directors + lvs_adopt_made.real_servers)
          | difference(lvs_adopt_site.stdout | regex_findall('(?m)^([!-~]+) +: ok=[0-9]+ +changed=[0-9]+ +unreachable=0 +failed=0')) }}
      run_once: true
      when: lvs_adopt_site is not skipped

    - name: Check that no service would change
      ansible.builtin.assert:
        that: lvs_adopt_made.tables.values() | flatten | length == 0
        success_msg: >-
          {{ 'the site play was not previewed; the configuration' if lvs_adopt_site is skipped else 'the site play' }} would change no
          service and no server in any table: ansible-playbook -i {{ lvs_adopt_made.dest | quote }}/inventory.yml lvs.cluster.site
        fail_msg: the configuration differs from what serves now; see above
        quiet: false
      run_once: true
