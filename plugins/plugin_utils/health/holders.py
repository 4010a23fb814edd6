# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on each virtual address: who holds it, and who could take it over; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import DIRECTOR, SERVER, STRANGER, Problem

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Router
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Owner, Survey


class Holding(NamedTuple):
    """holders: the examined directors that have the address. text: its line of the verdict, without the address."""

    holders: list[str]
    text: str
    problems: list[Problem]


def judge_address(survey: Survey, address: str, routers: Mapping[str, Router], *, after_change: bool) -> Holding:
    """The verdict on one address. routers: its virtual router on each director."""
    router = next(iter(routers.values()))
    examined = [host for host in survey.directors if host in routers]
    owners = [] if address.startswith("fe80:") else survey.list_owners(address, router)
    holders = [host for host in examined if address in survey.directors[host]["holds"]]
    if after_change and not router["shared"]:  # the address may have moved between the reports of two hosts
        holders = [host for host in holders if _is_sole_holder(survey, host, address, holders)][:1] or holders
        holders = holders or [one.name for one in owners if one.kind == DIRECTOR and one.name in examined][:1]
    states = {host: _describe_state(survey, host, routers[host]) for host in examined if host not in holders}
    backups = [host for host, state in states.items() if not state]
    problems = list(_check_owners(address, owners, is_conflict=bool(holders) or not (backups or survey.missing)))
    absent = [one.name for one in owners if one.kind == DIRECTOR and one.name in survey.missing]
    others = [one.name for one in owners if one.kind != SERVER and one.name not in examined]
    was_asked = any(address in survey.directors[host]["neighbours"]["answers"] for host in examined)
    if holders:
        text = f"held by {' and '.join(holders + absent)}"
        if len(holders + absent) > 1 and not router["shared"]:
            cause = f"{' and '.join(holders + absent)} each hold {address}: they do not receive each other's adverts"
            remedy = f"ansible-playbook -i INVENTORY lvs.cluster.segment -e segment_address={address}"
            problems.append(Problem("", Finding(ERROR, "two-holders", cause, remedy)))
    elif (others and not problems) or (survey.missing and not was_asked):
        text = f"held by {' and '.join(others) or ' or '.join(survey.missing)}, which was not examined"
        if not survey.missing:
            cause = f"no director of the inventory holds {address}, but {others[0]} answers for it"
            problems.append(Problem("", Finding(WARNING, "unknown-holder", cause, "add that host to the directors")))
    else:
        reasons = "; ".join(f"{host} {state or 'is backup'}" for host, state in states.items())
        remedy = "`lvs-agent status` or the engine's journal on these directors has the details"
        finding = Finding(ERROR, "no-holder", f"no director holds {address}: {reasons}", remedy)
        return Holding([], "held by nobody", [Problem("", finding), *problems])
    for host in holders:
        problems += _check_trackers(survey, host, routers[host], address)
    for host, state in states.items():
        remedy = "`lvs-agent status` or the engine's journal there has the details"
        cause = f"cannot take over {routers[host]['name']}: it {state}"
        problems += [Problem(host, Finding(WARNING, "no-backup", cause, remedy))] if state else []
    standby = [_describe_backup(survey, host, routers[host]) for host in backups]
    return Holding(holders, text + (f"; backup: {', '.join(standby)}" if standby else ""), problems)


def _is_sole_holder(survey: Survey, host: str, address: str, holders: list[str]) -> bool:
    """Whether this holder reached the others, and none of them answered for the address."""
    answers = survey.directors[host]["neighbours"]["answers"]
    reached = all(any(answers.get(own) for own in survey.addresses[other]) for other in holders if other != host)
    return reached and not answers.get(address)


def _describe_state(survey: Survey, host: str, router: Router) -> str:
    """Why a director cannot take the address, or ''."""
    report = survey.directors[host]
    instance = report["instances"].get(router["name"])
    if not report["engine"]:
        return "runs no engine"
    if instance is None:
        return f"does not run {router['name']}"
    return f"is in FAULT ({', '.join(instance['faults']) or 'see its log'})" if instance["state"] == "FAULT" else ""


def _describe_backup(survey: Survey, host: str, router: Router) -> str:
    failed = survey.directors[host]["instances"][router["name"]]["failed"]
    return f"{host} (its {' and '.join(failed)} fails)" if failed else host


def _check_owners(address: str, owners: list[Owner], *, is_conflict: bool) -> Iterator[Problem]:
    for owner in owners:
        if owner.kind == SERVER:
            cause = f"this real server answers ARP for {address}, so clients bypass the director"
            remedy = "run lvs.cluster.site, which sets arp_ignore and arp_announce"
            yield Problem(owner.name, Finding(ERROR, "answers-for-vip", cause, remedy))
        elif owner.kind == STRANGER and is_conflict:
            cause = f"{owner.name}, which is no director, answers for {address}"
            yield Problem("", Finding(ERROR, "address-in-use", cause, "remove the address from that host"))


def _check_trackers(survey: Survey, host: str, router: Router, address: str) -> Iterator[Problem]:
    """Without a virtual service, the trackers are all that shows whether the holder serves."""
    report = survey.directors[host]
    if not report["engine"]:
        cause = f"it has {address} but runs no engine, so no other director will take over in order"
        yield Problem(host, Finding(WARNING, "no-engine", cause, "start lvs-agent or keepalived there"))
    failed = report["instances"][router["name"]]["failed"] if router["name"] in report["instances"] else []
    if failed:
        is_dark = len(failed) == len(router["trackers"]) and not survey.expected[host]["services"]
        cause = f"it holds {router['name']} although its tracked {' and '.join(failed)} fails"
        finding = Finding(ERROR if is_dark else WARNING, "tracker-down", cause, "start or repair what is tracked")
        yield Problem(host, finding)
