# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the module director_commit: preview a change, start its guard, end a pending one."""

from __future__ import annotations

import json
import sys
from dataclasses import replace
from typing import TYPE_CHECKING

from ..change import (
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
from ..change.judge import FAULT, ExpectedState, describe_instance
from ..change.observer import DirectorState
from ..director_files import file_io, output, scripts, validate
from ..drain import records_io
from ..engine import commands, layout, service_options
from ..engine import install_io as package
from ..host import dr_routes_io, firewall
from ..paths import CONFIG_FILE
from ..text import from_octets, octets

if TYPE_CHECKING:
    from .task import Task, Values

_HOST_OPTIONS = {
    "scripts": {"type": "list", "elements": "dict", "default": []},
    "modules": {"type": "list", "elements": "str"},
    "sysctls": {"type": "dict", "default": {}},
    "conn_tab_bits": {"type": "int"},
    "firewall": {"type": "str", "choices": ["auto", *firewall.BACKENDS, "none"], "default": "auto"},
}
OPTIONS: Values = {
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
    "host": {"type": "dict", "options": _HOST_OPTIONS},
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
    "_table": {"type": "bool", "default": True, "aliases": ["private_table"]},
    "_contents": {"type": "str", "no_log": True, "aliases": ["private_contents"]},
}

GUARD_TIMEOUT = 200.0
"""Seconds over its times that the guard may take to end: checks, and calls of systemd, which waits 90 s for a stop."""


def end_pending(task: Task) -> list[str]:
    """End an earlier change that was never confirmed. Returns what got worse if that released a held director."""
    if not state_io.is_pending():
        return []
    if task.check_mode:
        task.warn("a change is there that nobody confirmed: the next run finishes or reverts it first")
        return []
    release = bool(task.options["change"].get("release"))
    message = state_io.settle(release=release, wanted=task.options["change"].get("wanted") or "")
    if message:
        task.warn(message)
    return list(state_io.read_state().get("reasons", ())) if release else []


def mask(data: bytes | None) -> str:
    """A configuration for the action plugin, with its secrets masked so that it can still be parsed without errors."""
    return octets(output.masked(from_octets(data or b""), output.READS)).hex()


def inspect_step(task: Task) -> Values:
    """Return what the change would do, so that the action plugin can show it and decide how to watch it."""
    end_pending(task)
    return preview_change(task, DirectorState(install_io.run_tool, task.options["path"]))


def preview_change(task: Task, director: DirectorState) -> Values:
    """What the change would do to a director without a pending change."""
    options = task.options
    if options["state"] == "previous":
        wanted = request_io.find_previous(options, director)
        digest = request_io.digest_of(wanted)
    else:
        digest = options["_digest"]
        # The new text is not here yet. A comment stands for it.
        data = f"# {digest}\n".encode() if director.differs(digest) else director.before or b""
        wanted = request_io.describe(options, data, task.warn)
    if wanted.engine == "keepalived":
        texts = {path: records_io.text(path) or "" for path in service_options.FILES}
        for other in filter(None, [service_options.other_file(texts, options["path"])]):
            task.warn(other)
    preview = summarize(options, request_io.make_change(options, director, wanted, digest), director, digest)
    shows_table = preview["orders"] and options["_table"]
    return {
        **preview,
        "_fingerprint": fingerprint(preview),
        "_wanted": mask(wanted.data),
        "_table": observer.saved_table() if shows_table else "",
        "_weights": observer.read_weights() if shows_table and wanted.engine == "agent" else [],
        "_connections": observer.connections(),
    }


def summarize(options: Values, change: director_io.Change, director: DirectorState, digest: str) -> Values:
    """The part of a preview by which the action plugin decides what to send and how to watch."""
    wanted = change.wanted
    files, diffs = install_io.list_differing(wanted.files), request_io.list_diffs(change)
    orders = install_io.plan_commands(wanted, director, files, restart=options["restart"])
    is_recorded = not install_io.list_differing(wanted.own_files) and bool(history_io.read_history())
    is_running = director.engine == "agent"  # if not, its files may be damaged
    differs = bool(orders or files or diffs or change.hold or install_io.plan_settings(wanted)[1])
    return {
        "changed": differs or not is_recorded,
        "orders": [" ".join(order) for order in orders],
        "revision": wanted.id,
        "_before": mask(director.before),
        "_wanted_digest": digest,
        "_engine": wanted.engine,
        "_differ": director.differs(digest),
        "_diffs": diffs,
        "_anew": any(order[0] in ("start", "restart") for order in orders),
        "_wants_archive": bool(options["_version"])
        and (options["_version"] != package.read_installed_digest() or not is_running),
    }


def fingerprint(summary: Values) -> str:
    """A digest of a result of `summarize`."""
    return file_io.digest(json.dumps(summary, sort_keys=True).encode())


def read_change(task: Task, director: DirectorState) -> director_io.Change:
    """The change that the action plugin has sent, or the one to a stored revision."""
    options = task.options
    sent = json.loads(file_io.consume(options["_source"])) if options["_source"] else options.get("_sent")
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


def apply_step(task: Task) -> Values:
    """Start the guard, which makes the change, and wait for its result.

    If the request was planned from an earlier preview that no longer holds, the result is only `_is_outdated`.
    """
    options = task.options
    director = DirectorState(install_io.run_tool, options["path"])
    change, planned = read_change(task, director), options["change"].get("fingerprint")
    present = planned and fingerprint(summarize(options, change, director, options["_digest"]))
    if planned and (planned != present or state_io.is_pending()):
        return {"_is_outdated": True}
    answer: Values = {"changed": True, "revision": change.wanted.id}
    if options["state"] == "previous":
        undo.log_revert("another director rejected it" if change.discard else "a rollback was requested")
    if options["_expected"] is None:  # only the id is new
        install_io.install(change.wanted)
        change.save()
    else:
        expected = ExpectedState.of(options["_expected"])
        confirm = change.hold.seconds if change.hold else max(8.0, float(options["confirm_within"] - options["watch"]))
        interfaces = tuple(dict.fromkeys((*expected.interfaces, *options["_expected"]["listen"])))
        change = replace(change, trial_code=options["_expected"].get("trial_code", ""))
        director_io.begin(change, expected, interfaces, watch.Times(float(options["watch"]), confirm))
        state = state_io.follow(options["watch"] + 6 * expected.advert_int + GUARD_TIMEOUT, (watch.GOOD, watch.BACK))
        for warning in state.get("warnings", ()):
            task.warn(warning)
        answer.update(state_io.format_result(state))
        if answer.get("failed"):
            return answer
        if not change.before.engine and not change.hold:
            warn_of_faults(task)
    standing = state_io.make_standing(change.wanted, change.next_history, observer.own_addresses())
    if not change.hold:
        standing = replace(standing, pending=False)  # the action plugin fails if it cannot confirm
    return {"standing": standing.dump(), **answer}


def warn_of_faults(task: Task) -> None:
    """A FAULT at the first start is no reason to revert, but the operator must know of it."""
    view = observer.read_engine(ask_keepalived=True)
    for name in view.instances:
        if view.instances[name] == FAULT:
            state = describe_instance(view, name)
            task.warn(f"vrrp_instance {name} is in {state}: this director takes no address until that ends")


def settle(task: Task) -> Values:
    """End a pending change, announce the addresses, and return where the director stands."""
    was_pending, reasons = state_io.is_pending(), end_pending(task)
    path = task.options["path"]
    standing = present_io.read_standing(DirectorState(install_io.run_tool, path), path)
    if not task.check_mode:
        addresses_io.announce_own(standing.holds)
    return {"changed": was_pending, "standing": standing.dump(), "rejection": "; ".join(reasons)}


def forget(task: Task) -> Values:
    """Delete the saved revisions."""
    there = [*history_io.list_paths(), *undo.list_pending_files(), *records_io.list_record_paths()]
    if there and not task.check_mode:
        records_io.forget()
        dr_routes_io.remove_routes(dr_routes_io.list_servers())
        undo.disarm()
        history_io.remove()
    diff = {"before": "".join(f"{path}\n" for path in there), "after": ""}
    return {"changed": bool(there), "diff": diff}


STEPS = {"look": inspect_step, "apply": apply_step, "absent": forget, "settled": settle}


def run(task: Task) -> Values:
    """The result of the module."""
    options = task.options
    if options["host"]:
        options["host"]["scripts"] = scripts.join_contents(options["host"]["scripts"], options["_contents"])
    if options["_version"] and sys.version_info < layout.OLDEST_PYTHON:
        message = f"lvs-agent needs Python 3.9 or newer: set ansible_python_interpreter, not {sys.executable}"
        return {"failed": True, "msg": message}
    try:
        return STEPS[options["_step"] or options["state"]](task)
    except (*install_io.ERRORS, state_io.ChangeError, undo.UndoError) as error:
        return {"failed": True, "msg": validate.without_secrets(str(error), options["path"])}
