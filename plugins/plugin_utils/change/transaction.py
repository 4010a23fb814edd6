# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how the directors of one cluster get from one revision to another, and back; pure.

Directors change one at a time, those without addresses first, and each confirms by itself. If one rejects the revision,
those that have it return to the one before.

A joint change makes directors deaf to each other while only some have it. One of them, the holder, serves throughout.
The others first get the revision with a hold, which tests all of it but keeps them from taking over. Then the holder
gets it, and then the others are released. If the play ends in between, whoever was held follows the holder.

A hold takes the VIPs of a second master away, and runs notify_fault. So there is none where the directors go on hearing
each other: when one of them joins or leaves, and for some new intervals.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Optional

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import (
    UNLOADED,
    DirectorStanding,
    Entry,
    Hold,
    Router,
    compare_routers,
    digest_routers,
    digest_value,
    is_same_revision,
    replaces_id,
)
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value

Standings = Mapping[str, Optional[DirectorStanding]]
"""The directors of a cluster in the order of the inventory. None: it cannot be reached, or the play leaves it out."""
FORCE = "director_force"
REVISION = "rollback_revision"
_MULTICAST, _VERSION_3 = digest_value([]), digest_value(3)
_SLOWER_ADVERTS = (digest_value(0.2), digest_value(1.0))
"""The short form's two intervals."""


class RefusalError(Exception):
    """The change is not safe, and no director was changed. The message has the reason and the remedy."""


class RepeatedRollbackError(RefusalError):
    """The cluster was rolled back, and the operator has to say where another rollback goes."""


@dataclass(frozen=True)
class Turn:
    """The change of one director."""

    host: str
    hold: Hold | None = None


@dataclass
class _JointChange:
    """The running directors whose adverts change, their new routers, and the keywords that differ."""

    hosts: set[str] = field(default_factory=set)
    routers: list[Router] = field(default_factory=list)
    keywords: set[str] = field(default_factory=set)
    deafens: bool = False
    """Whether a director that has the change and one that lacks it could both become master."""

    def concerns(self, router: Router) -> bool:
        return any(router.matches(changed) for changed in self.routers)


def plan_turns(
    standings: Standings,
    targets: Mapping[str, Sequence[Router]],
    masters: Collection[str],
    *,
    force: bool,
    failing: Collection[str] = (),
    switching: Collection[str] = (),
    reloading: Collection[str] = (),
) -> tuple[Turn, ...]:
    """The turns of the directors that need a change. Raises RefusalError.

    targets: the routers that each of those will have. masters: the directors that are master when all run.
    failing: those whose clients are not served. They come first, unless the change is joint.
    switching: those that get another engine. reloading: those whose engine goes on running.
    """
    reached = {host: standing for host, standing in standings.items() if standing}
    holders = [host for host, standing in reached.items() if standing.holds] or masters
    order = sorted(targets, key=lambda host: host in holders)
    joint = _find_joint_change(reached, targets, switching, reloading)
    if not joint.hosts:
        order.sort(key=lambda host: host not in failing)
        return tuple(Turn(host) for host in order)

    holder = _choose_holder(reached, joint)
    catches_up = bool(holder) and holder not in joint.hosts  # the holder has the new adverts already
    if not force and not catches_up:
        _check_reached(standings, sorted(joint.keywords))
    order_without_holds = [] if joint.deafens else _order_by_membership(reached, targets, order, joint)
    if order_without_holds:
        return tuple(Turn(host) for host in order_without_holds)
    if catches_up or not holder:  # without a holder nobody serves, so nobody has to be held
        return tuple(Turn(host) for host in order)

    turns = []
    for host in order:
        if host == holder:
            continue
        held = [router for router in targets[host] if joint.concerns(router)]
        if not force:
            _check_holder(holder, targets[holder], held)
        hold = Hold(tuple(router.name for router in held), holder, digest_routers(targets[holder]))
        turns.append(Turn(host, hold if held else None))
    return (*turns, Turn(holder))


def _find_joint_change(
    reached: Mapping[str, DirectorStanding],
    targets: Mapping[str, Sequence[Router]],
    switching: Collection[str],
    reloading: Collection[str],
) -> _JointChange:
    """Compare the adverts that each running director sends with those that it will send."""
    joint = _JointChange()
    for host, routers in targets.items():
        if not reached[host].engine:
            continue
        changes = compare_routers(reached[host].routers, routers, changes_engine=host in switching)
        for router in routers:
            if router.name in changes:
                joint.hosts.add(host)
                joint.routers.append(router)
                joint.keywords.update(changes[router.name])
                is_agent = reached[host].engine == "agent" and host not in switching
                for old in filter(router.matches, reached[host].routers):
                    harmless = _list_harmless(old, router, is_agent=is_agent, reloads=host in reloading)
                    joint.deafens |= not harmless.issuperset(changes[router.name])
    return joint


