# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says in a few lines what differs between two files of a director, for the summary of a play; pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, mask_urls
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_NOUNS = {
    "virtual_servers": "service",
    "real_servers": "server",
    "backup_real_servers": "backup server",
    "vrrp_instances": "virtual router",
    "virtual_ipaddress": "VIP",
    "vrrp_scripts": "script",
    "vrrp_track_checks": "tracked check",
    "checks": "check",
    "urls": "page",
}
_OF_FIRST_FILE = ("vrrp_instances", "virtual_servers")
Block = dict[str, Any]


def list_edits(old: model.Document | None, new: model.Document) -> list[str]:
    """Return a line for each added or removed block, and for each changed value. Secrets are masked."""
    after = mapping.to_mapping(new, mask=True)
    if old is None:
        edits = _compare_blocks({}, {key: after[key] for key in _OF_FIRST_FILE if key in after}, [])
    else:
        edits = _compare_blocks(mapping.to_mapping(old, mask=True), after, [])
    return [printable(mask_urls(edit)) for edit in edits]


def _compare_blocks(old: Block, new: Block, place: list[str]) -> Iterator[str]:
    prefix = f"{', '.join(place)}: " if place else ""
    for key in {**old, **new}:
        before, after = old.get(key), new.get(key)
        if before == after:
            continue
        if _has_blocks(before) or _has_blocks(after):
            noun = _NOUNS.get(key, key.removesuffix("s"))
            earlier, later = _index_blocks(before or []), _index_blocks(after or [])
            for name in {**earlier, **later}:
                if name not in later:
                    yield f"{prefix}{noun} {_title(name, earlier[name])} removed"
                elif name not in earlier:
                    yield f"{prefix}{noun} {_title(name, later[name])} added{_list_members(later[name])}"
                else:
                    yield from _compare_blocks(
                        earlier[name], later[name], [*place, f"{noun} {_title(name, later[name])}"]
                    )
        elif isinstance(before, dict) and isinstance(after, dict) and key != "lvs_method":
            yield from _compare_blocks(before, after, [*place, key])
        elif key == "argv":
            yield f"{prefix}command {_format_command(before)} -> {_format_command(after)}"
        else:
            yield f"{prefix}{key} {_format_value(before)} -> {_format_value(after)}"


def _has_blocks(value: object) -> bool:
    return isinstance(value, list) and bool(value) and all(isinstance(item, dict) for item in value)


def _index_blocks(blocks: list[Block]) -> dict[str, Block]:
    """Return the blocks by their names. Those of one name, such as two checks of a kind, are numbered."""
    named: dict[str, Block] = {}
    for block in blocks:
        name, content = _name_block(block)
        unique, number = name, 1
        while unique in named:
            number += 1
            unique = f"{name} ({number})"
        named[unique] = content
    return named


def _name_block(block: Block) -> tuple[str, Block]:
    (first, content), *others = block.items() or [("", {})]
    if not others and isinstance(content, dict):  # a check
        return first, content
    if "address" in block:
        address = format_endpoint(block["address"], block["port"]) if block.get("port") else block["address"]
        return f"{block.get('protocol', '')} {address}".lstrip(), block
    key = next((key for key in ("name", "path", "fwmark", "group") if key in block), "")
    return f"{key} {block[key]}" if key in ("fwmark", "group") else format_name(block.get(key, first)), block


def _title(name: str, block: Block) -> str:
    return f"{block['snmp_name']} ({name})" if "snmp_name" in block else name


def _list_members(block: Block) -> str:
    servers = [server.get("snmp_name") or server["address"] for server in block.get("real_servers", ())]
    members = servers or [item["address"] for item in block.get("virtual_ipaddress", ())]
    return f", with {', '.join(members)}" if members else ""


def _format_command(argv: Any) -> str:
    """Leave out the arguments, any of which can be a password."""
    if not argv:
        return "not set"
    return f"{argv[0]} ..." if len(argv) > 1 else str(argv[0])


def _format_value(value: object) -> str:
    if value is None:
        return "not set"
    if isinstance(value, dict):
        if "argv" in value:
            return _format_command(value["argv"])
        if set(value) == {"method"}:
            return _format_value(value["method"])
        return f"{{{', '.join(f'{key}: {_format_value(part)}' for key, part in value.items())}}}"
    if isinstance(value, list):
        return f"[{', '.join(map(_format_value, value))}]"
    return str(value).lower() if isinstance(value, bool) else format_name(value)
