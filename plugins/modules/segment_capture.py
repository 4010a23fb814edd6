# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: segment_capture
short_description: (Playbook step) Capture what directors say to each other and who answers for the VIPs
version_added: 1.0.0
description:
  - A step of the playbook C(lvs.cluster.segment). Use the playbook instead of this module.
  - Captures ARP, Neighbor Discovery, VRRP, BFD and the connections that IPVS daemons send each other on one interface,
    and writes them on the controller as a file for tcpdump, Wireshark and M(lvs.cluster.incident_report).
  - Uses C(tcpdump) if the host has it, and otherwise a packet socket. Leaves nothing on the host.
  - Asks every second who has each address, with probes that change no ARP cache.
  - The times in the file are by the controller's clock, so that the files of several hosts can be merged.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  check_mode:
    description: In C(check_mode) nothing is captured.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
  idempotent:
    description: Each run writes a new file on the controller. No host is changed.
    support: partial
    details: The files are named after the host and the time.
requirements:
  - iproute2 on the host
options:
  dest:
    description: The directory on the controller for the file. It is created if it does not exist.
    type: path
    required: true
  interface:
    description:
      - The interface on the network of the VIPs.
      - By default the one in the cluster configuration on a director, and the one towards the directors on other
        hosts.
    type: str
  near:
    description: Addresses on that network. If O(interface) is not set, the interface towards them is used.
    type: list
    elements: str
    default: []
  address:
    description: The VIPs, IPv4 or IPv6.
    type: list
    elements: str
    required: true
  seconds:
    description: The time to capture in seconds, from 0.2 to 300.
    type: float
    default: 10
  mebibytes:
    description: The largest size of the file in MiB, from 1 to 64. The capture ends when it is reached.
    type: int
    default: 8
  program:
    description: The capture tool. With V(auto), it is C(tcpdump) if the host has it, and otherwise the V(probe).
    type: str
    choices: [auto, tcpdump, probe]
    default: auto
"""

EXAMPLES = r"""
- name: Capture for ten seconds
  lvs.cluster.segment_capture:
    address: [192.0.2.80]
    dest: reports/captures
"""

RETURN = r"""
file:
  description: The file on the controller.
  type: str
  returned: success
  sample: reports/captures/d1-20261218T031207.pcap
frames:
  description: The number of frames in it.
  type: int
  returned: success
  sample: 42
program:
  description: The capture tool that was used, C(tcpdump) or C(probe).
  type: str
  returned: success
  sample: tcpdump
cut:
  description: Whether the capture ended early because the file was full.
  type: bool
  returned: success
"""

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
