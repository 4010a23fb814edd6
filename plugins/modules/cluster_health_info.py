# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_health_info
short_description: (Playbook step) Examine a director or a real server for the preflight and the verdict
version_added: 1.0.0
description:
  - A step of the playbooks C(lvs.cluster.site), C(lvs.cluster.upgrade) and C(lvs.cluster.verify). It changes nothing.
  - Reads the interfaces, routes, listening sockets and firewall rules of the host, and on a director the state of the
    engine and the IPVS table. M(lvs.cluster.cluster_verdict) compares the reports of all hosts.
  - A director asks by ARP or neighbour discovery for the VIPs and for the addresses of the directors, and
    opens one TCP connection to each port that a health check uses.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
requirements:
  - iproute2 on the host
options:
  expected:
    description: The return value RV(lvs.cluster.cluster_check#module:expected).
    type: dict
    required: true
  host:
    description: The host's name in the inventory. By default C(inventory_hostname); set it in a delegated task.
    type: str
  engine:
    description: The engine that the play is going to install on this host.
    type: str
    choices: [agent, keepalived]
    default: agent
  ports:
    description: TCP ports on which the master of a VIP without a virtual service must accept clients.
    type: list
    elements: int
    default: []
  modules:
    description: The kernel modules that a director must be able to load, instead of those that its file needs.
    type: list
    elements: str
  report:
    description: An earlier RV(report) of this host that is still valid. It is returned, and the host is not asked.
    type: dict
  real_server:
    description: Options of M(lvs.cluster.real_server). A host that is not a director also reports whether they would
      change it.
    type: dict
  director:
    description: This host's entry in RV(lvs.cluster.cluster_check#module:directors). With it, the module returns
      RV(inspection).
    type: dict
    version_added: 1.3.0
  version:
    description: The version of the agent in this collection. A director that has it is not sent the module's code.
    type: str
    default: ""
  wait:
    description: Wait up to four advert intervals and three seconds for one master and for a server in each service.
    type: bool
    default: false
  requests:
    description:
      - Where a director or a probe host sends a client's requests, unless the cluster has C(lvs_probe=false).
      - V(expected) is for the services of O(expected), V(running) for those that exist before a change to it.
    type: str
    choices: [none, expected, running]
    default: none
    version_added: 1.1.0
  watch:
    description: Internal. Only send requests, until one fails or a master's change has been watched.
    type: dict
    version_added: 1.2.0
  targets:
    description: Internal. The action plugin derives it from O(requests).
    type: list
    elements: dict
    version_added: 1.1.0
  path:
    description: The path of the present C(keepalived.conf) on a director.
    type: path
    default: /etc/keepalived/keepalived.conf
"""

EXAMPLES = r"""
- name: Read the cluster configuration
  lvs.cluster.cluster_check:
  register: checked
  run_once: true

- name: Examine each host
  lvs.cluster.cluster_health_info:
    expected: "{{ checked.expected }}"
  register: probed
"""

RETURN = r"""
engine:
  description: The value of O(engine).
  type: str
  returned: success
inspection:
  description: A value for O(lvs.cluster.director_drift_info#module:earlier). Its keys are internal.
  type: dict
  returned: with O(director), if the director has O(version) and no pending change, and the connection has pipelining
  version_added: 1.3.0
measurements:
  description: The results of the requests, for M(lvs.cluster.cluster_verdict). Their keys are internal.
  type: list
  elements: dict
  returned: if this host takes part in O(requests)
probe_error:
  description: Why a probe host could not send its requests. That does not fail the task.
  type: str
  returned: in that case
report:
  description: The state of the host, for M(lvs.cluster.cluster_verdict). Its keys are internal.
  type: dict
  returned: success
unchanged:
  description: The result that M(lvs.cluster.real_server) would have with O(real_server). Its keys are internal.
  type: dict
  returned: if that module would neither change anything, nor warn, nor fail
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import run_as_module


def main() -> None:
    module = AnsibleModule(argument_spec=probe_io.OPTIONS, supports_check_mode=True)  # type: ignore[no-untyped-call]
    run_as_module(module, probe_io.run)


if __name__ == "__main__":
    main()
