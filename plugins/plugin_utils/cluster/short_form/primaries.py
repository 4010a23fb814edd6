# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a service or a `track` gets `one_primary`; pure.

It would take the clients from all servers but one, so it is a default only for a question to which one server says yes.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import get_options, is_on

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import ServiceType

_PRIMARY_PAGE = re.compile(r"/?(primary|leader|master|read-write)")
"""Those of Patroni."""
_OTHER_RULES = (
    "floor",
    "fail_open",
    "quorum",
    "backup_real_server",
    "backup_real_servers",
    "inhibit_on_failure",
    "yield_on_failure",
)
"""With these, the user has said what is to happen when checks fail."""


def has_one_primary(kind: ServiceType | None, written: Block, *, has_keepalived: bool) -> bool:
    """Return whether a service or a track follows one primary."""
    if "one_primary" in written:
        return is_on(written["one_primary"])
    if has_keepalived or kind is None or any(is_on(written.get(key)) for key in _OTHER_RULES):
        return False
    if written.get("lvs_sched", "fo") != "fo":
        return False
    return _asks_like_its_type(kind, written) or _asks_for_primary(written)


def limit_wrong_replies(written: Block, word: str) -> Block:
    """Return a default for the timeout of this name. A SIMPLETCP_CHECK knows a standby's reply only when it is over."""
    return {word: 1} if get_options(written, "SIMPLETCP_CHECK") else {}


def _asks_like_its_type(kind: ServiceType, written: Block) -> bool:
    """The user's own query or page may ask for a replica, or for a healthy node of a cluster."""
    if not kind.has_primary or any(get_options(written, word).get("url") for word in ("HTTP_GET", "SSL_GET")):
        return False
    options = get_options(written, kind.check)
    if "request" in options or habits.truth(written.get(kind.check, True)) is False:
        return is_on(written.get("patroni"))
    return not kind.needs_login or "login" in written or "login" in options or is_on(written.get("patroni"))


def _asks_for_primary(written: Block) -> bool:
    """A page counts only on a port of its own: on that of the clients, /master may be any page of a site."""
    if "role:master" in str(get_options(written, "SIMPLETCP_CHECK").get("receive")):
        return True
    paths = (
        [] if "real_servers" in written or "real_server" in written or "dns_pool" in written else [written.get("path")]
    )
    for word in ("HTTP_GET", "SSL_GET"):
        options = get_options(written, word)
        if options.get("connect_port", written.get("port")) != written.get("port"):
            paths += [url.get("path") for url in habits.as_list(options.get("url")) if isinstance(url, dict)]
    return any(_PRIMARY_PAGE.fullmatch(str(path)) for path in paths)
