# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Long because half of it is the documentation of its options.

from __future__ import annotations

DOCUMENTATION = r"""
module: director_commit
short_description: Change a director, and revert the change if service gets worse (role step)
version_added: 0.1.0
description:
  - A step of the role P(lvs.cluster.director#role). Use the role instead of this module.
  - Does what M(lvs.cluster.keepalived_config) and M(lvs.cluster.director_engine) do, as one change that is watched.
    With O(host), scripts, kernel settings, firewall rules and the version of the agent are part of that change.
  - A change that an earlier play left unconfirmed is reverted first.
  - A process on the director, which needs no connection to the controller, records the state, makes the change and
    watches the result. It reverts the change at once if the engine ends or refuses the file, a C(vrrp_instance)
    enters FAULT, a tracked script begins to fail,
    a virtual address has two holders or none, a virtual router has two masters or none, a virtual
    service loses servers that were up, or a virtual service that answered this director no longer does.
  - Only what gets worse counts. A server that was down before may stay down.
  - The module then confirms a good change from the controller. If the controller or the network to it fails, the
    director reverts the change after O(confirm_within).
  - The change is also reverted if that process is killed or the director loses power before the confirmation. Until
    then the old file is in C(/var/lib/lvs-cluster/unconfirmed), and C(lvs-take-back.service) restores it and its
    engine at once, or at the next boot before any engine starts. If that was not possible, the next run of this
    module does it first and warns.
  - The task fails with the reasons if the change was reverted.
  - The director stores what was confirmed, for O(state=previous), and what was there before the first change, for
    O(lvs.cluster.keepalived_config#module:state=absent) and O(lvs.cluster.director_engine#module:state=restored).
  - In check mode it shows the difference of the files and of their meaning, the systemctl commands, and the changes
    in the kernel's IPVS table with the connections of each changed server.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  idempotent:
    support: partial
    details:
      - With O(restart) a running engine is restarted each time.
      - O(state=previous) switches between the last two confirmed files at each run.
requirements:
  - systemd on the host
options:
  content:
    description: The text of the file. O(state=present) requires one of O(content), O(config) and O(description).
    type: str
  config:
    description: The configuration as a mapping; see O(lvs.cluster.keepalived_config#module:config).
    type: dict
  description:
    description:
      - The description of the whole cluster; see O(lvs.cluster.keepalived_config#module:description).
    type: raw
  path:
    description: The path of the file on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  engine:
    description: The program that runs the file. If another one ran before, it is stopped and disabled.
    type: str
    choices: [agent, keepalived]
    default: agent
  restart:
    description: Restart the engine if it is already running, because its program was updated.
    type: bool
    default: false
  watch:
    description:
      - The longest time in seconds to watch a change.
      - The actual time is what new or changed checks and scripts need to fail. It is at least three VRRP intervals and
        4 seconds, or 1 second if only virtual servers change. If O(watch) is shorter than that, the task warns.
    type: int
    default: 20
  confirm_within:
    description:
      - The time in seconds within which the controller must confirm the change. Otherwise the director reverts it.
      - After a watch without complaints, the controller always has at least 8 seconds to confirm.
    type: int
    default: 28
  state:
    description:
      - V(present) installs the file and runs the engine.
      - V(previous) restores the last confirmed file and engine. If these are in place, it restores those that were
        confirmed before them.
      - V(absent) deletes the record of confirmed changes, and of servers that M(lvs.cluster.real_server_state)
        keeps out with keepalived. It changes neither the file nor the engine.
      - V(settled) only ends a pending change, and announces the virtual addresses that the director has.
    type: str
    choices: [present, previous, absent, settled]
    default: present
  host:
    description: What else belongs to the revision. With this option the module also installs the agent.
    type: dict
    suboptions:
      scripts:
        description: Scripts and key files, like O(lvs.cluster.director_scripts#module:scripts).
        type: list
        elements: dict
        default: []
      modules:
        description: Kernel modules to load instead of those that the file needs.
        type: list
        elements: str
      sysctls:
        description: Sysctls to set in addition to those that the file needs.
        type: dict
        default: {}
      firewall:
        description: The firewall, like O(lvs.cluster.director_firewall#module:backend).
        type: str
        choices: [auto, nftables, firewalld, ufw, none]
        default: auto
  change:
    description: This director's part in a change of the whole cluster. Only the playbooks of this collection set it.
    type: dict
    default: {}
  private_needs:
    description:
      - Set by the action plugin; do not set it.
      - The kernel modules, sysctls and firewall rules that the file needs.
    aliases: [_needs]
    type: dict
  private_version:
    description:
      - Set by the action plugin; do not set it.
      - The version of the agent.
    aliases: [_version]
    type: str
  private_archive:
    description:
      - Set by the action plugin; do not set it.
      - The path of the agent's archive on the host.
    aliases: [_archive]
    type: path
  private_token:
    description:
      - Set by the action plugin; do not set it.
      - The name under which the change is confirmed.
    aliases: [_token]
    type: str
  private_step:
    description:
      - Set by the action plugin; do not set it.
      - The current step of the action plugin.
    aliases: [_step]
    type: str
    choices: [look, apply]
  private_expected:
    description:
      - Set by the action plugin; do not set it.
      - What the director should achieve with the new file.
    aliases: [_expected]
    type: dict
  private_digest:
    description:
      - Set by the action plugin; do not set it.
      - The digest of the new file, which is compared with that of the current one.
    aliases: [_digest]
    type: str
  private_source:
    description:
      - Set by the action plugin; do not set it.
      - The path of the new file on the host.
    aliases: [_source]
    type: path
  private_contents:
    description:
      - Set by the action plugin; do not set it.
      - The contents of the scripts, which are kept out of the host's log.
    aliases: [_contents]
    type: str
"""

