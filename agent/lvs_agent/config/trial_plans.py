# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes all plans of a document before it is accepted, to find errors early. Pure.

A plan that fails in a child would end that child at every start. So the file is refused instead, with the line at
fault, and the running configuration stays.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..plan import process as plan_process
from ..plan.parent import VRRP_PARTS
from ..system import md5

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan import checks as plan_checks

Fails = Callable[[str], bool]
"""Returns whether a text has errors or its plans fail."""
_MAX_LINEAR_PARTS = 30


def plans(
    document: model.Document,
    script_user: model.UserGroup | None = None,
    before: plan_checks.Plan | None = None,
) -> plan_checks.Plan | None:
    """Make all plans of a valid document; exceptions are passed on.

    Returns the checker's plan if there are virtual servers, so that the forked child need not make it again.
    script_user, before: as for plan_checks.plan. Modules that the document does not need are not imported, to keep
    `lvs-agent check` fast.
    """
    glob = effective.global_defs(document)
    plan_process.umask(glob)
    if any(getattr(document, word) for word in VRRP_PARTS):
        from ..plan import vrrp as plan_vrrp  # noqa: PLC0415 - as above
        from ..vrrp_process.rehearsal import rehearse  # noqa: PLC0415 - as above

        rehearse(plan_vrrp.plan(document))
        if glob.segment_watch is not None:
            from ..plan import segment as plan_segment  # noqa: PLC0415 - as above

            plan_segment.group_routers(document)
            plan_segment.list_server_addresses(document)
    if document.vrrp_track_checks:
        from ..plan import track_checks  # noqa: PLC0415 - as above

        track_checks.plan(document)
    if document.bfd_instances:
        from ..plan import bfd as plan_bfd  # noqa: PLC0415 - as above

        plan_bfd.bfd_sessions(document, {each.name for each in document.bfd_instances})
    if not document.virtual_servers:
        return None
    from ..plan import checks as plan_checks  # noqa: PLC0415 - as above

    if glob.smtp_server is not None:
        from ..plan import mail as plan_mail  # noqa: PLC0415 - as above

        plan_mail.plan_mail(document)
    planned = plan_checks.plan(document, script_user, before)
    if not md5.is_available():
        _refuse_md5(planned)
    return planned


def _refuse_md5(planned: plan_checks.Plan) -> None:
    """Raise md5.Unavailable for the first check that needs MD5."""
    for _schedule, check in planned.checks.values():
        if check.name == "RADIUS_CHECK":
            md5.require(check.name)
        if any(url.digest for url in getattr(check, "urls", ())):
            md5.require("digest")


def ignored(document: model.Document) -> list[str]:
    """Warnings for settings that are invalid and ignored, as in keepalived."""
    glob = effective.global_defs(document)
    findings = []
    if glob.umask is not None and plan_process.umask(glob) is None:
        findings.append(f"umask {' '.join(glob.umask)} is not a valid mask, so it is ignored")
    lines = [line for block in document.vrrp_instances for line in block.virtual_ipaddress]
    lines += [line for block in document.vrrp_instances for line in block.virtual_ipaddress_excluded]
    peers = [line for line in (*lines, *document.static_ipaddress) if line.peer]
    if peers:
        from ..plan import address as plan_address  # noqa: PLC0415 - as above

        ignored = [line for line in peers if plan_address.peer(line)[0] is None]
        findings += [
            f"{line.address}: peer {line.peer} is not an address of the same family, so it is ignored"
            for line in ignored
        ]
    return findings


def line_at_fault(text: str, fails: Fails) -> int:
    """The line, counted from 1, without which the plans of a text do not fail; 1 if there is no single one.

    It tests the top-level blocks first, then the lines inside the block at fault.
    """
    lines = text.split("\n")
    first, last, culprit = 0, len(lines), 1
    while True:
        part = _at_fault(lines, _parts(lines, first, last), fails, is_certain=culprit > 1)
        if part is None:
            return culprit
        culprit = part.start + 1
        if len(part) < 2:
            return culprit
        first, last = part.start + 1, part.stop - 1


def _at_fault(lines: list[str], parts: list[range], fails: Fails, *, is_certain: bool) -> range | None:
    """The part without which nothing fails. is_certain: the fault is certainly in one of the parts."""

    def without(omitted: list[range]) -> str:
        omitted_lines = {number for part in omitted for number in part}
        return "\n".join("" if number in omitted_lines else line for number, line in enumerate(lines))

    while len(parts) > _MAX_LINEAR_PARTS:  # bisect, because parsing may take seconds
        half = parts[: len(parts) // 2]
        parts = parts[len(parts) // 2 :] if fails(without(half)) else half
    if is_certain and len(parts) == 1:
        return parts[0]
    return next((part for part in parts if not fails(without([part]))), None)


def _parts(lines: list[str], first: int, last: int) -> list[range]:
    """The single lines and whole blocks between two lines, without empty ones."""
    parts: list[range] = []
    depth, start = 0, first
    for number in range(first, last):
        line = lines[number].partition("#")[0].partition("!")[0]
        if depth == 0:
            start = number
        depth = max(0, depth + line.count("{") - line.count("}"))
        if depth == 0 and line.strip():
            parts.append(range(start, number + 1))
    return parts
