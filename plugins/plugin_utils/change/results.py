# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the registered results of a play to a Progress, and its decisions to what the playbooks use; pure."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Standing, load_routers
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.progress import Director, Progress, Step
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import FORCE, RefusalError
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Description

Variables = Mapping[str, Any]
NOBODY = ["ungrouped", "!ungrouped"]
"""A pattern without hosts. Ansible refuses an empty list."""


def read_director(variables: Variables, host: str, cluster: str) -> Director:
    """A director from its variables. Results of an earlier playbook in the same run have another token."""
    state = variables.get("director_inspection") or {}
    if not state.get("standing"):
        return Director(cluster)
    results = {name: variables.get(f"lvs_{name}") or {} for name in ("turn", "settled", "reverted", "final")}
    results = {name: one if one.get("token") == state["token"] else {} for name, one in results.items()}
    turn, settled, reverted, final = (
        Standing.load(one["standing"]) if one.get("standing") else None for one in results.values()
    )
    judged = variables.get("lvs_judged") or {}
    regression = judged.get("rejection", "") if judged.get("token") == state["token"] else ""
    check = variables.get("site_check") or {}
    known = check.get("directors", {}).get(host, {})
    standing = Standing.load(state["standing"])
    probed = (variables.get("health_probed") or {}).get("report", {}).get("director")
    return Director(
        cluster,
        initial=standing,
        needs_change=not state.get("settled"),
        target=load_routers(known["routers"]) if state.get("revision") and known else standing.routers,
        is_master=host in check.get("masters", ()),
        leaves=bool(state.get("leaves")),
        is_behind_routers=known.get("needs", {}).get("announce") is not None,
        has_new_file="file" in state.get("differs", ()),
        is_idle=bool(probed) and not any(probed[name] for name in ("engine", "holds", "table")) and not standing.engine,
        has_finished=bool(results["turn"]) and not results["turn"].get("rejection"),
        rejection=str(results["turn"].get("rejection") or results["settled"].get("rejection") or regression),
        turn=turn,
        settled=settled,
        reverted=reverted,
        final=final,
        is_lost=bool((results["final"] or results["settled"]).get("lost")),
        was_failing=host in (variables.get("health_preflight") or {}).get("failing", ()),
        has_regressed=bool(regression),
    )


