# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status as Prometheus metrics (text exposition format 0.0.4). Each family is declared once; names are stable.
Pure. Long because all families are in this one list.

Alert rules and the dashboard are generated from these declarations and tested against them (tools/write-monitoring).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from operator import itemgetter
from typing import TYPE_CHECKING, Callable, Literal, Union

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import SEVERITIES, split_status_rows
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import read_weight_as_master
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

from .status_parts import read_announced, read_instances, read_services, read_vip_states

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import (
        Check,
        ServerStatus,
        Service,
        Status,
        Tracked,
    )

FINDINGS = (
    "answers-for-vip",
    "vip-as-sender",
    "unknown-holder",
    "no-holder",
    "split-brain",
    "adverts-lost",
    "vrid-clash",
)
STATES = ("INIT", "BACKUP", "MASTER", "FAULT")
Sample = tuple[tuple[str, ...], float]
"""The values of the labels, in the order of the declaration, and the sample's value."""
_Labelled = Iterator[tuple[tuple[str, ...], Union["Service", "ServerStatus"]]]
"""Virtual or real servers with the values of their labels."""


@dataclass(frozen=True)
class Family:
    """One metric. name: without the prefix; counters end in _total and are reset only when their process restarts."""

    name: str
    kind: str
    text: str
    labels: tuple[str, ...]
    read: Callable[[Status], Iterator[Sample]]

    @property
    def full(self) -> str:
        """The full metric name."""
        return f"lvs_agent_{self.name}"


def _one(read: Callable[[Status], float | None]) -> Callable[[Status], Iterator[Sample]]:
    """A reader for a family with one sample; None gives no sample."""

    def samples(status: Status) -> Iterator[Sample]:
        value = read(status)
        if value is not None:
            yield (), value

    return samples


def _instance(
    key: Literal["since", "standby", "priority", "effective_priority"],
) -> Callable[[Status], Iterator[Sample]]:
    return lambda status: (((name,), float(each[key])) for name, each in read_instances(status).items())


def _sample_counter(key: Literal["counters", "discards"]) -> Callable[[Status], Iterator[Sample]]:
    return lambda status: (
        ((name, what), float(count))
        for name, each in read_instances(status).items()
        for what, count in each[key].items()
    )


def _sample_tracking(read: Callable[[Tracked], float]) -> Callable[[Status], Iterator[Sample]]:
    def samples(status: Status) -> Iterator[Sample]:
        for name, instance in read_instances(status).items():
            yield from {
                (name, one["kind"], one["name"]): float(read(one)) for one in instance.get("tracked", ())
            }.items()

    return samples


def _tracked_results(status: Status) -> Iterator[Sample]:
    labels = itemgetter("kind", "name", "state", "last", "output")
    for name, instance in read_instances(status).items():
        yield from {(name, *labels(one)): 1.0 for one in instance.get("tracked", ())}.items()


def _child(read: Callable[[Mapping[str, float | None]], float]) -> Callable[[Status], Iterator[Sample]]:
    return lambda status: (((name,), read(each)) for name, each in status["processes"].items())


def _servers(read: Callable[[ServerStatus], float | None]) -> Callable[[Status], Iterator[Sample]]:
    def samples(status: Status) -> Iterator[Sample]:
        for service in read_services(status):
            for server in service["servers"]:
                value = read(server)
                if value is not None:
                    yield (service["name"], server["name"]), value

    return samples


def _checks(read: Callable[[Check], float | None]) -> Callable[[Status], Iterator[Sample]]:
    def samples(status: Status) -> Iterator[Sample]:
        for service in read_services(status):
            for server in service["servers"]:
                for number, check in enumerate(server["checks"]):
                    value = read(check)
                    if value is not None:
                        yield (service["name"], server["name"], check["check"], str(number)), value

    return samples


def _sample_certificates(status: Status) -> Iterator[Sample]:
    for part in (status.get("checker"), status.get("tracker")):
        for row in part.get("certificates", ()) if part else ():
            yield (row["service"], row["server"]), float(row["expires_at"])


def _sample_service_info(status: Status) -> Iterator[Sample]:
    for each in read_services(status):
        yield (each["name"], each.get("label", ""), each.get("method", ""), each.get("scheduler", "")), 1.0


def _sample_server_names(status: Status) -> Iterator[Sample]:
    for service in read_services(status):
        for server in service["servers"]:
            if "label" in server:
                yield (service["name"], server["name"], server["label"]), 1.0


