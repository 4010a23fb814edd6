---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the revisions of the director
  lvs.cluster.director_info:
    revisions: true
  register: lvs_inspection
