# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds other files that set the sysctls of a cluster to different values; pure.

Hardening guides and roles often do that, for example with ip_forward and rp_filter. According to sysctl.d(5), the files
are read in the order of their names, whatever their directory, and the last file that sets a sysctl wins. A pattern
such as `net.ipv4.conf.*.rp_filter` does not change sysctls that are set by their full name. `sysctl --system` reads
/etc/sysctl.conf last.
"""

from __future__ import annotations

from collections.abc import Mapping

from .settings import Desired, Kind

FOLDERS = ("/etc/sysctl.d", "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d", "/lib/sysctl.d")
LAST = "/etc/sysctl.conf"
_OWN_PREFIX = "zz-lvs-"
_DISTRIBUTION = ("/usr/lib/", "/lib/", "/etc/sysctl.d/10-network-security.conf")
"""Files of the distribution, which need no warning. They are read at boot before ours, and are not applied separately.
The last one is Ubuntu's setting of rp_filter."""


def lines(text: str) -> dict[str, str]:
    """The sysctls that a file sets, by their dotted names, without patterns."""
    by_name: dict[str, str] = {}
    for line in text.splitlines():
        name, equals, value = line.strip().partition("=")
        if equals and not name.startswith(("#", ";")) and "*" not in name:
            by_name[_dotted(name.strip().lstrip("-"))] = " ".join(value.split())
    return by_name


def warnings(desired: Desired, files: Mapping[str, str]) -> list[str]:
    """A warning for each sysctl in `desired` that another file sets to a different value.

    files: the texts by path, in the order in which they are read.
    """
    needed = {setting.name: value for setting, value in desired.items() if setting.kind is Kind.SYSCTL}
    return [
        f"{path} sets {name} = {value}, and this cluster needs {needed[name]}: remove that line."
        " Applying that file again takes the host out of service"
        + (", and so does the next boot" if _later(path) else "")
        for path, text in files.items()
        if not path.rpartition("/")[2].startswith(_OWN_PREFIX) and not path.startswith(_DISTRIBUTION)
        for name, value in lines(text).items()
        if needed.get(name, value) != value
    ]


def _later(path: str) -> bool:
    """Whether the file is read after the files of this collection at boot."""
    return path != LAST and path.rpartition("/")[2] > _OWN_PREFIX


def _dotted(name: str) -> str:
    """The name with dots, or unchanged if the name of a link contains a dot (net/ipv4/conf/eth0.1/rp_filter)."""
    first = next((sign for sign in name if sign in "./"), ".")
    return name.replace("/", ".") if first == "/" and "." not in name else name
