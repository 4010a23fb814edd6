# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands `track` into a vrrp_track_check, or for keepalived into scripts; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import is_nested, quote_value, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import checks, keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    is_on,
    list_keywords,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

_NAME = "service"
_PORTS = range(1, 65536)
_TIMERS = {"interval": 0.2, "timeout": 2, "fall": 2, "rise": 5}
_DATABASE_TIMERS = {"interval": 0.25, "timeout": 3, "fall": 2}
"""A new primary gets the VIP at its first success, because no other host serves meanwhile."""
_SCRIPT_TIMERS = {"interval": 1, "fall": 3, "rise": 2}
_SCRIPT_KEYS = frozenset(list_keywords(model.VrrpScript))
_CURL = ("/usr/bin/curl", "-fskg", "--noproxy", "127.0.0.1", "-o", "/dev/null")


def read_track(reading: Reading, value: object) -> Block:
    """Return `track` as a mapping, with the type that its keys imply."""
    path = f"{reading.root}.track"
    if isinstance(value, dict):
        written = dict(value)
    elif str(value).isdecimal():
        written = {"port": int(str(value))}
    elif isinstance(value, str):
        written = {"unit": value}
    else:
        remedy = "write a unit, a port, or a mapping such as {unit: haproxy, port: 80, path: /health}"
        reading.refuse("bad-value", path, f"{shape_of(value)} does not belong here", remedy)
        return {}
    reading.check_keys(written, path, keys.OF_TRACK, list_keywords(model.VrrpTrackCheck))
    port = str(written.get("port", 1))
    if not (port.isdecimal() and int(port) in _PORTS):  # it may become a part of a shell command
        message = f"{quote_value(written['port'])} is not a port"
        reading.refuse("bad-value", f"{path}.port", message, "write a number from 1 to 65535")
    for key in ("name", "path"):  # so may these
        if is_nested(written.get(key)):
            reading.refuse("bad-value", f"{path}.{key}", f"{shape_of(written[key])} does not belong here", "a string")
    if "path" in written:
        written.setdefault("type", "https" if str(written.get("port")) == "443" else "http")
    elif "patroni" in written:
        written.setdefault("type", "postgresql")
    elif "port" in written:
        written.setdefault("type", "tcp")
    if "script" not in written and _SCRIPT_KEYS.issuperset(written):
        remedy = "add `unit`, `port`, `path` or `script`"
        reading.refuse("missing-keyword", path, "it names nothing to track", remedy)
    return written


def add_tracker(reading: Reading, config: Block, written: Block) -> Block:
    """Add the blocks that examine the service. Returns the keywords that the instances get for it."""
    conditions = {key: value for key, value in written.items() if key != "script"}
    keywords = {} if _SCRIPT_KEYS.issuperset(conditions) else _add_conditions(reading, config, conditions)
    if "script" in written:
        options = {key: value for key, value in written.items() if key in _SCRIPT_KEYS}
        script = {"user": "root", **_SCRIPT_TIMERS, **options, "name": f"{written.get('name', _NAME)}_script"}
        reading.append_block(config, "vrrp_script", script, f"{reading.root}.track")
        keywords.setdefault("track_script", []).append(script["name"])
    return keywords


def _add_conditions(reading: Reading, config: Block, written: Block) -> Block:
    path = f"{reading.root}.track"
    defaults: Block = {"name": _NAME, **_TIMERS}
    of_instance: Block = {}
    kind = None if written.keys().isdisjoint(keys.OF_TRACK) else checks.read_type(reading, written, path)
    if kind is not None:
        port = written.get("port", kind.port)
        if port is None:
            reading.refuse("missing-keyword", f"{path}.port", "this type has no default port", "add the port")
        conditions = checks.make_application_check(kind, written)
        conditions.pop("PING_CHECK", None)
        if not kind.check or is_on(written.get("patroni")):  # Patroni gives 503 also for a database that is down
            conditions["TCP_CHECK"] = {}
        if kind.primary_query:
            defaults = {"name": _NAME, **_DATABASE_TIMERS}
            of_instance["reset_connections"] = True
        defaults.update(checks.set_port(conditions, port))
    own = {key: value for key, value in written.items() if key not in keys.OF_TRACK}
    block = checks.merge_keywords(defaults, own, model.VrrpTrackCheck)
    if reading.has_keepalived and _fits_scripts(written):
        return {"track_script": _add_scripts(reading, config, block, own)}
    long_path = reading.append_block(config, "vrrp_track_check", block, path)
    checks.note_places(reading, written, path, long_path)
    for word in defaults.keys() - own.keys():
        reading.places.setdefault(f"{long_path}.{word}.connect_port", f"{path}.port")
    return {**of_instance, "track_check": [block["name"]]}


def _fits_scripts(written: Block) -> bool:
    """Otherwise cluster/track_scripts.py refuses the tracked check, and names the nearest script."""
    known = {"type", "unit", "port", "path", "patroni", *_SCRIPT_KEYS}
    return known.issuperset(written) and str(written.get("type")).lower() not in ("udp", "dns")


def _add_scripts(reading: Reading, config: Block, block: Block, own: Block) -> list[str]:
    """Add a vrrp_script for each condition, and return their names."""
    commands = {}
    if "unit" in block:
        commands["unit"] = ["/bin/systemctl", "is-active", "--quiet", "--", block["unit"]]
    if "TCP_CHECK" in block:
        commands["port"] = ["/bin/bash", "-c", f": </dev/tcp/127.0.0.1/{block['TCP_CHECK']['connect_port']}"]
    for word, scheme in (("HTTP_GET", "http"), ("SSL_GET", "https")):
        if word in block:
            page = str(block[word]["url"][0]["path"]).removeprefix("/")
            commands["page"] = [*_CURL, f"{scheme}://127.0.0.1:{block[word]['connect_port']}/{page}"]
    options = {key: value for key, value in own.items() if key not in ("name", "unit")}
    names = []
    for condition, command in commands.items():
        names.append(f"{block['name']}_{condition}")
        script = {"name": names[-1], "script": command, "user": "root", **_SCRIPT_TIMERS, **options}
        reading.append_block(config, "vrrp_script", script, f"{reading.root}.track")
    return names