class Plan:
    """Answers the questions of the playbooks. Each public method is one."""

    def __init__(self, known: inventory.Inventory) -> None:
        self._known = known
        hosts = known.every_director()
        states = [known.variables(host).get("director_inspection") or {} for host in hosts]
        self._progress = Progress(
            {host: read_director(known.variables(host), host, known.cluster_name(host)) for host in hosts},
            is_rollback=any(one.get("standing") and "settled" not in one for one in states),
            force=any(boolean(known.variables(host).get(FORCE, False)) for host in hosts),  # type: ignore[no-untyped-call]
        )

    def pending(self) -> list[str]:
        """The hosts of the play that ends earlier changes."""
        return self._progress.list_pending() or NOBODY

    def release(self, host: str) -> bool:
        """Whether the pending change of this director is finished rather than reverted."""
        return self._progress.may_release(host)

    def wanted(self, host: str) -> str:
        """The id of the revision that this director keeps if it is pending there, or ''."""
        return str(self._read_state(host).get("revision") or "") if self._progress.may_finish(host) else ""

    def summary(self) -> dict[str, Any]:
        """`refused`, and as `text` the reason or the order of the directors."""
        try:
            steps = self._progress.plan_turns()
        except RefusalError as error:
            return {"refused": True, "text": f"Nothing was changed: {error}"}
        names = [
            host + (f" to revision {step.restore.id}" if step.restore else "") + (" (held)" if step.hold else "")
            for host, step in steps.items()
        ]
        separator = " and " if self._progress.may_change_together() else ", then "
        return {"refused": False, "text": separator.join(names) or "no director needs a change"}

    def turns(self) -> list[str]:
        """The hosts of the play that changes directors."""
        return list(self._progress.plan_turns()) or NOBODY

    def batch(self) -> str:
        """The keyword `serial` of that play."""
        return "100%" if self._progress.may_change_together() else "1"

    def receivers(self) -> list[str]:
        """The hosts that get the agent's new version before the turns, all at the same time."""
        return [host for host in self._progress.plan_turns() if self._read_state(host).get("lacks_version")] or NOBODY

    def _read_state(self, host: str) -> Variables:
        return self._known.variables(host).get("director_inspection") or {}

    def turn(self, host: str) -> dict[str, Any]:
        """The option `change` of director_commit for this director's turn."""
        step, variables = self._progress.plan_turns()[host], self._known.variables(host)
        if step.restore:
            return self._format_step(host, step)
        cluster = self._known.cluster_name(host)
        servers = variables["site_check"]["real_servers"]
        own = {name: [one for one in memberships if one["name"] == cluster] for name, memberships in servers.items()}
        revision = variables["director_inspection"].get("revision", "")
        has_version = bool(
            self._read_state(host).get("lacks_version") and variables.get("lvs_unpacked", {}).get("version")
        )
        details = {"real_servers": own, "has_version": has_version, "preview": self._read_state(host).get("preview")}
        return {**self._format_step(host, step), "revision": revision, **details}

    def unsettled(self) -> list[str]:
        """The hosts of the plays that follow the turns and the reverts."""
        return self._progress.list_unsettled() or NOBODY

    def probe_hosts(self) -> list[str]:
        """The hosts that act as clients. cluster_check and cluster_health_info report an invalid variable."""
        hosts: list[str] = []
        for directors in self._known.clusters().values():
            with contextlib.suppress(ValueError):
                hosts += self._known.list_probe_hosts(directors[0])
        return hosts

    def changed(self) -> list[str]:
        """The directors whose change is judged by its effect on clients."""
        return self._progress.list_changed()

    def judged(self) -> list[str]:
        """The hosts of the play that judges the change."""
        known = self._known
        if not self.changed():
            return NOBODY
        return [*known.every_director(), *known.groups.get(known.real_servers_group, ()), *self.probe_hosts()]

    def is_final(self) -> bool:
        """Whether no later play changes a host, unless the change is rejected."""
        return self.surplus() == NOBODY

    def has_final_reports(self) -> bool:
        """Whether the reports by which the change was judged still hold."""
        for host in self.changed():
            judged = self._known.variables(host).get("lvs_judged") or {}
            if judged.get("token") == self._read_state(host)["token"]:
                return bool(judged.get("is_final"))
        return False

    def reverts(self) -> list[str]:
        """The hosts of the play that returns directors to their previous revision."""
        return list(self._progress.plan_reverts()) or NOBODY

    def revert(self, host: str) -> dict[str, Any]:
        """The option `change` of director_commit for this director's revert."""
        return self._format_step(host, self._progress.plan_reverts()[host])

    def _format_step(self, host: str, step: Step) -> dict[str, Any]:
        return {
            "token": self._read_state(host)["token"],
            "version": self._read_state(host).get("version", ""),
            "hold": step.hold.dump() if step.hold else None,
            "revision": step.restore.id if step.restore else "",
            "discard": step.discard,
        }

    def real_servers(self) -> list[str]:
        """The hosts that get the settings of the new revision in addition to those that they have."""
        known = self._known
        if self._progress.is_rollback:
            stored = self._progress.find_real_servers(final=False) or {}
            return [host for host, settings in stored.items() if settings and known.hosts(host) == [host]] or NOBODY
        local = [
            host
            for host in known.every_director()
            if host in (known.variables(host).get("site_check") or {}).get("local_nodes", ())
            or (known.variables(host).get("director_inspection") or {}).get("director", {}).get("real_server_of")
            or self._is_absent(host)
        ]
        return [*known.groups.get(known.real_servers_group, ()), *local] or NOBODY

    def surplus(self) -> list[str]:
        """The hosts that lose settings. A director that was left out may still send them packets, so then none does."""
        known, progress = self._known, self._progress
        if progress.is_rollback or progress.list_rejections():
            stored = progress.find_real_servers(final=True)
            if stored is None:
                return NOBODY
            hosts = [host for host in known.groups["all"] if known.variables(host).get("real_server_settled")]
            hosts += [host for host in stored if host in known.groups.get(known.real_servers_group, ())]
            return [host for host in dict.fromkeys(hosts) if not self._is_absent(host)] or NOBODY
        is_complete = progress.is_complete()
        return [
            host
            for host in known.groups["all"]
            if (known.variables(host).get("real_server_settled") or {}).get("kept")
            and (is_complete or self._is_absent(host))
        ] or NOBODY

    def settings(self, host: str, phase: str) -> list[Any]:
        """The variable real_server_clusters of a real server, in the phase `add` or `remove`."""
        progress, variables = self._progress, self._known.variables(host)
        if progress.is_rollback:
            return (progress.find_real_servers(final=phase == "remove") or {}).get(host, [])
        described = list(variables["site_check"]["real_servers"].get(host, ()))
        if not progress.list_rejections():
            return described
        # What an earlier play has prepared for a cluster without an engine may serve another tool's directors.
        earlier = set(progress.list_unserved()) - set((variables.get("real_server_settled") or {}).get("joined", ()))
        stored = (progress.find_real_servers(final=True) or {}).get(host, [])
        return [*stored, *(one for one in described if one["name"] in earlier)]

    def _is_absent(self, host: str) -> bool:
        return bool(self._known.variables(host).get("real_server_state") == "absent")

    def rejecters(self) -> list[str]:
        """The hosts of the play that reports a failure."""
        return list(self._progress.list_rejections()) or NOBODY

    def report(self) -> str:
        """Why the change failed, and where each host stands."""
        return self._progress.format_report()

    def advice(self) -> list[str]:
        """The lines to add to the verdict on a cluster that does not serve."""
        directors = self._progress.directors.values()
        has_replaced = any(one.has_finished and one.initial and one.initial.engine for one in directors)
        return ["The change stays in force; lvs.cluster.rollback undoes it."] if has_replaced else []

    def running(self, results: Sequence[Variables]) -> dict[str, Description]:
        """The clusters as the directors run them. results: those of director_info, in a loop over directors.

        A file counts if it is a confirmed revision. An edit by hand may be the fault, so other directors are described
        like one that has such a file, or else as in the inventory.
        """
        files = {one["item"]: one["expected"] for one in results if _runs_confirmed(one)}
        clusters: dict[str, Description] = {}
        for name, hosts in self._known.clusters().items():
            checks = (self._known.variables(host).get("site_check") or {} for host in hosts)
            described: Variables = next(
                (one["expected"][name] for one in checks if name in one.get("expected", ())), {}
            )
            known = {host: files[host] for host in hosts if host in files} or described.get("directors")
            if known:
                sample = next(iter(known.values()))
                clusters[name] = {
                    "directors": {host: inventory.plain(known.get(host, sample)) for host in hosts},
                    "addresses": {host: self._known.addresses(host) for host in hosts},
                    "digests": inventory.plain(described.get("digests", {})),
                }
        return clusters


def _runs_confirmed(result: Variables) -> bool:
    if not result.get("expected"):
        return False
    standing = Standing.load(result["standing"])
    return bool(standing.history) and standing.history[0].id in (standing.revision, standing.stopped)
