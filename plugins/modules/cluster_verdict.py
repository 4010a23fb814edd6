# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_verdict
short_description: (Playbook step) Judge whether clusters serve, and whether a play may change them
version_added: 1.0.0
description:
  - A step of the playbooks C(lvs.cluster.site), C(lvs.cluster.upgrade) and C(lvs.cluster.verify). It compares the
    reports of M(lvs.cluster.cluster_health_info) on the controller.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  step:
    description:
      - V(verdict) decides whether the clusters serve. It does not fail because of its findings.
      - V(preflight) decides whether a play may begin. It fails with all reasons against it.
      - V(handover) decides where the addresses of this director go before its engine changes. It fails if no other can
        serve.
      - V(baseline) records which services work before a change, as V(preflight) does too.
      - V(change) finds the services that worked before a change and fail now.
      - V(maintenance) is V(verdict), and also decides which directors may leave their cluster, or return to it.
      - V(text) judges nothing, and only prints O(show).
    type: str
    choices: [verdict, preflight, handover, baseline, change, maintenance, text]
    default: verdict
  expected:
    description: The return value RV(lvs.cluster.cluster_check#module:expected).
    type: dict
    required: true
  results:
    description: The registered result of M(lvs.cluster.cluster_health_info), by host. A host may be missing. A cluster
      with no director among these hosts is left out, unless that is true of all clusters.
    type: dict
    required: true
  after_change:
    description: Whether to allow for an election that ended between the reports of two directors.
    type: bool
    default: false
  ignore:
    description: The codes of findings to ignore.
    type: list
    elements: str
    default: []
  baseline:
    description: For V(change) and V(verdict), the earlier RV(baseline).
    type: dict
    default: {}
    version_added: 1.1.0
  directors:
    description: For V(change), the directors that were changed.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  untouched:
    description: For V(change), by cluster, the parts that the change cannot have broken. Its keys are internal.
    type: dict
    default: {}
    version_added: 1.3.0
  warned:
    description: The warnings about the configuration. A rejection repeats those that may explain it.
    type: list
    elements: str
    default: []
    version_added: 1.2.0
  show:
    description: Internal. Print the verdict with these texts instead of returning it, and fail with it.
    type: dict
    version_added: 1.2.0
  partial:
    description:
      - Fail only if no host runs as root, or if the preflight refuses every cluster. Otherwise return RV(broken) and
        RV(refused).
    type: bool
    default: false
    version_added: 1.1.0
  required:
    description: Whether the play fails with the verdict if a cluster does not serve. No warning is needed then.
    type: bool
    default: false
    version_added: 1.1.0
"""

EXAMPLES = r"""
- name: Judge the clusters
  lvs.cluster.cluster_verdict:
    expected: "{{ checked.expected }}"
    results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'probed'))) }}"
  register: verdict
  run_once: true
"""

RETURN = r"""
serves:
  description: Whether every cluster was examined and serves.
  type: bool
  returned: for the verdict
dark:
  description: The names of the clusters that do not serve.
  type: list
  elements: str
  returned: for the verdict
unchecked:
  description: The real servers that get clients and on which the data path was not checked.
  type: list
  elements: str
  returned: for the verdict
lines:
  description: The verdict as text, with the findings.
  type: list
  elements: str
  returned: for the verdict
  sample: [the cluster serves, "192.0.2.80: master: d1; backup: d2"]
findings:
  description: Each finding with the keys C(host), C(level), C(code), C(cause) and C(remedy).
  type: list
  elements: dict
  returned: for the verdict
maintenance:
  description: By director, its place in the order of maintenance and the reasons against it. Its keys are internal.
  type: dict
  returned: for the maintenance
backups:
  description: The directors that hold no VIP.
  type: list
  elements: str
  returned: for the preflight
holders:
  description: The directors that hold VIPs.
  type: list
  elements: str
  returned: for the preflight
pending:
  description: The directors with a change that is not confirmed.
  type: list
  elements: str
  returned: for the preflight
baseline:
  description: The state of each cluster's services. Its keys are internal.
  type: dict
  returned: for the preflight and the baseline
witnesses:
  description: By master, the hosts that send requests during its change. The keys are internal.
  type: dict
  returned: for the preflight and the baseline
probe_hosts:
  description: By director, the probe hosts of its cluster.
  type: dict
  returned: for the maintenance
failing:
  description: The directors whose clients are not served.
  type: list
  elements: str
  returned: for the preflight and the baseline
silent:
  description: By cluster, the VIPs for which no host responds.
  type: dict
  returned: for the preflight and the baseline
broken:
  description: By host, why the play cannot work on it.
  type: dict
  returned: for the preflight and the baseline
refused:
  description: By cluster, why the play must not change it.
  type: dict
  returned: for the preflight
rejections:
  description: For each director whose clients the change has cut off, the services and the likely cause.
  type: dict
  returned: for a change
to_revert:
  description: The examined directors of the clusters with a rejection.
  type: list
  elements: str
  returned: for a change
moves:
  description: The commands that move the addresses, with the keys C(host), C(command), C(instances) and C(successor).
  type: list
  elements: dict
  returned: for the handover
"""
