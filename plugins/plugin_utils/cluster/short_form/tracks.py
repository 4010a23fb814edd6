# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads `track` into one `Track` for each thing to watch, and refuses what can never pass; pure.

`written` is an item of `track` as a mapping. Its host keys, `process`, `interface` and `ping`, need no check of an
application, and each becomes a Track of its own.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import is_nested, quote_value, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import fail_open, hints, keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Context,
    has_any,
    is_on,
    list_keywords,
    list_with_paths,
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
    """The user's `fail_open`: whether a host may keep the VIP while all fail. None if it is not written."""
    guess: fail_open.Guess

    @property
    def host_key(self) -> str:
        """Its key `process`, `interface` or `ping`; or '' for the check of an application."""
        return next((key for key in keys.OF_HOST if key in self.written), "")

    @property
    def has_pings(self) -> bool:
        """Whether it names addresses to ping. `ping: false` names none."""
        return self.host_key == "ping" and is_on(self.written["ping"])

    @property
    def type(self) -> ServiceType | None:
        """The type of service on its port."""
        return find_type(self.written)

    @property
    def is_health_check(self) -> bool:
        """Whether it tests health and not a role such as the primary: as the user says, or else as guessed."""
        if self.fails_open is not None:
            return self.fails_open
        if "yield_on_failure" in self.written:
            return is_on(self.written["yield_on_failure"])
        return self.guess.is_health_check

    def has_weight(self, *, has_keepalived: bool) -> bool:
        """Return whether a failure only lowers the host's priority, so that the VIP moves by preemption."""
        if self.host_key == "ping":
            return has_keepalived and self.has_pings
        can_yield_without_weight = not has_keepalived and not self.host_key
        return "weight" in self.written or (bool(self.fails_open) and not can_yield_without_weight)


def read_tracks(context: Context, value: object, path: str) -> list[Track]:
    """Return the parts of a `track`, whose value is a unit, a port, a mapping, or a list of these."""
    items = list_with_paths(value, path) if is_on(value) else []
    mappings = [(_read_item(context, item, item_path), item_path) for item, item_path in items]
    all_programs = [program for written, _path in mappings for program in _list_programs(written)]
    tracks = []
    for written, item_path in mappings:
        fails_open = habits.truth(written.pop("fail_open", None))
        programs = _list_programs(written) or all_programs  # those that may serve this item's page
        host_parts, remaining_keys = _split_host_keys(context, written, item_path)
        check_parts = [_add_type(context, part, item_path) for part in _split_lists(remaining_keys) if part]
        for part in (*check_parts, *host_parts):
            tracks.append(Track(part, item_path, fails_open, fail_open.guess_purpose(part, programs)))
    # Blocks are numbered in this order, so a further process, interface or ping renames no check.
    return sorted(tracks, key=lambda track: bool(track.host_key))


def _list_programs(written: Block) -> list[object]:
    """Return the units and processes that an item names."""
    return [*habits.as_list(written.get("unit")), *habits.as_list(written.get("process"))]


def _split_host_keys(context: Context, written: Block, path: str) -> tuple[list[Block], Block]:
    """Split an item into one mapping for each host key, and the keys that remain for the check of an application.

    Options that remain without anything to check get a warning, and are dropped.
    """
    if not has_any(written, *keys.OF_HOST):
        return [], written
    _require_single_names(context, written, path)
    weight = {"weight": written["weight"]} if "weight" in written else {}
    host_parts = [{key: written[key], **weight} for key in keys.OF_HOST if written.get(key) is not None]
    remaining_keys = {key: value for key, value in written.items() if key not in keys.OF_HOST}
    if _names_check(remaining_keys):
        return host_parts, remaining_keys
    takes_weight = has_any(written, "process", "interface")
    for key in remaining_keys:
        if not (key == "weight" and takes_weight):
            message = f"it has no effect on {' or '.join(word for word in keys.OF_HOST if word in written)}"
            context.warn("keyword-without-effect", f"{path}.{key}", message, "remove it")
    return host_parts, {}


def _names_check(item_keys: Collection[str]) -> bool:
    """Return whether these keys name something to track, and not only options such as `interval`."""
    return "script" in item_keys or not SCRIPT_KEYS.issuperset(item_keys)


def _require_single_names(context: Context, written: Block, path: str) -> None:
    """Refuse a process or an interface that is not one word. The message omits it: an argument can be a password."""
    for key in ("process", "interface"):
        if written.get(key) is None:
            continue
        names = written[key] or [written[key]]  # an empty list becomes an item, and so is refused like a wrong name
        for name, name_path in list_with_paths(names, f"{path}.{key}"):
            if not isinstance(name, str) or len(name.split()) != 1:
                remedy = f"write a name without blanks, or a list of names; track_{key} beside `vip` has more options"
                context.refuse("bad-value", name_path, f"this is not the name of one {key}", remedy)