def _list_harmless(old: Router, new: Router, *, is_agent: bool, reloads: bool) -> set[str]:
    """Return the joint keywords that may differ for a while between the directors of this router.

    unicast_peer may, because the old and the new list both name the directors that stay. advert_int may in VRRPv3,
    where a backup adopts its master's interval and keeps it at a reload. A backup that restarts knows only its own
    interval, so the new interval must be the longer one then.
    """
    words = set()
    stays_unicast = _MULTICAST not in (old.values.get("unicast_peer"), new.values.get("unicast_peer"))
    if stays_unicast:
        words.add("unicast_peer")
    is_slower = (old.values.get("advert_int"), new.values.get("advert_int")) == _SLOWER_ADVERTS
    if is_agent and new.values.get("version") == _VERSION_3 and (reloads or is_slower):
        words.add("advert_int")
    return words


def _order_by_membership(
    reached: Mapping[str, DirectorStanding],
    targets: Mapping[str, Sequence[Router]],
    order: Sequence[str],
    joint: _JointChange,
) -> list[str]:
    """Put the directors that leave a changing router first, and those that join one last, so that all get adverts.

    Returns an empty list if no order suits all routers.
    """

    def find_growth(host: str, router: Router) -> int:
        """Return 1 if the host joins the router, -1 if it leaves it, and otherwise 0."""
        running = reached[host].routers if reached[host].engine else ()
        is_member, will_be_member = any(map(router.matches, running)), any(map(router.matches, targets[host]))
        return int(will_be_member) - int(is_member)

    hosts = sorted(order, key=lambda host: sum(find_growth(host, router) for router in joint.routers))
    for router in joint.routers:
        members = [host for host in hosts if any(map(router.matches, (*reached[host].routers, *targets[host])))]
        growth = [find_growth(host, router) for host in members]
        if growth != sorted(growth):
            return []
    return hosts


def _choose_holder(reached: Mapping[str, DirectorStanding], joint: _JointChange) -> str:
    """Return the director with the most addresses of the changing routers, old or new. '' if none has any."""
    addresses: set[str] = set()
    for router in joint.routers:
        addresses.update(router.addresses)
    for standing in reached.values():
        for router in standing.routers:
            if joint.concerns(router):
                addresses.update(router.addresses)
    counts = {host: len(addresses.intersection(standing.holds)) for host, standing in reached.items()}
    # Of two holders, the one that needs no joint change is the one that the others catch up with.
    holder = max(reached, key=lambda host: (counts[host], host not in joint.hosts))
    return holder if counts[holder] else ""


def _check_reached(standings: Standings, words: Sequence[str]) -> None:
    """Raise RefusalError if a director would miss the joint change of these keywords."""
    missing = [host for host, standing in standings.items() if standing is None]
    if missing:
        raise RefusalError(
            f"{', '.join(words)} must change on all directors together, but this play does not reach"
            f" {', '.join(missing)}, which would become a second master. Run it when all directors can be reached, and"
            f" without --limit; or keep {', '.join(missing)} off the network until a later play and set {FORCE}=true"
        )


def _check_holder(holder: str, holder_routers: Sequence[Router], held: Sequence[Router]) -> None:
    """Raise RefusalError if a virtual router is held on the other directors, and the holder does not have it."""
    for router in held:
        if not any(map(router.matches, holder_routers)):
            raise RefusalError(
                f"nobody would serve {router.name} while {holder} gets new adverts, because {holder} does not have"
                f" that instance. Change one instance in each play, or accept the interruption with {FORCE}=true"
            )


def may_release(held: DirectorStanding, standings: Standings) -> bool:
    """Whether the holder has confirmed the adverts for which a director is held."""
    holder = standings.get(held.hold.holder) if held.hold else None
    if not held.hold or not holder or holder.pending:
        return False
    return digest_routers(holder.routers) == held.hold.expects


