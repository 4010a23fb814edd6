# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the plan of a game day, which is a list of drills, and reports every mistake with its path; pure.

A drill has the options of the role drill, without the prefix `drill_`. The role's argument specification declares them,
and the schema follows from it.
An option beside `drills` holds for each drill that does not set it, and a variable of the inventory for each option
that the plan does not set.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, InvalidValue
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.blocks import join
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import text_of, unknown_key
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import instead_of_number, nearest
from ansible_collections.lvs.cluster.plugins.module_utils.drill import settings
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils import schema
from ansible_collections.lvs.cluster.plugins.plugin_utils.schema import vol

PREFIX = "drill_"
PAUSE = 30.0
"""The seconds before a drill that sets no `pause`. Before the first drill there are none."""
OWN: Mapping[str, Mapping[str, Any]] = {"pause": {"type": "float"}, "confirmed_by": {"type": "list"}}
"""What a drill of a plan has beside the role's options."""
FORBIDDEN_OPTIONS = {
    "confirm": "a plan needs no confirmation by name; confirmed_by lists the people who have to confirm a drill",
    "dest": "it applies to the whole plan: set drill_dest in the inventory or with -e",
    "extra_scenarios": "set drill_extra_scenarios in the inventory; the plan can name these scenarios",
    "previous": "the last report of this plan is found in drill_dest",
}
"""Options of the role that have no place in a plan, each with the help for it."""
MAX_DURATION = 3300
"""The longest drill in seconds. Its hosts are locked for 300 seconds more, and a lock lasts an hour at most."""
CONTROLLER = ("localhost", "127.0.0.1", "::1")
"""The names of the controller, which can be the probing host without being in the inventory."""
_TOP = ("name", "drills")
"""The keys of a plan that are no options."""
_WINDOW = re.compile(r"([01]\d|2[0-3]):[0-5]\d-([01]\d|2[0-4]):[0-5]\d\Z")
_EXPECTED = {
    "scenario": "the scenario, such as kill",
    "address": "one IP address without brackets, such as 192.0.2.80 or 2001:db8::80",
    "window": 'start and end in quotes, such as "02:00-04:00"',
}
"""The help for options whose type says too little."""


class Catalogue(NamedTuple):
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
    errors: list[Finding]


class _Options(NamedTuple):
    """The values of options, the path of each, and the names of those whose value could not be read."""

    values: dict[str, Any]
    paths: dict[str, str]
    unread: set[str]

    def over(self, other: _Options) -> _Options:
        """These options, and those of `other` that are not among them."""
        return _Options({**other.values, **self.values}, {**other.paths, **self.paths}, {*other.unread, *self.unread})


def read(content: object, catalogue: Catalogue, name: str) -> Plan:
    """The plan from the content of its YAML file. name: what it is called unless it says so itself."""
    reader = _Reader(catalogue)
    drills = reader.read_plan(content)
    title = content.get("name", name) if isinstance(content, dict) else name
    return Plan(str(title), drills, list(dict.fromkeys(reader.errors)))


def _explain_drills(item: object) -> InvalidValue:
    message = f"{shape_of(item)} does not belong here" if item else "this required key is missing"
    return InvalidValue(message, "a list of drills, such as - scenario: kill", code="missing-keyword")


_PLAN_HELP = "a mapping with the key drills, such as drills: [{scenario: kill}]"
_PLAN = schema.expect_type(dict, _PLAN_HELP)
_DRILLS = schema.expect(vol.All(list, vol.Length(min=1)), _explain_drills)
_DRILL = schema.expect_type(dict, "a mapping, such as scenario: kill")


