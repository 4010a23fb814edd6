# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_commit
short_description: Change a director's keepalived.conf or engine, and revert the change if service gets worse
version_added: 0.1.0
description:
  - Does what M(lvs.cluster.keepalived_config) and M(lvs.cluster.director_engine) do, as one change that is watched.
  - A process on the director, which needs no connection to the controller, records the state, makes the change and
    watches the result. It reverts the change at once if the engine ends or refuses the file, a C(vrrp_instance)
    enters FAULT, a virtual address has two holders or none, a virtual router has two masters or none, a virtual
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
      - The actual time is what new or changed checks need to run once, but at least three VRRP intervals and 4 seconds.
        If O(watch) is shorter than that, the task warns.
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
    type: str
    choices: [present, previous, absent]
    default: present
  _step:
    description: The current step of the action plugin.
    type: str
    choices: [look, apply]
  _expected:
    description: What the director should achieve with the new file. The action plugin sets it.
    type: dict
  _digest:
    description: The digest of the new file, which is compared with that of the current one. The action plugin sets it.
    type: str
  _source:
    description: The path of the new file on the host. The action plugin sets it.
    type: path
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
engine:
  description: The engine that runs on the director.
  type: str
  returned: O(state=present) or O(state=previous)
"""

import os
from typing import Any, Dict

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.change import director_io, observer, undo, watch
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import Expected
from ansible_collections.lvs.cluster.plugins.module_utils.change.observer import DirectorState
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import file_io as configuration
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import original_state, output, validate
from ansible_collections.lvs.cluster.plugins.module_utils.drain import records_io
from ansible_collections.lvs.cluster.plugins.module_utils.engine import commands, service_options
from ansible_collections.lvs.cluster.plugins.module_utils.engine import systemd_io as service
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets

GUARD_TIMEOUT = 110.0
"""Seconds over its times that the guard may take to end: looks, and orders to systemd, which waits 90 s for a stop."""


def tidy(module: AnsibleModule) -> None:
    """Revert an earlier change that was never confirmed and whose guard is gone."""
    if not undo.armed() or director_io.under_way():
        return
    if module.check_mode:
        module.warn("a change is there that nobody confirmed, its guard is gone: the next run takes it back first")
        return
    undo.take_back()
    module.warn("a change was there that nobody confirmed, its guard was gone: it was taken back first")


def shown(data: bytes) -> str:
    """A configuration for the action plugin, with its secrets masked so that it can still be parsed without errors."""
    return octets(output.masked(from_octets(data), output.READS)).hex()


def wanted(module: AnsibleModule, present: DirectorState) -> bytes:
    """The new file: the one from the action plugin, or one that was confirmed earlier and is saved on this director."""
    source = module.params["_source"]
    found = (configuration.consume(source), "") if source else director_io.last_good(present.before, present.engine)
    if found is None or found[0] is None or configuration.digest(found[0]) != module.params["_digest"]:
        module.fail_json(msg="the configuration to go back to was changed meanwhile; run it again")
    return found[0]


def look_step(module: AnsibleModule) -> None:
    """Return the current state of the director, so that the action plugin can decide what to do."""
    options = module.params
    tidy(module)
    present = DirectorState(module.run_command, options["path"])
    answer: Dict[str, Any] = {"_before": shown(present.before or b""), "_engine": present.engine}
    if options["state"] == "previous":
        found = director_io.last_good(present.before, present.engine)
        if found is None:
            module.fail_json(msg="nothing else than the present configuration was ever confirmed on this director")
        digest = configuration.digest(found[0])
        module.exit_json(changed=False, _good=shown(found[0]), _good_digest=digest, _good_engine=found[1], **answer)
    if options["engine"] == "keepalived":
        texts = {path: records_io.text(path) or "" for path in service_options.FILES}
        other = service_options.other_file(texts, options["path"])
        if other is not None:
            module.warn(other)
    answer["_differ"] = present.differs(options["_digest"])
    orders = present.orders(
        options["engine"], options["_digest"], restart=options["restart"], check_mode=module.check_mode
    )
    answer["_anew"] = any(order[0] in ("start", "restart") for order in orders)
    answer["_table"], answer["_connections"] = observer.saved_table(), observer.connections()
    changed = bool(orders) or answer["_differ"] or not present.private
    module.exit_json(changed=changed, orders=[" ".join(order) for order in orders], **answer)


def apply_step(module: AnsibleModule) -> None:
    """Start the guard, which makes the change, and wait for its result."""
    options = module.params
    present = DirectorState(module.run_command, options["path"])
    data = wanted(module, present)
    text = from_octets(data)
    was = original_state.read_file_state(
        options["path"]
    )  # read before the temporary file is written, which may create the directory
    staged = configuration.stage(options["path"], data)
    try:
        refused, warnings = validate.refusals(module.run_command, staged, options["path"], text, options["engine"])
    finally:
        os.unlink(staged)
    for warning in warnings:
        module.warn(warning)
    if refused:
        module.fail_json(msg="\n".join(refused), reasons=refused)
    orders = present.orders(options["engine"], options["_digest"], restart=options["restart"], check_mode=False)
    expected = Expected.of(options["_expected"])
    change = director_io.Change(
        options["path"],
        data,
        present.before,
        orders,
        options["engine"],
        present.engine,
        present.program,
        was,
        original_state.Service.of(present.units["keepalived"]),
    )
    times = watch.Times(float(options["watch"]), max(8.0, float(options["confirm_within"] - options["watch"])))
    interfaces = tuple({**dict.fromkeys(expected.interfaces), **dict.fromkeys(options["_expected"]["listen"])})
    director_io.begin(change, expected, interfaces, times)
    said = director_io.follow(times.watch + GUARD_TIMEOUT, (watch.GOOD, watch.BACK))
    told = [" ".join(order) for order in orders]
    answer = director_io.outcome(said)
    if answer.get("failed"):
        module.fail_json(orders=told, **answer)
    module.exit_json(orders=told, **answer)


def forget(module: AnsibleModule) -> None:
    """Delete the saved configurations."""
    there = [*([director_io.STORE] if os.path.isdir(director_io.STORE) else []), *undo.left(), *records_io.left()]
    if there and not module.check_mode:
        records_io.forget()
        director_io.forget()
        undo.disarm()
    diff = {"before": "".join(f"{path}\n" for path in there), "after": ""}
    module.exit_json(changed=bool(there), diff=diff)


STEPS = {"look": look_step, "apply": apply_step}


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            # The same options as in keepalived_config.
            "content": {"type": "str"},
            "config": {"type": "dict"},
            "description": {"type": "raw"},
            "path": {"type": "path", "default": "/etc/keepalived/keepalived.conf"},
            "engine": {"type": "str", "choices": list(commands.ENGINES), "default": "agent"},
            "restart": {"type": "bool", "default": False},
            "watch": {"type": "int", "default": 20},
            "confirm_within": {"type": "int", "default": 28},
            "state": {"type": "str", "choices": ["present", "previous", "absent"], "default": "present"},
            "_step": {"type": "str", "choices": ["look", "apply"]},
            "_expected": {"type": "dict"},
            "_digest": {"type": "str"},
            "_source": {"type": "path"},
        },
        supports_check_mode=True,
    )
    try:
        if module.params["state"] == "absent":
            forget(module)
        else:
            STEPS[module.params["_step"]](module)
    except (OSError, service.ServiceError, commands.UnitError, director_io.ChangeError, undo.UndoError) as error:
        module.fail_json(msg=validate.without_secrets(str(error), module.params["path"]))


if __name__ == "__main__":
    main()
