# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_firewall
short_description: (Role step) Prepare the firewall of an LVS director
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.director#role). Use the role instead of this module.
  - Opens firewalld, ufw or an nftables ruleset that drops by default for VRRP (with AH where it is used, also on
    macvlans), BFD, the port of C(lvs_sync_daemon) and the peer link.
  - Lets IPVS forward through that firewall. Under firewalld and ufw, DR and TUN are exempt from connection tracking,
    and C(net.ipv4.vs.conntrack) is set for NAT. An nftables ruleset gets chains that accept these packets.
  - Writes the nftables tables for the keywords C(snat) and C(ports), with any O(backend).
  - Opens the ports of virtual services for clients if the inventory has C(lvs_open_ports=true).
  - Under SELinux, lets keepalived connect to the ports of its health checks (C(keepalived_connect_any)).
  - Fails if IPVS of the running kernel cannot send an encapsulation that the configuration names.
  - A service restores the tables and chains at boot, and whenever the ruleset is flushed.
  - If no other director has a known address on the network of an interface, VRRP is accepted from that whole network,
    and the result says so.
  - M(lvs.cluster.keepalived_config) returns the directors and interfaces.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
options:
  needs:
    description: The return value C(needs.firewall) of M(lvs.cluster.keepalived_config).
    type: dict
    default: {}
  backend:
    description:
      - V(auto) uses firewalld or ufw if one of them runs, else an nftables ruleset if it drops by default.
      - V(nftables) also drops the directors' traffic from all other hosts, in a table of its own. It needs the
        addresses in the inventory from which the directors send.
    type: str
    choices: [auto, nftables, firewalld, ufw, none]
    default: auto
  container:
    description: Leave out what a container cannot set, with a warning.
    type: bool
    default: false
    version_added: 1.2.0
  state:
    description: V(present) sets the rules, V(absent) removes them.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Accept VRRP from the other directors
  lvs.cluster.director_firewall:
    needs: "{{ config.needs.firewall }}"

- name: Drop VRRP from other hosts
  lvs.cluster.director_firewall:
    needs: "{{ config.needs.firewall }}"
    backend: nftables
"""

RETURN = r"""
backend:
  description: The firewall that has the rules, V(none) if there is none.
  type: str
  returned: success
  sample: firewalld
"""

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