def find_reverts(before: Standings, now: Standings, changed: Collection[str], rejecter: str) -> dict[str, Entry]:
    """The directors that must return to an earlier revision after a rejection, each with that revision.

    before: at the start of the play. changed: those that have confirmed a change in it. A director that got the
    revision in an interrupted play returns too. If a holder had it already, the rejecter only failed to catch up.
    """
    of_rejecter = before[rejecter]
    serving_revisions = {standing.revision for standing in before.values() if standing and standing.holds}
    reverts = {}
    for host, standing in now.items():
        earlier = before[host]
        if not standing or not earlier or len(standing.history) < 2:
            continue
        confirmed, previous = standing.history[:2]
        if confirmed.id != standing.revision:
            # Its engine has stopped. Left out, it would start with adverts that the others no longer understand.
            if host in changed and not standing.engine and previous.id == earlier.revision:
                reverts[host] = previous
            continue
        if host in changed:
            # The revision alone also differs if the guard's revert has restored a lost file.
            is_ahead = standing.revision != earlier.revision and standing.history != earlier.history
        else:
            is_one_after_rejecter = of_rejecter is not None and previous.id == of_rejecter.revision
            is_ahead = is_one_after_rejecter and standing.revision not in serving_revisions
        if is_ahead:
            reverts[host] = previous
    return reverts


def choose_rollback(standings: Standings, named: str = "", *, with_edits: bool = False) -> str:
    """The id of the revision that a rollback goes to. Raises RefusalError.

    If the directors run different revisions or files that were changed by hand, it is the last one that all have
    confirmed. Otherwise it is the one that was in use before. An engine that does not run is no difference.

    named: the id that the operator asks for.
    with_edits: it may be an edit that has never run.
    """
    histories: dict[str, dict[str, Entry]] = {}
    on_disk = set()
    for host, standing in standings.items():
        if standing and standing.history:
            histories[host] = {entry.id: entry for entry in standing.history if entry.runs}
            on_disk.add(standing.on_disk)
    common = _list_common_ids(list(histories.values()))
    kept = "; ".join(f"{host} has {_describe_ids(history)}" for host, history in histories.items()) or "none has any"
    if named:
        if named not in common:
            raise RefusalError(
                f"{REVISION}: not all directors have {quote_value(named)} ({kept}). Name one that all have"
            )
        return named
    if not with_edits:
        common = [name for name in common if UNLOADED not in name]

    def find_creation_time(name: str) -> float:
        return max(history[name].created for history in histories.values())

    do_directors_agree = all(is_same_revision(left, right) for left in on_disk for right in on_disk)
    if do_directors_agree:
        for revision in on_disk:
            common = [name for name in common if not is_same_revision(name, revision)]
    elif still_in_use := sorted(on_disk.intersection(common)):
        common = sorted(still_in_use, key=find_creation_time)
    if not common:
        raise RefusalError(
            f"the directors have no other confirmed revision in common ({kept}). Restore the earlier configuration and"
            " run lvs.cluster.site"
        )
    _check_not_repeated(histories.values(), common, do_directors_agree=do_directors_agree)
    return common[0]


def _check_not_repeated(
    histories: Collection[Mapping[str, Entry]], choices: Sequence[str], *, do_directors_agree: bool
) -> None:
    """Raise RepeatedRollbackError if the first choice would undo a rollback, or go beyond one that is complete.

    In an incident two people may have the same idea, and neither of them means to go back by two revisions.
    """
    rejected = [entry.id for history in histories for entry in history.values() if entry.is_rejected]
    suspects = [choices[0]]
    if do_directors_agree:
        previous_ids = [list(history)[1] for history in histories if len(history) > 1]
        suspects += previous_ids
    taken_away = next((name for name in suspects if name in rejected), None)
    if taken_away is None:
        return
    older = [name for name in choices if name not in rejected]
    remedies = [f"-e {REVISION}={older[0]} goes further back"] if older else []
    if taken_away in choices:
        remedies.append(f"-e {REVISION}={taken_away} undoes that rollback")
    raise RepeatedRollbackError(
        f"a rollback has taken revision {taken_away} away already, so another one must name its revision\n"
        f"  help: {'; '.join(remedies) or 'restore the configuration that you want, and run lvs.cluster.site'}"
    )


def _list_common_ids(histories: Sequence[Collection[str]]) -> list[str]:
    """Return the ids that are in all histories, the most recently used first."""
    if not histories:
        return []
    return [name for name in histories[0] if all(name in history for history in histories)]


def _describe_ids(ids: Mapping[str, Entry]) -> str:
    """Name each revision once, also if it is stored under its id from before 1.2."""
    names = [name for name in ids if not any(replaces_id(other, name) for other in ids)]
    return ", ".join(f"{name} ({ids[name].asker})" if ids[name].asker else name for name in names)
