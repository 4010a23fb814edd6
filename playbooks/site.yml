---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up all clusters of an inventory. It needs the groups `directors` and `real_servers` (or those that lvs_directors_group
# and lvs_real_servers_group name), and the variable lvs_cluster, the description of a cluster (or director_config for each
# director). The order is:
# 1. All descriptions are checked on the controller, before any host is changed.
# 2. The real servers get their new settings.
# 3. The directors are changed one by one. A director that needs no change is only checked.
# 4. The settings that no director needs any more are removed from the real servers.
# Hosts that cannot be reached are skipped and named at the end. A task that fails stops the play.
# Tags: real_servers, directors.
- name: Check the clusters on the controller
  hosts: all
  gather_facts: false
  any_errors_fatal: true
  tags: always
  tasks:
    - name: Gather the facts that the descriptions use
      ansible.builtin.import_tasks: tasks/facts.yml

    - name: Check every director's configuration
      lvs.cluster.cluster_check:
      register: site_check
      run_once: true

- name: Check the hosts before any of them changes
  ansible.builtin.import_playbook: plays/preflight.yml

- name: Look at the directors
  hosts: "{{ hostvars[groups['all'][0]].lvs_directors_group | default('directors') }}"
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  tasks:
    - name: Find the directors that need a change
      ansible.builtin.import_role:
        name: lvs.cluster.director
        tasks_from: look
      vars:
        # The check has read the inventory. `vars` of import_playbook are not in there, and may say something else.
        director_known: >-
          {{ site_check.directors[inventory_hostname] | default({})
          if director_state == 'present' and director_config | default(lvs_cluster | default(none)) == site_checked else {} }}
        site_checked: >-
          {{ hostvars[inventory_hostname].director_config | default(hostvars[inventory_hostname].lvs_cluster | default(none)) }}

    # Directors that hold addresses now are changed last. In a cluster where no director holds any, the future masters are.
    - name: Put the directors in order
      ansible.builtin.group_by:
        key: "lvs_{{ 'settled' if director_looked.settled else 'last' if site_holds or site_is_next else 'first' }}"
      changed_when: false
      vars:
        site_holds: "{{ director_looked.director.holds | length > 0 }}"
        site_is_next: "{{ inventory_hostname in site_check.masters and not site_holders }}"
        site_cluster: "{{ site_check.clusters.values() | select('contains', inventory_hostname) | flatten }}"
        site_holders: >-
          {{ site_cluster | intersect(ansible_play_hosts)
          | map('extract', hostvars, ['director_looked', 'director', 'holds']) | flatten }}

    # Behind routers, a new director takes over connections that it has not seen. It finds their real servers by the list of
    # all real servers, so that list must not change at the same time.
    - name: Refuse to add a director behind routers while others get a new configuration
      ansible.builtin.assert:
        that: site_changing | length == 0
        fail_msg: >-
          {{ inventory_hostname }} is a new director, and the configuration of {{ site_changing | join(', ') }} changes too. If
          real servers are among the changes, connections break. Run the play for the present directors first (--limit
          '!{{ inventory_hostname }}'), and again without the limit some minutes later.
        quiet: true
      when:
        - ((site_check.directors[inventory_hostname] | default({})).needs | default({})).announce | default(none) is not none
        - director_looked.director.engine is none
      vars:
        site_cluster: "{{ site_check.clusters.values() | select('contains', inventory_hostname) | flatten }}"
        site_changing: >-
          {{ site_cluster | intersect(ansible_play_hosts) | map('extract', hostvars) | selectattr('director_looked.director.engine')
          | selectattr('director_looked.differs', 'contains', 'file') | map(attribute='inventory_hostname') | list }}

- name: Prepare the real servers, including directors that are also real servers
  hosts: "{{ ([hostvars[groups['all'][0]].lvs_real_servers_group | default('real_servers')] | select('in', groups) | list
    + [hostvars[groups['all'][0]].lvs_directors_group | default('directors')]) | join(':') }}"
  gather_facts: false
  max_fail_percentage: 0
  tags: real_servers
  tasks:
    - name: Prepare the real server
      ansible.builtin.import_role:
        name: lvs.cluster.real_server
        tasks_from: settle
      vars:
        real_server_phase: add
        real_server_clusters: "{{ site_check.real_servers[inventory_hostname] }}"
      when: >-
        inventory_hostname in groups[lvs_real_servers_group | default('real_servers')] | default([])
        or inventory_hostname in site_check.local_nodes or director_looked.director.real_server_of | length > 0
        or real_server_state | default('present') == 'absent'

- name: Set up the directors, those that hold no address first
  hosts: "{{ ['lvs_first', 'lvs_last'] | select('in', groups) | join(':') or 'ungrouped:!ungrouped' }}"
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  tags: directors
  roles:
    - role: lvs.cluster.director
  post_tasks:
    - name: Add the director to the group of finished ones
      ansible.builtin.group_by:
        key: lvs_settled
      changed_when: false

# A director that was skipped by --limit or a tag, or that cannot be reached, may still forward to the real servers as before.
# In that case nothing is removed from them, unless real_server_state is `absent`.
- name: Remove settings from real servers that no director needs any more
  hosts: >-
    {% for host in groups['all'] if hostvars[host].real_server_settled.kept | default([]) %}{{ host }}:{% endfor
    %}ungrouped:!ungrouped
  gather_facts: false
  max_fail_percentage: 0
  tags: real_servers
  vars:
    site_directors: "{{ groups[lvs_directors_group | default('directors')] }}"
    site_directors_all: "{{ site_directors is subset(groups['lvs_settled'] | default([])) }}"
  tasks:
    - name: Remove the old settings
      ansible.builtin.import_role:
        name: lvs.cluster.real_server
        tasks_from: settle
      vars:
        real_server_phase: remove
        real_server_clusters: "{{ site_check.real_servers[inventory_hostname] }}"
      when: site_directors_all or real_server_state | default('present') == 'absent'

- name: Report whether the clusters serve
  ansible.builtin.import_playbook: plays/verdict.yml
