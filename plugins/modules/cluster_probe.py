# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_probe
short_description: Examine a director or a real server for the preflight and the verdict (playbook step)
version_added: 0.1.0
description:
  - A step of the playbooks C(lvs.cluster.site), C(lvs.cluster.upgrade) and C(lvs.cluster.verify). It changes nothing.
  - Reads the interfaces, routes, listening sockets and firewall rules of the host, and on a director the state of the
    engine and the IPVS table. M(lvs.cluster.cluster_verdict) compares the reports of all hosts.
  - A director asks by ARP or neighbour discovery for the virtual addresses and for the addresses of the directors, and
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
    description: TCP ports on which the holder of an address without a virtual service must accept clients.
    type: list
    elements: int
    default: []
  modules:
    description: The kernel modules that a director must be able to load, instead of those that its file needs.
    type: list
    elements: str
  wait:
    description: Wait up to four advert intervals and three seconds for one master and for a server in each service.
    type: bool
    default: false
  path:
    description: The path of the present C(keepalived.conf) on a director.
    type: path
    default: /etc/keepalived/keepalived.conf
"""

EXAMPLES = r"""
- name: Read the description
  lvs.cluster.cluster_check:
  register: checked
  run_once: true

- name: Examine each host
  lvs.cluster.cluster_probe:
    expected: "{{ checked.expected }}"
  register: probed
"""

RETURN = r"""
engine:
  description: The value of O(engine).
  type: str
  returned: success
report:
  description: The state of the host, for M(lvs.cluster.cluster_verdict). Its keys are internal.
  type: dict
  returned: success
"""

import os
from typing import TYPE_CHECKING, Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_io, host_io, server_io
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Report


def examine_host(params: dict[str, Any]) -> Report:
    """The report of this host. Raises host_io.ProbeError."""
    if os.geteuid():
        user = (host_io.run("id", "-un") or f"user {os.geteuid()}").strip()
        return {"user": user, "root": False, "links": {}, "director": None, "paths": {}}
    cluster = next((one for one in params["expected"].values() if params["host"] in one["directors"]), None)
    expected = cluster["directors"][params["host"]] if cluster else None
    if cluster and expected and not expected["namespace"]:
        expected["modules"] = expected["modules"] if params["modules"] is None else params["modules"]
        peers = [address for addresses in cluster["addresses"].values() for address in addresses]
        options = director_io.Options(params["path"], peers, params["ports"], params["wait"])
        links, director = director_io.examine_director(expected, options)
    else:
        links, director = host_io.read_links(), None
    paths = server_io.examine_paths(params["expected"], links)
    return {"user": "root", "root": True, "links": links, "director": director, "paths": paths}


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "expected": {"type": "dict", "required": True},
            "host": {"type": "str"},
            "engine": {"type": "str", "choices": ["agent", "keepalived"], "default": "agent"},
            "ports": {"type": "list", "elements": "int", "default": []},
            "modules": {"type": "list", "elements": "str"},
            "wait": {"type": "bool", "default": False},
            "path": {"type": "path", "default": CONFIG_FILE},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        report = examine_host(params)
    except host_io.ProbeError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, report=report, engine=params["engine"])


if __name__ == "__main__":
    main()
