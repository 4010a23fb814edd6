# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The states and words that `lvs-agent status` and the status page share. Pure."""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import CRITICAL, list_names
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import (
    EXPLANATIONS,
    ServerReason,
    read_reasons,
    read_weight_as_master,
)
from ansible_collections.lvs.cluster.plugins.module_utils.status_types import LEFT_OUT, REPLICA_TEXT

from .server_states import find_impairment
from .status_parts import read_instances

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import (
        Check,
        Instance,
        Pool,
        Readiness,
        Request,
        ServerStatus,
        Service,
        Status,
        Tracked,
    )

BAD, DOUBT, QUIET, GOOD = "bad", "doubt", "quiet", "good"
_VRRP_KINDS = {"MASTER": GOOD, "BACKUP": QUIET, "FAULT": BAD}


class State(NamedTuple):
    """A state in words, and its kind: BAD, DOUBT, QUIET or GOOD. notes: lines that a table shows below it."""

    word: str
    kind: str
    notes: tuple[str, ...] = ()


def name_service(service: Pool) -> str:
    """The name of a service for people. A firewall mark alone does not tell what it stands for."""
    name = f"{service['label']} {service['name']}" if "label" in service else service["name"]
    return f"{name} ({service['ports']})" if "ports" in service else name


def name_server(server: ServerStatus) -> str:
    """The name of a real server for people, with its address."""
    return f"{server['label']} {server['name']}" if "label" in server else server["name"]


def describe_balancing(service: Pool) -> str:
    """The forwarding method and the scheduler, such as `DR wrr`."""
    return f"{service.get('method', '')} {service.get('scheduler', '')}".strip()


def describe_time_in_state(server: ServerStatus, word: str) -> str:
    """How long a server has been up or down. word: the state beside it, maybe `drained`."""
    if "since_seconds" not in server:
        return ""
    state, text = "up" if server["alive"] else "down", f"for {duration(max(1, server['since_seconds']))}"
    return text if word == state else f"{state} {text}"


def describe_transitions(server: ServerStatus) -> str:
    """How often a server went up or down. Empty if it never did."""
    count = server.get("transitions")
    if not count:
        return ""
    text = "1 transition" if count == 1 else f"{count:,} transitions"
    return f"flapping, {text}" if server.get("flapping") else text


def describe_last_failure(server: ServerStatus) -> str:
    """Why a server last went down. Empty if it never did, or if a check still has that result."""
    failure = server.get("last_failure")
    if failure is None:
        return ""
    for check in server["checks"]:
        if not check["up"] and check.get("ok") is False and failure["text"] in (check["text"], ""):
            return ""
    return f"last failure {duration(max(1, failure['age']))} ago: {failure['check']} {failure['text']}".rstrip()


def describe_rise(check: Check) -> str:
    """The progress of a check that is down but succeeds. Empty for any other."""
    return f"{check['successes']} of {check['rise']} successes" if check.get("successes") else ""


def judge_server(service: Service, server: ServerStatus, reasons: Collection[ServerReason]) -> State:
    """The state of a real server."""
    impairment = find_impairment(service, server, reasons)
    if impairment:
        return State(impairment.word, BAD if impairment.code == "server-down" else DOUBT)
    if server.get("standby"):
        return State("standby", QUIET)
    if server.get("flapping"):
        return State("up, flapping", DOUBT)
    if not read_weight_as_master(server):
        return State("up, waits" if ServerReason.WAITS in reasons else "up, idle", QUIET)
    if not server["checks"] or service.get("suspended"):
        return State("unchecked", QUIET)
    return State("up, starting" if ServerReason.SLOW_START in reasons else "up", GOOD)


def describe_serving(servers: Collection[ServerStatus], where: str = "") -> str:
    """How many servers get clients. That they are up does not say so: they may be drained, or lack the VIP."""
    weighted = [one for one in filter(read_weight_as_master, servers) if ServerReason.STALLED not in read_reasons(one)]
    serving = [server for server in weighted if not _is_failing(server)]
    down = sum(1 for server in serving if server.get("held") or not server["alive"])
    noun = "server" if len(servers) == 1 else "servers"
    text = (
        f"{len(serving):,} of {len(servers):,} {noun} {'gets' if 1 in (len(serving), len(servers)) else 'get'} clients"
    )
    text += where + (f", {down:,} of them down" if down else "")
    failing = len(weighted) - len(serving)
    return f"{text}, besides {failing:,} that {'is' if failing == 1 else 'are'} failing" if failing else text


def _is_failing(server: ServerStatus) -> bool:
    """Whether a server is still up, although a check has just failed."""
    return server["alive"] and not server.get("held") and any(check.get("ok") is False for check in server["checks"])


