---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check every director's configuration
  lvs.cluster.cluster_check:
    partial: true
  register: site_check
  run_once: true
