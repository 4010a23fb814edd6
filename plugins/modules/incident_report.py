# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: incident_report
short_description: (Playbook step) Make one page of what all directors logged during an incident
version_added: 1.0.0
description:
  - A step of the playbook C(lvs.cluster.incident). Use the playbook instead of this module.
  - Combines the results of M(lvs.cluster.incident_log_info) from all directors, corrects the differences between their
    clocks, and writes C(incident.html) and C(incident.json) into a directory on the controller. The HTML page needs no
    other files.
  - They show which director was master of each address at which time, which real servers were down, and each event with
    its cause, as far as the logs prove it.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  check_mode:
    description: In C(check_mode) the summary is returned and no file is written.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  logs:
    description:
      - The results of M(lvs.cluster.incident_log_info) on each director, by host name.
      - If the module failed on a director, the page names that director and is made from the logs of the others.
    type: dict
    required: true
  dest:
    description: The directory for the page. It is created if it does not exist.
    type: path
    required: true
  captures:
    description:
      - A capture file (pcap or pcapng) on the controller, or a directory with such files, as
        M(lvs.cluster.segment_capture) writes them. What they have of the requested time is shown with the logs.
      - The files are named after their hosts, as C(d1.pcap). Their times have to be by the controller's clock.
      - This needs C(scapy) on the controller.
    type: path
"""

EXAMPLES = r"""
- name: Read what the directors logged
  lvs.cluster.incident_log_info:
    since: "03:00"
  register: seen
  ignore_errors: true
  ignore_unreachable: true

- name: Write the page
  lvs.cluster.incident_report:
    logs: "{{ dict(ansible_play_hosts_all | zip(ansible_play_hosts_all | map('extract', hostvars, 'seen'))) }}"
    dest: reports/incident
  run_once: true
"""

RETURN = r"""
summary:
  description: What happened, in a few sentences.
  type: list
  elements: str
  returned: success
  sample: ["nobody was master of 192.0.2.80 for 3.6 s, from 03:12:07.0 to 03:12:10.6"]
files:
  description: The files that were written.
  type: list
  elements: str
  returned: success
"""
