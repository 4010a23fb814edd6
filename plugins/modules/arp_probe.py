# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: arp_probe
short_description: Show which hosts answer for the VIPs, and which VRRP packets arrive
version_added: 1.0.0
description:
  - Listens on an interface for some seconds and asks repeatedly which host has each address. Returns what this host
    received.
  - The requests are ARP probes with sender 0.0.0.0, and Neighbor Solicitations. They change no ARP cache, and nothing
    is announced.
  - M(lvs.cluster.cluster_findings) compares the results of several hosts.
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
  interface:
    description:
      - The interface on the network of the VIPs.
      - By default, a director uses the interface in the cluster configuration, and other hosts use the one towards the
        directors. Addresses without a configuration are then not probed.
    type: str
  near:
    description: Addresses on that network. If O(interface) is not set, the interface towards them is used.
    type: list
    elements: str
    default: []
  address:
    description:
      - The VIPs, IPv4 or IPv6.
    type: list
    elements: str
    required: true
  seconds:
    description: The time to listen in seconds, from 0.2 to 60. Set it to more than three VRRP advertisement intervals.
    type: float
    default: 4
  interval:
    description: Seconds between two probes for each address. With V(0) none are sent.
    type: float
    default: 0.5
  route_to:
    description: The address of a client. The module returns this host's route to it.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Find the hosts that answer for the VIP
  lvs.cluster.arp_probe:
    interface: eth0
    address: [192.0.2.80]
  register: view

- name: Use the interfaces in the cluster configuration
  lvs.cluster.arp_probe:
    address: [192.0.2.80]
  register: view
"""

RETURN = r"""
view:
  description: The results of this host, for M(lvs.cluster.cluster_findings).
  type: dict
  returned: success
  contains:
    interface:
      description: The interface on which the host listened.
      type: str
      returned: always
      sample: eth0
    mac:
      description: The MAC address of the interface.
      type: str
      returned: always
      sample: 52:54:00:00:00:01
    addresses:
      description: The addresses that this host had during the whole time, each with its interface.
      type: list
      elements: list
      returned: always
      sample: [[192.0.2.80, eth0]]
    routed:
      description: The VIPs that this host accepts as a director behind routers.
      type: list
      elements: str
      returned: always
      sample: [198.51.100.80]
    announced:
      description: The VIPs that this director currently announces to the routers.
      type: list
      elements: str
      returned: always
      sample: [198.51.100.80]
    sightings:
      description:
        - MAC addresses of other hosts that answered for a VIP, announced it or used it as sender.
        - C(span) is the time in seconds from the first to the last such frame.
      type: list
      elements: dict
      returned: always
      sample: [{address: 192.0.2.80, mac: "52:54:00:00:00:02", how: reply, count: 8, span: 1.8}]
    adverts:
      description: The VRRP advertisements on the interface. C(sent) marks those that this host sent.
      type: list
      elements: dict
      returned: always
      sample: [{vrid: 51, version: 2, source: 192.0.2.1, priority: 150, sent: false, count: 4}]
    heard:
      description: The VRRP advertisements that passed this host's firewall, so that its VRRP daemon receives them.
      type: list
      elements: dict
      returned: always
      sample: [{vrid: 51, source: 192.0.2.1, count: 4}]
    sysctl:
      description: The effective values of ARP sysctls for the interface.
      type: dict
      returned: always
      sample: {arp_ignore: 1, arp_announce: 2}
    route:
      description: The route to O(route_to). Empty if there is none, and null if O(route_to) is not set.
      type: dict
      returned: always
      sample: {via: 192.0.2.1, dev: eth0}
"""

import ipaddress

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE
from ansible_collections.lvs.cluster.plugins.module_utils.segment.observe import ObserveError, interface_to, observe


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "interface": {"type": "str"},
            "near": {"type": "list", "elements": "str", "default": []},
            "address": {"type": "list", "elements": "str", "required": True},
            "seconds": {"type": "float", "default": 4},
            "interval": {"type": "float", "default": 0.5},
            "route_to": {"type": "str", "default": ""},
        },
        required_one_of=[("interface", "near")],
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    options = module.params
    if not 0.2 <= options["seconds"] <= 60:
        module.fail_json(msg=f"seconds: {options['seconds']} is not between 0.2 and 60")
    if options["interval"] and not 0.05 <= options["interval"] <= 60:
        module.fail_json(msg=f"interval: {options['interval']} is not between 0.05 and 60")
    try:
        addresses = [str(ipaddress.ip_address(text)) for text in options["address"]]
        view = observe(
            module.run_command,
            options["interface"] or interface_to(module.run_command, options["near"]),
            addresses,
            options["seconds"],
            options["interval"],
            options["route_to"],
        )
    except (ObserveError, ValueError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, view=view)


if __name__ == "__main__":
    main()
