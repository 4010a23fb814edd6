# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a Change of the options of director_commit, and shows what it would do."""

from __future__ import annotations

import sys
import time
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable

from .. import signature
from ..director_files import file_io, output, scripts
from ..engine import install_io as package
from ..engine import layout
from ..host import connection_table, connection_table_io, firewall_choice, linux_io, settings, sysctl_order
from ..host import diff as host_diff
from ..host import director as kernel
from ..host.learned_routes_io import keep_learned_routes
from . import adverts, install_io, present_io
from .director_io import Change
from .revision import HISTORY_LENGTH, MARKER, Revision, format_marker, make_unique
from .snapshot_io import run_tool
from .standing import UNLOADED, Hold, is_same_revision
from .state_io import ChangeError

if TYPE_CHECKING:
    from ..director_files.original_state import File
    from .messages import Target
    from .snapshot_io import DirectorState

Options = Mapping[str, Any]


def describe(options: Options, target: Target, data: bytes, warn: Callable[[str], None]) -> Revision:
    """The revision with the file `data` that the options ask for, without an id. Raises ChangeError."""
    path = options["path"]
    revision = Revision("", path, options["engine"], {path: install_io.make_file(data)}, created=time.time())
    host = options["host"]
    if host is None:
        return revision
    files = dict(revision.files)
    for script in host["scripts"]:
        name = script.get("dest") or script.get("src")
        if not str(script.get("dest")).startswith("/") or script.get("content") is None:
            raise ChangeError(f"scripts: {name}: needs a src or content, and an absolute dest")
        try:
            files[name] = scripts.Script.of(script, script["content"].encode("utf-8", "surrogateescape")).file
        except (KeyError, ValueError) as error:
            raise ChangeError(f"scripts: {name}: {error}") from error
    own: dict[str, File] = {}
    if options["engine"] == "agent":
        for warning in package.alias_warnings():
            warn(warning)
        for name, text in package.small_files(sys.executable, path, systemd=True).items():
            own[name] = install_io.make_file(text.encode(), 0o755 if name in layout.PROGRAMS else 0o644)
    wants = _describe_settings(host, target.needs, warn)
    return replace(revision, files=files, own_files=own, wants=wants, program=target.version)


def _describe_settings(host: Options, needs: Options, warn: Callable[[str], None]) -> dict[str, settings.Desired]:
    modules = needs["modules"] if host["modules"] is None else host["modules"]
    sysctls = {str(key): str(value).strip() for key, value in {**needs["sysctls"], **host["sysctls"]}.items()}
    mistake = kernel.mistake(modules, sysctls)
    if mistake:
        raise ChangeError(mistake)
    try:
        table = connection_table.choose(host["conn_tab_bits"], modules, connection_table_io.read_facts())
        chosen = firewall_choice.choose(run_tool, needs["firewall"], host["firewall"])
    except ValueError as error:
        raise ChangeError(str(error)) from error
    for interface in chosen.unknown:
        warn(
            f"{interface}: no other director has a known address on this network,"
            " so the firewall does not restrict the senders there"
        )
    want = kernel.kernel(modules, keep_learned_routes(sysctls), table.bits)
    for warning in (*table.warnings, *chosen.warnings, *sysctl_order.warnings(want, linux_io.sysctl_files())):
        warn(warning)
    return {"director": want, firewall_choice.OWNER: chosen.desired or {}}


def find_previous(options: Options, director: DirectorState) -> Revision:
    """The stored revision with the id in `change`, or else the last one that is not in place. Raises ChangeError."""
    history, name = present_io.read_history(options["path"]), options["change"].get("revision")
    standing = present_io.read_standing(director, options["path"])
    present = standing.on_disk
    if name:
        for revision in history:
            if revision.id == name:
                return revision
        raise ChangeError(f"revision {name} is not stored on this director")
    for revision in history:
        if revision.entry.runs and UNLOADED not in revision.id and not is_same_revision(revision.id, present):
            return revision
    raise ChangeError("this director has no earlier confirmed configuration to return to")


def make_change(options: Options, director: DirectorState, wanted: Revision) -> Change:
    """The change from what the director runs to `wanted`."""
    history, request = present_io.read_history(wanted.path), options["change"]
    before, edit = present_io.capture(director, history, wanted)
    if not wanted.id:
        document = present_io.parse(wanted.path, wanted.data)
        is_same = not install_io.list_differing(wanted.files) and wanted.engine == before.engine and edit is None
        unnamed = make_unique(adverts.name_by_content(document, wanted.engine), (before, *history))
        inherited = before.real_servers if wanted.data == before.data else None
        wanted = replace(
            wanted,
            id=request.get("revision") or (before.id if is_same else unnamed),
            routers=adverts.list_routers(document),
            real_servers=request.get("real_servers", inherited),
            program=wanted.program or package.read_installed_digest() or "",
        )
    if wanted.entry.runs and wanted.keepalived is None:
        marker = install_io.make_file(format_marker(wanted.id, file_io.checksum(wanted.data or b"")).encode(), 0o644)
        wanted = replace(wanted, own_files={**wanted.own_files, MARKER: marker})
    if "signature" in request and not request.get("discard"):  # a revert only returns to somebody else's revision
        wanted = replace(wanted, signature=signature.load(request["signature"]))
    hold, discard = Hold.load(request.get("hold")), bool(request.get("discard"))
    if edit and edit.data == wanted.data:
        edit = None
    if request.get("rejects"):
        before, edit = replace(before, is_rejected=True), edit and replace(edit, is_rejected=True)
    if edit:
        history = (history[0], edit, *history[1:])[:HISTORY_LENGTH]
    return Change(before, wanted, history, hold=hold, discard=discard, edit=edit)


def list_diffs(change: Change) -> list[dict[str, str]]:
    """The differences of everything but the configuration file and the engine."""
    before, wanted = change.before, change.wanted
    diffs = [
        output.diff_file(path, before.files[path], wanted.files[path])
        for path in install_io.list_differing(wanted.files)
        if path != wanted.path
    ]
    diffs += host_diff.list_diffs(install_io.plan_settings(wanted)[0])
    if wanted.program and wanted.program != before.program:
        diffs.append({"prepared": f"lvs-agent {before.program or 'not installed'} -> {wanted.program}\n"})
    own = [path for path in install_io.list_differing(wanted.own_files) if path != MARKER]
    diffs += host_diff.name_generated("written", (path for path in own if wanted.own_files[path].content is not None))
    diffs += host_diff.name_generated("removed", (path for path in own if wanted.own_files[path].content is None))
    return diffs


def digest_of(revision: Revision) -> str:
    """The digest of the revision's configuration file."""
    return file_io.digest(revision.data or b"")
