# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_variables_info
short_description: (Playbook step) Find the facts and the variables of an import that the clusters use
version_added: 1.3.0
description:
  - A step of the collection's playbooks. Use those instead of this module.
  - Reads the variables of the directors and real servers, and contacts no host.
  - Warns of C(group_vars) and C(host_vars) with settings that Ansible does not read.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  diff_mode:
    support: none
options:
  ignore:
    description: The variables that the playbook does not read, and for which it needs no facts.
    type: list
    elements: str
    default: []
  recall:
    description: Take the addresses that the inventory leaves out from the directors' files, and not from facts.
    type: bool
    default: false
    version_added: 1.4.0
  recorded:
    description: The comments with addresses in the files of the directors of RV(recall_from).
    type: list
    elements: str
    version_added: 1.4.0
"""

EXAMPLES = r"""
- name: Find the facts that the variables use
  lvs.cluster.cluster_variables_info:
  register: lvs_variables
  run_once: true
"""

RETURN = r"""
facts_of:
  description: The hosts whose facts the playbook has to gather.
  type: list
  elements: str
  returned: success
lacking:
  description: The hosts of RV(facts_of) whose facts are not cached.
  type: list
  elements: str
  returned: success
failures:
  description: Why the facts of a host could not be gathered, by host.
  type: dict
  returned: success
  version_added: 1.4.0
found:
  description: The addresses of the hosts of which the inventory has only the name, or why they are not known, by host.
  type: dict
  returned: success
  version_added: 1.4.0
recall_from:
  description: The directors whose files may have the address of a host without facts.
  type: list
  elements: str
  returned: success
  version_added: 1.4.0
subsets:
  description: The subsets of facts to gather.
  type: list
  elements: str
  returned: unless the tags leave the playbook out
servers:
  description: The hosts that short forms name as real servers, if the inventory has no group of real servers.
  type: list
  elements: str
  returned: success
imported:
  description: The settings in C(vars) of the playbook's import, by host, without configurations and scripts.
  type: dict
  returned: success
"""
