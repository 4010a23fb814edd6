# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A virtual address as keepalived prints it: `10.0.0.80/24 dev eth0 scope global set`. Pure.

Exporters take the address from the first word and the interface from the third one, even where that is another word.
"""

from __future__ import annotations

from ipaddress import ip_address
from typing import TYPE_CHECKING, Iterator, List

from .. import keepalived_text

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ...plan.devices import Own

_SCOPES = {0: "global", 200: "site", 253: "link", 254: "host", 255: "nowhere"}
_WORDS = {
    "home": "home",
    "nodad": "-nodad",
    "mngtmpaddr": "mngtmpaddr",
    "noprefixroute": "noprefixroute",
    "autojoin": "autojoin",
    "no_track": "no_track",
}


def addresses(own: Own, block: model.VrrpInstance, *, there: bool, excluded: bool) -> List[str]:
    """The advertised or the excluded addresses of a virtual router; there: whether they are set now."""
    found = keepalived_text.addresses(own, block, excluded=excluded)
    return [" ".join([*_words(each), *(["set"] if there else [])]) for each in found]


def _words(item: keepalived_text.Shown) -> Iterator[str]:
    line, made = item.line, item.address
    six = len(made.address) == 16
    single = made.prefixlen == len(made.address) * 8
    yield str(ip_address(made.address)) + ("" if single else f"/{made.prefixlen}")
    if made.broadcast:
        yield f"brd {ip_address(made.broadcast)}"
    yield f"dev {made.interface}" + ("" if made.interface == item.base else f"@{item.base}")
    if line.use_vmac:
        yield "use_vmac"
    yield f"scope {_SCOPES.get(made.scope, made.scope)}"
    if made.label:
        yield f"label {made.label}"
    if made.peer:
        yield f"peer {ip_address(made.peer)}/{made.prefixlen}"
    for field, word in _WORDS.items():
        if getattr(line, field):
            yield word
    if six:
        yield {None: "preferred_lft forever", 0: "deprecated"}.get(made.preferred, f"preferred_lft {made.preferred}")
