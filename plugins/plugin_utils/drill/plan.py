# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the plan of a game day, which is a list of drills, and reports every mistake with its path; pure.

A drill has the options of the role drill, without the prefix `drill_`. The role's argument specification declares them.
An option beside `drills` holds for each drill that does not set it, and a variable of the inventory for each option
that the plan does not set.
"""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, InvalidValue
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.blocks import PathFinding, join
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import shape_of, text_of, unknown_key
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import instead_of_number, nearest
from ansible_collections.lvs.cluster.plugins.module_utils.drill import settings

PREFIX = "drill_"
PAUSE = 30.0
"""The seconds before a drill that sets no `pause`. Before the first drill there are none."""
OWN: Mapping[str, Mapping[str, Any]] = {"pause": {"type": "float"}, "confirmed_by": {"type": "list"}}
"""What a drill of a plan has beside the role's options."""
ELSEWHERE = {
    "confirm": "a plan needs no confirmation by name; confirmed_by lists the people who have to confirm a drill",
    "dest": "it holds for the whole plan: set drill_dest in the inventory or with -e",
    "extra_scenarios": "set drill_extra_scenarios in the inventory; the plan can name these scenarios",
    "previous": "the last report of this plan is found in drill_dest",
}
"""Options of the role that have no place in a plan, each with the help for it."""
LONGEST = 3300
"""The longest drill in seconds. Its hosts are locked for 300 seconds more, and a lock lasts an hour at most."""
CONTROLLER = ("localhost", "127.0.0.1", "::1")
"""The names of the controller, which can be the probing host without being in the inventory."""
_WINDOW = re.compile(r"([01]\d|2[0-4]):[0-5]\d-([01]\d|2[0-4]):[0-5]\d\Z")


class Known(NamedTuple):
    """What a plan can name. options: the role's argument specification. scenarios: those of the role. hosts: all hosts
    of the inventory. variables: the role's variables, for what the plan does not set. confirmed: the people who have
    confirmed already."""

    options: Mapping[str, Mapping[str, Any]]
    scenarios: Mapping[str, Mapping[str, Any]]
    hosts: Collection[str]
    variables: Mapping[str, Any]
    confirmed: Sequence[str] = ()


class Drill(NamedTuple):
    """One drill. options: the role's variables that the plan sets. pause: the seconds before it. unconfirmed: the
    people who still have to confirm it."""

    options: dict[str, Any]
    pause: float
    unconfirmed: list[str]


class Plan(NamedTuple):
    """errors: all mistakes. If there are any, no drill may be played."""

    name: str
    drills: list[Drill]
    errors: list[PathFinding]


class _Options(NamedTuple):
    """The values of options, the path of each, and the names of those whose value could not be read."""

    values: dict[str, Any]
    paths: dict[str, str]
    unread: set[str]

    def over(self, other: _Options) -> _Options:
        """These options, and those of `other` that are not among them."""
        return _Options({**other.values, **self.values}, {**other.paths, **self.paths}, {*other.unread, *self.unread})


def read(said: Any, known: Known, name: str) -> Plan:
    """The plan from the content of its YAML file. name: what it is called unless it says so itself."""
    reader = _Reader(known)
    drills = reader.plan(said)
    title = said.get("name", name) if isinstance(said, dict) else name
    return Plan(str(title), drills, list(dict.fromkeys(reader.errors)))


