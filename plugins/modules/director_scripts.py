# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A script that a later `scripts` lacks stays until `state=absent`, because the running configuration may use it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: director_scripts
short_description: (Role step) Install check and notify scripts on a director
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  scripts:
    description: Internal.
    type: list
    elements: dict
    default: []
    suboptions:
      src: {description: Internal., type: path}
      content: {description: Internal., type: str}
      dest: {description: Internal., type: path}
      owner: {description: Internal., type: str, default: root}
      group: {description: Internal., type: str, default: root}
      mode: {description: Internal., type: str, default: '0755'}
  description: {description: Internal., type: raw}
  config: {description: Internal., type: path}
  state: {description: Internal., type: str, choices: [present, absent], default: present}
  private_contents: {description: Internal., aliases: [_contents], type: str}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import (
    file_io,
    original_state,
    output,
    scripts,
    validate,
)


def read_scripts(module: AnsibleModule) -> list[scripts.Script]:
    """The scripts from the options. The module fails if one of them is not valid."""
    result = []
    for options in module.params["scripts"]:
        if not options["dest"] or not os.path.isabs(options["dest"]) or options["content"] is None:
            module.fail_json(
                msg=f"scripts: {options['dest'] or options['src']}: needs a src or content, and an absolute dest"
            )
        try:
            result.append(scripts.Script.of(options, options["content"].encode("utf-8", "surrogateescape")))
        except (KeyError, ValueError) as error:
            module.fail_json(msg=f"scripts: {options['dest']}: {error}")
    return result


def bring(module: AnsibleModule) -> None:
    new = [script for script in read_scripts(module) if not script.settled]
    paths = [script.path for script in new]
    before = [(path, original_state.read_file_state(path)) for path in paths]
    diff = [output.diff_file(script.path, was, script.file) for script, (_path, was) in zip(new, before)]
    if new and not module.check_mode:
        scripts.write(new)
        reasons = validate.scripts_refused(module.params["config"], paths) if module.params["config"] else []
        if reasons:
            for path, was in before:
                if was.data is None:
                    os.unlink(path)
                    continue
                file_io.replace(path, was.data, was.mode, (was.uid, was.gid))
            module.fail_json(msg="; ".join(reasons))
    module.exit_json(changed=bool(new), paths=paths, diff=diff)


def main() -> None:
    script = {
        "src": {"type": "path"},
        "content": {"type": "str"},
        "dest": {"type": "path"},
        "owner": {"type": "str", "default": "root"},
        "group": {"type": "str", "default": "root"},
        "mode": {"type": "str", "default": "0755"},
    }
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "scripts": {"type": "list", "elements": "dict", "default": [], "options": script},
            "description": {"type": "raw"},
            "config": {"type": "path"},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            # Documented under the alias, because ansible-doc lists names with an underscore first.
            "_contents": {"type": "str", "no_log": True, "aliases": ["private_contents"]},
        },
        supports_check_mode=True,
    )
    module.params["scripts"] = scripts.join_contents(module.params["scripts"], module.params["_contents"])
    try:
        if module.params["state"] == "present":
            bring(module)
        paths = scripts.written()
        if paths and not module.check_mode:
            scripts.put_back()
        module.exit_json(
            changed=bool(paths), paths=paths, diff={"before": "".join(f"{path}\n" for path in paths), "after": ""}
        )
    except OSError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
