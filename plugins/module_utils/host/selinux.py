# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keepalived needs under the SELinux policy of Fedora and Enterprise Linux. The agent runs unconfined.

Source: policy/modules/contrib/keepalived.te and keepalived.fc of fedora-selinux/selinux-policy.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from . import firewalls
from .settings import Kind, Setting

if TYPE_CHECKING:
    from .settings import Desired

CONNECT_ANY = Setting(Kind.SELINUX_BOOLEAN, "keepalived_connect_any")
ALLOWED_PORTS = frozenset({25, 80, 443, 3306})
"""TCP ports to which keepalived may connect without the boolean."""


def settings(run: firewalls.Run, engine: str, ports: Iterable[int]) -> Desired:
    """The boolean, if health checks need it and the host's policy has it. ports: those that checks connect to."""
    if engine != "keepalived" or ALLOWED_PORTS.issuperset(ports):
        return {}
    return {} if firewalls.value(run, CONNECT_ANY) is None else {CONNECT_ANY: "on"}


def list_warnings(run: firewalls.Run, systemctl_scripts: Iterable[str]) -> list[str]:
    """Warn of keepalived's tracked scripts that the policy forbids. No boolean lets it run systemctl."""
    names = ", ".join(systemctl_scripts)
    if not names or firewalls.value(run, CONNECT_ANY) is None:
        return []
    return [
        (
            f"While SELinux is enforcing, keepalived may not run systemctl, so {names} fails and this host gets no VIP."
            " Track a port or a page instead of the unit, put a script for it into /usr/libexec/keepalived, or use"
            " director_engine: agent"
        )
    ]
