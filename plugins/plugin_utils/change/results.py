# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the records of a change from the variables that its plays have set; pure.

Long because it is the one place that knows these variables.

| variable | set by | has |
|---|---|---|
| lvs_change | the first play | the kind of change, the named clusters, and the time that tells it from an earlier one |
| lvs_changes_directors, lvs_changes_servers | `rollback` | whether the tags allow that; otherwise lvs_checked says so |
| lvs_checked | the check | the cluster configurations |
| lvs_health_first, lvs_health_preflight | the preflight | the host's report, and the decision on all reports |
| lvs_health_again, lvs_health_renewed | the stage `renew` | the same, for some clusters |
| lvs_health_probed | the stages `judge` and `examine` | a later report |
| lvs_inspection | the inspection | where a director stands |
| those in TURN_RESULTS | a turn | its outcome, unless lvs_outcomes has one |
| lvs_outcomes | the other stages, and a turn that has failed | their outcomes |
| lvs_health_compared | the stage `judge` | the regressions |
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding, load_routers
from ansible_collections.lvs.cluster.plugins.module_utils.network import normalise_address
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import forecast, frontends, progress
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.admission import CLUSTERS, parse_names
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.outcomes import Variables, dump_outcomes, load_outcome
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
    Change,
    Cluster,
    Director,
    Kind,
    ManagedServer,
    Outcome,
    Stage,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import FORCE
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.peer_link import choose_fingerprint

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

TURN_RESULTS = ("lvs_committed", "lvs_director_written", "lvs_left")
"""What a turn registers: with systemd, without it, and after the removal of the director."""
REMOVAL_RESULTS = {
    "engine": "lvs_director_absent_engine",
    "announce": "lvs_director_absent_announce",
    "history": "lvs_director_absent_history",
    "agent": "lvs_director_absent_agent",
    "file": "lvs_director_absent_file",
    "scripts": "lvs_director_absent_scripts",
    "firewall": "lvs_director_absent_firewall",
    "kernel": "lvs_director_absent_kernel",
    "keepalived": "lvs_director_absent_keepalived",
}
"""What the tasks that remove a director register, by the part that each changes."""


