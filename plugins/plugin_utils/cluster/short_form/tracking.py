# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands `track` into a vrrp_track_check, or for keepalived into scripts; pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import CHECKS
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    checks,
    fail_open,
    host_tracks,
    keys,
    primaries,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    has_any,
    has_key,
    is_on,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import (
    ServiceType,
    read_type,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import SCRIPT_KEYS, Track

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

_TIMERS = {"interval": 0.2, "timeout": 2, "fall": 2, "rise": 5}
_DATABASE_TIMERS = {"interval": 0.25, "timeout": 3, "fall": 2}
"""A new primary gets the VIP at its first success, because no other host serves meanwhile."""
_SCRIPT_TIMERS = {"interval": 1, "fall": 3, "rise": 2}
_YIELDING = {"yield_on_failure": True, "yield_after": 3}
"""keepalived's usual script sits out a failure of 2 to 4 s. An application that hangs needs two timeouts anyway."""
_CURL = ("/usr/bin/curl", "-fskg", "--noproxy", "127.0.0.1", "-o", "/dev/null")
_BACKSLASH = "%backslash%"
_RESTORE_BACKSLASHES = ("/bin/bash", "-c", 'printf -v b %q " "; exec "${@//"$0"/"${b% }"}"', _BACKSLASH)
"""Runs its arguments with a backslash for each _BACKSLASH. It gets one from the way in which bash quotes a blank."""


def add_trackers(
    reading: Reading, config: Block, tracks: Sequence[Track], name: str, *, may_yield: bool, is_service_address: bool
) -> Block:
    """Add the blocks that examine the services. Returns the keywords that the instances get for them.

    name: that of the first block. may_yield: the instances can give up their clients without a FAULT.
    is_service_address: clients reach the tracked application on some of the VIPs.
    """
    keywords: Block = {}
    for number, track in enumerate(tracks, 1):
        block_name = name if number == 1 else f"{name}_{number}"
        if track.host_key:
            added = host_tracks.add_tracker(reading, config, track, block_name)
        else:
            completed = _add_defaults(reading, track, may_yield=may_yield, is_service_address=is_service_address)
            added = _add_tracker(reading, config, track, completed, block_name)
        for word, value in added.items():
            keywords[word] = [*keywords.get(word, ()), *value] if isinstance(value, list) else value
    return keywords


def _add_defaults(reading: Reading, track: Track, *, may_yield: bool, is_service_address: bool) -> Block:
    """Return the keys of a track, and after them the defaults for its failure, its clients' port and its election."""
    written = track.written
    defaults = dict(_choose_on_failure(reading, track, may_yield=may_yield))
    may_guess_port = is_service_address and not reading.has_keepalived and "client_port" not in written
    if may_guess_port and (port := _find_client_port(track)):
        defaults.update(client_port=port, client_port_guessed=True)
    may_elect = may_yield and "weight" not in written and not track.fails_open
    if may_elect and primaries.has_one_primary(track.kind, written, has_keepalived=reading.has_keepalived):
        defaults["one_primary"] = True
    return {**written, **{key: value for key, value in defaults.items() if key not in written}}


def adapt_to_units(reading: Reading, track: Track, units: Sequence[str]) -> Track:
    """Let a track fail open if what it checks is started by `run`: a port, or one of those units.

    Such a check can pass only after the host has got the VIP. If it failed closed, no host would ever get the VIP.
    """
    written, kind = track.written, track.kind
    has_user_decided = track.fails_open is not None or has_any(written, "yield_on_failure", "weight")
    if not units or has_user_decided:
        return track
    if "script" in written:
        message = "every host must pass this script before it gets the VIP, although only the holder runs the units"
        remedy = "add `fail_open: true` to `track` if the script asks those units, or else `fail_open: false`"
        reading.warn("track-fails-closed", f"{track.path}.script", message, remedy)
        return track
    if _asks_for_primary(kind, written):
        return track
    asks_port = kind is not None
    asks_unit_of_run = track_check.unit_name(str(written.get("unit"))) in map(track_check.unit_name, units)
    return track._replace(fails_open=True) if asks_port or asks_unit_of_run else track


def _asks_for_primary(kind: ServiceType | None, written: Block) -> bool:
    """Return whether a check has the type of a database, or `one_primary`."""
    return is_on(written.get("one_primary")) or (kind is not None and kind.has_primary)


def has_weight(reading: Reading, track: Track) -> bool:
    """Return whether a failure of this check moves the VIP by preemption."""
    if track.host_key:
        return host_tracks.has_weight(reading, track)
    return "weight" in track.written or (reading.has_keepalived and bool(track.fails_open))


def may_finish(tracks: Sequence[Track]) -> bool:
    """Return whether the old host may go on serving its connections while the new one serves others.

    Two databases that are both healthy must still not take writes at the same time.
    """
    applications = [track for track in tracks if track.host_key in ("", "process")]
    is_database = any(fail_open.names_database(track.written) for track in applications)
    return bool(applications) and all(track.is_of_health for track in applications) and not is_database


def _choose_on_failure(reading: Reading, track: Track, *, may_yield: bool) -> Block:
    """Return the keywords that make a check fail open, if it should. Without them, a failure is a FAULT."""
    if reading.has_keepalived:  # a weight also makes the VIP fail back, which breaks connections, so it is no default
        return {"weight": host_tracks.FAIL_OPEN_WEIGHT} if track.fails_open else {}
    is_guessed = track.fails_open is None and "yield_on_failure" not in track.written
    if is_guessed and (not may_yield or "weight" in track.written):
        return {}
    if is_guessed and (key := track.guess.doubt):
        message = (
            f"this {key} may stand for a role such as the primary, so no host has the VIP while it fails on all,"
            " and a move ends its connections"
        )
        remedy = "add `fail_open: true` to `track` if all hosts may serve at once, or else `fail_open: false`"
        reading.warn("track-fails-closed", f"{track.path}.{key}", message, remedy)
    return _YIELDING if track.is_of_health else {}


def _find_client_port(track: Track) -> object:
    """Return the tracked port, which clients probably use too, or None."""
    if track.kind is None or has_key(track.written, "connect_ip"):
        return None
    return track.written.get("port", track.kind.port)


def _add_tracker(reading: Reading, config: Block, track: Track, completed: Block, name: str) -> Block:
    """Add the blocks for a track's conditions and its `script`. Returns the keywords that the instances get for them.

    completed: the keys of the track with its defaults.
    """
    without_script = {key: value for key, value in completed.items() if key != "script"}
    has_conditions = not SCRIPT_KEYS.issuperset(without_script)
    keywords = _add_conditions(reading, config, without_script, track.path, name) if has_conditions else {}
    if "script" not in completed:
        return keywords
    if is_on(completed.get("one_primary")):
        keywords["reset_connections"] = True
    # A script beside a database asks for no role, unless the user says so.
    script_keys = SCRIPT_KEYS if "one_primary" in track.written else SCRIPT_KEYS - {"one_primary", "same_data"}
    options = {key: value for key, value in completed.items() if key in script_keys}
    script = {"user": "root", **_SCRIPT_TIMERS, **options, "name": f"{completed.get('name', name)}_script"}
    reading.append_block(config, "vrrp_script", script, track.path)
    keywords.setdefault("track_script", []).append(script["name"])
    return keywords


def _add_conditions(reading: Reading, config: Block, written: Block, path: str, name: str) -> Block:
    """Add a vrrp_track_check, or for keepalived scripts. Returns the keywords that the instances get for them."""
    kind = read_type(reading, written, path) if has_any(written, *keys.OF_TRACK) else None
    is_database = kind is not None and _asks_for_primary(kind, written)
    defaults: Block = {"name": name, **(_DATABASE_TIMERS if is_database else _TIMERS)}
    if is_database and is_on(written.get("one_primary")):
        defaults.update(primaries.limit_wrong_replies(written, "timeout"))
    if kind is not None:
        defaults.update(_make_conditions(reading, kind, written, path))
    keywords = {key: value for key, value in written.items() if key not in keys.OF_TRACK}
    block = checks.merge_keywords(defaults, keywords, model.VrrpTrackCheck)
    if "port" in written:
        block = checks.set_port(block, written["port"])
    if reading.has_keepalived and _fits_scripts(block, written):
        return {"track_script": _add_scripts(reading, config, block, keywords, path)}
    long_path = reading.append_block(config, "vrrp_track_check", block, path)
    checks.note_places(reading, written, path, long_path)
    for word in defaults.keys() - keywords.keys():
        reading.places.setdefault(f"{long_path}.{word}.connect_port", f"{path}.port")
    on_move = {"reset_connections": True} if is_database else {}
    return {**on_move, "track_check": [block["name"]]}


def _make_conditions(reading: Reading, kind: ServiceType, written: Block, path: str) -> Block:
    """Return the checks that a type has for a port on this host."""
    port = written.get("port", kind.port)
    if port is None:
        reading.refuse("missing-keyword", f"{path}.port", "this type has no default port", "add the port")
    conditions = kind.make_checks(written)
    conditions.pop("PING_CHECK", None)  # this host is up
    if kind.check in written:
        conditions.setdefault(kind.check, {})
    if "DNS_CHECK" in conditions and not reading.has_keepalived:
        conditions = checks.spare_upstream(conditions, written)
    if kind.is_resolver and is_on(written.get("yield_on_failure")):  # or all hosts would give up the VIP together
        conditions.update(checks.make_upstream_check(conditions, written, checks.TRACKED_UPSTREAM_TIMERS))
    if not kind.check or is_on(written.get("patroni")):  # Patroni gives 503 also for a database that is down
        conditions["TCP_CHECK"] = checks.choose_tcp_options(port)
    return checks.set_port(conditions, port)


def _fits_scripts(block: Block, written: Block) -> bool:
    """Return whether scripts can do all that a vrrp_track_check does.

    Otherwise cluster/agent_only.py refuses the tracked check, and names the nearest script.
    """
    known = {"type", "unit", "port", "path", "patroni", *SCRIPT_KEYS}
    has_script_for_each_check = all(word in ("TCP_CHECK", "HTTP_GET", "SSL_GET") for word in CHECKS if word in block)
    return known.issuperset(written) and has_script_for_each_check


def _add_scripts(reading: Reading, config: Block, block: Block, keywords: Block, path: str) -> list[str]:
    """Add a vrrp_script for each condition of a vrrp_track_check, and return their names. keywords: the user's."""
    options = {key: value for key, value in keywords.items() if key not in ("name", "unit")}
    names = []
    for condition, command in _make_commands(block).items():
        name = f"{block['name']}_{condition}"
        script = {"name": name, "script": _protect_backslashes(command), "user": "root", **_SCRIPT_TIMERS, **options}
        reading.append_block(config, "vrrp_script", script, path)
        names.append(name)
    return names


def _make_commands(block: Block) -> dict[str, list[str]]:
    """Return the commands that test the `unit`, the `port` and the `page` of a vrrp_track_check."""
    commands = {}
    if "unit" in block:
        commands["unit"] = ["/bin/systemctl", "is-active", "--quiet", "--", block["unit"]]
    if "TCP_CHECK" in block:
        commands["port"] = ["/bin/bash", "-c", f": </dev/tcp/127.0.0.1/{block['TCP_CHECK']['connect_port']}"]
    for word, scheme in (("HTTP_GET", "http"), ("SSL_GET", "https")):
        if word in block:
            page = str(block[word]["url"][0]["path"]).removeprefix("/")
            commands["page"] = [*_CURL, f"{scheme}://127.0.0.1:{block[word]['connect_port']}/{page}"]
    return commands


def _protect_backslashes(command: list[str]) -> list[str]:
    """Return a command that does the same, and has no backslash for keepalived to replace.

    keepalived up to 2.3.1 replaces escapes twice, and later versions once, so no spelling of a backslash suits both.
    systemd has them in the names of units, such as mnt-shop\\x2ddata.mount.
    """
    if not any("\\" in str(word) for word in command):
        return command
    return [*_RESTORE_BACKSLASHES, *(str(word).replace("\\", _BACKSLASH) for word in command)]
