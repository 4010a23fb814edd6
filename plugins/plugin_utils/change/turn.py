# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions in the turn of one director: what to show, how to watch, and what to report; pure.

The action director_commit carries them out.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance, guard_states, watch
from ansible_collections.lvs.cluster.plugins.module_utils.change.adverts import list_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.messages import WatchPlan
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import compare_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import ExpectedState
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import diffs, frontends, guard, impact, losses
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import FORCE

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.change.messages import KernelTable, Preview
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

MAX_EDITS = 6
"""The number of edited values that a warning shows."""
MAX_REASONS = 10
"""The number of reasons that a rejection shows."""
_LAST_REASONS = 3
"""A shortened list keeps its end, which has the remedies and the errors of the revert."""


class TurnError(Exception):
    """The turn has failed. `result` is the task's result."""

    def __init__(self, message: str, /, **details: object) -> None:
        super().__init__(message)
        self.result = {**details, "failed": True, "changed": False, "msg": message}


@dataclass(frozen=True)
class Turn:
    """The change of one director, as its preview shows it.

    text: the new file, or None for a revision that the director has stored.
    old: the document that runs, or None if the file is missing or has errors.
    wanted: the new document, or None if the stored revision has none.
    """

    preview: Preview
    path: str
    config_id: str
    text: str | None
    old: model.Document | None
    wanted: model.Document | None

    @classmethod
    def read(cls, preview: Preview, path: str, config_id: str, text: str | None) -> Turn:
        """Parse both files. Raises TurnError."""
        after = preview.stored if text is None else text
        # Both are masked, so that the secrets do not count as a difference.
        old = guard.read_document(preview.loaded or preview.before, path, config_id)
        wanted = guard.read_document(output.masked(after, output.READS), path, config_id)
        wanted = wanted or guard.read_document(after, path, config_id)  # a mask may stand where it is no valid value
        if wanted is None and text is not None:
            raise TurnError(f"{path} is empty: there is nothing to serve")
        return cls(preview, path, config_id, text, old, wanted)

    def check_alone(self, peers: Sequence[str]) -> None:
        """Raise TurnError if this running director would become deaf to its peers. Only a playbook may do that."""
        if not peers or self.preview.starts_engine:
            return
        changes = compare_routers(list_routers(self.old), list_routers(self.wanted))
        words = sorted({word for each in changes.values() for word in each})
        if words:
            raise TurnError(
                f"Nothing was changed: {', '.join(words)} must change together with {', '.join(peers)}, or there would"
                f" be two masters. Run lvs.cluster.site, or set {FORCE}=true if they have the change already"
            )

    def list_losses(self) -> list[losses.Loss]:
        """List the VIPs, and the services with servers in the table, that a role without the playbooks takes away."""
        if self.old is None or self.wanted is None:
            return []
        connections: dict[str, int] = {}
        for destination, (active, _inactive) in self.preview.connections.items():
            service = destination.partition(" -> ")[0].removesuffix(":0")
            connections[service] = connections.get(service, 0) + active
        running, wanted = expectations.derive(self.old), expectations.derive(self.wanted)
        remaining = frontends.list_frontends(wanted)
        untested = frontends.find_untested(running, wanted, probed=())
        present = frontends.list_frontends(running) if self.preview.has_engine else frozenset()
        working = {frontend for frontend in present if frontend.is_vip or frontend.name in connections}
        retired = frontends.list_retired_vips(present, working, remaining)
        lost = []
        for frontend in sorted(working - retired):
            if not frontend.is_among(remaining):
                lost.append(losses.Loss(frontend, connections.get(frontend.name, 0)))
            elif frontend.name in untested:
                lost.append(losses.Loss(frontend, connections[frontend.name], untested=untested[frontend.name]))
        return lost

    def list_diffs(self) -> list[Mapping[str, str]]:
        """List the differences of the file, of its meaning and of the host, and the systemctl commands."""
        preview = self.preview
        shown: list[Mapping[str, str]] = []
        if preview.file_differs:
            after = preview.stored if self.text is None else self.text
            shown.append(output.diff(self.path, preview.before, after, differ=True))
            if self.old and self.wanted:  # all of a first file is new
                shown.append(diffs.compare_documents(self.old, self.wanted))
        if preview.mode_differs:
            shown.append(output.diff_mode(self.path))
        return [*shown, *preview.diffs, {"prepared": "".join(f"systemctl {order}\n" for order in preview.orders)}]

    def needs_table(self, *, shows_diff: bool) -> bool:
        """Return whether the kernel's table is needed: for the diff, or to warn of connections that are cut."""
        if self.wanted is None or not self.preview.orders:
            return False
        return shows_diff or diffs.may_cut_connections(self.wanted, self.preview.connections)

    def compare_table(
        self, table: KernelTable | None, connections: Mapping[str, Sequence[int]]
    ) -> tuple[list[Mapping[str, str]], list[str]]:
        """Return the changes in the kernel's table as a diff, and the warnings of connections that they cut."""
        if table is None or self.wanted is None:
            return [], []
        if table.saved is None:
            text = "the kernel's IPVS table cannot be read in full: no lvs-agent and no ipvsadm there\n"
            return [{"prepared": text}], []
        changes = diffs.list_table_changes(self.old, self.wanted, table.saved, connections, table.weights)
        if not changes:
            return [], []
        cut = diffs.omit_drained(changes, self.wanted) if self.preview.engine == "agent" else changes
        lines = "".join(f"{change}\n" for change in changes)
        return [{"prepared": f"the kernel's IPVS table:\n{lines}"}], diffs.describe_cut_connections(cut)

    def find_drain_time(self) -> float:
        """Return the longest time for which a server that this turn removes may keep its clients. 0: there is none."""
        if self.old is None or self.wanted is None or self.preview.engine != "agent":
            return 0.0
        return diffs.find_drain_time(self.old, self.wanted)

    def plan_watch(self, limit: int, accepted: Sequence[str], *, is_revert: bool) -> tuple[WatchPlan, str]:
        """Return what the guard watches and for how long, and a warning or ''.

        limit: the longest time in seconds.
        accepted: the value of lvs_accept_regressions.
        is_revert: the change undoes one that another director has rejected.
        """
        preview, old, wanted = self.preview, self.old, self.wanted
        if wanted is None:
            return WatchPlan(1, ExpectedState(preview.engine)), ""
        changes_host = bool(preview.diffs) or old == wanted
        seconds, warning = guard.choose_watch_time(
            old, wanted, restarts=preview.starts_engine, limit=limit, changes_host=changes_host
        )
        expected = guard.build_expected_state(wanted, preview.engine)
        if not preview.starts_engine and not changes_host and guard.changes_only_services(old, wanted):
            expected = replace(expected, routers=())
        if old and not preview.starts_engine and not changes_host:
            expected = replace(expected, untouched=impact.find_untouched(old, wanted))
        previous = guard.build_expected_state(old, preview.engine) if old else ExpectedState()
        removed = guard.list_removed_servers(previous, expected)
        expected = replace(expected, removed=removed, accepted=tuple(accepted), was_confirmed=self.text is None)
        if not is_revert:  # a revert has nothing better to return to
            expected = guard.add_replacements(expected, previous, wanted)
        return WatchPlan(math.ceil(seconds), expected, previous.interfaces), warning

    def estimate_settling_time(self, plan: WatchPlan) -> float:
        """Return the seconds for which requests may fail after a good change: for an election, or the first checks."""
        old, wanted = self.old, self.wanted
        election = 4 * plan.expected.advert_int + 3.0
        if old is None or wanted is None:
            return election
        kept = () if self.preview.starts_engine else old.virtual_servers
        if any(guard.may_start_down(server) for server in wanted.virtual_servers if server not in kept):
            return plan.seconds + election
        if self.preview.starts_engine or replace(old, virtual_servers=wanted.virtual_servers) != wanted:
            return election
        return 0.0

    def has_checks_to_try(self) -> bool:
        """Return whether the guard needs the agent's code, to try new or changed checks."""
        if self.text is None:
            return False
        # With its secrets, so that a check counts as new if its password may have changed.
        unmasked = guard.read_document(self.text, self.path, self.config_id)
        return unmasked is not None and guard.has_checks_to_try(
            self.old, unmasked, changes_host=bool(self.preview.diffs)
        )

    def describe_hand_edit(self, host: str) -> str:
        """Return the warning about an edit on the director that the change replaces, or ''."""
        edit = self.preview.hand_edit
        if edit is None:
            return ""
        warning = f"{host}: this play replaces a manual edit of {', '.join(edit.paths)}"
        confirmed = guard.read_document(edit.confirmed, self.path, self.config_id)
        edited = guard.read_document(self.preview.before, self.path, self.config_id)
        values = diffs.list_edited_values(confirmed, edited) if confirmed and edited else []
        if len(values) > MAX_EDITS:
            values = [*values[:MAX_EDITS], f"and {len(values) - MAX_EDITS} more"]
        if values:
            warning += f": {'; '.join(values)}"
        warning += ". To keep an edit, make it in the inventory"
        if edit.kept_as and not edit.is_loaded:
            warning += f". The engine has never loaded it; it is stored as revision {edit.kept_as}"
        elif edit.kept_as and edited:
            warning += f". Afterwards `lvs.cluster.rollback --limit {host}` restores it as revision {edit.kept_as}"
        return printable(warning)