def judge_service(service: Service, states: Iterable[State], kernel: str) -> State:
    """The state of a virtual server. states: those of its servers. kernel: as in the checker's status."""
    words = describe_serving(service["servers"])
    backups_serve = "backup_pool" in service and service["backup_pool"]["in"]
    if kernel != "ok":
        return State("not in the kernel", BAD)
    if service["sorry_server"] and service["sorry_server"]["in"]:
        return State(f"{words}, the sorry server serves", BAD)
    if not any(read_weight_as_master(each) and each["alive"] and not each.get("held") for each in service["servers"]):
        return State(words, BAD)
    if backups_serve:
        return State(f"{words}, the backup servers serve", DOUBT)
    if not service["quorum_up"]:
        return State(f"{words}, no quorum", BAD)
    return State(words, DOUBT if any(state.kind in (BAD, DOUBT) for state in states) else GOOD)


def explain_reasons(service: Pool, reasons: Iterable[ServerReason]) -> list[str]:
    """Say why a server has its weight, as far as its state does not."""
    texts = (_explain_kept(service) if each is ServerReason.KEPT else EXPLANATIONS.get(each) for each in reasons)
    return list(filter(None, texts))


def _explain_kept(service: Pool) -> str:
    if service.get("one_primary"):
        return "kept because it has not denied that it is the primary"
    return f"kept by the floor of {service['floor']}" if "floor" in service else "kept because no server passes"


def judge_overall(severities: Collection[str]) -> State:
    """The verdict on a director, from the severities of its problems alone."""
    if CRITICAL in severities:
        return State("Critical", BAD)
    return State("Needs attention", DOUBT) if severities else State("No problems", GOOD)


def judge_instance(instance: Instance) -> State:
    """The state of a virtual router. Only a healthy replica of a database is a standby."""
    if instance.get("standby"):
        return State("FAULT (standby)", QUIET)
    return State(instance["state"], _VRRP_KINDS.get(instance["state"], DOUBT))


def is_lowered(instance: Instance) -> bool:
    """Whether a virtual router takes part in the election with another priority than its file gives it."""
    has_reason = bool(instance.get("priority_reasons")) or instance["effective_priority"] != instance["priority"]
    return has_reason and instance["state"] != "FAULT"


def judge_director(status: Status, address: str, director: Readiness) -> tuple[State, str]:
    """The state of a linked director, and a sentence on whether it could take over. address: empty for this one."""
    peers = status.get("peers")
    link = peers["directors"].get(address) if peers else None
    if link and not link["answers"]:
        return State("silent", BAD), link["trouble"]
    if link and link["both_master"]:
        return State("MASTER", BAD), f"MASTER of {', '.join(link['both_master'])} too"
    state, obstacle, master_of = director["state"], director["obstacle"], director["master_of"]
    if not state:
        return State("responds" if link else "runs", QUIET), ""
    if obstacle == REPLICA_TEXT:
        return State("FAULT (standby)", QUIET), "takes over when its database is promoted"
    kind = (DOUBT if obstacle else GOOD) if director["can_take_over"] else BAD
    if len(master_of) >= len(read_instances(status)) and master_of:
        return State("active" if peers and peers["shares"] else state, kind), obstacle
    if director["can_take_over"]:
        text = f"can take over, but {obstacle}" if obstacle else "can take over"
    else:
        text = f"cannot take over: {obstacle}"
    return State(state, kind), f"serves {list_names(master_of)}; {text}" if master_of else text


def judge_tracked(tracked: Tracked) -> tuple[State, str]:
    """The state of a tracked object, and its effect on the virtual router."""
    is_unknown = tracked["state"] in ("not known yet", LEFT_OUT) or tracked.get("unchecked")
    state = State(tracked["state"], BAD if tracked["failing"] else DOUBT if is_unknown else GOOD)
    if tracked["fault"]:
        return state, "FAULT"
    if tracked["failing"] and tracked.get("yields"):
        return state, "gives up the VIP"
    return state, f"priority {tracked['priority_change']:+d}" if tracked["priority_change"] else ""


def describe_request(request: Request) -> str:
    """Describe an operator's takeover or standby."""
    left = request["seconds_left"]
    limit = "without a time limit" if left is None else f"{duration(left)} left"
    return ", ".join(filter(None, (f"{request['asked']} as asked", limit, signature.describe(request))))


def duration(seconds: float) -> str:
    """Format a duration: `850 ms`, `12 s`, `3 min 5 s`, `2 h 10 min`, `4 d 3 h`."""
    return f"{seconds * 1000:.0f} ms" if seconds < 1 else _format_whole_seconds(int(seconds))


@functools.lru_cache(maxsize=4096)
def _format_whole_seconds(seconds: int) -> str:
    units = ((86400, "d"), (3600, "h"), (60, "min"), (1, "s"))
    left, words = seconds, []
    for size, unit in units:
        count, left = divmod(left, size)
        if count:
            words.append(f"{count} {unit}")
    return " ".join(words[:2])
