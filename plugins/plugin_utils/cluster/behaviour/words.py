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
    """The sentences about one VIP or service. None names the subject, so that subjects can share them."""

    subject: str
    kind: str
    """What the subject is, such as "floating IP"."""
    sentences: tuple[str, ...]


def format_seconds(seconds: float) -> str:
    """Return a rounded duration, such as 0.25 s, 3.6 s or 12 s."""
    if seconds < 1:
        return f"{round(seconds, 2):g} s"
    return f"{round(seconds, 1 if seconds < 10 else 0):g} s"


def join_names(names: Iterable[str]) -> str:
    """Return "a, b and c" without duplicates, or "a, b, c and 5 more" for many names."""
    shown = list(dict.fromkeys(names))
    if len(shown) > _MAX_NAMES:
        first_names = shown[: _MAX_NAMES - 1]
        shown = [*first_names, f"{len(shown) - len(first_names)} more"]
    return f"{', '.join(shown[:-1])} and {shown[-1]}" if len(shown) > 1 else "".join(shown)


def describe_page_request(path: str | None, method: str = "GET") -> str:
    """Return an HTTP request such as "GET /health", without its query, which may have a secret."""
    return f"{method} {(path or '/').partition('?')[0]}"


def describe_request(check: model.Check) -> str:
    """Return what a check sends, such as "GET /health on port 8080" or "a connection"."""
    port = getattr(check, "connect_port", None)
    on_port = f" on port {port}" if port else ""
    if isinstance(check, model.HttpGet):
        return join_names(describe_page_request(url.path, url.method or "GET") for url in check.urls) + on_port
    return f"a connection{on_port}" if isinstance(check, model.TcpCheck) else f"{check.keyword}{on_port}"


def awaits_response(check: model.Check) -> bool:
    """Return whether a check needs a response of the application, and so notices a hang."""
    if isinstance(check, model.UdpCheck):
        return check.require_reply is not None
    return not isinstance(check, (model.TcpCheck, model.PingCheck))