def _traffic(of: Callable[[Status], _Labelled], *keys: str) -> Callable[[Status], Iterator[Sample]]:
    """A reader for IPVS counters. Of two keys the first is for direction `in`, the second for `out`."""
    ways = (("in",), ("out",)) if len(keys) > 1 else ((),)

    def samples(status: Status) -> Iterator[Sample]:
        for names, each in of(status):
            traffic = each.get("traffic")
            if traffic is not None:
                for key, way in zip(keys, ways):
                    yield (*names, *way), traffic[key]

    return samples


def _of_services(status: Status) -> _Labelled:
    return (((each["name"],), each) for each in read_services(status))


def _of_servers(status: Status) -> _Labelled:
    return (((each["name"], server["name"]), server) for each in read_services(status) for server in each["servers"])


def _totals(what: str, whose: str, labels: tuple[str, ...], of: Callable[[Status], _Labelled]) -> Iterator[Family]:
    """Counters since the kernel's entry was created; use rate() for values per second."""
    way = (*labels, "direction")
    yield Family(f"{what}_connections_total", "counter", f"Connections to {whose}.", labels, _traffic(of, "conns"))
    yield Family(f"{what}_packets_total", "counter", f"Packets of {whose}.", way, _traffic(of, "inpkts", "outpkts"))
    yield Family(f"{what}_bytes_total", "counter", f"Bytes of {whose}.", way, _traffic(of, "inbytes", "outbytes"))


def _rates(what: str, labels: tuple[str, ...], of: Callable[[Status], _Labelled]) -> Iterator[Family]:
    way, text = (*labels, "direction"), "a second, as the kernel estimates it"
    yield Family(f"{what}_connections_per_second", "gauge", f"Connections {text}.", labels, _traffic(of, "cps"))
    yield Family(f"{what}_packets_per_second", "gauge", f"Packets {text}.", way, _traffic(of, "inpps", "outpps"))
    yield Family(f"{what}_bytes_per_second", "gauge", f"Bytes {text}.", way, _traffic(of, "inbps", "outbps"))


def _checker(key: Literal["checks", "changes", "refused", "repaired", "lateness"]) -> Callable[[Status], float | None]:
    def read(status: Status) -> float | None:
        checker = status.get("checker")
        return checker["counters"].get(key) if checker and "counters" in checker else None

    return read


def _vrrp(key: Literal["lateness_seconds", "stalls"]) -> Callable[[Status], float | None]:
    def read(status: Status) -> float | None:
        vrrp = status.get("vrrp")
        return vrrp.get(key) if vrrp else None

    return read


def _missing_share(status: Status) -> float | None:
    peers = status.get("peers")
    return peers.get("missing_share") if peers else None


def _count_probes(key: Literal["total", "failed"]) -> Callable[[Status], float | None]:
    def read(status: Status) -> float | None:
        peers = status.get("peers")
        return peers["probes"][key] if peers and "probes" in peers else None

    return read


def _sample_probes(status: Status) -> Iterator[Sample]:
    peers = status.get("peers")
    if peers and "probes" in peers:
        for name, target in peers["probes"]["targets"].items():
            if target["state"] in ("served", "failed"):
                yield (name,), float(target["state"] == "served")


def _bgp_sessions(status: Status) -> Iterator[Sample]:
    announced = read_announced(status)
    for router, state in (announced.get("routers", {}) if announced else {}).items():
        yield (router,), float(state == "Established")


def _states(status: Status) -> Iterator[Sample]:
    for name, each in read_instances(status).items():
        for state in STATES:
            yield (name, state), float(each["state"] == state)


def _sample_unfit(status: Status) -> Iterator[Sample]:
    for name, each in read_instances(status).items():
        yield (name,), float(not {"tracked-fails", "unit-failed"}.isdisjoint(each.get("priority_reasons", ())))


def _mastership_requests(status: Status) -> Iterator[Sample]:
    vrrp = status.get("vrrp")
    for name, request in ((vrrp.get("mastership") if vrrp else None) or {}).items():
        left = request["seconds_left"]
        yield (name, request["asked"]), float("inf") if left is None else float(left)


