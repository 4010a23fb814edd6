# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads `track` into one mapping for each check, and refuses what can never pass; pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import is_nested, quote_value, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import fail_open, hints, keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    is_on,
    list_items,
    list_keywords,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import ServiceType, find_type

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

SCRIPT_KEYS = frozenset(list_keywords(model.VrrpScript))
"""`script`, and the options that scripts and checks have in common."""
_PORTS = range(1, 65536)
_KUBERNETES_PAGES = ("/readyz", "/livez", "/healthz")


class Track(NamedTuple):
    """One check. written: its keys, with the type that they imply, and without `fail_open`."""

    written: Block
    path: str
    fails_open: bool | None
    """None: the user has not said it."""
    guess: fail_open.Guess

    @property
    def host_key(self) -> str:
        """`process`, `interface` or `ping`, if it has that in place of a check; or ''."""
        return next((key for key in keys.OF_HOST if key in self.written), "")

    @property
    def kind(self) -> ServiceType | None:
        """The type of service on its port."""
        return find_type(self.written)

    @property
    def is_of_health(self) -> bool:
        """Whether it watches an application that is the same on every host. The user's word comes first."""
        if self.fails_open is not None:
            return self.fails_open
        if "yield_on_failure" in self.written:
            return is_on(self.written["yield_on_failure"])
        return self.guess.is_of_health


def read_tracks(reading: Reading, value: object, path: str) -> list[Track]:
    """Return the checks of a `track`, which is a unit, a port, a mapping, or a list of these."""
    items = [(_read_item(reading, item, at), at) for item, at in list_items(value if is_on(value) else None, path)]
    all_programs = [program for written, _place in items for program in _list_programs(written)]
    tracks = []
    for written, place in items:
        choice = habits.truth(written.pop("fail_open", None))
        programs = _list_programs(written) or all_programs
        of_host, rest = _split_host_keys(reading, written, place)
        parts = [_add_type(reading, part, place) for part in _split_lists(rest) if part]
        tracks += [Track(part, place, choice, _guess_kind(part, programs)) for part in (*parts, *of_host)]
    return sorted(tracks, key=lambda track: bool(track.host_key))  # so that these rename no check


def _list_programs(written: Block) -> list[object]:
    return [*habits.as_list(written.get("unit")), *habits.as_list(written.get("process"))]


def _guess_kind(written: Block, programs: Sequence[object]) -> fail_open.Guess:
    if "process" not in written:
        return fail_open.guess_kind(written, programs)
    as_units = [{"unit": name} for name in habits.as_list(written["process"])]  # a program mostly has its unit's name
    return fail_open.Guess(all(fail_open.guess_kind(unit).is_of_health for unit in as_units))


def _split_host_keys(reading: Reading, written: Block, path: str) -> tuple[list[Block], Block]:
    """Return a mapping for each key of keys.OF_HOST, and what remains for a check."""
    weight = {"weight": written["weight"]} if "weight" in written else {}
    parts = [{key: written[key], **weight} for key in keys.OF_HOST if written.get(key) is not None]
    rest = {key: value for key, value in written.items() if key not in keys.OF_HOST}
    for key in (key for key in ("process", "interface") if written.get(key) is not None):
        for item, place in list_items(written[key] or [written[key]], f"{path}.{key}"):
            if not isinstance(item, str) or len(item.split()) != 1:  # an argument can be a password
                remedy = f"write a name without blanks, or a list of names; track_{key} beside `vip` has more options"
                reading.refuse("bad-value", place, f"this is not the name of one {key}", remedy)
    if len(rest) == len(written) or "script" in rest or not SCRIPT_KEYS.issuperset(rest):
        return parts, rest
    used = () if written.keys().isdisjoint(("process", "interface")) else ("weight",)
    for key in (key for key in rest if key not in used):
        message = f"it has no effect on {' or '.join(word for word in keys.OF_HOST if word in written)}"
        reading.warn("keyword-without-effect", f"{path}.{key}", message, "remove it")
    return parts, {}


