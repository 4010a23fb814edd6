---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Announce the VIPs to the routers
  lvs.cluster.director_announce:
    description: "{{ director_description }}"
    service_manager: "{{ director_service_manager }}"