def _sample_drains(status: Status) -> Iterator[Sample]:
    checker = status.get("checker")
    rows = (checker.get("drains") if checker else None) or []
    for server, by in dict.fromkeys((row["server"], "file" if "maintenance" in row else "request") for row in rows):
        yield (server, by), 1.0


def _sample_announcements(status: Status) -> Iterator[Sample]:
    announced = read_announced(status)
    addresses = read_vip_states(announced) if announced else {}
    for address, word in addresses.items():
        yield (address,), {"announced": 1.0, "last resort": 0.5}.get(word, 0.0)


def _finding_samples(status: Status) -> Iterator[Sample]:
    """A sample for every possible finding, so that an alert sees it return to 0."""
    segment = status.get("segment")
    if segment:
        codes = [row["code"] for row in segment["findings"]]
        for code in FINDINGS:
            yield (code,), float(codes.count(code))


def _directors(status: Status) -> Iterator[Sample]:
    peers = status.get("peers")
    for name, each in ((peers.get("directors") if peers else None) or {}).items():
        yield (name,), float(each["answers"])


def _shares(status: Status) -> Iterator[Sample]:
    peers = status.get("peers")
    for address, each in ((peers.get("shares") if peers else None) or {}).items():
        yield (address,), float(each["share"])


def _problem_counts(status: Status) -> Iterator[Sample]:
    severities = [row["severity"] for row in status.get("problems", ())]
    return (((severity,), float(severities.count(severity))) for severity in SEVERITIES)


def _problems(status: Status) -> Iterator[Sample]:
    labels = ((one.code, one.subject, one.severity) for one in split_status_rows(status.get("problems", ())))
    return ((each, 1.0) for each in dict.fromkeys(labels))


def _kernel(status: Status) -> float | None:
    checker = status.get("checker")
    return None if not checker else float(checker["kernel"] == "ok")


