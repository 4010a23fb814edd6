# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: agent_package
short_description: (Role step) Install lvs-agent on a director, or remove it
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  config_file: {description: Internal., type: path, default: /etc/keepalived/keepalived.conf}
  service_manager: {description: Internal., type: str, choices: [systemd, none, container], default: systemd}
  state: {description: Internal., type: str, choices: [present, absent, unpacked], default: present}
  private_digest: {description: Internal., aliases: [_digest], type: str}
  private_archive: {description: Internal., aliases: [_archive], type: path}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

import os
import sys

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.engine import (
    alias,
    commands,
    install_io,
    layout,
    systemd_io,
    unpack_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.host.linux_io import has_systemd, write_file
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE


def reload_units(module: AnsibleModule) -> None:
    """Make systemd read its unit files again, if the host uses systemd."""
    if has_systemd():
        module.run_command(["systemctl", "daemon-reload"], check_rc=True)  # type: ignore[no-untyped-call]


def install(module: AnsibleModule) -> None:
    """Install the version and the small files. If the archive is needed but missing, ask the action plugin for it."""
    digest, archive = module.params["_digest"], module.params["_archive"]
    previous = install_io.read_installed_digest()
    systemd = module.params["service_manager"] == "systemd"
    files = install_io.small_files(sys.executable, module.params["config_file"], systemd=systemd)
    diffs = install_io.differing(files)
    if systemd:
        for warning in install_io.alias_warnings():
            module.warn(warning)
    if previous != digest:
        diffs.insert(0, {"before": f"lvs-agent {previous}\n" if previous else "", "after": f"lvs-agent {digest}\n"})
    if module.check_mode or not diffs:
        module.exit_json(changed=bool(diffs), diff=diffs, version=digest)
    if previous != digest:
        if not archive:
            module.exit_json(changed=False, wants_archive=True, version=digest)
        unpack_io.unpack(archive, digest)
        install_io.switch(digest)
        install_io.prune(digest, [previous])
    for path, text in files.items():
        os.makedirs(os.path.dirname(path), exist_ok=True)
        write_file(path, text, 0o755 if path in layout.PROGRAMS else 0o644)
    if any(diff.get("after_header") in (layout.UNIT, layout.PROGRAM_DROP_IN) for diff in diffs):
        reload_units(module)
    module.exit_json(changed=True, diff=diffs, version=digest)


def unpack(module: AnsibleModule) -> None:
    """Put the version next to the others."""
    if not module.check_mode:
        unpack_io.unpack(module.params["_archive"], module.params["_digest"])
    module.exit_json(changed=True, version=module.params["_digest"])


def remove(module: AnsibleModule) -> None:
    """Remove all versions and files of the agent."""
    there = install_io.present()
    if there and not module.check_mode:
        if os.path.islink(alias.LINK) and has_systemd():
            systemd_io.carry_out(module.run_command, [commands.REMOVE_ALIAS])
        install_io.remove()
        reload_units(module)
    module.exit_json(changed=bool(there), diff={"before": "".join(f"{path}\n" for path in there), "after": ""})


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "config_file": {"type": "path", "default": CONFIG_FILE},
            "service_manager": {"type": "str", "choices": ["systemd", "none", "container"], "default": "systemd"},
            "state": {"type": "str", "choices": ["present", "absent", "unpacked"], "default": "present"},
            # Set by the action plugin: the digest of the archive and, if it was copied to the host, its path.
            # Documented under the alias, because ansible-doc lists names with an underscore first.
            "_digest": {"type": "str", "aliases": ["private_digest"]},
            "_archive": {"type": "path", "aliases": ["private_archive"]},
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    if sys.version_info < layout.OLDEST_PYTHON:
        module.fail_json(
            msg=f"lvs-agent needs Python 3.9 or newer, {sys.executable} is {sys.version.split()[0]}:"
            " set ansible_python_interpreter to a newer one"
        )
    try:
        {"present": install, "unpacked": unpack, "absent": remove}[module.params["state"]](module)
    except (install_io.PackageError, systemd_io.ServiceError, OSError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