def _read_item(reading: Reading, item: object, path: str) -> Block:
    if isinstance(item, dict):
        written = dict(item)
    elif str(item).isdecimal():
        written = {"port": int(str(item))}
    elif isinstance(item, str):
        written = {"unit": item}
    else:
        remedy = "write a unit, a port, or a mapping such as {unit: haproxy, port: 80, path: /health}"
        reading.refuse("bad-value", path, f"{shape_of(item)} does not belong here", remedy)
        return {}
    hints.check_keys(reading, written, path, keys.OF_TRACK, list_keywords(model.VrrpTrackCheck))
    if written.get("fail_open") is not None and habits.truth(written["fail_open"]) is None:
        message = f"{quote_value(written['fail_open'])} does not belong here"
        reading.refuse("bad-value", f"{path}.fail_open", message, "write true or false")
    if "script" not in written and SCRIPT_KEYS.issuperset(written.keys() - {"fail_open"}):
        remedy = "add `unit`, `port`, `path`, `script`, `process`, `interface` or `ping`"
        reading.refuse("missing-keyword", path, "it names nothing to track", remedy)
    return written


def _split_lists(written: Block) -> list[Block]:
    """Return a mapping for each further unit and port, after one with the first of them and all other keys."""
    first, further = dict(written), []
    for_ports = {key: value for key, value in written.items() if key not in ("name", "script", "user", "unit")}
    for_units = {key: value for key, value in for_ports.items() if key in SCRIPT_KEYS}
    for key, shared in (("unit", for_units), ("port", for_ports)):
        if isinstance(written.get(key), list) and written[key]:
            first[key], *rest = written[key]
            further += [{**shared, key: value} for value in rest]
    return [first, *further]


def _add_type(reading: Reading, written: Block, path: str) -> Block:
    _check_values(reading, written, path)
    port = str(written.get("port"))
    if "path" in written:
        if port in fail_open.KUBERNETES_PORTS and written["path"] in _KUBERNETES_PAGES and "type" not in written:
            # A proxy may serve this page without TLS, so the default cannot change.
            message = f"port {port} is asked without TLS, so the check never passes on a Kubernetes API server"
            remedy = "add `type: https` to `track`, or `type: http` if this port does serve plain HTTP"
            reading.warn("track-without-tls", f"{path}.port", message, remedy)
        return {"type": "https" if port == "443" else "http", **written}
    if "patroni" in written:
        return {"type": "postgresql", **written}
    return {"type": "tcp", **written} if "port" in written else written


def _check_values(reading: Reading, written: Block, path: str) -> None:
    """For keepalived these values become parts of a command, which no reader examines."""
    for key in ("port", "patroni"):
        value = written.get(key, 1)
        is_switch = key == "patroni" and (habits.truth(value) is not None or not is_on(value))
        if not is_switch and not (str(value).isdecimal() and int(str(value)) in _PORTS):
            message = f"{quote_value(value)} is not a port"
            reading.refuse("bad-value", f"{path}.{key}", message, "write a number from 1 to 65535")
    for key in ("name", "path"):
        if is_nested(written.get(key)):
            reading.refuse("bad-value", f"{path}.{key}", f"{shape_of(written[key])} does not belong here", "a string")
    unit = written.get("unit")
    if unit and not track_check.UNIT_NAME.match(str(unit)):
        program, *arguments = str(unit).split() or [""]  # an argument can be a password
        shown = f"{program} ..." if arguments and not is_nested(unit) else unit
        message = f"{quote_value(shown)} is not the name of a unit"
        remedy = "write a unit as `systemctl list-units` shows it, or a program as `track: {script: PATH}`"
        if reading.has_keepalived and not is_nested(unit):  # systemctl also takes a pattern, or the path of a mount
            reading.warn("bad-track-check", f"{path}.unit", message, remedy)
        else:
            reading.refuse("bad-track-check", f"{path}.unit", message, remedy)