def make_rejection(reasons: Sequence[str]) -> TurnError:
    """Return the error for a change that the director has reverted. The first line of its message has the cause."""
    shown = list(reasons)
    if len(shown) > MAX_REASONS:
        omitted = f"and {len(shown) - MAX_REASONS} more: see `journalctl -t lvs-guard` on this director"
        shown = [*shown[: MAX_REASONS - _LAST_REASONS], omitted, *shown[-_LAST_REASONS:]]
    listed = "\n  - ".join(shown)
    return TurnError(f"The director reverted the change automatically: {listed}", reasons=shown)


def explain_cancellation(reasons: Sequence[str], failures: Mapping[str, str], accepted: Sequence[str]) -> TurnError:
    """Return the error for a change whose requests have failed.

    reasons: those of the guard. If it has reverted the change by itself, that may be why the requests failed.
    """
    own = [reason for reason in reasons if not reason.startswith((watch.CANCELLED, watch.UNCONFIRMED))]
    if len(own) == len(reasons):
        return make_rejection(own)
    return TurnError("\n".join([*failures.values(), *own, acceptance.format_remedy(failures, accepted)]))


def check_confirmation(documents: Iterable[Mapping[str, Any]], token: str, quoted_output: str) -> Mapping[str, Any]:
    """Return the guard's final state. Raises TurnError unless it has confirmed the change.

    documents: the JSON objects in the output of the confirmation, among them the guard's state.
    """
    states = [document for document in documents if "state" in document and "reasons" in document]
    if not states:
        raise TurnError(f"the guard does not respond: {quoted_output}")
    state = states[-1]
    if state["state"] == guard_states.BACK:
        raise make_rejection(state["reasons"])
    if (state["state"], state.get("token")) != (guard_states.CONFIRMED, token):
        raise TurnError("the change was not confirmed: the process that watches it hangs, or another play took over")
    return state