EXAMPLES = r"""
- name: Apply a new configuration, and revert it if service gets worse
  lvs.cluster.director_commit:
    content: "{{ lookup('ansible.builtin.template', 'keepalived.conf.j2') }}"

- name: Run keepalived instead of the agent
  lvs.cluster.director_commit:
    description: "{{ lvs_cluster }}"
    engine: keepalived

- name: Restore the previous configuration
  lvs.cluster.director_commit:
    state: previous
"""

RETURN = r"""
orders:
  description: The arguments of the systemctl commands that were run, or that would be run in check mode.
  type: list
  elements: str
  returned: O(state=present) or O(state=previous)
  sample: [reload lvs-agent.service]
reasons:
  description: The reasons why the change was reverted.
  type: list
  elements: str
  returned: the change was taken back
  sample: [TCP 192.0.2.80:80 has no server any more]
watched:
  description: The shortest time in seconds for which the change was watched.
  type: float
  returned: changed
findings:
  description: The warnings about the configuration.
  type: list
  elements: str
  returned: O(state=present) or O(state=previous)
revision:
  description: The id of the revision that the director runs afterwards. Empty if the change failed.
  type: str
  returned: O(state=present) or O(state=previous)
  sample: 5c0f1b8b2a9d
engine:
  description: The engine that runs on the director.
  type: str
  returned: O(state=present) or O(state=previous)
"""

import json
import sys
from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.change import (
    addresses_io,
    director_io,
    history_io,
    install_io,
    observer,
    present_io,
    request_io,
    state_io,
    undo,
    watch,
)
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import FAULT, Expected
from ansible_collections.lvs.cluster.plugins.module_utils.change.observer import DirectorState
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import file_io, output, scripts, validate
from ansible_collections.lvs.cluster.plugins.module_utils.drain import records_io
from ansible_collections.lvs.cluster.plugins.module_utils.engine import commands, layout, service_options
from ansible_collections.lvs.cluster.plugins.module_utils.engine import install_io as package
from ansible_collections.lvs.cluster.plugins.module_utils.host import firewall
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets

GUARD_TIMEOUT = 200.0
"""Seconds over its times that the guard may take to end: looks, and orders to systemd, which waits 90 s for a stop."""


def end_pending(module: AnsibleModule) -> list[str]:
    """End an earlier change that was never confirmed. Returns what got worse if that released a held director."""
    if not state_io.is_pending():
        return []
    if module.check_mode:
        module.warn("a change is there that nobody confirmed: the next run finishes or reverts it first")
        return []
    release = bool(module.params["change"].get("release"))
    message = state_io.settle(release=release)
    if message:
        module.warn(message)
    return list(state_io.read_state().get("reasons", ())) if release else []


