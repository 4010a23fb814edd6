# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands a short form as the roles do, and compares it with the long form that it was made from. Pure.

A value that only the short form has is a change of behaviour, which the user is told. Any other difference would lose
something that the user has written, and is an objection. A node is a director's name. `steps` are the keys and indexes
that lead to a value, such as ("virtual_servers", 0, "delay_loop").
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
_BLOCK_CLASSES = {ROUTERS: model.VrrpInstance, SERVICES: model.VirtualServer, SETTINGS: model.GlobalDefs}
_WHERE_TO_WRITE = {ROUTERS: "beside `vip`", SERVICES: "beside `type`"}
_EFFECTS = {
    "delay_loop": "seconds between two checks of a server, unless it or its check has a value of its own",
    "delay_before_retry": "seconds until a failed check is repeated, unless the server or check has a value of its own",
    "connect_timeout": "seconds until a check fails, unless the server or check has a value of its own",
    "retry": "how often a failed check is repeated, unless the server or check has a value of its own",
    "inhibit_on_failure": "a server that fails gets the weight 0 and keeps its connections, instead of being removed",
    "lvs_sync_daemon": "the directors tell each other their connections, and do so at once",
}
"""In place of the help of these keywords, which does not say what clients notice."""
_PEER_LINK_CHANGE = (
    "peer_link is now true: the directors talk over the peer link, with a key that the roles manage",
    "to do without it, write `peer_link: false`",
)
_SWITCHES_CHANGE = (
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
    """A short form with its changes of behaviour. objection: why it cannot stand for the long form, or ''."""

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
    blocks_by_change: dict[tuple[str, str], list[str]] = {}
    for node in nodes or [""]:
        short_of_node, *_rest = directors.select(short_form, node)
        long_of_node, *_rest = directors.select(long_form, node)
        expanded = expansion.expand(short_of_node, ROOT, has_keepalived=keepalived)
        findings = [*expanded.errors, *expanded.warnings]
        if findings:
            return Comparison(short_form, f"in the short form, {findings[0].message}")
        before, after = _render_file(long_of_node, node), _render_file(expanded.config, node)
        new_codes = after.complaints.keys() - before.complaints.keys()
        if new_codes:
            return Comparison(short_form, f"in the short form, {after.complaints[min(new_codes)]}")
        if not before.values or not after.values:
            return Comparison(short_form, "the description has errors")
        for steps in documents.list_paths(before.values, after.values):  # those whose values differ
            section = str(steps[0])
            is_addition = documents.value_at(before.values, steps) is None
            if not is_addition or section == "vrrp_sync_groups":
                return Comparison(short_form, f"the short form would change {_format_keyword(steps)}")
            for change in _describe_addition(steps, documents.value_at(after.masked, steps)):
                block_names = blocks_by_change.setdefault(change, [])
                if section in (ROUTERS, SERVICES):
                    block_number = steps[1]
                    block_names.append(name_block(section, after.masked[section][block_number]))
    blocks_by_change[_SWITCHES_CHANGE] = []
    changes = [
        Finding(WARNING, DIFFERENT, f"{_format_prefix(block_names)}{message}", remedy, path=ROOT)
        for (message, remedy), block_names in blocks_by_change.items()
    ]
    return Comparison(short_form, "", changes)


def name_block(section: str, block: Block) -> str:
    """Return the name of an instance, or what a virtual server listens to. section: ROUTERS or SERVICES."""
    for variant in block.get(directors.BY_DIRECTOR, {}).values():  # if the directors differ, the last variant counts
        block = variant or block
    keywords = ("name",) if section == ROUTERS else ("address", "port", "protocol", "group")
    words = [f"fwmark {block['fwmark']}"] if "fwmark" in block else []
    words += [str(block[keyword]) for keyword in keywords if keyword in block]
    return " ".join(words)


def _format_prefix(block_names: Sequence[str]) -> str:
    """Return the start of a message about these blocks, such as "a, b, c, d and 2 more: ", or '' for none."""
    names = list(dict.fromkeys(block_names))
    more = f" and {len(names) - _MAX_NAMES} more" if len(names) > _MAX_NAMES else ""
    return f"{', '.join(names[:_MAX_NAMES])}{more}: " if names else ""


def _render_file(long_form: Block, node: str) -> _File:
    """Write a director's file from the long form and read it back. After an error, the result has only complaints.

    What only the inventory knows, such as the peers' addresses, is left out or replaced.
    """
    config = peer_link.expand(long_form, node, ROOT)[0]
    if "peer_key" in config.get(SETTINGS, ()):
        config[SETTINGS] = {"peers": [_ANY_PEER], **config[SETTINGS]}
    config[ROUTERS] = [
        {keyword: value for keyword, value in router.items() if keyword != "directors" and value != PEERS}
        for router in config.get(ROUTERS, ())
    ]
    try:
        rendered = mapping.described(shorthand.expand_without_inventory(config, node, ROOT).config)
    except shorthand.NeedsPlayError:
        return _File({}, {}, {"missing-value": f"{node or 'a director'} would get a value from its facts"})
    if rendered.text is None:
        return _File({}, {}, {finding.code: finding.message for finding in rendered.findings if finding.level == ERROR})
    reading = read(rendered.text, ROOT)
    complaints = {finding.code: finding.message for finding in strictly(reading.findings) if finding.level != NOTE}
    return _File(_list_values(reading.document, mask=False), _list_values(reading.document, mask=True), complaints)


def _list_values(document: model.Document, *, mask: bool) -> Block:
    """Return a file's values in a form in which equal behaviour compares equal. mask: hide the secrets.

    The defaults that short_form.py writes or leaves out are filled in, and a server's checks are grouped by keyword.
    """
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
            for check in server.pop("checks", ()):
                for keyword, options in check.items():
                    server.setdefault(keyword, []).append(options)
    return values


def _format_keyword(steps: Sequence[str | int]) -> str:
    """Return a name such as HTTP_GET.retry: the steps without indexes and outer blocks, or else the first step."""
    keywords = [step for step in steps if isinstance(step, str) and step not in (*_BLOCK_CLASSES, "real_servers")]
    return ".".join(keywords or map(str, steps[:1]))


def _describe_addition(steps: Sequence[str | int], value: Any) -> Iterator[tuple[str, str]]:
    """Yield the message and the remedy for a value that the short form adds, unless the value is the default."""
    section, name = str(steps[0]), _format_keyword(steps)
    keyword = name.partition(".")[0]
    is_option, is_check = name != keyword, keyword in shorthand.CHECKS
    if keyword in ("peer_key", "peers"):
        yield _PEER_LINK_CHANGE
        return
    if is_check and not is_option:
        message = f"each server also gets {keyword} {json.dumps(value[0])}"
        yield message, f"to do without it, write `{keyword}: false` beside `type`"
        return
    declarations = spec(_BLOCK_CLASSES.get(section, model.Document)).keywords
    declared = next((declaration for declaration in declarations if declaration.attribute == keyword), None)
    default = declared.default if declared and not is_option else None
    if value == default:
        return
    message = f"{name} is now {json.dumps(value)}"
    effect = _EFFECTS.get(keyword, declared.help if declared and not is_check else "")
    old_value, remedy = _format_old_value(value, default), ""
    if old_value and not is_option and section in _WHERE_TO_WRITE:
        remedy = f"to keep the old value, write `{keyword}: {old_value}` {_WHERE_TO_WRITE[section]}"
    yield f"{message}: {effect}" if effect else message, remedy


def _format_old_value(new_value: object, default: object) -> str:
    """Return what the user can write to undo a new value, or '' if that is neither a switch nor a number."""
    if new_value is True:
        return "false"
    return f"{default:g}" if isinstance(default, (int, float)) else ""
