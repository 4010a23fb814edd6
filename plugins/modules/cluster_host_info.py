# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_host_info
short_description: (Playbook step) Read the role of a host in an LVS cluster that was set up with other tools
version_added: 1.0.0
description:
  - A step of the playbook C(lvs.cluster.adopt). Use the playbook instead of this module.
  - Reads the files of ldirectord, heartbeat, piranha and keepalived, the kernel's IPVS table, addresses, routes,
    and the sysctls for ARP. Finds the scripts and settings that put addresses on C(lo) and on tunnels at boot.
  - Changes nothing and loads no kernel module. The result can contain passwords of health checks, so use C(no_log).
    Keys of heartbeat are not read.
  - The playbook C(lvs.cluster.adopt) makes an inventory from the result with M(lvs.cluster.cluster_adopt).
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: It changes nothing.
    support: none
requirements:
  - iproute2 on the host, and ipvsadm where the kernel has an IPVS table
"""

EXAMPLES = r"""
- name: Read the settings of the host
  lvs.cluster.cluster_host_info:
  register: result
  no_log: true
"""

RETURN = r"""
host:
  description: The settings of the host.
  type: dict
  returned: success
  contains:
    node:
      description: The host's own name, which heartbeat's files use.
      type: str
      returned: always
    files:
      description: The text of each file, by path.
      type: dict
      returned: always
    keepalived:
      description:
        - keepalived's file with its includes, scripts, key files, options and drop-ins, and what was left out.
        - V(none) if there is no such file.
      type: dict
      returned: always
    running:
      description: The names of the running daemons of these tools.
      type: list
      elements: str
      returned: always
      sample: [ldirectord, heartbeat]
    table:
      description: The kernel's IPVS table in the format of C(ipvsadm -S -n). Empty if ip_vs is not loaded.
      type: str
      returned: always
    addresses:
      description: The addresses, each with its link and prefix length.
      type: list
      elements: list
      returned: always
      sample: [[eth0, 192.0.2.11, 24], [lo, 192.0.2.80, 32]]
    routes:
      description: The routes of the main routing tables.
      type: list
      elements: str
      returned: always
    sysctls:
      description: The sysctls that control ARP answers.
      type: dict
      returned: always
      sample: {net.ipv4.conf.all.arp_ignore: "1"}
    boot:
      description: The lines in boot scripts and settings that contain an address of C(lo) or of a tunnel.
      type: list
      elements: dict
      returned: always
      sample: [{path: /etc/rc.local, line: 3, address: 192.0.2.80}]
    names:
      description: The addresses and port numbers of the host and port names in these files, as resolved on the host.
      type: dict
      returned: always
"""

import os
import platform

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.output import readable
from ansible_collections.lvs.cluster.plugins.module_utils.host import keepalived_setup, other_tools
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server import LINKS
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE


def main() -> None:
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)  # type: ignore[no-untyped-call]
    module.run_command_environ_update = C_LOCALE

    def output_of(*words: str) -> str:
        program = module.get_bin_path(words[0])  # type: ignore[no-untyped-call]
        if program is None:
            module.warn(f"{words[0]} is not installed on this host, so the information that it provides is missing")
            return ""
        status, out, _error = module.run_command([program, *words[1:]])  # type: ignore[no-untyped-call]
        return str(out) if status == 0 else ""

    try:
        setup = keepalived_setup.read_setup()
    except OSError as error:
        module.fail_json(msg=f"keepalived's setup cannot be read: {error}. Run the play as root, with --become")
    files = other_tools.files()
    addresses = other_tools.parse_addresses(output_of("ip", "-o", "address", "show"))
    virtual = {one.address for one in addresses if one.link in LINKS and one.address not in ("127.0.0.1", "::1")}
    facts = {
        "node": platform.node(),
        "files": files,
        "keepalived": setup,
        "running": other_tools.running(),
        # without this check, ipvsadm would load the kernel module
        "table": output_of("ipvsadm", "-S", "-n") if os.path.exists("/proc/net/ip_vs") else "",
        "addresses": [list(one) for one in addresses],
        "routes": [*output_of("ip", "-4", "route").splitlines(), *output_of("ip", "-6", "route").splitlines()],
        "sysctls": other_tools.sysctls(one.link for one in addresses),
        "boot": other_tools.at_boot(virtual),
        "names": other_tools.names(files.values()),
    }
    module.exit_json(changed=False, host=readable(facts))


if __name__ == "__main__":
    main()
