# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Matches a regression against the names in `lvs_accept_regressions`; pure.

A name is a service (`TCP 192.0.2.1:80`, `FWM 5`, `FWM 5 IPv6`), or the `ADDRESS:PORT` or `ADDRESS` of a service or of a
real server. A shorter form covers the longer ones. A block of VRRP is named with its keyword: `vrrp_instance VI_1`.
"""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterable

from ..network import format_endpoint
from ..quoting import quote_value
from ..service_key import ServiceKey

VARIABLE = "lvs_accept_regressions"
_BLOCKS = ("vrrp_instance", "vrrp_script", "vrrp_track_check")


def is_accepted(names: Iterable[str], accepted: Iterable[str]) -> bool:
    """Return whether the operator accepts one regression.

    names: what the regression affects, such as a service and the real server that it lost. One match is enough.
    accepted: the value of the variable. An invalid name matches nothing.
    """
    given = {forms[0] for forms in map(_list_forms, accepted) if forms}
    return any(given.intersection(_list_forms(name)) for name in names)


def name_replacement(new: str, old: str, *, is_protected: bool) -> list[str]:
    """Return the names that accept the failure of a service which replaces another.

    With lvs_protect_services every move has to name the old service, so that does not accept a mistyped new one.
    """
    return [new] if is_protected else [new, old]


def format_remedy(names: Iterable[str], accepted: Iterable[str] = ()) -> str:
    """Say how to accept the regressions of `names`. accepted: the variable's present value, which has to stay."""
    return f"if this is intended, run the play again with {format_option(names, accepted)}"


def format_option(names: Iterable[str], accepted: Iterable[str]) -> str:
    """Return the option of ansible-playbook for `format_remedy`, quoted for a shell."""
    value = json.dumps({VARIABLE: list(dict.fromkeys([*accepted, *names]))})
    return f"-e {shlex.quote(value)}"


def find_error(accepted: object) -> str:
    """Return what is wrong with a value of the variable, or ''."""
    forms = "'TCP 192.0.2.1:80', 'FWM 5', 'vrrp_instance NAME', ADDRESS:PORT or ADDRESS"
    if not isinstance(accepted, (list, tuple)):
        return f"{VARIABLE}: {quote_value(accepted)} is not a list; write a list of names such as {forms}"
    for name in accepted:
        if not isinstance(name, str) or not _list_forms(name):
            return f"{VARIABLE}: {quote_value(name)} names no service or real server; write {forms}"
    return ""


def _list_forms(name: str) -> list[str]:
    """List the canonical form of a name, and then the shorter forms that cover it. Empty for an invalid name."""
    keyword, _space, title = name.partition(" ")
    if keyword in _BLOCKS and title:
        return [name]
    is_service = len(name.split()) > 1
    try:
        key = ServiceKey.parse(name if is_service else f"TCP {name}")
    except ValueError:
        return []
    if key.fwmark:
        return [str(key)]
    forms = [format_endpoint(key.address, key.port), key.address] if key.port else [key.address]
    return [str(key), *forms] if is_service else forms
