# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_report
short_description: (Role step) Make a report from the log of a drill
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.drill#role). Use the role instead of this module.
  - Reads the log of M(lvs.cluster.drill_probe) on the controller and writes C(report.json), C(junit.xml) and
    C(report.html) into a directory there. The HTML page needs no other files.
  - Does not fail if a limit was exceeded; RV(verdict) shows it.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  check_mode:
    description: In C(check_mode) the report is returned and no file is written.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  log:
    description: The path of the probe's log on the controller.
    type: path
    required: true
  dest:
    description: The directory for the report. It is created if it does not exist.
    type: path
    required: true
  scenario:
    description: The name of the scenario.
    type: str
    required: true
  title:
    description: The title of the scenario.
    type: str
    default: ""
  kind:
    description:
      - How the fault looks to the other director. It determines how long the interruption may last.
      - V(silent) means that the advertisements stop. V(graceful) means that the master announces its end. V(planned)
        means that the new master has the address before the old one removes it. V(server) means that a real server
        fails, V(service) that the service fails which the master tracks.
        V(none) means that nothing should be interrupted.
    type: str
    choices: [silent, graceful, planned, server, service, none]
    required: true
  target:
    description: The hosts on which the failure was caused.
    type: str
    default: ""
  engine:
    description: The program that the directors run.
    type: str
    default: ""
  directors:
    description:
      - The directors, which must be hosts of the inventory. The longest allowed interruption is computed from their
        C(director_config) or C(lvs_cluster).
    type: list
    elements: str
    default: []
  max_blackout:
    description: The drill has failed if the service did not respond for more seconds than this.
    type: float
  max_lost:
    description: The drill has failed if more requests were lost than this.
    type: int
  names:
    description: The host names by MAC and IP address.
    type: dict
    default: {}
  previous:
    description:
      - An earlier C(report.json) to compare with. The module then also writes C(comparison.json) and C(comparison.txt).
    type: path
"""

EXAMPLES = r"""
- name: Show the interruption
  lvs.cluster.drill_report:
    log: reports/drill.jsonl
    dest: reports/kill
    scenario: kill
    kind: silent
    max_blackout: 4
"""

RETURN = r"""
verdict:
  description:
    - The result of the drill.
    - V(passed), V(failed) if a limit was exceeded, or V(unmeasured) if the measurement is not reliable.
  type: str
  returned: success
  sample: passed
reasons:
  description: The reasons, unless the drill passed.
  type: list
  elements: str
  returned: success
report:
  description: The content of C(report.json).
  type: dict
  returned: success
comparison:
  description: The comparison with O(previous).
  type: dict
  returned: when O(previous) is given
files:
  description: The files that were written.
  type: list
  elements: str
  returned: success
"""
