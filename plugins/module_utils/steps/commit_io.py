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
    guard_states,
    history_io,
    install_io,
    messages,
    observer,
    present_io,
    request_io,
    snapshot_io,
    state_io,
    undo,
    watch,
)
from ..change.judge import describe_instance
from ..change.messages import (
    ApplyRequest,
    ApplyResult,
    HandEdit,
    KernelTable,
    Payload,
    Preview,
    PreviewRequest,
    Target,
    WatchPlan,
)
from ..change.snapshot_io import DirectorState, run_tool
from ..change.views import FAULT
from ..director_files import file_io, output, peer_key_io, scripts, validate
from ..drain import records_io, removed_io
from ..engine import commands, layout, service_options
from ..engine import install_io as package
from ..engine.systemd_io import describe_old_agent
from ..host import dr_routes_io, firewall
from ..host.linux_io import has_systemd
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
    "watch": {"type": "int", "default": 20},
    "confirm_within": {"type": "int", "default": 28},
    "state": {
        "type": "str",
        "choices": ["present", "previous", "absent", "settled", "confirmed", "finished"],
        "default": "present",
    },
    "host": {"type": "dict", "options": _HOST_OPTIONS},
    "change": {"type": "dict", "default": {}},
    # Documented under the alias, because ansible-doc lists names with an underscore first.
    messages.REQUEST: {"type": "dict", "aliases": ["private_request"]},
    "_contents": {"type": "str", "no_log": True, "aliases": ["private_contents"]},
}

GUARD_TIMEOUT = 200.0
"""Seconds over its times that the guard may take to end: checks, and calls of systemd, which waits 90 s for a stop."""


def end_pending(task: Task) -> list[str]:
    """End an earlier change that was never confirmed. Returns what got worse if that released a held director."""
    if not state_io.is_pending():
        return []
    if task.check_mode:
        task.warn("an earlier change is still unconfirmed: the next run finishes or reverts it first")
        return []
    release = bool(task.options["change"].get("release"))
    message = state_io.settle(release=release, wanted=task.options["change"].get("wanted") or "")
    if message:
        task.warn(message)
    return list(state_io.read_state().get("reasons", ())) if release else []


def mask(data: bytes | None) -> str:
    """A configuration for the action plugin, with its secrets masked so that it can still be parsed without errors."""
    return output.masked(from_octets(data or b""), output.READS)


def preview_change(task: Task, request: PreviewRequest, director: DirectorState) -> Preview:
    """Find what the change would do to a director without a pending change."""
    options, target = task.options, request.target
    if options["state"] == "previous":
        wanted = request_io.find_previous(options, director)
        target = replace(target, digest=request_io.digest_of(wanted))
    else:
        # The new text is not here yet. A comment stands for it.
        data = f"# {target.digest}\n".encode() if director.differs(target.digest) else director.before or b""
        wanted = request_io.describe(options, target, data, task.warn)
    if wanted.engine == "keepalived":
        texts = {path: records_io.text(path) or "" for path in service_options.FILES}
        if warning := service_options.other_file(texts, options["path"]):
            task.warn(warning)
    preview = summarize(request_io.make_change(options, director, wanted), director, target)
    table = None
    if preview.orders and request.reads_table:
        table = KernelTable(snapshot_io.saved_table(), snapshot_io.read_weights() if wanted.engine == "agent" else ())
    return replace(preview, stored=mask(wanted.data), table=table, connections=snapshot_io.connections())


def summarize(change: director_io.Change, director: DirectorState, target: Target) -> Preview:
    """Make the part of a preview by which the action plugin decides what to send and how to watch."""
    wanted = change.wanted
    files, diffs = install_io.list_differing(wanted.files), request_io.list_diffs(change)
    orders = install_io.plan_commands(wanted, director, files)
    is_recorded = not install_io.list_differing(wanted.own_files) and bool(history_io.read_history())
    is_running = director.engine == "agent"  # if not, its files may be damaged
    differs = bool(orders or files or diffs or change.hold or install_io.plan_settings(wanted)[1])
    summary = Preview(
        changed=differs or not is_recorded,
        revision=wanted.id,
        engine=wanted.engine or "",
        digest=target.digest,
        orders=[" ".join(order) for order in orders],
        before=mask(director.before),
        loaded="" if change.before.data == director.before else mask(change.before.data),
        file_differs=director.differs(target.digest),
        mode_differs=director.before is not None and not director.private,
        diffs=diffs,
        has_engine=bool(director.engine),
        starts_engine=any(order[0] in ("start", "restart") for order in orders),
        wants_archive=bool(target.version) and (target.version != package.read_installed_digest() or not is_running),
        hand_edit=find_hand_edit(change),
    )
    return replace(summary, fingerprint=file_io.checksum(json.dumps(summary.dump(), sort_keys=True).encode()))


def find_hand_edit(change: director_io.Change) -> HandEdit | None:
    """Find the files that differ from the last confirmed revision, and that the change replaces."""
    if not change.history:
        return None
    confirmed, before = change.history[0], change.edit or change.before
    paths = []
    for path, wanted in change.wanted.files.items():
        if path in confirmed.files and before.files[path].content not in (
            None,
            confirmed.files[path].content,
            wanted.content,
        ):
            paths.append(path)
    if not paths:
        return None
    is_kept = before.entry.runs and not change.discard
    return HandEdit(paths, mask(confirmed.data), before.id if is_kept else "", is_loaded=change.edit is None)


