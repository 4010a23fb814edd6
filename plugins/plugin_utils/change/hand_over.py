# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of a planned move of VIPs, which playbooks/tasks/hand_over.yml carries out; pure.

A director that gets the VIPs may never have had a client, and may have a fault that nobody has noticed. So each
hand-over has the same steps: move the VIPs, send requests, and undo the move if clients fail who were served before.
health/handover.py and health/maintenance.py decide beforehand whether there is a director to move them to.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple, Union

Result = Mapping[str, Any]
"""What a task has registered, or one item of its loop."""

TURN_TIME = 300
"""Seconds for which a move in `upgrade` holds. It must end by itself if the play is interrupted."""
_CONNECTIONS_TIME = 60
"""Seconds of TURN_TIME in which the old master may finish its connections."""
_UNDO_TIME = 30


class Request(NamedTuple):
    """The options of director_standby for a host. None leaves an option out."""

    host: str
    state: str
    routers: Sequence[str] | None = None
    duration: int | None = None
    timeout: int | None = None
    reclaim: Sequence[str] | None = None


class Results(NamedTuple):
    """What the tasks have registered so far. judged: the result of cluster_verdict."""

    moved: Sequence[Result] = ()
    probed: Sequence[Result] = ()
    judged: Result | None = None
    undone: Sequence[Result] = ()


def _list_errors(results: Sequence[Result]) -> list[tuple[str, str]]:
    """Return each host on which director_standby has failed, with the reason. Only a success has `linked`."""
    failed = (result for result in results if "linked" not in result)
    return [(result["item"]["host"], str(result.get("msg") or "it is lost")) for result in failed]


def _warn_of_failed_undo(results: Results) -> list[str]:
    return [
        f"the addresses may still be where clients fail, because {host} did not move them back: {reason}"
        for host, reason in _list_errors(results.undone)
    ]


@dataclass(frozen=True)
class Maintenance:
    """A director stands by until the playbook ends that. known_faults: those of the cluster before."""

    host: str
    examined: Sequence[str]
    known_faults: Sequence[str]
    timeout: int | None = None
    verdict = "maintenance"

    def plan_moves(self) -> list[Request]:
        """Return the requests that move the VIPs."""
        return [Request(self.host, "standby", timeout=self.timeout)]

    def list_examined(self, results: Results) -> list[str]:
        """Return the hosts that send requests. The standby of a director without clients moves nothing."""
        return list(self.examined) if any(moved.get("had_clients") for moved in results.moved) else []

    def find_harm(self, results: Results) -> list[str]:
        """Return the lines that say how clients fail since the move; none if they do not."""
        if not results.judged or "maintenance" not in results.judged:
            return []
        turn = results.judged["maintenance"].get(self.host)
        if turn is None:
            return [f"{self.host} could not be examined"]
        return [] if set(turn["faults"]).issubset(self.known_faults) else list(results.judged["lines"])

    def plan_undo(self, results: Results) -> list[Request]:
        """Return the requests that undo the move."""
        return [Request(self.host, "serving", timeout=self.timeout, reclaim=list(results.moved[0]["mastered"]))]

    def explain_failure(self, results: Results) -> str:
        """Return why the play must stop for this cluster, or ''."""
        if errors := _list_errors(results.moved):
            return f"{self.host} was left alone: {errors[0][1]}"
        if not (harm := self.find_harm(results)):
            return ""
        errors = _list_errors(results.undone)
        outcome = f"Now {errors[0][1]}" if errors else "It has taken them back"
        advice = "Repair the director that took over, and run the playbook again. During the standby:"
        reason = f"{self.host} was not maintained, because clients failed while it stood by"
        return "\n".join([f"{reason}. {outcome}. {advice}", *harm])

    def list_warnings(self, _results: Results) -> list[str]:
        """Return what has gone wrong without stopping the play."""
        return []


