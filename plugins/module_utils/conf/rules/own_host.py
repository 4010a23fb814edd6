# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the interfaces, addresses and sysctls of the host for its own configuration file. Reads /proc."""

from __future__ import annotations

import os
import re
from ipaddress import ip_address
from typing import Optional

from .machine import Machine

_LOCAL = re.compile(r"\|-- ([0-9.]+)\n\s+/32 host LOCAL")


class OwnHost(Machine):
    """The host to which the configuration file belongs. proc: the path of /proc."""

    def __init__(self, proc: str = "/proc") -> None:
        self._proc = proc

    def _text(self, name: str) -> Optional[str]:
        try:
            with open(f"{self._proc}/{name}", encoding="ascii", errors="replace") as file:
                return file.read()
        except OSError:
            return None

    def has_interface(self, name: str) -> Optional[bool]:
        """Whether the host has this interface. None if that is not known."""
        text = self._text("net/dev")
        return None if text is None else any(line.split(":")[0].strip() == name for line in text.splitlines()[2:])

    def has_address(self, address: str) -> Optional[bool]:
        """Whether an interface has this address. None if that is not known."""
        where = ip_address(address.partition("%")[0])
        text = self._text("net/fib_trie" if where.version == 4 else "net/if_inet6")
        if text is None:
            return None
        return str(where) in _LOCAL.findall(text) if where.version == 4 else f"{int(where):032x}" in text

    def setting(self, name: str) -> Optional[str]:
        """The value of a sysctl such as net/ipv4/ip_forward. None if it does not exist."""
        text = self._text(f"sys/{name}")
        return None if text is None else text.strip()

    def behind_link(self, path: str) -> Optional[str]:
        """The real path of a program if its directory path contains a symbolic link, otherwise None."""
        folder = os.path.dirname(path)
        real = os.path.realpath(folder)
        name = os.path.join(real, os.path.basename(path))
        return name if path.startswith("/") and real != os.path.normpath(folder) and os.path.exists(name) else None
