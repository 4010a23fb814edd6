---
# SPDX-License-Identifier: GPL-3.0-or-later
# Without a service manager, everything is installed and nothing is started or watched.

# The scripts must exist before the engine loads the file that names them.
- name: Copy the scripts
  lvs.cluster.director_scripts:
    scripts: "{{ director_scripts }}"
    description: "{{ lvs_director_description }}"
  when: director_scripts | length > 0

- name: Write the configuration
  lvs.cluster.keepalived_config:
    description: "{{ lvs_director_description }}"
    engine: "{{ director_engine }}"
  register: lvs_director_written

- name: Load kernel modules and set sysctls
  lvs.cluster.director_kernel:
    modules: "{{ director_kernel_modules | default(lvs_director_written.needs.modules) }}"
    sysctls: "{{ lvs_director_written.needs.sysctls | combine(director_sysctls) }}"
    conn_tab_bits: "{{ director_conn_tab_bits | default(omit) }}"
    container: "{{ director_service_manager == 'container' }}"

- name: Allow VRRP from the other directors
  lvs.cluster.director_firewall:
    needs: "{{ lvs_director_written.needs.firewall }}"
    backend: "{{ director_firewall }}"
    container: "{{ director_service_manager == 'container' }}"

- name: Install the agent
  lvs.cluster.agent_package:
    service_manager: "{{ director_service_manager }}"
  when: director_engine == 'agent'
