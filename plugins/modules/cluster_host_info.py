# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result can contain passwords of health checks, so its task needs `no_log`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_host_info
short_description: (Playbook step) Read the role of a host in an LVS cluster that was set up with other tools
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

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
