---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Unpack the agent next to the one that runs
  lvs.cluster.agent_package:
    state: unpacked
  register: lvs_unpacked
  ignore_errors: true # the director's turn tries again, and a failure there reverts its cluster
