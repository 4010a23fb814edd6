# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The virtual routers, what they track, and the other directors on the status page. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ..status_parts import read_announced, read_directors, read_vip_states
from ..status_words import (
    BAD,
    DOUBT,
    GOOD,
    State,
    describe_request,
    duration,
    judge_director,
    judge_instance,
    judge_tracked,
)
from .markup import RANKS, Html, compare, join, make_id, note, section, table, tag

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import (
        Announced,
        Instance,
        Readiness,
        Share,
        Status,
        Tracked,
        Vrrp,
    )

Row = tuple[State, Sequence[object]]
_INSTANCE_COLUMNS = (
    ("Instance", "name"),
    ("Addresses", "list"),
    ("Priority", "number"),
    ("Time in this state", "text"),
)
_TRACKED_COLUMNS = (("Tracked", "name"), ("By", "list"), ("Effect", "list"), ("Last result", "text"))


def render(status: Status) -> Iterator[Html]:
    """The sections that this director has something for."""
    vrrp, peers = status.get("vrrp"), status.get("peers")
    if vrrp and vrrp["instances"]:
        instances = vrrp["instances"].items()
        tables = [_sort_table(_INSTANCE_COLUMNS, [_describe_instance(vrrp, *each) for each in instances])]
        tracked = [_describe_tracked(name, each) for name, one in instances for each in one["tracked"]]
        tables += [_sort_table(_TRACKED_COLUMNS, tracked)] if tracked else []
        yield section("vrrp", "Virtual routers", *tables)
    elif not vrrp and "vrrp" in status["processes"]:
        yield render_unknown("vrrp", "Virtual routers", "VRRP")
    if directors := read_directors(status):
        rows = [_describe_director(status, *each) for each in directors.items()]
        yield section("directors", "Directors", table((("Director", "name"), ("Failover", "text")), rows, "plain"))
    elif not peers and "peers" in status["processes"]:
        yield render_unknown("directors", "Directors", "peers")
    if peers and peers["shares"]:
        rows = [_describe_share(*each) for each in peers["shares"].items()]
        yield section("shares", "Shared VIPs", _sort_table((("Address", "name"), ("Clients", "text")), rows))
    announced = read_announced(status)
    if announced:
        yield section("announced", "Routes", _sort_table((("Name", "name"), ("Kind", "text")), _list_routes(announced)))


def render_unknown(name: str, heading: str, process: str) -> Html:
    """A section whose process does not answer."""
    return section(name, heading, tag("p", f"Unknown: the {process} process does not respond.", class_="unknown"))


def _sort_table(columns: Sequence[tuple[str, str]], rows: Sequence[Row]) -> Html:
    return table(columns, sorted(rows, key=lambda row: RANKS[row[0].kind]), "plain")


def _describe_instance(vrrp: Vrrp, name: str, one: Instance) -> Row:
    groups = [f", group {group}" for group, each in vrrp["groups"].items() if name in each["members"]]
    place = note(" ", one["interface"], f", vrid {one['virtual_router_id']}", *groups)
    addresses = " ".join([*one["virtual_ipaddress"], *one["virtual_ipaddress_excluded"]])
    reason = ", ".join(one["faults"]) if one["state"] == "FAULT" else one["why"]
    since = [tag("div", "for ", duration(one["since_seconds"]), note(f" ({reason})" if reason else ""))]
    if one["state"] == "BACKUP":
        master = f"the master is {one['master']}, priority {one['master_priority']}"
        since.append(tag("div", master if one["master"] else "no master is heard yet"))
    request = vrrp["mastership"].get(name)
    if request:
        since.append(tag("div", tag("strong", describe_request(request))))
    title = tag("span", name, place, id=make_id(name))
    return judge_instance(one), [title, addresses, compare(one["effective_priority"], one["priority"]), join(since)]


def _describe_tracked(instance: str, each: Tracked) -> Row:
    state, effect = judge_tracked(each)
    return state, [join([each["name"], note(" ", each["kind"])]), instance, effect or "none", each["last"]]


def _describe_director(status: Status, address: str, one: Readiness) -> Row:
    state, text = judge_director(status, address, one)
    name = one["host"] or address
    place = note(" ", address if one["host"] else "") if address else note(" this host")
    link = tag("a", name, href=one["page"]) if one["page"] else name
    return state, [tag("span", link, place, id=make_id(address)), text]


def _describe_share(address: str, share: Share) -> Row:
    parts = ", ".join(f"{name} {part:.0%}" for name, part in share["directors"].items())
    word = "stands by" if share["drained"] else f"{share['share']:.0%} here" if share["agreed"] else "moving"
    kind = BAD if share["trouble"] else GOOD if share["share"] and share["agreed"] else DOUBT
    return State(word, kind), [
        tag("span", address, id=make_id(address)),
        share["trouble"] or parts or "no agreement known",
    ]


def _list_routes(announced: Announced) -> list[Row]:
    kinds = {"announced": GOOD, "last resort": DOUBT, "Established": GOOD}
    address = "address; this director is withdrawn, as asked" if announced["withdrawn"] else "address"
    return [
        (State(word, kinds.get(word, BAD)), [name, what])
        for states, what in ((read_vip_states(announced), address), (announced["routers"], "BGP session"))
        for name, word in states.items()
    ]
