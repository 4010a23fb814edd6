# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: sandbox
short_description: Test a copy of the inventory's clusters on the controller
version_added: 1.2.0
description:
  - Builds the hosts of an inventory as namespaces without a route out, runs the roles twice, sends requests to each
    service, and causes faults. It fails if a client is not served afterwards.
  - The playbook C(lvs.cluster.sandbox) runs it, with each option in a variable such as C(lvs_sandbox_inventory).
  - Paths are relative to Molecule's project directory, or else to the working directory.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  diff_mode:
    support: none
requirements:
  - Linux with iproute2 and util-linux on the controller
options:
  inventory:
    description: The inventory's files or directories. By default those of the play, or of the project's C(ansible.cfg).
    type: list
    elements: str
  playbook_dir:
    description:
      - The directory of the playbook that deploys, if it has C(group_vars), C(host_vars) or C(files) beside it.
      - By default that of the playbook that imports C(lvs.cluster.sandbox), or Molecule's project directory.
    type: str
    version_added: 1.3.0
  arguments:
    description: Arguments of C(ansible-playbook) in the sandbox. It also gets the play's C(-e) and vault files.
    type: list
    elements: str
    default: []
  prepare:
    description: A playbook that runs in the sandbox before the roles.
    type: str
  hosts:
    description:
      - Details that the inventory does not provide, by host. C(interfaces) has addresses with prefix lengths by
        interface. C(ports) lists where the real host listens; by default its stand-in listens wherever the
        configuration says.
    type: dict
    default: {}
  faults:
    description: The faults to cause. The test can kill a real server, kill the service of a floating IP, cut a link of
      the master, and kill the master.
    type: list
    elements: str
    choices: [server, service, link, master]
    default: [server, service, link, master]
  strict:
    description: Fail if this machine lacks namespaces or ip_vs.
    type: bool
    default: false
  blueprint:
    description: Internal. Inside the sandbox, only describe the inventory in this file.
    type: path
  facts:
    description: Internal. Inside the sandbox, only give the host these facts.
    type: dict
    version_added: 1.3.0
"""

EXAMPLES = r"""
- name: Test the production clusters, without reaching them
  lvs.cluster.sandbox:
    inventory: [inventories/production]
"""

RETURN = r"""
lines:
  description: The steps, and what the client saw.
  type: list
  elements: str
  returned: success
assumed:
  description: What the test has taken from the configuration, and only the real hosts can confirm.
  type: list
  elements: str
  returned: success
  version_added: 1.3.0
warned:
  description: The warnings of C(lvs.cluster.check).
  type: list
  elements: str
  returned: success
  version_added: 1.3.0
unproved:
  description: What the test could not prove, each with the reason.
  type: list
  elements: str
  returned: success
"""
