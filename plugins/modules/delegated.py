# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: delegated
short_description: (Playbook step) Run a module of Ansible on a delegate
version_added: 1.2.0
description:
  - A step of the playbooks. Use them instead of this module.
  - With C(delegate_to), Ansible connects to the wrong host if C(ansible_host) is made from C(inventory_hostname). This
    module connects to the delegate as its own tasks do.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  idempotent:
    description: The same as for the module that it runs.
    support: partial
  check_mode:
    description: The same as for the module that it runs.
    support: partial
  diff_mode:
    description: The same as for the module that it runs.
    support: partial
options:
  builtin:
    description: The module of C(ansible.builtin).
    type: str
    choices: [command, fetch, file, setup]
    required: true
  options:
    description: The options of that module.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Gather the facts of another director
  lvs.cluster.delegated:
    builtin: setup
    options:
      gather_subset: [network]
  delegate_to: d2
  delegate_facts: true
"""

RETURN = ""