class Run:
    """The variables of the latest change. Hosts that --limit leaves out have none, or those of an earlier change.

    read_raw: returns a host's variables without templating. Results have no templates, and the search for some in the
    large results of a director would take most of the planner's time.
    """

    def __init__(self, inventory: Inventory, read_raw: Callable[[str], Variables] | None = None) -> None:
        self._inventory = inventory
        self._directors = inventory.every_director()
        self._servers = list(inventory.groups.get(inventory.real_servers_group, ()))
        self._probe_hosts = self._list_probe_hosts()
        hosts = dict.fromkeys([*self._directors, *self._servers, *self._probe_hosts])
        begun = {host: inventory.variables(host).get("lvs_change") or {} for host in hosts}
        self._begun: Variables = max(begun.values(), key=lambda change: float(change.get("time", 0)), default={})
        self._selected = {
            host: read_raw(host) if read_raw and host in self._directors else inventory.variables(host)
            for host in hosts
            if begun[host] and begun[host] == self._begun
        }
        self.kind = Kind(self._begun.get("kind", Kind.SITE.value))
        self._named = parse_names(self._begun.get("clusters"))
        self._check = {} if self.kind is Kind.ROLLBACK else self._read_shared("lvs_checked")
        if self._is_left_out_by_tags():
            self._selected = {}
        self._preflight = self._read_shared("lvs_health_preflight")
        self.lacks_programs = bool(self._preflight.get("lacks_nft") or self._preflight.get("lacks_conntrackd"))
        for host in self._directors:
            if self._read(host, "lvs_lacks_nft"):  # a host that has left the play has the first check, not the second
                self._check = self._read(host, "lvs_checked")
        self._renewed = self._read_shared("lvs_health_renewed")
        self._broken = {**self._check.get("left_out", {}), **self._preflight.get("broken", {})}

    def _is_left_out_by_tags(self) -> bool:
        """Return whether --tags selects only other plays. Ours have the tag `always`, and must contact no host then."""
        if self.kind is Kind.ROLLBACK:
            return not (self._read_shared("lvs_changes_directors") or self._read_shared("lvs_changes_servers"))
        return bool(self._check.get("is_left_out"))

    def _list_probe_hosts(self) -> list[str]:
        """Return the probe hosts of all clusters. cluster_check and cluster_health_info report an invalid variable."""
        hosts: list[str] = []
        for directors in self._inventory.clusters().values():
            with contextlib.suppress(ValueError):
                hosts += self._inventory.list_probe_hosts(directors[0])
        return hosts

    def _read(self, host: str, name: str) -> Any:
        """Return a variable that this change has set for a host, or {}."""
        return self._selected.get(host, {}).get(name) or {}

    def _read_shared(self, name: str) -> Any:
        """A variable that a task with run_once has set for all hosts of its play."""
        for host in self._selected:
            value = self._read(host, name)
            if value:
                return value
        return {}

    def _read_before(self, cluster: str, host: str) -> Any:
        """A host's last report and measurements before the turns."""
        if cluster in self._renewed.get("baseline", ()):
            for result in self._read_shared("lvs_health_again")["results"]:
                if result["item"] == host and "measurements" in result:
                    return result
        return self._read(host, "lvs_health_first")

    def describe_wanted(self, clusters: Mapping[str, Cluster]) -> dict[str, Any]:
        """Return the descriptions of these clusters after their turns."""
        if self.kind is not Kind.ROLLBACK:
            return {name: self._check["expected"][name] for name in clusters}
        running = plain(self._read_shared("lvs_running_clusters"))
        wanted = {name: running[name] for name in clusters if name in running}
        for name, description in wanted.items():
            stored = {}
            for host, entry in progress.find_rollback_entries(clusters[name]).items():
                if expected := self._read(host, "lvs_inspection")["stored"].get(entry.id):
                    stored[host] = expected
            if stored:  # a director that the play leaves out is described like another one
                sample = next(iter(stored.values()))
                description["directors"] = {host: stored.get(host, sample) for host in description["directors"]}
        return wanted

    def _is_excluded(self, host: str) -> bool:
        return bool(self._named) and host in self._directors and self._inventory.cluster_name(host) not in self._named

    def _find_refusal(self, cluster: str) -> str:
        return str(self._check.get("refused", {}).get(cluster) or self._preflight.get("refused", {}).get(cluster, ""))

    def _is_examined(self, host: str) -> bool:
        return "report" in self._read(host, "lvs_health_first") and host not in self._broken

    def list_examined_hosts(self) -> list[str]:
        """Return the hosts of the preflight, or of verify."""
        skipped = set(self._servers) - set(self._directors) if self.kind is Kind.UPGRADE else set()
        hosts = [host for host in self._selected if host not in skipped or host in self._probe_hosts]
        return [host for host in hosts if not self._is_excluded(host)]

    def list_examined_directors(self) -> list[str]:
        """Return the directors among the hosts of the preflight."""
        return [host for host in self.list_examined_hosts() if host in self._directors]

    def list_inspected_hosts(self) -> list[str]:
        """Return the directors that the change may concern."""
        hosts = [host for host in self._directors if self._is_examined(host)]
        return [host for host in hosts if not self._find_refusal(self._inventory.cluster_name(host))]

    def _read_outcomes(self) -> dict[str, dict[Stage, Outcome]]:
        """Return the outcomes so far, by the host that they are about. Another host may have asked it."""
        outcomes: dict[str, dict[Stage, Outcome]] = {}
        for host in self._selected:
            entries = []
            for variable in TURN_RESULTS:
                result = self._read(host, variable)
                if not result or result.get("skipped"):
                    continue
                is_still_there = variable == "lvs_left" and self._begun.get("is_check_mode")
                entries += dump_outcomes({} if is_still_there else result, Stage.TURN.value, host)
            for entry in (*entries, *self._read(host, "lvs_outcomes")):
                outcomes.setdefault(str(entry["host"]), {})[Stage(entry["stage"])] = load_outcome(entry["outcome"])
        return outcomes

    def read_change(self) -> Change:
        """Return the records of all hosts."""
        outcomes = self._read_outcomes()
        members: dict[str, list[str]] = {}
        for host in self._directors:
            members.setdefault(self._inventory.cluster_name(host), []).append(host)
        settings = plain(self._check.get("real_servers", {}))
        clusters = {name: self._read_cluster(name, hosts, settings, outcomes) for name, hosts in members.items()}
        changes_servers = self._do_tags_allow("real_servers", "lvs_changes_servers")
        servers = {
            host: self._read_server(host, outcomes.get(host, {}), is_allowed=changes_servers)
            for host in self._list_servers(clusters, settings)
        }
        first_reports = {host: self._read(host, "lvs_health_first") for host in self._selected}
        return Change(
            self.kind,
            clusters,
            servers,
            live_hosts=tuple(host for host, first in first_reports.items() if not first or not _has_failed(first)),
            probe_hosts=tuple(host for host in self._probe_hosts if "measurements" in first_reports.get(host, ())),
            names_clusters=bool(self._named),
            changes_directors=self._do_tags_allow("directors", "lvs_changes_directors"),
            changes_servers=changes_servers,
            is_check_mode=bool(self._begun.get("is_check_mode")),
            errors=self._list_errors(list(clusters)),
        )

    def _do_tags_allow(self, tag: str, variable: str) -> bool:
        """Return whether --tags and --skip-tags select a tag. variable: says so in a rollback, which has no check."""
        return tag in self._check.get("tags", ()) or bool(self._read_shared(variable))

    def _list_errors(self, clusters: Sequence[str]) -> tuple[str, ...]:
        """Return the faults that belong to no cluster: hosts that cannot be examined, and mistyped names."""
        errors = [
            str(text) for host, text in self._broken.items() if self._read(host, "lvs_health_first").get("report")
        ]
        for host in self._selected:
            probed = self._read(host, "lvs_health_probed")
            if _has_failed(probed):
                errors.append(f"{host} could not be examined after the change: {probed.get('msg', '')}")
        for name in self._named:
            if name not in clusters:
                errors.append(
                    f"{CLUSTERS}: the inventory has no cluster {quote_value(name)}; it has {', '.join(clusters)}"
                )
        return tuple(errors)

    def _read_cluster(
        self, name: str, hosts: Sequence[str], settings: Variables, outcomes: Mapping[str, Mapping[Stage, Outcome]]
    ) -> Cluster:
        regressions = self._read_shared("lvs_health_compared").get("rejections", {})
        forces = (self._inventory.variables(host).get(FORCE, False) for host in hosts)
        key = choose_fingerprint(self._read(host, "lvs_inspection").get("key_fingerprint") for host in hosts)
        directors = {
            host: self._read_director(host, outcomes.get(host, {}), str(regressions.get(host, "")), key)
            for host in hosts
        }
        cluster = Cluster(
            self._add_frontends(name, directors),
            {host: [one for one in memberships if one["name"] == name] for host, memberships in settings.items()},
            is_rollback=self.kind is Kind.ROLLBACK,
            force=any(boolean(value, strict=False) for value in forces),  # type: ignore[no-untyped-call]
            refusal=self._find_refusal(name),
            is_excluded=self._is_excluded(hosts[0]),
            silent=tuple(self._preflight.get("silent", {}).get(name, ())),
            senders=self._list_senders(hosts),
            pooled=self._list_pooled(name, hosts),
            named_revision=str(self._begun.get("revision", "")),
            behaviour=tuple(self._check.get("behaviour", {}).get(name, ())),
            written=self._check.get("expected", {}).get(name, {}).get("written"),
        )
        return self._add_protection(cluster)

    def _list_senders(self, directors: Sequence[str]) -> tuple[str, ...]:
        """Return the hosts that can send requests: none without the probe, or with a configuration in play `vars`."""
        if not any("measurements" in self._read(host, "lvs_health_first") for host in directors):
            return ()
        hosts = (*directors, *self._inventory.list_probe_hosts(directors[0]))
        return tuple(host for host in hosts if not _has_failed(self._read(host, "lvs_health_first")))

    def _list_pooled(self, name: str, directors: Sequence[str]) -> tuple[str, ...]:
        """Return the managed servers that no service names, and so only a DNS pool can, if the pools do not change."""
        if not any(self._read(host, "lvs_inspection").get("keeps_pools") for host in directors):
            return ()
        named: set[str] = set()
        for expected in self._check["expected"][name]["directors"].values():
            named.update(server["address"] for service in expected["services"] for server in service["servers"])
        return tuple(
            host for host in self._servers if named.isdisjoint(map(normalise_address, self._inventory.addresses(host)))
        )

    def _add_frontends(self, cluster: str, directors: Mapping[str, Director]) -> dict[str, Director]:
        """Add to each director the VIPs and services that work now, and those that it will have. See losses.py."""
        configured = self._check.get("expected", {}).get(cluster, {}).get("directors", {})
        measurements = []
        for host in (*directors, *self._probe_hosts):
            measurements += self._read_before(cluster, host).get("measurements", ())
        probed = {measurement["service"] for measurement in measurements if measurement["served"]}
        examined: set[tuple[str, str]] = set()
        for host in self._selected:
            paths = self._read(host, "lvs_health_first").get("report", {}).get("paths", {}).get(cluster, ())
            examined.update((path["service"], path["address"]) for path in paths)
        completed = {}
        for host, director in directors.items():
            inspection = self._read(host, "lvs_inspection")
            running, stored = plain(inspection.get("expected")), plain(inspection.get("stored", {}))
            wanted = plain(configured.get(host))
            if self.kind is not Kind.ROLLBACK and not director.revision:
                running = None  # its configuration is in `vars` of the play, so only its turn can compare
            report = self._read_before(cluster, host).get("report", {}).get("director")
            keeps_file = director.leaves or (bool(director.revision) and not director.has_new_file)
            described = self._read_shared("lvs_running_clusters").get(cluster, {})
            completed[host] = replace(
                director,
                old_file=running or (wanted if keeps_file else None),
                new_file=wanted or plain(described.get("directors", {}).get(host)),
                stored_files=stored,
                new_engine=str(self._read(host, "lvs_health_first").get("engine", "agent")),
                report=report,
                last_report=self._read(host, "lvs_health_probed").get("report", {}).get("director"),
                working=frontends.select_working(running, report, measurements) if running and report else {},
                frontends=frontends.list_frontends(wanted) if wanted else frozenset(),
                running_frontends=frontends.list_frontends(running) if running else frozenset(),
                responding=frozenset(one["address"] for one in measurements if one["served"]),
                untested=frontends.find_untested(running, wanted, probed, examined, report)
                if running and wanted
                else {},
                stored_frontends={name: frontends.list_frontends(expected) for name, expected in stored.items()},
            )
        return completed

    def _add_protection(self, cluster: Cluster) -> Cluster:
        """Add the variables that refuse or accept a change. The setting of any director counts for its cluster."""
        accepted: list[str] = []
        for host in cluster.directors:
            names = plain(self._inventory.variables(host).get(acceptance.VARIABLE) or [])
            if not acceptance.find_error(names):  # cluster_check reports it, and it must not prevent a rollback
                accepted += names
        try:
            is_protected = any(map(self._inventory.protects_services, cluster.directors))
            is_strict, accepts_forecast = (
                self._begun.get(switch) or any(self._inventory.is_set(host, switch) for host in cluster.directors)
                for switch in (forecast.STRICT, forecast.ACCEPT)
            )
        except ValueError as error:  # a mistyped value must not turn the protection off
            return replace(cluster, refusal=cluster.refusal or str(error))
        # `vars` of import_playbook are not in the inventory.
        of_play = self._begun.get("accepted") or []
        if not acceptance.find_error(of_play):
            accepted += plain(of_play)
        is_protected = is_protected or bool(self._begun.get("is_protected"))
        cluster = replace(cluster, is_strict=bool(is_strict), accepts_forecast=bool(accepts_forecast))
        return replace(cluster, is_protected=is_protected, accepted=tuple(dict.fromkeys(accepted)))

    def _read_director(self, host: str, outcomes: Mapping[Stage, Outcome], regression: str, key: str) -> Director:
        """Return a director's record. key: the fingerprint of the cluster's key of the peer link."""
        inspection = self._read(host, "lvs_inspection")
        if not inspection.get("standing"):
            leaves = self._inventory.variables(host).get("director_state") == "absent"
            return Director(is_selected=host in self._selected, leaves=leaves, outcomes=outcomes)
        standing = DirectorStanding.load(plain(inspection["standing"]))
        checked = self._check.get("directors", {}).get(host, {})
        report = self._read(host, "lvs_health_first")["report"].get("director")
        own_key = inspection.get("key_fingerprint")
        lacks_key = own_key is not None and (not own_key or own_key != key)
        is_renewed = self._inventory.cluster_name(host) in self._renewed.get("baseline", ())
        baseline = self._renewed if is_renewed else self._preflight
        # Requests cannot pass before BIRD has its configuration, which follows the confirmation.
        witnesses = {} if "announce" in inspection.get("differs", ()) else baseline.get("witnesses", {})
        return Director(
            inspected=standing,
            needs_change=self.kind is not Kind.ROLLBACK and (lacks_key or not inspection.get("settled")),
            lacks_key=lacks_key,
            revision=str(inspection.get("revision") or ""),
            target=load_routers(checked["routers"]) if inspection.get("revision") and checked else standing.routers,
            is_master=host in self._check.get("masters", ()),
            leaves=bool(inspection.get("leaves")),
            parts=self._list_parts(host, inspection),
            is_behind_routers=checked.get("needs", {}).get("announce") is not None,
            has_new_file="file" in inspection.get("differs", ()),
            is_guarded=bool(inspection.get("is_guarded", True)),
            is_idle=bool(report) and not (report["engine"] or report["holds"] or report["table"] or standing.engine),
            lacks_version=bool(inspection.get("lacks_version")),
            has_unchecked_site=host in self._check.get("unchecked_sites", ()),
            resets_sooner=host in self._check.get("sooner_resets", ()),
            changes_engine=self.kind is not Kind.ROLLBACK
            and standing.engine not in ("", self._read(host, "lvs_health_first").get("engine")),
            wants_agent=bool(inspection.get("version")),
            overrides=frozenset(report["overrides"] or ()) if report and report["engine"] == "agent" else None,
            was_failing=host in self._preflight.get("failing", ()),
            was_pending=host in self._preflight.get("pending", ()),
            regression=regression,
            only_reloads="preview" in inspection and checked.get("needs", {}).get("announce") is None,
            witnesses=plain(witnesses.get(host, {})),
            outcomes=outcomes,
        )

    def _list_parts(self, host: str, inspection: Variables) -> tuple[str, ...]:
        """Return what differs on a director, or what its removal has changed."""
        if inspection.get("leaves"):
            return tuple(part for part, name in REMOVAL_RESULTS.items() if self._read(host, name).get("changed"))
        return tuple(inspection.get("differs", ()))

    def _list_servers(self, clusters: Mapping[str, Cluster], settings: Variables) -> list[str]:
        """The group of the real servers, and the other hosts that are, were or may become one."""
        hosts = list(self._servers)
        for host in self._directors:
            if settings.get(host) or self._read(host, "lvs_inspection").get("director", {}).get("real_server_of"):
                hosts.append(host)
        if self.kind is Kind.ROLLBACK:
            standings = [one.inspected for cluster in clusters.values() for one in cluster.directors.values()]
            stored = [entry.real_servers or {} for standing in standings if standing for entry in standing.history]
            used = {host for entry in stored for host, memberships in entry.items() if memberships}
            hosts += [host for host in self._inventory.groups["all"] if host in used]
        return list(dict.fromkeys(hosts))

    def _read_server(self, host: str, outcomes: Mapping[Stage, Outcome], *, is_allowed: bool) -> ManagedServer:
        """Return a real server's record. is_allowed: the tags allow to change real servers."""
        variables, first = self._inventory.variables(host), self._read(host, "lvs_health_first")
        if "unchanged" in first:  # the preflight has found that this stage would change nothing
            leaves = first["unchanged"]["options"]["state"] == "absent"
            outcomes = {Stage.PREPARE: load_outcome({**first["unchanged"]["result"], "leaves": leaves}), **outcomes}
        is_examined = self._is_examined(host)
        return ManagedServer(
            is_selected=is_allowed and self.kind is not Kind.UPGRADE and bool(first),
            is_examined=is_examined,
            is_dead=not is_examined and (host in self._broken or _has_failed(first)),
            is_absent=variables.get("real_server_state") == "absent",
            has_own_addresses=bool(variables.get("real_server_virtual_ipaddress")),
            outcomes=outcomes,
        )


def _has_failed(result: Variables) -> bool:
    return bool(result.get("failed") or result.get("unreachable"))