_SERVER = ("virtual_server", "real_server")
_CHECK = (*_SERVER, "check", "number")
FAMILIES: tuple[Family, ...] = (
    Family("info", "gauge", "The version, always 1.", ("version",), lambda s: iter([((s["version"],), 1.0)])),
    Family("problems", "gauge", "Problems in the status.", ("level",), _problem_counts),
    Family("problem", "gauge", "1 for each problem that the status lists.", ("code", "subject", "level"), _problems),
    Family(
        "config_loaded_timestamp_seconds",
        "gauge",
        "When the running configuration was loaded.",
        (),
        _one(lambda s: float(s["config"]["loaded_at"])),
    ),
    Family(
        "config_refused",
        "gauge",
        "1 if the last reload was refused.",
        (),
        _one(lambda s: float(bool(s["config"]["last_refusal"]))),
    ),
    Family(
        "config_reloads_total",
        "counter",
        "Reloads by their result.",
        ("result",),
        lambda s: (((result,), float(count)) for result, count in s["config"]["reloads"].items()),
    ),
    Family(
        "child_up",
        "gauge",
        "1 while the child process serves.",
        ("child",),
        _child(lambda c: float(bool(c["pid"]) and not c.get("silent"))),
    ),
    Family(
        "child_deaths_total",
        "counter",
        "Deaths of the child process.",
        ("child",),
        _child(lambda c: float(c["deaths"] or 0)),
    ),
    Family("vrrp_state", "gauge", "1 for its present state.", ("vrrp_instance", "state"), _states),
    Family(
        "vrrp_state_since_timestamp_seconds",
        "gauge",
        "When it entered that state.",
        ("vrrp_instance",),
        _instance("since"),
    ),
    Family(
        "vrrp_standby",
        "gauge",
        "1 while it is in FAULT only because its database is a standby, and another host is master.",
        ("vrrp_instance",),
        _instance("standby"),
    ),
    Family(
        "vrrp_unfit",
        "gauge",
        "1 while it yields to any other host, because its tracked application or a unit of `run` has failed.",
        ("vrrp_instance",),
        _sample_unfit,
    ),
    Family("vrrp_priority", "gauge", "The configured priority.", ("vrrp_instance",), _instance("priority")),
    Family(
        "vrrp_effective_priority",
        "gauge",
        "The priority in force, with tracking and requests.",
        ("vrrp_instance",),
        _instance("effective_priority"),
    ),
    *(
        Family(
            f"vrrp_tracked_{name}", "gauge", text, ("vrrp_instance", "kind", "name"), _sample_tracking(itemgetter(name))
        )
        for name, text in (
            ("failing", "1 while the tracked object causes a fault or a lower priority."),
            ("weight", "The weight of the tracked object; with 0 its failure is a fault."),
            ("priority_change", "What the tracked object adds to the priority now."),
            ("unchecked", "1 while the tracked object cannot be checked, as with a missing script or a refused login."),
        )
    ),
    Family(
        "vrrp_tracked_info",
        "gauge",
        "Always 1. The labels have the state of the tracked object, its last result, and what a script printed last.",
        ("vrrp_instance", "kind", "name", "state", "last", "output"),
        _tracked_results,
    ),
    Family(
        "vrrp_events_total",
        "counter",
        "VRRP events.",
        ("vrrp_instance", "event"),
        _sample_counter("counters"),
    ),
    Family(
        "vrrp_discards_total",
        "counter",
        "Discarded adverts.",
        ("vrrp_instance", "cause"),
        _sample_counter("discards"),
    ),
    Family(
        "vrrp_request_seconds_left",
        "gauge",
        "How long a takeover or standby still holds; infinite without a time limit.",
        ("vrrp_instance", "asked"),
        _mastership_requests,
    ),
    Family(
        "vrrp_lateness_seconds",
        "gauge",
        "The longest delay of the VRRP process.",
        (),
        _one(_vrrp("lateness_seconds")),
    ),
    Family(
        "vrrp_stalls_total",
        "counter",
        "How often the VRRP process was more than 0.5 s late.",
        (),
        _one(_vrrp("stalls")),
    ),
    Family(
        "virtual_server_info",
        "gauge",
        "Always 1.",
        ("virtual_server", "virtual_server_name", "method", "scheduler"),
        _sample_service_info,
    ),
    Family(
        "real_server_info",
        "gauge",
        "1 for each server that has a name.",
        (*_SERVER, "real_server_name"),
        _sample_server_names,
    ),
    Family(
        "quorum_up",
        "gauge",
        "1 while the virtual server has its quorum.",
        ("virtual_server",),
        lambda s: (((each["name"],), float(each["quorum_up"])) for each in read_services(s)),
    ),
    Family(
        "sorry_server_in",
        "gauge",
        "1 while the sorry server serves.",
        ("virtual_server",),
        lambda s: (
            ((each["name"],), float(each["sorry_server"]["in"])) for each in read_services(s) if each["sorry_server"]
        ),
    ),
    Family(
        "backup_pool_in",
        "gauge",
        "1 while the backup servers serve in place of the primary ones.",
        ("virtual_server",),
        lambda s: (
            ((each["name"],), float(each["backup_pool"]["in"])) for each in read_services(s) if "backup_pool" in each
        ),
    ),
    Family(
        "real_server_backup",
        "gauge",
        "1 for each backup server.",
        _SERVER,
        _servers(lambda r: 1.0 if r.get("backup") else None),
    ),
    Family(
        "real_server_standby",
        "gauge",
        "1 for each server that gets no clients because it is a healthy replica.",
        _SERVER,
        _servers(lambda r: 1.0 if r.get("standby") else None),
    ),
    Family("real_server_up", "gauge", "1 while its checks succeed.", _SERVER, _servers(lambda r: float(r["alive"]))),
    Family(
        "real_server_state_seconds",
        "gauge",
        "How long it has been up or down.",
        _SERVER,
        _servers(lambda r: r.get("since_seconds")),
    ),
    Family(
        "real_server_transitions_total",
        "counter",
        "How often it went up or down.",
        _SERVER,
        _servers(lambda r: r.get("transitions")),
    ),
    Family(
        "real_server_weight",
        "gauge",
        "The weight that the checks give it; none while it is not in the table.",
        _SERVER,
        _servers(read_weight_as_master),
    ),
    Family(
        "real_server_configured_weight",
        "gauge",
        "The weight in the configuration.",
        _SERVER,
        _servers(lambda r: r["configured_weight"]),
    ),
    Family(
        "real_server_runtime_weight",
        "gauge",
        "The weight set by `lvs-agent weight`, if any.",
        _SERVER,
        _servers(lambda r: r.get("runtime_weight")),
    ),
    *_totals("virtual_server", "the virtual server", _SERVER[:1], _of_services),
    *_rates("virtual_server", _SERVER[:1], _of_services),
    *_totals("real_server", "the real server", _SERVER, _of_servers),
    Family(
        "real_server_active_connections",
        "gauge",
        "Open connections.",
        _SERVER,
        _traffic(_of_servers, "active"),
    ),
    Family(
        "real_server_inactive_connections",
        "gauge",
        "Closing and stateless connections.",
        _SERVER,
        _traffic(_of_servers, "inactive"),
    ),
    Family(
        "real_server_agent_share_ratio",
        "gauge",
        "The share of its weight that its load agent allows, 0 to 1.",
        _SERVER,
        _servers(lambda r: None if "load" not in r else 0.0 if r["load"]["drained"] else r["load"]["share"] / 100),
    ),
    Family("real_server_drained", "gauge", "1 for each drained server.", ("real_server", "by"), _sample_drains),
    Family("check_up", "gauge", "1 while the check succeeds.", _CHECK, _checks(lambda c: float(c["up"]))),
    Family("check_duration_seconds", "gauge", "How long its last run took.", _CHECK, _checks(lambda c: c.get("took"))),
    Family(
        "certificate_expiry_timestamp_seconds",
        "gauge",
        "When the certificate of a real server expires. For a tracked check, the labels are its name and its keyword.",
        _SERVER,
        _sample_certificates,
    ),
    Family("checks_total", "counter", "Runs of all checks.", (), _one(_checker("checks"))),
    Family(
        "announced",
        "gauge",
        "1 while the VIP is advertised to the routers, 0.5 as a last resort, else 0.",
        ("address",),
        _sample_announcements,
    ),
    Family(
        "router_session_up",
        "gauge",
        "1 while BIRD has a BGP session with the router.",
        ("router",),
        _bgp_sessions,
    ),
    Family("segment_findings", "gauge", "Present findings of segment_watch.", ("code",), _finding_samples),
    Family("director_answers", "gauge", "1 while it responds on the peer link.", ("director",), _directors),
    Family(
        "connections_missing_share",
        "gauge",
        "The part of the serving director's connections that this one lacks, by a sample.",
        (),
        _one(_missing_share),
    ),
    Family("probes_total", "counter", "Probes through the master.", (), _one(_count_probes("total"))),
    Family("probes_failed_total", "counter", "Probes with a failed request.", (), _one(_count_probes("failed"))),
    Family("probe_served", "gauge", "1 if probes are served, 0 if they keep failing.", ("target",), _sample_probes),
    Family(
        "client_share",
        "gauge",
        "This director's share of the clients of an active_active VIP, 0 to 1.",
        ("address",),
        _shares,
    ),
    Family("table_reachable", "gauge", "1 while the IPVS table is usable.", (), _one(_kernel)),
    Family("table_changes_total", "counter", "Changes made to the IPVS table.", (), _one(_checker("changes"))),
    Family("table_refused_total", "counter", "Changes that the kernel refused.", (), _one(_checker("refused"))),
    Family(
        "table_repaired_total",
        "counter",
        "Changes by other programs that were undone.",
        (),
        _one(_checker("repaired")),
    ),
    Family(
        "checker_lateness_seconds",
        "gauge",
        "The longest delay of the checker process.",
        (),
        _one(_checker("lateness")),
    ),
)
BY_NAME: dict[str, Family] = {family.full: family for family in FAMILIES}


def render(status: Status, cluster: str = "") -> str:
    """All metrics as text. cluster: a label for every sample, if the file sets one."""
    lines: list[str] = []
    first = f'cluster="{escape_label(cluster)}",' if cluster else ""
    known: dict[tuple[str, ...], dict[tuple[str, ...], str]] = {}
    """Formatted labels by their names and values, cached because 10,000 servers each have the same in 20 families."""
    for family in FAMILIES:
        samples = list(family.read(status))
        if not samples:
            continue
        full, names = family.full, family.labels
        lines += (f"# HELP {full} {family.text}", f"# TYPE {full} {family.kind}")
        braces = known.setdefault(names, {})
        for values, number in samples:
            inside = braces.get(values)
            if inside is None:
                labels = first + ",".join(f'{name}="{escape_label(value)}"' for name, value in zip(names, values))
                inside = braces[values] = f"{{{labels}}} " if labels else " "
            lines.append(f"{full}{inside}{number!r}")
    return "\n".join(lines) + "\n"


def escape_label(value: str) -> str:
    """Escape a label's value for the text format."""
    return printable(value).replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