def mask(data: bytes | None) -> str:
    """A configuration for the action plugin, with its secrets masked so that it can still be parsed without errors."""
    return octets(output.masked(from_octets(data or b""), output.READS)).hex()


def look_step(module: AnsibleModule) -> None:
    """Return what the change would do, so that the action plugin can show it and decide how to watch it."""
    options = module.params
    end_pending(module)
    director = DirectorState(install_io.run_tool, options["path"])
    if options["state"] == "previous":
        wanted = request_io.find_previous(options, director)
        digest = request_io.digest_of(wanted)
    else:
        digest = options["_digest"]
        # The new text is not here yet. A comment stands for it.
        data = f"# {digest}\n".encode() if director.differs(digest) else director.before or b""
        wanted = request_io.describe(options, data, module.warn)
    if wanted.engine == "keepalived":
        texts = {path: records_io.text(path) or "" for path in service_options.FILES}
        for other in filter(None, [service_options.other_file(texts, options["path"])]):
            module.warn(other)
    change = request_io.make_change(options, director, wanted, digest)
    files, diffs = install_io.list_differing(wanted.files), request_io.list_diffs(change)
    orders = install_io.plan_commands(change.wanted, director, files, restart=options["restart"])
    is_recorded = not install_io.list_differing(change.wanted.own_files) and bool(history_io.read_history())
    is_running = director.engine == "agent"  # if not, its files may be damaged
    module.exit_json(
        changed=bool(orders or files or diffs or change.hold or install_io.plan_settings(wanted)[1]) or not is_recorded,
        orders=[" ".join(order) for order in orders],
        revision=change.wanted.id,
        _before=mask(director.before),
        _wanted=mask(wanted.data),
        _wanted_digest=digest,
        _engine=wanted.engine,
        _differ=director.differs(digest),
        _diffs=diffs,
        _anew=any(order[0] in ("start", "restart") for order in orders),
        _wants_archive=bool(options["_version"]) and (options["_version"] != package.installed() or not is_running),
        _table=observer.saved_table() if orders else "",
        _connections=observer.connections(),
    )


def read_change(module: AnsibleModule) -> director_io.Change:
    """The change that the action plugin has sent, or the one to a stored revision."""
    options = module.params
    sent = json.loads(file_io.consume(options["_source"])) if options["_source"] else None
    director = DirectorState(install_io.run_tool, options["path"])
    if sent is None:
        wanted = request_io.find_previous(options, director)
    else:
        host = options["host"] and {**options["host"], "scripts": sent["scripts"]}
        wanted = request_io.describe({**options, "host": host}, bytes.fromhex(sent["data"]), lambda _text: None)
    if request_io.digest_of(wanted) != options["_digest"]:
        raise state_io.ChangeError("the configuration to go back to was changed meanwhile; run it again")
    if options["_archive"]:
        package.unpack(options["_archive"], options["_version"])
    return request_io.make_change(options, director, wanted, options["_digest"])


def apply_step(module: AnsibleModule) -> None:
    """Start the guard, which makes the change, and wait for its result."""
    options, change = module.params, read_change(module)
    answer: dict[str, Any] = {"changed": True, "revision": change.wanted.id}
    if options["state"] == "previous":
        undo.log_revert("another director rejected it" if change.discard else "a rollback was requested")
    if options["_expected"] is None:  # only the id is new
        install_io.install(change.wanted)
        change.save()
    else:
        expected = Expected.of(options["_expected"])
        confirm = change.hold.seconds if change.hold else max(8.0, float(options["confirm_within"] - options["watch"]))
        interfaces = tuple(dict.fromkeys((*expected.interfaces, *options["_expected"]["listen"])))
        director_io.begin(change, expected, interfaces, watch.Times(float(options["watch"]), confirm))
        state = state_io.follow(options["watch"] + 6 * expected.advert_int + GUARD_TIMEOUT, (watch.GOOD, watch.BACK))
        for warning in state.get("warnings", ()):
            module.warn(warning)
        answer.update(state_io.format_result(state))
        if answer.get("failed"):
            module.fail_json(**answer)
        if not change.before.engine and not change.hold:
            warn_of_faults(module)
    standing = state_io.make_standing(change.wanted, change.next_history, observer.own_addresses())
    if not change.hold:
        standing = replace(standing, pending=False)  # the action plugin fails if it cannot confirm
    module.exit_json(standing=standing.dump(), **answer)