class _Reader:
    """Reads one plan. errors: in the order in which they are found."""

    def __init__(self, known: Known) -> None:
        self.known = known
        self.errors: list[PathFinding] = []
        options = {name[len(PREFIX) :]: spec for name, spec in known.options.items() if name.startswith(PREFIX)}
        self.options = {**{name: spec for name, spec in options.items() if name not in ELSEWHERE}, **OWN}

    def bad(self, path: str, mistake: InvalidValue) -> None:
        self.errors.append(PathFinding(ERROR, mistake.code, mistake.message, mistake.help, path))

    def plan(self, said: Any) -> list[Drill]:
        if not isinstance(said, dict):
            self.bad("", InvalidValue(f"{shape_of(said)} does not belong here", "a mapping with the key drills"))
            return []
        variables = {name[len(PREFIX) :]: item for name, item in self.known.variables.items()}
        given = self._read({name: item for name, item in variables.items() if name in self.options}, PREFIX)
        if self.errors:
            return []
        common = self._read({key: item for key, item in said.items() if key not in ("name", "drills")}, "", top=True)
        drills = said.get("drills")
        if not isinstance(drills, list) or not drills:
            wrong = "it is missing" if not drills else f"{shape_of(drills)} does not belong here"
            self.bad("drills", InvalidValue(wrong, "a list of drills, as - scenario: kill", code="missing-keyword"))
            return []
        return [self._drill(one, f"drills[{number}]", common, given) for number, one in enumerate(drills)]

    def _drill(self, said: Any, path: str, common: _Options, given: _Options) -> Drill:
        if not isinstance(said, dict):
            self.bad(path, InvalidValue(f"{shape_of(said)} does not belong here", "a mapping, as scenario: kill"))
            return Drill({}, 0, [])
        mine = self._read(said, path + ".").over(common)
        every = mine.over(given)
        for name, mistake in _mistakes(every.values, self.known):
            if name not in every.unread:  # that mistake is known already
                self.bad(every.paths.get(name, join(path, name)), mistake)
        first = path == "drills[0]"
        people = mine.values.get("confirmed_by", [])
        return Drill(
            {PREFIX + name: value for name, value in mine.values.items() if name not in OWN},
            mine.values.get("pause", 0.0 if first else PAUSE),
            [one for one in people if _folded(one) not in map(_folded, self.known.confirmed)],
        )

    def _read(self, said: Mapping[Any, Any], prefix: str, top: bool = False) -> _Options:
        """The options of a mapping. prefix: what comes before their names in a path. top: beside `drills`."""
        found = _Options({}, {}, set())
        for key, item in said.items():
            name = str(key)
            try:
                found.values[name] = _value(self._spec(name, top), item)
                found.paths[name] = prefix + name
            except InvalidValue as mistake:
                found.unread.add(name if name in self.options else nearest(name, self.options) or name)
                self.bad(prefix + name, mistake)
        return found

    def _spec(self, name: str, top: bool) -> Mapping[str, Any]:
        """The declaration of an option. Raises InvalidValue if there is none with this name."""
        if name in self.options:
            return self.options[name]
        short = name.removeprefix(PREFIX)
        if short in ELSEWHERE:
            raise InvalidValue("it does not belong into a plan", ELSEWHERE[short], code="misplaced-keyword")
        if short in self.options:
            raise InvalidValue(f"there is no '{name}' here", f"write {short}", code="unknown-option")
        raise unknown_key(name, [*(("name", "drills") if top else ()), *self.options])


def _value(spec: Mapping[str, Any], item: Any) -> Any:
    """The value of an option with this declaration. Raises InvalidValue."""
    kind = spec.get("type", "str")
    if kind == "list":
        return [text_of(one) for one in (item if isinstance(item, list) else [item])]
    if kind == "dict":
        if isinstance(item, dict):
            return item
        raise InvalidValue(f"{shape_of(item)} does not belong here", "a mapping")
    if kind in ("int", "float"):
        return _number(item, kind == "int")
    text = text_of(item)
    if text not in spec.get("choices", [text]):
        raise _unknown("unknown-value", "it cannot be", text, spec["choices"])
    return text


def _number(item: Any, whole: bool) -> float:
    wanted = "a whole number" if whole else "a number of seconds"
    if isinstance(item, bool) or not isinstance(item, (int, float, str)):
        raise InvalidValue(f"{shape_of(item)} does not belong here", wanted)
    try:
        value = float(item)
    except ValueError:
        raise InvalidValue(
            f"'{item}' is no number", instead_of_number(str(item), wanted, 0 if whole else 1), code="not-a-number"
        ) from None
    if not math.isfinite(value) or value < 0 or (whole and value != int(value)):
        raise InvalidValue(f"{item} is not possible", f"{wanted}, 0 or more", code="out-of-range")
    return int(value) if whole else value


def _unknown(code: str, what: str, word: str, known: Collection[str]) -> InvalidValue:
    meant = nearest(word, known)
    help_text = f"did you mean '{meant}'?" if meant else f"one of {', '.join(sorted(known))}" if known else ""
    return InvalidValue(f"{what} '{word}'", help_text, code=code)


def _folded(name: str) -> str:
    return name.strip().casefold()


Mistakes = Iterator[tuple[str, InvalidValue]]


