# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on each virtual address: who holds it, and who could take it over; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_within
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import look_up
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.segment import frames
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import (
    DIRECTOR,
    ROUTER,
    SERVER,
    STRANGER,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Router
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Owner, Survey

_ADD_OR_STOP = "add that host to the directors, or stop its engine"
_SPLIT_BRAIN = ("two-masters", *look_up("two-masters").covered_by)


class Holding(NamedTuple):
    """holders: the examined directors that have the address. text: its line of the verdict, without the address."""

    holders: list[str]
    text: str
    problems: list[Finding]


def judge_address(survey: Survey, address: str, routers: Mapping[str, Router], *, after_change: bool) -> Holding:
    """The verdict on one address. routers: its virtual router on each director."""
    router = next(iter(routers.values()))
    examined = [host for host in survey.directors if host in routers]
    owners = [] if address.startswith("fe80:") else survey.list_owners(address, router)
    holders = [host for host in examined if address in survey.directors[host]["holds"]]
    if after_change and not router["shared"]:
        holders = _follow_move(survey, address, holders, owners, {host: routers[host] for host in examined})
    states = {host: _describe_state(survey, host, routers[host]) for host in examined if host not in holders}
    backups = [host for host, state in states.items() if not state]
    # Without a holder, a stranger that responds may be the master under a MAC address that we do not know.
    may_be_master = not holders and bool(backups or survey.missing)
    problems = list(_check_owners(address, owners, is_conflict=not may_be_master))
    others = [owner for owner in owners if owner.kind != SERVER and owner.name not in examined]
    if holders:
        holding = _judge_holders(survey, address, routers, holders, others)
    elif (others and not problems) or _is_unobserved(survey, address, examined):
        holding = _judge_unexamined_master(survey, address, router, others)
    else:
        return Holding([], "no director has it", [_explain_vacancy(address, router, states), *problems])
    problems += holding.problems
    problems += _check_backups(states, routers)
    return Holding(holders, holding.text + _describe_backups(survey, backups, routers), problems)


def _judge_holders(
    survey: Survey, address: str, routers: Mapping[str, Router], holders: list[str], others: list[Owner]
) -> Holding:
    """Judge a VIP that examined directors have. others: the other hosts that respond for it."""
    masters = holders + [owner.name for owner in others if owner.kind == DIRECTOR and owner.name in survey.missing]
    problems = list(_check_split_brain(survey, address, next(iter(routers.values())), masters, others))
    for host in holders:
        problems += _check_trackers(survey, host, routers[host], address)
    return Holding(holders, f"master: {' and '.join(masters)}", problems)


def _judge_unexamined_master(survey: Survey, address: str, router: Router, others: list[Owner]) -> Holding:
    names = " and ".join(owner.name for owner in others) or " or ".join(survey.missing)
    problems = list(_check_unknown_master(survey, address, router, others))
    return Holding([], f"master: {names}, which was not examined", problems)


def _follow_move(
    survey: Survey, address: str, holders: list[str], owners: list[Owner], routers: Mapping[str, Router]
) -> list[str]:
    """Return the masters of a VIP that may have moved between the reports. routers: of the examined directors."""
    if holders:
        for host in holders:
            if _is_sole_holder(survey, host, address, holders):
                return [host]
        return holders
    responding = [owner.name for owner in owners if owner.kind == DIRECTOR and owner.name in routers]
    if any(owner.kind == ROUTER for owner in owners):  # a virtual MAC address does not name its host
        for host, router in routers.items():
            instance = survey.directors[host]["instances"].get(router["name"])
            if instance and instance["state"] == "MASTER":
                responding.append(host)
    return responding[:1]


def _is_unobserved(survey: Survey, address: str, examined: list[str]) -> bool:
    """Return whether a director that was not examined could have the VIP without the others noticing."""
    was_asked = any(address in survey.directors[host]["neighbours"]["answers"] for host in examined)
    return bool(survey.missing) and not was_asked


def _check_split_brain(
    survey: Survey, address: str, router: Router, masters: list[str], others: list[Owner]
) -> Iterator[Finding]:
    """Report a second master, in the inventory or outside it."""
    if len(masters) > 1 and not router["shared"]:
        cause = f"{' and '.join(masters)} each hold {address}: they do not receive each other's adverts"
        if reported := _list_reported_causes(survey, router):
            cause = f"{' and '.join(masters)} each hold {address}; {reported[0]}"
        remedy = f"ansible-playbook -i INVENTORY lvs.cluster.segment -e segment_address={address}"
        yield make_finding("two-masters", router["name"], cause, remedy)
    known = {link["mac"] for host in survey.directors for link in survey.reports[host]["links"].values()}
    for owner in others:
        if owner.kind == ROUTER and owner.name not in known and not _is_virtual(owner):
            cause = (
                f"{owner.name}, which is not among the examined directors, is master of {address} beside {masters[0]}"
            )
            yield Finding(ERROR, "unknown-holder", cause, _ADD_OR_STOP)


def _list_reported_causes(survey: Survey, router: Router) -> list[str]:
    """An agent knows whether the adverts are lost, or why it discards them."""
    causes = []
    for host, report in survey.directors.items():
        for finding in survey.list_findings(report["findings"]):
            if finding.code in _SPLIT_BRAIN and finding.subject == router["name"]:
                causes.append(f"{host} reports: {finding.cause}")
    return causes


def _check_unknown_master(survey: Survey, address: str, router: Router, others: list[Owner]) -> Iterator[Finding]:
    """Report a master that cannot be one of the directors that were not examined."""
    for owner in others:
        if not any(_may_be(survey, owner, host, router) for host in survey.missing):
            cause = f"no director of the inventory holds {address}, but {owner.name} answers for it"
            yield Finding(ERROR, "unknown-holder", cause, _ADD_OR_STOP)


def _may_be(survey: Survey, owner: Owner, director: str, router: Router) -> bool:
    """Return whether the host that responds for a VIP can be this director, which was not examined."""
    if owner.kind == DIRECTOR or owner.name in survey.reports:
        return owner.name == director
    if _is_virtual(owner) or router["own_device"]:
        return True
    # With an address on the VIP's segment, the director would have been recognised by its MAC address.
    for interface in {vip["interface"] for vip in router["addresses"]}:
        links = [survey.reports[host]["links"].get(interface) for host in survey.directors]
        networks = [network for link in links if link for network in link["addresses"]]
        try:
            if not any(is_within(address, networks) for address in survey.addresses[director]):
                return True
        except ValueError:  # lvs_address is not an address
            return True
    return False


def _is_virtual(owner: Owner) -> bool:
    return owner.name[:14] in frames.VIRTUAL_MAC or owner.name.startswith(frames.SHARED_MAC)


def _explain_vacancy(address: str, router: Router, states: Mapping[str, str]) -> Finding:
    """Say why no director is master of a VIP. states: the results of `_describe_state`."""
    reasons = "; ".join(f"{host} {state or 'is backup'}" for host, state in states.items())
    remedy = "`lvs-agent status` or the engine's journal on these directors has the details"
    return Finding(ERROR, "no-holder", f"no director holds {address}: {reasons}", remedy, router["name"])


def _check_backups(states: Mapping[str, str], routers: Mapping[str, Router]) -> Iterator[Finding]:
    """Warn of each director that could not take over. states: the results of `_describe_state`."""
    for host, state in states.items():
        if state:
            cause = f"cannot take over {routers[host]['name']}: it {state}"
            yield make_finding("no-backup", routers[host]["name"], cause, host=host)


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


def _describe_backups(survey: Survey, backups: list[str], routers: Mapping[str, Router]) -> str:
    names = []
    for host in backups:
        failed = survey.directors[host]["instances"][routers[host]["name"]]["failed"]
        names.append(f"{host} (its {' and '.join(failed)} fails)" if failed else host)
    return f"; backup: {', '.join(names)}" if names else ""


def _check_owners(address: str, owners: list[Owner], *, is_conflict: bool) -> Iterator[Finding]:
    for owner in owners:
        if owner.kind == SERVER:
            cause = f"this real server answers ARP for {address}, so clients bypass the director"
            yield make_finding("answers-for-vip", "", cause, host=owner.name)
        elif owner.kind == STRANGER and is_conflict:
            cause = f"{owner.name}, which is not a director, answers for {address}"
            yield Finding(ERROR, "address-in-use", cause, "remove the address from that host")


def _check_trackers(survey: Survey, host: str, router: Router, address: str) -> Iterator[Finding]:
    """Without a virtual service, the trackers are all that shows whether the holder serves."""
    report = survey.directors[host]
    if not report["engine"]:
        cause = f"it has {address} but runs no engine, so no other director will take over cleanly"
        yield Finding(WARNING, "no-engine", cause, "start lvs-agent or keepalived there").on(host)
    failed = report["instances"][router["name"]]["failed"] if router["name"] in report["instances"] else []
    if failed:
        is_last_resort = report["instances"][router["name"]]["priority"] == 1
        is_dark = (is_last_resort or len(failed) == len(router["trackers"])) and not survey.expected[host]["services"]
        cause = f"it holds {router['name']} although its tracked {' and '.join(failed)} fails"
        finding = make_finding("tracker-down", router["name"], cause, host=host)
        for seen in survey.list_findings(report["findings"]):  # the agent knows what the check has seen
            if seen.subject == finding.subject and finding.code in look_up(seen.code).covered_by:
                finding = finding._replace(cause=f"it holds {finding.subject}, but {seen.omit_subject().cause}")
                finding = finding._replace(remedy=seen.remedy)
        yield finding if is_dark else finding._replace(level=WARNING)