def warn_of_faults(module: AnsibleModule) -> None:
    """A FAULT at the first start is no reason to revert, but the operator must know of it."""
    for name, state in observer.read_engine(ask_keepalived=True).instances.items():
        if state.startswith(FAULT):
            module.warn(f"vrrp_instance {name} is in {state}: this director takes no address until that ends")


def settle(module: AnsibleModule) -> None:
    """End a pending change, announce the addresses, and return where the director stands."""
    was_pending, reasons = state_io.is_pending(), end_pending(module)
    path = module.params["path"]
    standing = present_io.read_standing(DirectorState(install_io.run_tool, path), path)
    if not module.check_mode:
        addresses_io.announce_own(standing.holds)
    module.exit_json(changed=was_pending, standing=standing.dump(), rejection="; ".join(reasons))


def forget(module: AnsibleModule) -> None:
    """Delete the saved revisions."""
    there = [*history_io.list_paths(), *undo.left(), *records_io.left()]
    if there and not module.check_mode:
        records_io.forget()
        undo.disarm()
        history_io.remove()
    diff = {"before": "".join(f"{path}\n" for path in there), "after": ""}
    module.exit_json(changed=bool(there), diff=diff)


STEPS = {"look": look_step, "apply": apply_step, "absent": forget, "settled": settle}


def main() -> None:
    host = {
        "scripts": {"type": "list", "elements": "dict", "default": []},
        "modules": {"type": "list", "elements": "str"},
        "sysctls": {"type": "dict", "default": {}},
        "firewall": {"type": "str", "choices": ["auto", *firewall.BACKENDS, "none"], "default": "auto"},
    }
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            # The same options as in keepalived_config.
            "content": {"type": "str"},
            "config": {"type": "dict"},
            "description": {"type": "raw"},
            "path": {"type": "path", "default": CONFIG_FILE},
            "engine": {"type": "str", "choices": list(commands.ENGINES), "default": "agent"},
            "restart": {"type": "bool", "default": False},
            "watch": {"type": "int", "default": 20},
            "confirm_within": {"type": "int", "default": 28},
            "state": {"type": "str", "choices": ["present", "previous", "absent", "settled"], "default": "present"},
            "host": {"type": "dict", "options": host},
            "change": {"type": "dict", "default": {}},
            # Documented under the alias, because ansible-doc lists names with an underscore first.
            "_needs": {"type": "dict", "aliases": ["private_needs"]},
            "_version": {"type": "str", "aliases": ["private_version"]},
            "_archive": {"type": "path", "aliases": ["private_archive"]},
            "_token": {"type": "str", "no_log": False, "aliases": ["private_token"]},
            "_step": {"type": "str", "choices": ["look", "apply"], "aliases": ["private_step"]},
            "_expected": {"type": "dict", "aliases": ["private_expected"]},
            "_digest": {"type": "str", "aliases": ["private_digest"]},
            "_source": {"type": "path", "aliases": ["private_source"]},
            "_contents": {"type": "str", "no_log": True, "aliases": ["private_contents"]},
        },
        supports_check_mode=True,
    )
    if module.params["host"]:
        module.params["host"]["scripts"] = scripts.join_contents(
            module.params["host"]["scripts"], module.params["_contents"]
        )
    if module.params["_version"] and sys.version_info < layout.OLDEST_PYTHON:
        module.fail_json(
            msg=f"lvs-agent needs Python 3.9 or newer: set ansible_python_interpreter, not {sys.executable}"
        )
    try:
        STEPS[module.params["_step"] or module.params["state"]](module)
    except (*install_io.ERRORS, state_io.ChangeError, undo.UndoError) as error:
        module.fail_json(msg=validate.without_secrets(str(error), module.params["path"]))


if __name__ == "__main__":
    main()
