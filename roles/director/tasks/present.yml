---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check whether keepalived is installed
  ansible.builtin.stat:
    path: /usr/sbin/keepalived
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: director_keepalived
  when: director_engine == 'keepalived'

# Debian's package starts keepalived when it is installed, and systemd would then stop the agent. Nothing watches the
# director at that point, so the start is prevented. While keepalived.service is the agent, that is done already, and a
# mask would make systemd lose track of the agent.
- name: Install keepalived without starting it
  when:
    - director_engine == 'keepalived'
    - not director_keepalived.stat.exists
  block:
    - name: Check whether keepalived.service is the agent
      ansible.builtin.stat:
        path: /usr/local/lib/systemd/system/keepalived.service
      register: director_alias

    - name: Prevent the start of keepalived
      ansible.builtin.file:
        src: /dev/null
        dest: /run/systemd/system/keepalived.service
        state: link
        force: true
      changed_when: false
      when: director_service_manager == 'systemd' and not director_alias.stat.exists

    - name: Install keepalived
      ansible.builtin.package:
        name: keepalived
        state: present
        update_cache: true # a new system image has no package lists
  always:
    - name: Allow the start of keepalived
      ansible.builtin.file:
        path: /run/systemd/system/keepalived.service
        state: absent
      changed_when: false
      when: director_service_manager == 'systemd'

    - name: Reload the units of systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: director_service_manager == 'systemd'

- name: Check whether ipvsadm is installed
  ansible.builtin.stat:
    path: /usr/sbin/ipvsadm
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: director_ipvsadm
  when: director_engine == 'keepalived'

# With keepalived, the module real_server_state and the kernel's part of --check --diff need ipvsadm. The agent does not.
- name: Install ipvsadm
  ansible.builtin.package:
    name: ipvsadm
    state: present
    update_cache: true
  when:
    - director_engine == 'keepalived'
    - not director_ipvsadm.stat.exists

# The scripts must exist before the engine loads the file that names them.
- name: Copy the scripts
  lvs.cluster.director_scripts:
    scripts: "{{ director_scripts }}"
    description: "{{ director_config | default(lvs_cluster) }}"
  when: director_scripts | length > 0

# With systemd, this task only checks. The last task writes the file and reloads the engine as one change.
- name: Check the configuration
  lvs.cluster.keepalived_config:
    description: "{{ director_config | default(lvs_cluster) }}"
    engine: "{{ director_engine }}"
  check_mode: "{{ director_service_manager == 'systemd' or ansible_check_mode }}"
  register: director_written
  changed_when: director_written is changed and director_service_manager == 'none'

- name: Load kernel modules and set sysctls
  lvs.cluster.director_kernel:
    modules: "{{ director_kernel_modules | default(director_written.needs.modules) }}"
    sysctls: "{{ director_written.needs.sysctls | combine(director_sysctls) }}"

- name: Allow VRRP from the other directors
  lvs.cluster.director_firewall:
    needs: "{{ director_written.needs.firewall }}"
    backend: "{{ director_firewall }}"

- name: Install the agent
  lvs.cluster.agent_package:
    service_manager: "{{ director_service_manager }}"
  register: director_agent
  when: director_engine == 'agent'

- name: Apply the configuration and watch the result
  lvs.cluster.director_commit:
    description: "{{ director_config | default(lvs_cluster) }}"
    engine: "{{ director_engine }}"
    restart: "{{ director_engine == 'agent' and director_agent.upgraded }}"
    watch: "{{ director_watch }}"
    confirm_within: "{{ director_confirm_within }}"
  when: director_service_manager == 'systemd'

# BIRD announces what the agent has found to be served. Its package has another name in each family of distributions.
- name: Check whether BIRD is installed
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
    get_mime: false
    get_attributes: false
  loop: [/usr/sbin/bird, /etc/debian_version]
  register: director_bird
  when: (director_config | default(lvs_cluster)).announce is defined

- name: Install BIRD
  ansible.builtin.package:
    name: "{{ 'bird2' if director_bird.results[1].stat.exists else 'bird' }}"
    state: present
    update_cache: true
  when:
    - (director_config | default(lvs_cluster)).announce is defined
    - not director_bird.results[0].stat.exists

- name: Announce the virtual addresses to the routers
  lvs.cluster.director_announce:
    description: "{{ director_config | default(lvs_cluster) }}"
    service_manager: "{{ director_service_manager }}"