class _Reader:
    """Reads one plan. errors: in the order of the file."""

    def __init__(self, catalogue: Catalogue) -> None:
        self.catalogue = catalogue
        self.errors: list[Finding] = []
        options = {name[len(PREFIX) :]: spec for name, spec in catalogue.options.items() if name.startswith(PREFIX)}
        options = {**{name: spec for name, spec in options.items() if name not in FORBIDDEN_OPTIONS}, **OWN}
        self.fields = {name: _build_rule(name, spec) for name, spec in options.items()}

    def _validate(self, rule: object, item: object, path: str) -> Any:
        """The converted value, or None after its errors were recorded."""
        value, errors = schema.validate(rule, item, path)
        self.errors += errors
        return value

    def read_plan(self, content: object) -> list[Drill]:
        if content is None:
            self.errors.append(Finding(ERROR, "missing-keyword", "the plan is empty", _PLAN_HELP))
            return []
        plan = self._validate(_PLAN, content, "")
        if plan is None:
            return []
        variables = {name[len(PREFIX) :]: item for name, item in self.catalogue.variables.items()}
        defaults = self._read_options({name: item for name, item in variables.items() if name in self.fields}, PREFIX)
        if self.errors:
            return []
        common = self._read_options({key: item for key, item in plan.items() if key not in _TOP}, "", _TOP)
        drills = self._validate(_DRILLS, plan.get("drills"), "drills") or []
        return [self._read_drill(one, f"drills[{number}]", common, defaults) for number, one in enumerate(drills)]

    def _read_drill(self, item: object, path: str, common: _Options, defaults: _Options) -> Drill:
        drill = self._validate(_DRILL, item, path)
        if drill is None:
            return Drill({}, 0, [])
        own = self._read_options(drill, path + ".").over(common)
        every = own.over(defaults)
        for name, mistake in _mistakes(every.values, self.catalogue):
            if name not in every.unread:  # that mistake is known already
                place = every.paths.get(name, join(path, name))
                self.errors.append(Finding(ERROR, mistake.code, mistake.message, mistake.help, path=place))
        first = path == "drills[0]"
        people = own.values.get("confirmed_by", [])
        return Drill(
            {PREFIX + name: value for name, value in own.values.items() if name not in OWN},
            own.values.get("pause", 0.0 if first else PAUSE),
            [one for one in people if _folded(one) not in map(_folded, self.catalogue.confirmed)],
        )

    def _read_options(self, mapping: Mapping[object, object], prefix: str, other_keys: Sequence[str] = ()) -> _Options:
        """The options of a mapping. prefix: what comes before their names in a path. other_keys: its other keys.

        Each is validated alone, so that the valid ones can still be compared with each other.
        """
        options = _Options({}, {}, set())
        for key, item in mapping.items():
            name = str(key)
            if name in self.fields:
                value = self._validate(self.fields[name], item, prefix + name)
            else:
                value, mistake = None, self._explain_unknown(name, other_keys)
                self.errors.append(Finding(ERROR, mistake.code, mistake.message, mistake.help, path=prefix + name))
            if value is None:
                options.unread.add(name if name in self.fields else nearest(name, self.fields) or name)
            else:
                options.values[name], options.paths[name] = value, prefix + name
        return options

    def _explain_unknown(self, name: str, other_keys: Sequence[str]) -> InvalidValue:
        short = name.removeprefix(PREFIX)
        if short in FORBIDDEN_OPTIONS:
            return InvalidValue("it does not belong in a plan", FORBIDDEN_OPTIONS[short], code="misplaced-keyword")
        if short in self.fields:
            return InvalidValue(f"there is no '{name}' here", f"write {short}", code="unknown-option")
        return unknown_key(name, [*other_keys, *self.fields])


def _build_rule(name: str, spec: Mapping[str, Any]) -> object:
    """The schema of an option with this argument specification."""
    kind = spec.get("type", "str")
    if kind == "list":
        return vol.All(
            lambda item: item if isinstance(item, list) else [item], schema.each(_text("a name or a number"))
        )
    if kind == "dict":
        return schema.expect_type(dict, "a mapping")
    if kind in ("int", "float"):
        return _build_number_rule(kind == "int")
    if "choices" not in spec:
        return _text(_EXPECTED.get(name, "a string or a number"))
    choices = spec["choices"]
    text = _text(f"one of {', '.join(sorted(choices))}")
    return vol.All(
        text, schema.expect(vol.In(choices), lambda word: _unknown("unknown-value", "it cannot be", word, choices))
    )


