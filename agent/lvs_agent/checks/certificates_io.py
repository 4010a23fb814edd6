# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the certificates that the checks of a process have seen, for the status."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.certificate import describe_expiry
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    list_names,
    lower_to_warning,
    make_finding,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import CertificateRow

    from .outcome import Expiry

Seen = Mapping[Any, Mapping[int, "Expiry"]]
"""By the key of a check, and by its url. Each url can be of another site."""


def _list_earliest(seen: Seen) -> dict[str, dict[str, Expiry]]:
    """Return the most urgent certificate of each server, by service and server."""
    services: dict[str, dict[str, Expiry]] = {}
    for key, by_url in seen.items():
        servers = services.setdefault(key.service, {})
        for expiry in by_url.values():
            servers[key.server] = min(expiry, servers.get(key.server, expiry), key=_rank_urgency)
    return services


def _rank_urgency(expiry: Expiry) -> tuple[bool, float]:
    return not expiry.has_failed, expiry.warn_at


def list_rows(seen: Seen) -> list[CertificateRow]:
    """Return a row for each server whose certificate has a known date."""
    return [
        {"service": service, "server": server, "expires_at": expiry.expires_at}
        for service, servers in _list_earliest(seen).items()
        for server, expiry in servers.items()
        if expiry.expires_at is not None
    ]


def list_problems(seen: Seen, working: Collection[str], name_server: Callable[[str, str], str]) -> Iterator[Finding]:
    """List at most one problem for each service, with the servers that are worst off.

    working: the services in which a server passes all its checks. name_server: gets a service and a server.
    """
    now = time.time()
    for service, servers in _list_earliest(seen).items():
        due = {server: one for server, one in servers.items() if now >= one.warn_at}
        expired = {server: one for server, one in due.items() if one.expires_at is None or now > one.expires_at}
        worst = expired or due
        if not worst:
            continue
        first = min(worst.values(), key=_rank_urgency)
        names = list_names(sorted({name_server(service, server) for server in worst}))
        date = "has expired" if first.expires_at is None else describe_expiry(first.expires_at, now)
        text = f"{service}: the certificate of {names} {date}"
        finding = make_finding("certificate-expired" if expired else "certificate-expiring", service, text)
        yield finding if first.has_failed and service not in working else lower_to_warning(finding)
