# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the keepalived.conf of one director, or those of all, to the description of the cluster. Pure.

The result proves itself: it is written again as the file of each director, and compared with what that director had.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping, read, strictly
from ansible_collections.lvs.cluster.plugins.module_utils.conf.cluster import check as check_cluster
from ansible_collections.lvs.cluster.plugins.module_utils.conf.cluster.positions import locate
from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, NOTE, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import compare, directors
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import BY_DIRECTOR
from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import without_secrets

from . import one_director
from .director_files import read_directors
from .peers import PEERS
from .source import DIFFERENT, OPEN, Source

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.cluster import Director

    from .director_files import OpenerOf
    from .yaml_types import Settings, Value

_IDENTITY = ("name", "address", "port", "fwmark", "group", "protocol")


class _Report(NamedTuple):
    """A finding without its line. steps: the path of its value; empty for the whole file."""

    steps: tuple[str | int, ...]
    level: str
    code: str
    message: str
    help: str = ""


def convert_files(sources: list[Source], opener_of: OpenerOf | None, node: str) -> tuple[dict[str, Any], list[str]]:
    """(the description, the names of its directors). Raises RefusedError at a mistake that a start refuses."""
    findings = sources[0].findings
    reports: list[_Report] = []
    cluster = read_directors(sources, opener_of, node)
    meanings = {one.name: compare.meaning(one.document) for one in cluster}
    first = cluster[0]
    if len(cluster) > 1:
        if all(one["global_defs"].get("router_id", name) == name for name, one in meanings.items()):
            for one in meanings.values():
                one["global_defs"].pop("router_id", None)
        description = _merge(meanings)
        if len({one.file for one in cluster}) > 1:
            message = f"the directors are named after their files: {', '.join(meanings)}"
            help_text = "if the inventory has other names, change them under by_director"
            sources[0].note(OPEN, 1, message, help_text)
    else:
        router_id = meanings[first.name]["global_defs"].pop("router_id", None)
        if router_id:
            message = f"router_id {router_id} is left out: each director gets its name in the inventory"
            reports.append(_Report(("global_defs", "router_id"), NOTE, DIFFERENT, message))
        description = one_director.describe(
            first.document,
            meanings[first.name],
            first.name,
            lambda steps, message, help_text: reports.append(_Report(steps, WARNING, OPEN, message, help_text)),
        )
        findings += _place(first, reports)
    if not description["global_defs"]:
        del description["global_defs"]
    for position, director in enumerate(cluster):
        findings += _place(director, list(_prove(description, director, position)))
    _report_cluster_findings(cluster, findings)
    return description, list(meanings)


def _report_cluster_findings(cluster: list[Director], findings: list[Finding]) -> None:
    """Report what `check --cluster` finds between the directors. The description keeps these differences."""
    if len(cluster) <= 1:
        return
    named_directors = [one for one in cluster if one.name != directors.OTHERS]  # there may be no others
    for one in check_cluster(named_directors if len(named_directors) > 1 else cluster):
        if one.level == ERROR:
            message = f"the roles will refuse this ({one.code}): {one.message}"
            findings.append(replace(one, level=WARNING, code=OPEN, message=message))
        else:
            findings.append(replace(one, level=NOTE))


def _prove(description: dict[str, Any], director: Director, position: int) -> Iterator[_Report]:
    """Write the director's file from the description, and report what differs or what the roles would refuse."""
    own, errors, _places = directors.select(description, director.name)
    original = compare.meaning(director.document)
    for number, router in enumerate(own.get("vrrp_instances", ())):
        before = original["vrrp_instances"][number]
        for word in directors.router_defaults(router, position):  # one_director has reported these
            router.setdefault(word, before[word])
        if router.get("unicast_peer") == PEERS:
            router.update({word: before[word] for word in ("unicast_peer", "unicast_src_ip") if word in before})
    if "peer_key" in own.get("global_defs", ()) and "peers" not in own["global_defs"]:
        message = "with a peer_key, the roles add the other directors as peers"
        yield _Report(("global_defs", "peer_key"), WARNING, DIFFERENT, message)
    rendered = mapping.described(own)
    errors += [one for one in rendered.findings if one.level == ERROR]
    if rendered.text is not None:
        reading = read(rendered.text, director.file)
        errors += [rendered.origins.moved(one) for one in strictly(reading.findings) if one.level == ERROR]
        for difference in compare.differences(director.document, reading.document, ignore=("router_id",)):
            yield _Report(difference.steps, WARNING, DIFFERENT, difference.render())
    for error in errors:
        message = f"the roles will refuse {error.path}: {error.message}"
        yield _Report((), WARNING, OPEN, message, error.help)


def _place(director: Director, reports: list[_Report]) -> list[Finding]:
    """Give each report the line of its value. That parses the file, so it is done once for all of them."""
    paths = [report.steps for report in reports if report.steps]
    places = {(): (director.file, 1, 1, ""), **dict(zip(paths, locate(director, paths, served=True)))}
    findings = [Finding(one.level, one.code, one.message, one.help, *places[one.steps]) for one in reports]
    return [masked for finding in findings for masked in without_secrets([finding])]


def _merge(values: Mapping[str, Any]) -> Any:
    """Merge the values of all directors, with by_director where they differ. None: a director has no value."""
    first, *others = values.values()
    if all(other == first for other in others):
        return first
    if all(isinstance(value, dict) for value in values.values()):
        keys = dict.fromkeys(key for value in values.values() for key in value)
        return {key: _merge({name: value.get(key) for name, value in values.items()}) for key in keys}
    if all(value is None or _is_list_of_blocks(value) for value in values.values()):
        return _merge_blocks({name: value or [] for name, value in values.items()})
    return {BY_DIRECTOR: values}


def _is_list_of_blocks(value: object) -> bool:
    return isinstance(value, list) and bool(value) and all(isinstance(item, dict) for item in value)


def _identity(block: Settings) -> tuple[str, ...]:
    """The key that identifies a block in its list. For a check it is its kind, which is its only key."""
    return tuple(str(block[key]) for key in _IDENTITY if key in block) or tuple(block)[:1]


def _merge_blocks(lists: dict[str, list[Settings]]) -> list[Value]:
    """One list in which the blocks of each director keep their order. Blocks with the same identity are merged."""
    rows: list[tuple[tuple[str, ...], Settings]] = []
    for name, blocks in lists.items():
        position = 0
        for block in blocks:
            identity = _identity(block)
            match = next((at for at in range(position, len(rows)) if rows[at][0] == identity), None)
            if match is None:
                match = position
                rows.insert(match, (identity, dict.fromkeys(lists)))
            rows[match][1][name] = block
            position = match + 1
    return [_merge(row) for _key, row in rows]
