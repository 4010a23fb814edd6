# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_plan_report
short_description: (Role step) Add a drill to the report of a game day
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.drill#role). Use the role instead of this module.
  - Writes C(report.html) and C(report.json) with one row for each drill of a plan into a directory on the controller.
  - If O(dest) has the report of an earlier game day with the same plan, the new report shows the differences.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  check_mode:
    description: In C(check_mode) no file is written.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  plan:
    description: The result of M(lvs.cluster.drill_plan).
    type: dict
    required: true
  dest:
    description: The directory for reports. Each game day gets a subdirectory.
    type: path
    required: true
  number:
    description: The number of the drill in the plan, counted from 0.
    type: int
    required: true
  report:
    description:
      - RV(lvs.cluster.drill_report#module:report) of this drill. Without it and without O(failure), the drill has
        begun.
    type: dict
    default: {}
  page:
    description: The path of the HTML page of this drill.
    type: path
    default: ""
  failure:
    description: Why the drill failed.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Add the drill to the report of the game day
  lvs.cluster.drill_plan_report:
    plan: "{{ lvs_drill_planned }}"
    dest: drill-reports
    number: 0
    report: "{{ drill_report.report }}"
  run_once: true
"""

RETURN = r"""
verdict:
  description:
    - The result of the game day until now.
    - V(passed), V(failed), V(unmeasured) if a measurement is not reliable, or V(unfinished) if drills remain.
  type: str
  returned: success
  sample: passed
summary:
  description: One line for each drill.
  type: list
  elements: str
  returned: success
files:
  description: The files that were written.
  type: list
  elements: str
  returned: success
"""
