# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_announce
short_description: (Role step) Let BIRD advertise the VIPs of an LVS director to its routers
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  description: {description: Internal., type: raw}
  content: {description: Internal., type: str}
  service_manager: {description: Internal., type: str, choices: [systemd, none, container], default: systemd}
  state: {description: Internal., type: str, choices: [present, absent], default: present}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""


from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import bird_io as bird
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import file_io
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "description": {"type": "raw"},
            "content": {"type": "str", "no_log": True},
            "service_manager": {"type": "str", "choices": ["systemd", "none", "container"], "default": "systemd"},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    run = module.run_command
    text = (module.params["content"] or "") if module.params["state"] == "present" else ""
    systemd = module.params["service_manager"] == "systemd"
    path = bird.path()
    before = file_io.content(path)
    try:
        if not text:
            changed = bird.is_ours(before)
            if changed and not module.check_mode:
                bird.put_back(run, path, systemd=systemd)
        else:
            if not bird.is_free(run, path, before):
                raise bird.BirdError(
                    f"{path} was not written by this collection, so it is kept. Move it away to have it written for"
                    " `announce`; or keep it, remove `announce`, and let it announce the routes of the table that"
                    " global_defs.announce_table names"
                )
            differs = before != text.encode() or not bird.is_readable(path)
            changed = differs or (systemd and not bird.runs(run))
            if changed and not module.check_mode:
                if differs:
                    bird.write(run, path, text)
                if systemd:
                    bird.apply(run)
    except (bird.BirdError, OSError) as error:
        module.fail_json(msg=str(error))
    diff = {"before": bird.hidden((before or b"").decode("utf-8", "replace")), "after": bird.hidden(text)}
    names = {"before_header": path, "after_header": path}
    module.exit_json(changed=changed, path=path, diff={**diff, **names} if changed else {})


if __name__ == "__main__":
    main()
