---
# SPDX-License-Identifier: GPL-3.0-or-later
director_engine: agent
director_firewall: auto
director_sysctls: {}
director_service_manager: "{{ 'container' if lvs_container | default(false) | bool else 'systemd' }}"
director_state: present
director_watch: 20
lvs_accept_regressions: []
director_confirm_within: 28
director_force: false
director_scripts: []
