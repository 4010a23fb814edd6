# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands a short form as the roles do, and compares it with the long form that it was made from. Pure.

A value that only the short form has is a change of behaviour, which the user is told. Any other difference would lose
something that the user has written, and is an objection.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping, model, read, strictly
from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, NOTE, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import compare as documents
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import directors, shorthand
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import spec
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import peer_link
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import expansion, keys

from .peers import PEERS
from .source import DIFFERENT

Block = dict[str, Any]
ROOT, ROUTERS, SERVICES, SETTINGS = "lvs_cluster", "vrrp_instances", "virtual_servers", "global_defs"
_BLOCKS = {ROUTERS: model.VrrpInstance, SERVICES: model.VirtualServer, SETTINGS: model.GlobalDefs}
_PLACES = {ROUTERS: "beside `vip`", SERVICES: "beside `type`"}
_EFFECTS = {
    "delay_loop": "seconds between two checks of a server, unless it or its check has a value of its own",
    "delay_before_retry": "seconds until a failed check is repeated, unless the server or check has a value of its own",
    "connect_timeout": "seconds until a check fails, unless the server or check has a value of its own",
    "retry": "how often a failed check is repeated, unless the server or check has a value of its own",
    "inhibit_on_failure": "a server that fails gets the weight 0 and keeps its connections, instead of being removed",
    "lvs_sync_daemon": "the directors tell each other their connections, and do so at once",
}
"""In place of the help of these keywords, which does not say what clients notice."""
_LINK = (
    "peer_link is now true: the directors talk over the peer link, with a key that the roles manage",
    "to do without it, write `peer_link: false`",
)
_SWITCHES = (
    (
        f"{', '.join(keys.SWITCHES)} are now true: a play refuses to remove a working service, fails if the cluster"
        " does not serve, and prepares every host of the inventory that is a real server"
    ),
    f"to keep one of them off, set it to false beside {ROOT}",
)
_ANY_PEER = "192.0.2.1"
"""Stands for the addresses that the roles take from the inventory."""
_MAX_NAMES = 4


class Comparison(NamedTuple):
    """objection: why the short form cannot stand for the long one, or ''."""

    short_form: Block
    objection: str
    changes: Sequence[Finding] = ()


class _File(NamedTuple):
    """What a director runs: the values of its file, the same with masked secrets, and the complaints about it."""

    values: Block
    masked: Block
    complaints: dict[str, str]


def compare(long_form: Block, short_form: Block, nodes: Sequence[str], *, keepalived: bool) -> Comparison:
    """Compare the files that each director gets from the two forms, whose blocks must come in the same order."""
    names_by_change: dict[tuple[str, str], dict[str, None]] = {}
    for node in nodes or [""]:
        expanded = expansion.expand(directors.select(short_form, node)[0], ROOT, has_keepalived=keepalived)
        for finding in (*expanded.errors, *expanded.warnings):
            return Comparison(short_form, f"in the short form, {finding.message}")
        before, after = _write_file(directors.select(long_form, node)[0], node), _write_file(expanded.config, node)
        for code in sorted(after.complaints.keys() - before.complaints.keys()):
            return Comparison(short_form, f"in the short form, {after.complaints[code]}")
        if not before.values or not after.values:
            return Comparison(short_form, "the description has errors")
        for steps in documents.list_paths(before.values, after.values):
            if documents.value_at(before.values, steps) is not None or steps[0] == "vrrp_sync_groups":
                return Comparison(short_form, f"the short form would change {_format_keyword(steps)}")
            for change in _describe(steps, documents.value_at(after.masked, steps)):
                names = names_by_change.setdefault(change, {})
                if steps[0] in _PLACES:
                    names[name_block(str(steps[0]), after.masked[steps[0]][steps[1]])] = None
    changes = [
        Finding(WARNING, DIFFERENT, f"{_join(list(names))}{message}", remedy, path=ROOT)
        for (message, remedy), names in {**names_by_change, _SWITCHES: {}}.items()
    ]
    return Comparison(short_form, "", changes)