def _text(expected: str) -> schema.Validator:
    def read_text(item: object) -> str:
        if item is None or isinstance(item, (dict, list)):
            raise schema.wrong_type(item, expected)
        return text_of(item)

    return schema.reader(read_text)


def _build_number_rule(is_integer: bool) -> object:
    expected = "a whole number" if is_integer else "a number of seconds"

    def explain_text(item: object) -> InvalidValue:
        if not isinstance(item, str):
            return schema.wrong_type(item, expected)
        help_text = instead_of_number(item, expected, 0 if is_integer else 1)
        return InvalidValue(f"'{item}' is not a number", help_text, code="not-a-number")

    in_range = vol.All(vol.Coerce(float), vol.Range(0, sys.float_info.max), *([_to_integer] if is_integer else []))
    return vol.All(
        schema.expect(vol.All(vol.Coerce(str), _as_number_text), explain_text),
        schema.expect(
            in_range,
            lambda item: InvalidValue(f"{item} is not possible", f"{expected}, 0 or more", code="out-of-range"),
        ),
    )


def _as_number_text(text: str) -> str:
    """The text itself, for later messages. Raises ValueError if it is not a number."""
    float(text)
    return text


def _to_integer(number: float) -> int:
    if not number.is_integer():
        raise vol.Invalid("a fraction")
    return int(number)


def _unknown(code: str, kind: str, word: str, valid_names: Collection[str]) -> InvalidValue:
    suggestion = nearest(word, valid_names)
    help_text = (
        f"did you mean '{suggestion}'?"
        if suggestion
        else f"one of {', '.join(sorted(valid_names))}"
        if valid_names
        else ""
    )
    return InvalidValue(f"{kind} '{word}'", help_text, code=code)


def _folded(name: str) -> str:
    return name.strip().casefold()


Mistakes = Iterator[tuple[str, InvalidValue]]


def _mistakes(drill: Mapping[str, Any], catalogue: Catalogue) -> Mistakes:
    """What is wrong with the options of one drill, each with the name of the option."""
    scenario = catalogue.scenarios.get(drill.get("scenario", ""))
    if "scenario" not in drill:
        yield "scenario", InvalidValue("this required key is missing", _EXPECTED["scenario"], code="missing-keyword")
    elif scenario is None:
        yield "scenario", _unknown("unknown-value", "there is no scenario", drill["scenario"], catalogue.scenarios)
    elif drill["engine"] not in scenario.get("engines", [drill["engine"]]):
        only = f"only with {' or '.join(scenario['engines'])}, and drill_engine is {drill['engine']}"
        yield "scenario", InvalidValue(f"{drill['scenario']} is not possible here", only, code="contradiction")
    yield from _hosts(drill, catalogue, scenario or {})
    yield from _times(drill)
    yield from _probe(drill)
    yield from _limit(drill)


def _hosts(drill: Mapping[str, Any], catalogue: Catalogue, scenario: Mapping[str, Any]) -> Mistakes:
    if not drill.get("probe_host"):
        need = "the host that sends requests as a client: probe_host in the plan, or drill_probe_host in the inventory"
        yield "probe_host", InvalidValue("this required key is missing", need, code="missing-keyword")
    for name in ("probe_host", "target", "directors", "real_servers"):
        value = drill.get(name) or []
        named_hosts = value if isinstance(value, list) else [value]
        for host in named_hosts:
            if host not in catalogue.hosts and not (name == "probe_host" and host in CONTROLLER):
                yield name, _unknown("unknown-host", "the inventory has no host", host, catalogue.hosts)
    if len(drill["directors"]) < 2:
        yield "directors", InvalidValue("a drill needs at least two directors", "see the group directors")
    group = "real_servers" if str(scenario.get("where", "")).startswith("real_server") else "directors"
    target = drill.get("target")
    if scenario and target in catalogue.hosts and target not in drill[group]:
        help_text = f"one of {', '.join(drill[group])}"
        wrong = f"{drill['scenario']} is not possible on {target}, which is not among the {group.replace('_', ' ')}"
        yield "target", InvalidValue(wrong, help_text, code="contradiction")