@dataclass(frozen=True)
class Departure:
    """A master is about to change its engine. moves: those of health/handover.py, as mappings.

    Only the agent can be told to move a VIP. So a successor with the agent takes over, or else the master stands by.
    """

    moves: Sequence[Mapping[str, Any]]
    directors: Sequence[str]
    witnesses: Mapping[str, object]
    verdict = "change"

    def plan_moves(self) -> list[Request]:
        """Return the requests that move the VIPs."""
        return [
            Request(move["host"], "master", move["instances"], TURN_TIME)
            if move["command"] == "takeover"
            else Request(move["host"], "standby", move["instances"], TURN_TIME, _CONNECTIONS_TIME)
            for move in self.moves
        ]

    def list_examined(self, _results: Results) -> list[str]:
        """Return the hosts that send requests."""
        return list(dict.fromkeys([*self.directors, *self.witnesses]))

    def find_harm(self, results: Results) -> list[str]:
        """Return how clients fail since the move. All directors of a cluster have the same rejection."""
        return list((results.judged or {}).get("rejections", {}).values())[:1]

    def plan_undo(self, _results: Results) -> list[Request]:
        """Return the opposite requests. Ending the first ones waits for an election, with nopreempt for ever.

        The rivals stand by first. They have the successor's new engine, and may have its fault.
        """
        rivals = [rival for move in self.moves for rival in move.get("rivals", ())]
        return [Request(host, "standby", [instance], _UNDO_TIME, 0) for host, instance in rivals] + [
            Request(
                move["host"], "standby" if move["command"] == "takeover" else "master", move["instances"], _UNDO_TIME, 0
            )
            for move in self.moves
        ]

    def explain_failure(self, results: Results) -> str:
        """Return why the director rejects the change, or ''."""
        if not (harm := self.find_harm(results)):
            return ""
        successors = ", ".join(dict.fromkeys(move["successor"] for move in self.moves))
        return f"it keeps its engine, because clients failed at {successors}: {harm[0]}"

    def list_warnings(self, results: Results) -> list[str]:
        """Return what has gone wrong without stopping the play."""
        return [
            f"lvs-agent on {host} did not move the addresses, so an ordinary failover follows: {reason}"
            for host, reason in _list_errors(results.moved)
        ] + _warn_of_failed_undo(results)


@dataclass(frozen=True)
class Return:
    """After a Departure with these moves, the priorities of the file hold again.

    new_engine: the one that the host has confirmed, or ''. It did so as a backup, so the witnesses watch while the VIPs
    return.
    """

    host: str
    moves: Sequence[Mapping[str, Any]]
    witnesses: Mapping[str, object]
    new_engine: str
    verdict = ""

    def plan_moves(self) -> list[Request]:
        """Return the requests that let the VIPs return.

        A master that stood by now runs keepalived, so its standby cannot be ended and stays on disk. If the agent comes
        back soon, it would continue that standby. So a host that has changed to the agent ends its requests too.
        """
        own = [Request(self.host, "elected")] if self.new_engine == "agent" else []
        return [*own, *(Request(move["host"], "elected", move["instances"]) for move in self._list_takeovers())]

    def _list_takeovers(self) -> list[Mapping[str, Any]]:
        return [move for move in self.moves if move["command"] == "takeover"]

    def list_examined(self, _results: Results) -> list[str]:
        """Return the hosts that send requests."""
        return list(self.witnesses) if self.new_engine and self._list_takeovers() else []

    def find_harm(self, results: Results) -> list[str]:
        """Return one line for each service that has failed a witness."""
        return list(
            {name: text for probed in results.probed for name, text in probed.get("failures", {}).items()}.values()
        )

    def plan_undo(self, _results: Results) -> list[Request]:
        """Return the requests that give the VIPs to the successors again, until the director is reverted."""
        return [Request(move["host"], "master", move["instances"], TURN_TIME) for move in self._list_takeovers()]

    def explain_failure(self, results: Results) -> str:
        """Return why the director rejects the change, or ''."""
        return "\n".join(self.find_harm(results))

    def list_warnings(self, results: Results) -> list[str]:
        """Return what has gone wrong without stopping the play."""
        return [
            f"a takeover or standby on {host} may last up to {TURN_TIME} s more: {reason}"
            for host, reason in _list_errors(results.moved)
        ] + _warn_of_failed_undo(results)


HandOver = Union[Maintenance, Departure, Return]
KINDS: Mapping[str, type[HandOver]] = {"maintenance": Maintenance, "departure": Departure, "return": Return}


def decide_steps(hand_over: HandOver, results: Results, *, is_check_mode: bool) -> dict[str, object]:
    """Return the input of each task, and the outcome. A key is final once the tasks before it have results."""
    undo = hand_over.plan_undo(results) if hand_over.find_harm(results) else []
    return {
        "moves": [_dump_request(request) for request in hand_over.plan_moves()],
        "examined": [] if is_check_mode else hand_over.list_examined(results),
        "verdict": hand_over.verdict if results.probed else "",
        "undo": [_dump_request(request) for request in undo],
        "failure": hand_over.explain_failure(results),
        "warnings": hand_over.list_warnings(results),
    }


def _dump_request(request: Request) -> dict[str, object]:
    return {option: value for option, value in request._asdict().items() if value is not None}