def name_block(key: str, block: Block) -> str:
    """Return the name of an instance, or what a virtual server listens to."""
    for variant in block.get(directors.BY_DIRECTOR, {}).values():
        block = variant or block
    words = ("name",) if key == ROUTERS else ("address", "port", "protocol", "group")
    mark = [f"fwmark {block['fwmark']}"] if "fwmark" in block else []
    return " ".join([*mark, *(str(block[word]) for word in words if word in block)])


def _join(names: Sequence[str]) -> str:
    more = f" and {len(names) - _MAX_NAMES} more" if len(names) > _MAX_NAMES else ""
    return f"{', '.join(names[:_MAX_NAMES])}{more}: " if names else ""


def _write_file(long_form: Block, node: str) -> _File:
    """Return a director's file without the values that only the inventory knows. It has no values after an error."""
    config = peer_link.expand(long_form, node, ROOT)[0]
    if "peer_key" in config.get(SETTINGS, ()):
        config[SETTINGS] = {"peers": [_ANY_PEER], **config[SETTINGS]}
    config[ROUTERS] = [
        {word: value for word, value in router.items() if word != "directors" and value != PEERS}
        for router in config.get(ROUTERS, ())
    ]
    try:
        rendered = mapping.described(shorthand.expand_without_inventory(config, node, ROOT).config)
    except shorthand.NeedsPlayError:
        return _File({}, {}, {"missing-value": f"{node or 'a director'} would get a value from its facts"})
    if rendered.text is None:
        return _File({}, {}, {one.code: one.message for one in rendered.findings if one.level == ERROR})
    reading = read(rendered.text, ROOT)
    complaints = {one.code: one.message for one in strictly(reading.findings) if one.level != NOTE}
    return _File(_list_values(reading.document, mask=False), _list_values(reading.document, mask=True), complaints)


def _list_values(document: model.Document, *, mask: bool) -> Block:
    """Return a file's values with the defaults that short_form.py writes or leaves out, and the checks by kind."""
    values = documents.meaning(document, mask=mask)
    for router, instance in zip(values.get(ROUTERS, ()), document.vrrp_instances):
        router["version"] = effective.version(document, instance)
        for line in router.get("virtual_ipaddress", ()):
            line.setdefault("prefixlen", 128 if ":" in line["address"] else 32)
    for service in values.get(SERVICES, ()):
        service.setdefault("lvs_sched", "wlc")
        service.setdefault("lvs_method", {"method": "NAT"})
        for server in service.get("real_servers", ()):
            server.setdefault("weight", service.get("weight", 1))
            for word, options in (pair for check in server.pop("checks", ()) for pair in check.items()):
                server.setdefault(word, []).append(options)
    return values


def _format_keyword(steps: Sequence[str | int]) -> str:
    """Return the keyword of a path, with those of the blocks that it is in below an instance, service or server."""
    words = [step for step in steps if isinstance(step, str) and step not in (*_BLOCKS, "real_servers")]
    return ".".join(words or map(str, steps[:1]))


def _describe(steps: Sequence[str | int], value: Any) -> Iterator[tuple[str, str]]:
    """Yield the message and the remedy for a value that the short form adds, unless it changes nothing."""
    path = _format_keyword(steps)
    word = path.partition(".")[0]
    if word in ("peer_key", "peers"):
        yield _LINK
        return
    is_check = word in shorthand.CHECKS
    if is_check and word == path:
        yield (
            f"each server also gets {word} {json.dumps(value[0])}",
            f"to do without it, write `{word}: false` beside `type`",
        )
        return
    block = _BLOCKS.get(str(steps[0]), model.Document)
    keyword = next((one for one in spec(block).keywords if one.attribute == word), None)
    default = keyword.default if keyword and word == path else None
    if value == default:
        return
    effect = _EFFECTS.get(word, keyword.help if keyword and not is_check else "")
    old = "false" if value is True else f"{default:g}" if isinstance(default, (int, float)) else ""
    place = _PLACES.get(str(steps[0])) if word == path else None
    yield (
        f"{path} is now {json.dumps(value)}{effect and ': '}{effect}",
        f"to keep the old value, write `{word}: {old}` {place}" if old and place else "",
    )