def _times(drill: Mapping[str, Any]) -> Mistakes:
    for name, minimum in (("before", 2), ("hold", 0), ("abort_after", 0)):
        if drill[name] <= minimum:
            yield (
                name,
                InvalidValue(f"{drill[name]:g} is too short", f"more than {minimum} seconds", code="out-of-range"),
            )
    total = drill["before"] + drill["hold"] + drill["after"]
    if total > MAX_DURATION:
        wrong = f"before, hold and after are {total:g} seconds together"
        yield "hold", InvalidValue(wrong, f"{MAX_DURATION} at most", code="out-of-range")
    if drill.get("window"):
        yield from _window(drill["window"])


def _window(text: str) -> Mistakes:
    start, _dash, end = text.partition("-")
    if re.fullmatch(r"[0-9]{2,4}", text) and 60 <= (minutes := int(text)) <= 24 * 60:
        wrong = f"YAML reads {minutes // 60}:{minutes % 60:02} as the number {minutes}"
        yield "window", InvalidValue(wrong, f"write {_EXPECTED['window']}")
    elif not _WINDOW.match(text):
        yield "window", InvalidValue(f"'{text}' is not a valid time window", f"write {_EXPECTED['window']}")
    elif start == end:
        help_text = f"write a different {_EXPECTED['window']}"
        yield "window", InvalidValue(f"the window {text} never opens", help_text, code="contradiction")


def _address_help(text: str) -> str:
    """The remedy for a text that is no IP address."""
    bare, port = habits.split_endpoint(text.partition("/")[0])
    if not is_address(bare):
        return _EXPECTED["address"]
    return f"write address: {bare}, and port: {port}" if port else f"write {bare}, without prefix length or brackets"


def _probe(drill: Mapping[str, Any]) -> Mistakes:
    """What the probe would refuse."""
    if not drill.get("address"):
        need = "the VIP to test: address in the plan, or drill_address in the inventory"
        yield "address", InvalidValue("this required key is missing", need, code="missing-keyword")
        return
    names = ("address", "port", "protocol", "path", "virtualhost", "interval", "udp_port", "mark_port")
    probe_settings = settings.Settings(log="", limit=1, **{name: drill[name] for name in names if name in drill})
    for problem in settings.problems(probe_settings):
        name, _colon, words = problem.partition(": ")
        help_text = _address_help(drill["address"]) if name == "address" else ""
        yield name.partition(" ")[0], InvalidValue(words, help_text)  # "path and virtualhost" is one problem


def _limit(drill: Mapping[str, Any]) -> Mistakes:
    """A limit that each drill breaks, or that none can break."""
    limit, interval = drill.get("max_blackout"), drill["interval"]
    observed = drill["hold"] + drill["after"]
    if limit is None:
        return
    if limit <= interval:
        wrong = f"no drill can meet this limit: two requests are {interval:g} seconds apart (interval)"
        yield "max_blackout", InvalidValue(wrong, f"more than {interval:g}", code="contradiction")
    elif limit > drill["abort_after"]:
        wrong = f"the drill ends before that, after {drill['abort_after']:g} seconds without a response (abort_after)"
        yield "max_blackout", InvalidValue(wrong, "a lower limit, or a longer abort_after", code="contradiction")
    elif limit >= observed:
        wrong = f"no drill can exceed this limit: it observes {observed:g} seconds from the failure on (hold and after)"
        yield "max_blackout", InvalidValue(wrong, f"less than {observed:g}, or a longer hold", code="contradiction")
