# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel modules and sysctls of a director, for the running host and for the next boot; pure."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from ..paths import DIRECTOR_SYSCTL_FILE
from ..quoting import quote_value
from . import connection_table
from .settings import Desired, Kind, Setting, is_ipv6_forwarding

MODULES_FILE = "/etc/modules-load.d/lvs-director.conf"
SYSCTL_FILE = DIRECTOR_SYSCTL_FILE
_HEAD = "# Written by the Ansible collection lvs.cluster; changes here are lost.\n"
_TUNNEL_SINCE = {"gue": (5, 2), "gre": (5, 3)}


def check_tunnel_types(types: Sequence[str], release: str) -> None:
    """Raises ValueError if IPVS of this kernel lacks one of the encapsulations. It would send IP in IP instead."""
    version = tuple(int(number) for number in re.findall(r"[0-9]+", release)[:2])
    for name in types:
        if version < _TUNNEL_SINCE.get(name, ()):
            since = ".".join(map(str, _TUNNEL_SINCE[name]))
            raise ValueError(
                f"lvs_method TUN type {name}: IPVS has it since Linux {since}, and this director runs {release}:"
                " use type ipip, or a newer kernel"
            )


def mistake(modules: Sequence[str], sysctls: Mapping[str, str]) -> str:
    """Why one of these names or values is not valid; '' if all are."""
    for name in modules:
        if not re.match(r"[A-Za-z0-9_-]+\Z", name):
            return f"modules: {quote_value(name)} is not the name of a kernel module"
    for key, value in sysctls.items():
        if not re.match(r"[a-z0-9_]+(\.[A-Za-z0-9_-]+)+\Z", key):
            return f"sysctls: {quote_value(key)} is not the name of a sysctl with dots"
        if not value or not value.replace("\t", " ").isprintable():
            return f"sysctls: {key} needs a value of one line, not {quote_value(value)}"
    return ""


def kernel(modules: Sequence[str], sysctls: Mapping[str, str], table_bits: int = 0) -> Desired:
    """The settings for these modules and sysctls, and the files that apply them at boot.

    table_bits: the size of the connection table, as connection_table.choose gives it.
    """
    desired: dict[Setting, str] = {Setting(Kind.MODULE, name): "loaded" for name in modules}
    desired.update({Setting(Kind.SYSCTL, key): " ".join(value.split()) for key, value in sysctls.items()})
    if modules:
        desired[Setting(Kind.FILE, MODULES_FILE)] = _HEAD + "".join(f"{name}\n" for name in sorted(set(modules)))
    if table_bits:
        desired[Setting(Kind.FILE, connection_table.FILE)] = f"{_HEAD}options ip_vs conn_tab_bits={table_bits}\n"
    if sysctls:
        names = sorted(sysctls)
        if any(name.endswith("accept_ra") for name in names):  # otherwise the file stays as earlier versions wrote it
            names.sort(key=is_ipv6_forwarding)
        desired[Setting(Kind.FILE, SYSCTL_FILE)] = _HEAD + "".join(f"{name} = {sysctls[name]}\n" for name in names)
    return desired
