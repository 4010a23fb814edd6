# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The phrases that the sentences about VIPs and services share; pure."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_MAX_NAMES = 4


class Section(NamedTuple):
    """What holds for one VIP or service. No sentence names the subject, so that equal ones can be joined."""

    subject: str
    kind: str
    sentences: tuple[str, ...]


def format_seconds(seconds: float) -> str:
    """Return a duration with no more digits than it deserves."""
    return f"{round(seconds, 2 if seconds < 1 else 1 if seconds < 10 else 0):g} s"


def join_names(names: Iterable[str]) -> str:
    """Return an enumeration of the first few names, each of them once."""
    shown = list(dict.fromkeys(names))
    if len(shown) > _MAX_NAMES:
        shown[_MAX_NAMES - 1 :] = [f"{len(shown) - _MAX_NAMES + 1} more"]
    return f"{', '.join(shown[:-1])} and {shown[-1]}" if len(shown) > 1 else "".join(shown)


def name_page(path: str | None) -> str:
    """Return a request without its query, which may have a secret."""
    return f"GET {(path or '/').partition('?')[0]}"


def name_check(check: model.Check) -> str:
    """Return what a check sends."""
    port = getattr(check, "connect_port", None)
    place = f" on port {port}" if port else ""
    if isinstance(check, model.HttpGet):
        return join_names(name_page(url.path).replace("GET", url.method or "GET", 1) for url in check.urls) + place
    return f"a connection{place}" if isinstance(check, model.TcpCheck) else f"{check.keyword}{place}"


def awaits_response(check: model.Check) -> bool:
    """Return whether a check needs a response of the application, and so notices a hang."""
    if isinstance(check, model.UdpCheck):
        return check.require_reply is not None
    return not isinstance(check, (model.TcpCheck, model.PingCheck))
