# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_plan
short_description: (Role step) Check the plan of a game day, which is a list of drills
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.drill#role). Use the role instead of this module.
  - Reads the plan on the controller and contacts no host. Fails with all errors, each with its path and how to fix
    it.
  - Uses the variables of that role for options that the plan does not set.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  check_mode:
    description: The module changes nothing.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  path:
    description: The YAML file with the plan.
    type: path
    required: true
  scenarios:
    description: The scenarios that the plan can name.
    type: dict
    required: true
  confirmed_by:
    description: The people who have confirmed their drills already.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Check the plan
  lvs.cluster.drill_plan:
    path: game-day.yml
    scenarios: "{{ drill_scenarios }}"
  register: lvs_drill_planned
  run_once: true
"""

RETURN = r"""
id:
  description: The name of this game day, which is also that of its report's directory.
  type: str
  returned: success
  sample: game-day-20260102T030405Z
name:
  description: The name of the plan.
  type: str
  returned: success
started:
  description: The time of the check.
  type: str
  returned: success
  sample: "2026-01-02T03:04:05Z"
drills:
  description:
    - For each drill C(options), the variables of the role that the plan sets, and its C(title). C(pause) is the time in
      seconds to wait before it, and C(unconfirmed) are the people who have to confirm it.
  type: list
  elements: dict
  returned: success
tasks:
  description: The path of a file with a task for each drill. It exists until the end of the play.
  type: str
  returned: success
"""