def read_change(options: Values, request: ApplyRequest, director: DirectorState) -> director_io.Change:
    """Return the change that the action plugin has sent, or the one to a stored revision."""
    target = request.target
    payload = Payload.load(file_io.consume(request.payload_path)) if request.payload_path else request.payload
    if payload is None:
        wanted = request_io.find_previous(options, director)
    else:
        host = options["host"] and {**options["host"], "scripts": payload.scripts}
        wanted = request_io.describe({**options, "host": host}, target, octets(payload.text), lambda _text: None)
    if request_io.digest_of(wanted) != target.digest:
        raise state_io.ChangeError("the configuration to go back to was changed meanwhile; run it again")
    if request.archive:
        from ..engine import unpack_io  # noqa: PLC0415 - most changes keep the version

        unpack_io.unpack(request.archive, target.version)
    return replace(request_io.make_change(options, director, wanted), token=request.token)


def apply_change(task: Task, request: ApplyRequest) -> ApplyResult:
    """Start the guard, which makes the change, and wait for its result."""
    director = DirectorState(run_tool, task.options["path"])
    change = read_change(task.options, request, director)
    if request.fingerprint:
        present = summarize(change, director, request.target)
        if present.fingerprint != request.fingerprint or state_io.is_pending():
            return ApplyResult(is_outdated=True)
    if task.options["state"] == "previous":
        undo.log_revert("another director rejected it" if change.discard else "a rollback was requested")
    if request.watch is None:
        with state_io.lock_install():
            install_io.install(change.wanted)
        change.save()
        change.log()
    else:
        rejection = run_guard(task, change, request.watch)
        if rejection is not None:
            return ApplyResult(rejection=rejection)
        if not change.before.engine and not change.hold:
            warn_of_faults(task)
    standing = state_io.make_standing(change.wanted, change.next_history, snapshot_io.own_addresses())
    if not change.hold:
        standing = replace(standing, pending=False)  # the action plugin fails if it cannot confirm
    return ApplyResult(change.wanted.id, standing)


def run_guard(task: Task, change: director_io.Change, plan: WatchPlan) -> list[str] | None:
    """Make a change under its guard. Returns the reasons if it was reverted, and None if it is good."""
    expected = plan.expected
    confirm = change.hold.seconds if change.hold else max(8.0, float(task.options["confirm_within"] - plan.seconds))
    interfaces = tuple(dict.fromkeys((*expected.interfaces, *plan.old_interfaces)))
    times = watch.Times(float(plan.seconds), confirm)
    director_io.begin(replace(change, trial_code=plan.trial_code), expected, interfaces, times)
    state = state_io.follow(
        plan.seconds + 6 * expected.advert_int + GUARD_TIMEOUT,
        (guard_states.GOOD, guard_states.BACK),
        or_applied=plan.is_witnessed,
    )
    for warning in state.get("warnings", ()):
        task.warn(warning)
    return list(state.get("reasons", ())) if state["state"] == guard_states.BACK else None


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
    standing = present_io.read_standing(DirectorState(run_tool, path, systemd=has_systemd()), path)
    if not task.check_mode:
        addresses_io.announce_own(standing.holds)
    return {"changed": was_pending, "standing": standing.dump(), "rejection": "; ".join(reasons)}


def forget(task: Task) -> Values:
    """Delete the saved revisions, and the key of the peer link that they need."""
    there = [*history_io.list_paths(), *undo.list_pending_files(), *records_io.list_record_paths()]
    there += peer_key_io.list_paths()
    if there and not task.check_mode:
        records_io.forget()
        dr_routes_io.remove_routes(dr_routes_io.list_servers())
        undo.disarm()
        peer_key_io.remove_key()
        history_io.remove()
    diff = {"before": "".join(f"{path}\n" for path in there), "after": ""}
    return {"changed": bool(there), "diff": diff}


def answer_request(task: Task, request: PreviewRequest | ApplyRequest) -> Values:
    """Return the result of the module for a request of the action plugin."""
    if request.target.version and sys.version_info < layout.OLDEST_PYTHON:
        message = f"lvs-agent needs Python 3.9 or newer: set ansible_python_interpreter, not {sys.executable}"
        return {"failed": True, "msg": message}
    if isinstance(request, ApplyRequest):
        return {messages.RESPONSE: apply_change(task, request).dump()}
    # A playbook has judged the whole cluster, and must be able to revert a rollback to an old agent.
    if not task.options["change"] and (refusal := describe_old_agent()):
        return {"failed": True, "msg": f"Nothing was changed: {refusal}"}
    end_pending(task)
    director = DirectorState(run_tool, task.options["path"])
    return {messages.RESPONSE: preview_change(task, request, director).dump()}


def run(task: Task) -> Values:
    """The result of the module."""
    options = task.options
    if options["host"]:
        options["host"]["scripts"] = scripts.join_contents(options["host"]["scripts"], options["_contents"])
    try:
        if options["state"] == "absent":
            return forget(task)
        if options["state"] == "settled":
            return settle(task)
        if options["state"] == "finished":
            return {"changed": False, **removed_io.wait_for_removed(float(options["change"].get("seconds", 0)))}
        return answer_request(task, messages.load_request(options[messages.REQUEST]))
    except (*install_io.ERRORS, state_io.ChangeError, undo.UndoError) as error:
        return {"failed": True, "msg": validate.without_secrets(str(error), options["path"])}