def _read_item(context: Context, item: object, path: str) -> Block:
    """Return an item of `track` as a mapping, and refuse wrong keys. A number is a port, and another text a unit."""
    if isinstance(item, dict):
        written = dict(item)
    elif str(item).isdecimal():
        written = {"port": int(str(item))}
    elif isinstance(item, str):
        written = {"unit": item}
    else:
        remedy = "write a unit, a port, or a mapping such as {unit: haproxy, port: 80, path: /health}"
        context.refuse("bad-value", path, f"{shape_of(item)} does not belong here", remedy)
        return {}
    hints.check_keys(context, written, path, keys.OF_TRACK, list_keywords(model.VrrpTrackCheck))
    if written.get("fail_open") is not None and habits.truth(written["fail_open"]) is None:
        message = f"{quote_value(written['fail_open'])} does not belong here"
        context.refuse("bad-value", f"{path}.fail_open", message, "write true or false")
    if not _names_check(written.keys() - {"fail_open"}):
        remedy = "add `unit`, `port`, `path`, `script`, `process`, `interface` or `ping`"
        context.refuse("missing-keyword", path, "it names nothing to track", remedy)
    return written


def _split_lists(written: Block) -> list[Block]:
    """Split an item with lists in `unit` or `port` into items with single values.

    The first item has the first unit, the first port and all other keys. Each further unit or port gets an item with
    the options that apply to it.
    """
    port_options = {key: value for key, value in written.items() if key not in ("name", "script", "user", "unit")}
    unit_options = {key: value for key, value in port_options.items() if key in SCRIPT_KEYS}
    first_item, further_items = dict(written), []
    for key, options in (("unit", unit_options), ("port", port_options)):
        if isinstance(written.get(key), list) and written[key]:
            first_item[key], *further_values = written[key]
            further_items += [{**options, key: value} for value in further_values]
    return [first_item, *further_items]


def _add_type(context: Context, written: Block, path: str) -> Block:
    """Return a check with the type that its keys imply, unless it names one. Refuses wrong values."""
    _check_values(context, written, path)
    port = str(written.get("port"))
    is_kubernetes_api = port in fail_open.KUBERNETES_PORTS and written.get("path") in _KUBERNETES_PAGES
    if is_kubernetes_api and "type" not in written:
        # A proxy may serve this page without TLS, so the default cannot change.
        message = f"port {port} is asked without TLS, so the check never passes on a Kubernetes API server"
        remedy = "add `type: https` to `track`, or `type: http` if this port does serve plain HTTP"
        context.warn("track-without-tls", f"{path}.port", message, remedy)
    if "path" in written:
        return {"type": "https" if port == "443" else "http", **written}
    if "patroni" in written:
        return {"type": "postgresql", **written}
    return {"type": "tcp", **written} if "port" in written else written


def _check_values(context: Context, written: Block, path: str) -> None:
    """Refuse a wrong port, name, page or unit. For keepalived these go into a command, which nothing validates."""
    for key in ("port", "patroni"):
        if key not in written:
            continue
        value = written[key]
        is_on_or_off = habits.truth(value) is not None or not is_on(value)
        is_switch = key == "patroni" and is_on_or_off
        is_port = str(value).isdecimal() and int(str(value)) in _PORTS
        if not is_switch and not is_port:
            message = f"{quote_value(value)} is not a port"
            context.refuse("bad-value", f"{path}.{key}", message, "write a number from 1 to 65535")
    for key in ("name", "path"):
        if is_nested(written.get(key)):
            context.refuse("bad-value", f"{path}.{key}", f"{shape_of(written[key])} does not belong here", "a string")
    unit = written.get("unit")
    if unit and not track_check.UNIT_NAME.match(str(unit)):
        _report_wrong_unit(context, unit, f"{path}.unit")


def _report_wrong_unit(context: Context, unit: object, path: str) -> None:
    """Refuse what is not the name of a unit, or only warn if keepalived passes it to systemctl."""
    program, *arguments = str(unit).split() or [""]  # an argument can be a password
    shown = f"{program} ..." if arguments and not is_nested(unit) else unit
    message = f"{quote_value(shown)} is not the name of a unit"
    remedy = "write a unit as `systemctl list-units` shows it, or a program as `track: {script: PATH}`"
    may_work = context.has_keepalived and not is_nested(unit)  # systemctl also takes a pattern, or a mount's path
    report = context.warn if may_work else context.refuse
    report("bad-track-check", path, message, remedy)
