---
# SPDX-License-Identifier: GPL-3.0-or-later
# The transaction of `site`, `upgrade` and `rollback`, in the order in which it runs.
#
# plugins/plugin_utils/change/stages.py makes the decisions, and follows the tags. A play without work gets no hosts. In the
# others, lvs_plan names the next stage that has work, and what it asks of each host. A stage records its outcome, also a
# failure, and then renews lvs_plan. So a failed host does not end the playbook before its cluster is reverted.
#
# A skipped task costs the controller a fork for each host. So the stages of the real servers, which may be hundreds, have
# plays of their own.
#
# Ansible prints the names of skipped tasks and of plays without hosts. So words such as "revert" stand only in the tasks that
# a good run never reaches.
- name: Prepare the change
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'prepare') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  tags: always
  vars_files: [../vars/health.yml]
  # What lvs_plan asks of this host (plugins/plugin_utils/change/stage_requests.py). These are not in a file of vars_files,
  # because Ansible parses such a file again for each task and host.
  vars: &request
    lvs_change_stage: "{{ lvs_plan.stage if inventory_hostname in lvs_plan.requests else 'none' }}"
    lvs_change_request: "{{ lvs_plan.requests[inventory_hostname] | default({}) }}"
    lvs_change_settle:
      token: "{{ lvs_inspection.token }}"
      version: "{{ lvs_inspection.version | default('') if lvs_plan.stage == 'reread' else '' }}"
      release: "{{ lvs_change_request.release }}"
      wanted: "{{ lvs_change_request.wanted }}"
    lvs_change_wait:
      token: "{{ lvs_inspection.token }}"
      version: "{{ lvs_inspection.version | default('') }}"
    lvs_change_commit: >-
      {{ lvs_change_request.change | combine({'token': lvs_inspection.token, 'version': lvs_inspection.version | default(''),
      'returns_rejection': true}) }}
    lvs_upgrade_cluster: "{{ lvs_checked.clusters.values() | select('contains', inventory_hostname) | flatten }}"
    lvs_upgrade_moves_vips: "{{ lvs_upgrade_successors.moves | length > 0 }}"
  tasks:
    - name: Plan the preparation
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'prepare', hosts=ansible_play_batch) }}"
      run_once: true

    - name: End the change of an interrupted play
      ansible.builtin.include_tasks: ../tasks/stages/end_pending.yml
      when: lvs_change_stage == 'end_pending'

    - name: End the change on the held directors, which follow their master
      ansible.builtin.include_tasks: ../tasks/stages/end_pending.yml
      when: lvs_change_stage == 'end_pending'

    - name: Find out again which services work
      ansible.builtin.include_tasks: ../tasks/stages/renew.yml
      when: lvs_change_stage == 'renew'

    - name: Ask the directors that the play leaves out what they run
      ansible.builtin.include_tasks: ../tasks/stages/ask_directors.yml
      when: lvs_change_stage == 'ask_directors'

    - name: Ask the real servers that the play leaves out whether they are prepared
      ansible.builtin.include_tasks: ../tasks/stages/ask_servers.yml
      when: lvs_change_stage == 'ask_servers'

    - name: Say what clients will notice
      ansible.builtin.include_tasks: ../tasks/stages/forecast.yml
      when: lvs_change_stage == 'forecast'

- name: Prepare the real servers
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'add') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  tags: always
  vars: *request
  tasks:
    - name: Plan the new settings
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'add', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Add the new settings of the real servers
      ansible.builtin.import_tasks: ../tasks/stages/prepare.yml
      when: lvs_change_stage == 'prepare'

- name: Prepare the directors
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'supply') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  tags: always
  vars: *request
  tasks:
    - name: Plan what the directors get
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'supply', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Send the new agent to the directors
      ansible.builtin.include_tasks: ../tasks/stages/unpack.yml
      when: lvs_change_stage == 'unpack'

    - name: Share the drains and weights among the directors
      ansible.builtin.include_tasks: ../tasks/stages/share.yml
      when: lvs_change_stage == 'share'

- name: Show what comes next
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'order') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: always
  tasks:
    - name: Plan the order of the directors
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'order', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Show the order of the directors
      lvs.cluster.cluster_verdict:
        step: text
        expected: {}
        results: {}
        show:
          notes: "{{ lvs_plan.text.splitlines() }}"
          warnings: "{{ lvs_plan.warnings }}"