def _mistakes(drill: Mapping[str, Any], known: Known) -> Mistakes:
    """What is wrong with the options of one drill, each with the name of the option."""
    scenario = known.scenarios.get(drill.get("scenario", ""))
    if "scenario" not in drill:
        yield "scenario", InvalidValue("it is missing", "the scenario, as kill", code="missing-keyword")
    elif scenario is None:
        yield "scenario", _unknown("unknown-value", "there is no scenario", drill["scenario"], known.scenarios)
    elif drill["engine"] not in scenario.get("engines", [drill["engine"]]):
        only = f"only with {' or '.join(scenario['engines'])}, and drill_engine is {drill['engine']}"
        yield "scenario", InvalidValue(f"{drill['scenario']} is not possible here", only, code="contradiction")
    yield from _hosts(drill, known, scenario or {})
    yield from _times(drill)
    yield from _probe(drill)
    yield from _limit(drill)


def _hosts(drill: Mapping[str, Any], known: Known, scenario: Mapping[str, Any]) -> Mistakes:
    if not drill.get("probe_host"):
        need = "the host that sends requests as a client: probe_host in the plan, or drill_probe_host in the inventory"
        yield "probe_host", InvalidValue("it is missing", need, code="missing-keyword")
    for name in ("probe_host", "target", "directors", "real_servers"):
        value = drill.get(name) or []
        for host in value if isinstance(value, list) else [value]:
            if host not in known.hosts and not (name == "probe_host" and host in CONTROLLER):
                yield name, _unknown("unknown-host", "the inventory has no host", host, known.hosts)
    if len(drill["directors"]) < 2:
        yield "directors", InvalidValue("a drill needs at least two directors", "see the group directors")
    group = "real_servers" if str(scenario.get("where", "")).startswith("real_server") else "directors"
    target = drill.get("target")
    if scenario and target in known.hosts and target not in drill[group]:
        help_text = f"one of {', '.join(drill[group])}"
        wrong = f"{drill['scenario']} is not possible on {target}, which is not among the {group.replace('_', ' ')}"
        yield "target", InvalidValue(wrong, help_text, code="contradiction")


def _times(drill: Mapping[str, Any]) -> Mistakes:
    for name, least in (("before", 2), ("hold", 0), ("abort_after", 0)):
        if drill[name] <= least:
            yield name, InvalidValue(f"{drill[name]:g} is too short", f"more than {least} seconds", code="out-of-range")
    total = drill["before"] + drill["hold"] + drill["after"]
    if total > LONGEST:
        wrong = f"before, hold and after are {total:g} seconds together"
        yield "hold", InvalidValue(wrong, f"{LONGEST} at most", code="out-of-range")
    if drill.get("window") and not _WINDOW.match(drill["window"]):
        yield "window", InvalidValue(f"'{drill['window']}' is no time of day", "write it as 02:00-04:00")


def _probe(drill: Mapping[str, Any]) -> Mistakes:
    """What the probe would refuse."""
    if not drill.get("address"):
        need = "the virtual address to test: address in the plan, or drill_address in the inventory"
        yield "address", InvalidValue("it is missing", need, code="missing-keyword")
        return
    names = ("address", "port", "protocol", "path", "virtualhost", "interval", "udp_port", "mark_port")
    asked = settings.Settings(log="", limit=1, **{name: drill[name] for name in names if name in drill})
    for problem in settings.problems(asked):
        name, _colon, words = problem.partition(": ")
        yield name.partition(" ")[0], InvalidValue(words)  # "path and virtualhost" is one problem


def _limit(drill: Mapping[str, Any]) -> Mistakes:
    """A limit that each drill breaks, or that none can break."""
    limit, interval = drill.get("max_blackout"), drill["interval"]
    observed = drill["hold"] + drill["after"]
    if limit is None:
        return
    if limit <= interval:
        wrong = f"no drill can keep this limit: two requests are {interval:g} seconds apart (interval)"
        yield "max_blackout", InvalidValue(wrong, f"more than {interval:g}", code="contradiction")
    elif limit > drill["abort_after"]:
        wrong = f"the drill ends before that, after {drill['abort_after']:g} seconds without an answer (abort_after)"
        yield "max_blackout", InvalidValue(wrong, "a lower limit, or a longer abort_after", code="contradiction")
    elif limit >= observed:
        wrong = f"no drill can break this limit: it observes {observed:g} seconds from the failure on (hold and after)"
        yield "max_blackout", InvalidValue(wrong, f"less than {observed:g}, or a longer hold", code="contradiction")
