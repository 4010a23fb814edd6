# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step of the module director_drift_info: finds what a play would change on this director. It changes nothing."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from ..change import history_io, state_io
from ..change.revision import MARKER
from ..change.snapshot_io import DirectorState, own_addresses, run_tool
from ..change.standing import DirectorStanding
from ..director_files import bird_io, file_io, peer_key_io, scripts
from ..engine import commands
from ..engine import install_io as package
from ..engine import systemd_io as service
from ..host import connection_table, connection_table_io, container_io, director, firewall, firewall_choice, linux_io
from ..host.learned_routes_io import keep_learned_routes
from ..host.module import differs
from ..host.real_server import owners
from ..host.settings import ConflictError, Record, RecordError
from ..paths import CONFIG_FILE

if TYPE_CHECKING:
    from .task import Task, Values

OPTIONS: Values = {
    "description": {"type": "raw"},
    "engine": {"type": "str", "choices": list(commands.ENGINES), "default": "agent"},
    "modules": {"type": "list", "elements": "str"},
    "sysctls": {"type": "dict", "default": {}},
    "conn_tab_bits": {"type": "int"},
    "firewall": {"type": "str", "choices": ["auto", *firewall.BACKENDS, "none"], "default": "auto"},
    "service_manager": {"type": "str", "choices": ["systemd", "none", "container"], "default": "systemd"},
    "scripts": {"type": "list", "elements": "dict", "default": []},
    "path": {"type": "path", "default": CONFIG_FILE},
    "earlier": {"type": "dict"},  # the action plugin returns it
    # Set by the action plugin, from the description.
    "needs": {"type": "dict", "default": {}},
    "digest": {"type": "str", "default": ""},
    "version": {"type": "str", "default": ""},
    "revision": {"type": "str", "default": ""},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    # Documented under the alias, because ansible-doc lists names with an underscore first.
    "_contents": {"type": "str", "no_log": True, "aliases": ["private_contents"]},
}

PROGRAMS = ("/usr/sbin/keepalived", "/usr/sbin/ipvsadm")
"""What the engine keepalived needs."""


def differing(task: Task, record: Record, present: DirectorState) -> Iterator[str]:
    """The parts of the director that need a change."""
    options = task.options
    engine, digest = options["engine"], options["digest"]
    if state_io.is_pending():
        yield "change"
    revision, _space, checksum = (package.content(MARKER) or "").strip().partition(" ")
    is_recorded = revision == options["revision"] and file_io.stretch(checksum) == digest
    if options["revision"] and options["service_manager"] == "systemd" and not is_recorded:
        yield "revision"
    if present.differs(digest) or not present.private:
        yield "file"
    if not all(
        scripts.Script.of(one, one["content"].encode("utf-8", "surrogateescape")).settled for one in options["scripts"]
    ):
        yield "scripts"
    needs = options["needs"]
    modules = options["modules"] if options["modules"] is not None else needs["modules"]
    sysctls = {str(k): str(v).strip() for k, v in {**needs["sysctls"], **options["sysctls"]}.items()}
    table = connection_table.choose(options["conn_tab_bits"], modules, connection_table_io.read_facts())
    is_container = options["service_manager"] == container_io.CONTAINER
    kernel = director.kernel(modules, keep_learned_routes(sysctls), table.bits)
    if differs(run_tool, record, {"director": container_io.select_possible(kernel) if is_container else kernel}):
        yield "kernel"
    chosen = firewall_choice.choose(run_tool, needs["firewall"], options["firewall"], is_container=is_container)
    if differs(run_tool, record, {firewall_choice.OWNER: chosen.desired}):
        yield "firewall"
    systemd = options["service_manager"] == "systemd"
    if bird_io.differs(run_tool, needs.get("announce"), systemd=systemd):
        yield "announce"
    small = package.small_files(sys.executable, options["path"], systemd=systemd)
    if engine == "agent" and (package.read_installed_digest() != options["version"] or package.differing(small)):
        yield "agent"
        return
    if engine == "keepalived" and not all(os.path.exists(program) for program in PROGRAMS):
        yield "agent"
        return
    if systemd and present.orders(engine, digest):
        yield "service"


def read_fingerprint() -> str:
    """The fingerprint of the key of the peer link. It is '' if the key must be written, if only for its mode."""
    try:
        return peer_key_io.make_fingerprint(peer_key_io.read_key()) if peer_key_io.is_private() else ""
    except OSError:
        return ""


def is_new(present: DirectorState) -> bool:
    """Whether the director has neither a file, nor an engine, nor a revision."""
    return present.before is None and not (present.engine or history_io.list_paths() or state_io.is_pending())


def read_standing(present: DirectorState | None, own: set[str]) -> DirectorStanding | None:
    """Where the director stands, if it is new or runs its last revision. None: director_info has to find out."""
    if present is None:
        return None
    if not present.units or is_new(present):
        return DirectorStanding("none")
    history = history_io.read_history()
    if history and history_io.is_in_place(history[0], present.engine):
        return replace(state_io.make_standing(history[0], history, own), agent_version=present.agent_version)
    return None


def run(task: Task) -> Values:
    """The result of the module."""
    return examine(task)[0]


def examine(task: Task) -> tuple[Values, DirectorState | None]:
    """The result of the module, and the state of the director if it could be read."""
    task.options["scripts"] = scripts.join_contents(task.options["scripts"], task.options["_contents"])
    try:
        record = linux_io.read_record()
    except (linux_io.HostError, RecordError) as error:
        return {"failed": True, "msg": str(error)}, None
    try:
        systemd = task.options["service_manager"] == "systemd"
        present = DirectorState(run_tool, task.options["path"], systemd=systemd)
        parts = list(differing(task, record, present)) if task.options["digest"] else ["file"]
    except (
        OSError,
        service.ServiceError,
        commands.UnitError,
        linux_io.HostError,
        RecordError,
        ConflictError,
        ValueError,
        KeyError,
    ):
        parts = ["service"]  # the task that changes the service reports the error
        present = None
    fingerprint = read_fingerprint() if task.options["needs"].get("peer_key") else None
    if fingerprint == "":
        parts.append("peer_key")
    own = own_addresses()
    summary = {
        "engine": present.engine if present else None,
        "holds": [address for address in task.options["needs"].get("addresses", ()) if address in own],
        "real_server_of": owners(record),
    }
    standing = read_standing(present, own)
    if present is not None and (damage := history_io.describe_damage()):
        task.warn(damage)
    is_managed = present is not None and present.units and task.options["state"] == "present"
    version = task.options["version"] if is_managed and task.options["engine"] == "agent" else ""
    # The files of an agent that does not run may be damaged.
    lacks_version = bool(version) and (package.read_installed_digest() != version or summary["engine"] != "agent")
    return {
        "changed": False,
        "settled": not parts,
        "differs": parts,
        "director": summary,
        "standing": standing and standing.dump(),
        "is_new": present is not None and is_new(present),  # only for the action plugin
        "version": version,
        "lacks_version": lacks_version,
        "key_fingerprint": fingerprint,
        "revision": task.options["revision"],
        "is_guarded": task.options["service_manager"] == "systemd",
        "leaves": task.options["state"] == "absent",
    }, present