- name: Change the directors, the masters last
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'turns') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  serial: "{{ (hostvars | lvs.cluster.change_plan(groups, 'turns')).serial if hostvars is defined else 1 }}"
  tags: always
  vars_files: [../vars/health.yml]
  vars: *request
  tasks:
    - name: Plan the turn
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'turns', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Change the director, unless another one of its cluster has rejected the change
      when: lvs_change_stage == 'turn'
      vars:
        lvs_director_change: "{{ lvs_change_commit | combine({'preview': lvs_inspection.preview | default(none)}) }}"
      block:
        # It comes first because a skipped task registers too, and would replace the result of one of the others.
        - name: Load the new file, if nothing else changes
          ansible.builtin.import_role:
            name: lvs.cluster.director
            tasks_from: commit
          when: lvs_change_request.method == 'reload'

        - name: Confirm the new file of a master if clients are served
          ansible.builtin.include_role:
            name: lvs.cluster.director
            tasks_from: witness
          when:
            - lvs_change_request.method == 'reload'
            - lvs_change_request.change.witnesses | length > 0

        - name: Bring the director to its configured state
          ansible.builtin.include_tasks: ../tasks/stages/set_up.yml
          when: lvs_change_request.method == 'set_up'

        - name: Load a stored revision, if the playbook asks for one
          ansible.builtin.include_tasks: ../tasks/stages/restore.yml
          when: lvs_change_request.method == 'restore'
      rescue:
        - name: Stop the change of this cluster
          ansible.builtin.set_fact:
            lvs_outcomes: "{{ lvs_outcomes + lvs_change_failure | lvs.cluster.change_outcomes('turn', inventory_hostname) }}"
          vars:
            lvs_change_failure:
              failed: true
              lost: "{{ ansible_failed_result.lost | default(false) }}"
              msg: "{{ ansible_failed_result.msg | default(ansible_failed_task.name, true) }}"
              diff: "{{ ansible_failed_result.diff | default({}) }}"

- name: Settle what is still pending
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'settle') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  tags: always
  vars: *request
  tasks:
    - name: Plan which directors go first
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'settle', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Settle the first directors
      ansible.builtin.include_tasks: ../tasks/stages/settle.yml
      when: lvs_change_stage == 'settle'

    - name: Settle the other directors
      ansible.builtin.include_tasks: ../tasks/stages/settle.yml
      when: lvs_change_stage == 'settle'

- name: Check that clients are still served
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'judge') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  tags: always
  vars_files: [../vars/health.yml]
  vars: *request
  tasks:
    - name: Plan the comparison
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'judge', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Find what the directors run now
      ansible.builtin.include_tasks: ../tasks/stages/describe.yml
      when: lvs_change_stage == 'describe'
      run_once: true

    - name: Examine the hosts
      ansible.builtin.import_tasks: ../tasks/examine.yml

    - name: Compare the services before and after the change
      lvs.cluster.cluster_verdict:
        step: change
        expected: "{{ lvs_health_expected }}"
        results: "{{ lvs_health_results }}"
        baseline: "{{ lvs_health_baseline }}"
        directors: "{{ lvs_plan.changed }}"
        untouched: "{{ lvs_plan.untouched }}"
        ignore: "{{ lvs_health_ignored }}"
        warned: "{{ lvs_health_warnings }}"
        partial: true
      register: lvs_health_compared
      run_once: true

    - name: Act on the comparison
      ansible.builtin.include_tasks: ../tasks/stages/reread.yml
      when: lvs_health_compared.rejections | length > 0

- name: Keep each cluster on one revision
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'reverts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  serial: 1
  tags: always
  vars: *request
  tasks:
    - name: Plan the revert
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'reverts', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Revert the director, unless the revert of another one has failed
      ansible.builtin.include_tasks: ../tasks/stages/revert.yml
      when: lvs_change_stage == 'revert'

- name: Finish the change
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'finish') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  max_fail_percentage: 0 # after a lost lock, the next play must not change the real servers
  tags: always
  vars: *request
  tasks:
    - name: Plan the last stages
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'finish', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Settle the directors that have changed again
      ansible.builtin.include_tasks: ../tasks/stages/settle.yml
      when: lvs_change_stage == 'settle_reverts'

    - name: Finish the change on the held directors
      ansible.builtin.include_tasks: ../tasks/stages/settle.yml
      when: lvs_change_stage == 'settle_reverts'

    - name: Ask the directors that the play leaves out which real servers they use
      ansible.builtin.include_tasks: ../tasks/stages/ask_directors.yml
      when: lvs_change_stage == 'ask_users'

    - name: Let the clients of former servers finish
      ansible.builtin.include_tasks: ../tasks/stages/wait.yml
      when: lvs_change_stage == 'wait'

- name: Finish the real servers
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'remove') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  max_fail_percentage: 0
  tags: always
  vars: *request
  tasks:
    - name: Plan the final settings
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'remove', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Finish the settings of the real servers
      ansible.builtin.import_tasks: ../tasks/stages/remove.yml
      when: lvs_change_stage == 'remove'

- name: Refresh the reports of the hosts after the change
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'refresh') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  ignore_unreachable: true
  max_fail_percentage: 0
  tags: always
  vars_files: [../vars/health.yml]
  vars: *request
  tasks:
    - name: Plan the last examination
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'refresh', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Find what the directors run in the end
      ansible.builtin.include_tasks: ../tasks/stages/describe.yml
      when: lvs_change_stage == 'describe'
      run_once: true

    - name: Examine the hosts
      ansible.builtin.import_tasks: ../tasks/examine.yml

- name: Report the result
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'report') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  max_fail_percentage: 0
  tags: always
  vars_files: [../vars/health.yml]
  tasks:
    - name: Unlock the clusters
      ansible.builtin.import_tasks: ../tasks/unlock.yml

    - name: Collect the results
      ansible.builtin.set_fact:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'report', hosts=ansible_play_batch) }}"
      run_once: true

    - name: Show what the play has done, and whether clients are served
      ansible.builtin.import_tasks: ../tasks/verdict.yml
