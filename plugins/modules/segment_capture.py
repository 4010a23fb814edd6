# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The times in the file are by the controller's clock, so that the files of several hosts can be merged."""

from __future__ import annotations

DOCUMENTATION = r"""
module: segment_capture
short_description: (Playbook step) Capture what directors say to each other and who answers for the VIPs
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  dest: {description: Internal., type: path, required: true}
  interface: {description: Internal., type: str}
  near: {description: Internal., type: list, elements: str, default: []}
  address: {description: Internal., type: list, elements: str, required: true}
  seconds: {description: Internal., type: float, default: 10}
  mebibytes: {description: Internal., type: int, default: 8}
  program: {description: Internal., type: str, choices: [auto, tcpdump, probe], default: auto}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

import base64
import ipaddress
import zlib

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.incident import capture_io
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE
from ansible_collections.lvs.cluster.plugins.module_utils.segment.observe import ObserveError, interface_to


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "dest": {"type": "path", "required": True},
            "interface": {"type": "str"},
            "near": {"type": "list", "elements": "str", "default": []},
            "address": {"type": "list", "elements": "str", "required": True},
            "seconds": {"type": "float", "default": 10},
            "mebibytes": {"type": "int", "default": capture_io.MEBIBYTES},
            "program": {"type": "str", "choices": ["auto", "tcpdump", "probe"], "default": "auto"},
        },
        required_one_of=[("interface", "near")],
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    params = module.params
    if not 0.2 <= params["seconds"] <= 300:
        module.fail_json(msg=f"seconds: {params['seconds']} is not between 0.2 and 300")
    if not 1 <= params["mebibytes"] <= 64:
        module.fail_json(msg=f"mebibytes: {params['mebibytes']} is not between 1 and 64")
    if module.check_mode:
        module.exit_json(changed=False)
    try:
        capture = capture_io.capture_frames(
            params["interface"] or interface_to(module.run_command, params["near"]),
            [str(ipaddress.ip_address(text)) for text in params["address"]],
            params["seconds"],
            params["mebibytes"] << 20,
            "" if params["program"] == "auto" else params["program"],
        )
    except (ObserveError, capture_io.CaptureError, ValueError) as error:
        module.fail_json(msg=str(error))
    packed = base64.b64encode(zlib.compress(capture.data, 6)).decode()
    module.exit_json(changed=False, capture=packed, frames=capture.frames, program=capture.by, cut=capture.cut)


if __name__ == "__main__":
    main()
