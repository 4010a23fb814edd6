# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a service or a `track` gets `one_primary`; pure.

That keyword takes the clients from all servers but one. So it is a default only if a check asks "are you the primary?".
`written` is the user's item of `services` or `track`.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import get_options, has_any, is_on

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


def has_one_primary(service_type: ServiceType | None, written: Block, *, has_keepalived: bool) -> bool:
    """Return whether a service or a track gets `one_primary`: as the user says, or else if its check asks for that."""
    if "one_primary" in written:
        return is_on(written["one_primary"])
    has_other_rule = any(is_on(written.get(key)) for key in _OTHER_RULES)
    has_other_scheduler = written.get("lvs_sched", "fo") != "fo"
    if service_type is None or has_keepalived or has_other_rule or has_other_scheduler:
        return False
    return _type_asks_for_primary(service_type, written) or _user_asks_for_primary(written)


def choose_reply_timeout(written: Block, timeout_keyword: str) -> Block:
    """Return a timeout of one second under this keyword if the user has a SIMPLETCP_CHECK, or else {}.

    That check waits for the expected text, so it recognises a standby only when the timeout is over.
    """
    return {timeout_keyword: 1} if get_options(written, "SIMPLETCP_CHECK") else {}


def _type_asks_for_primary(service_type: ServiceType, written: Block) -> bool:
    """Return whether the type's default check asks for the primary, and the user has not replaced its query or page.

    The user's own query or page may ask for a replica, or for a healthy node of a cluster.
    """
    has_own_page = any(get_options(written, keyword).get("url") for keyword in ("HTTP_GET", "SSL_GET"))
    if not service_type.has_primary or has_own_page:
        return False
    if is_on(written.get("patroni")):
        return True
    options = get_options(written, service_type.check_keyword)
    is_switched_off = habits.truth(written.get(service_type.check_keyword)) is False
    can_ask = not service_type.needs_login or "login" in written or "login" in options
    return can_ask and not is_switched_off and "request" not in options


def _user_asks_for_primary(written: Block) -> bool:
    """Return whether the user's check expects Redis's `role:master`, or requests one of Patroni's pages for a primary.

    A page counts only on a port of its own: on that of the clients, /master may be any page of a site.
    """
    if "role:master" in str(get_options(written, "SIMPLETCP_CHECK").get("receive")):
        return True
    is_service = has_any(written, "real_servers", "real_server", "dns_pool")
    pages = [] if is_service else [written.get("path")]  # a service requests its `path` on the clients' port
    for keyword in ("HTTP_GET", "SSL_GET"):
        options = get_options(written, keyword)
        has_own_port = "connect_port" in options and options["connect_port"] != written.get("port")
        if has_own_port:
            pages += [url.get("path") for url in habits.as_list(options.get("url")) if isinstance(url, dict)]
    return any(_PRIMARY_PAGE.fullmatch(str(page)) for page in pages)
