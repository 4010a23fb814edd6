# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_firewall
short_description: (Role step) Prepare the firewall of an LVS director
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  needs: {description: Internal., type: dict, default: {}}
  backend: {description: Internal., type: str, choices: [auto, nftables, firewalld, ufw, none], default: auto}
  container: {description: Internal., type: bool, default: false}
  state: {description: Internal., type: str, choices: [present, absent], default: present}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.host import firewall, firewall_choice, linux_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.module import runner, settle


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "needs": {"type": "dict", "default": {}},
            "backend": {"type": "str", "choices": ["auto", *firewall.BACKENDS, "none"], "default": "auto"},
            "container": {"type": "bool", "default": False},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
        supports_check_mode=True,
    )
    run = runner(module)
    is_present = module.params["state"] == "present"
    needs, backend = (module.params["needs"], module.params["backend"]) if is_present else ({}, "none")
    try:
        chosen = firewall_choice.choose(run, needs, backend, is_container=module.params["container"])
    except (linux_io.HostError, ValueError) as error:
        module.fail_json(msg=str(error))
    for interface in chosen.unknown:
        module.warn(
            f"{interface}: no other director has a known address on this network, so "
            "the senders are not restricted there"
        )
    for warning in chosen.warnings:
        module.warn(warning)
    settle(module, firewall_choice.OWNER, chosen.desired, backend=chosen.backend)


if __name__ == "__main__":
    main()
