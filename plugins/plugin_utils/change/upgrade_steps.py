# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the operator what a new release does differently with an unchanged configuration; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import HttpGet, effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Cluster, Director

_FRONT_PAGE = (
    "errors at / no longer move the VIP, and are only reported. If your health page does not fail when the site does,"
    " add `probe: {path: /}` to `track`"
)
_SOONER_RESET = (
    "an undrained server whose health page gives errors now loses its connections after about 9 s instead of 28. If"
    " your deploys rely on the longer time, add `bad_response_timeout: 24` to the service"
)


def has_unchecked_site(document: model.Document) -> bool:
    """Return whether a floating IP tracks the health of a web site without a `probe`. Release 1.5 also asked for /."""
    for block in track_check.list_tracked_checks(document):
        client_port = describe_client_port(block)
        is_web_site = client_port is not None and client_port["check"].get("protocol") == "http"
        if is_web_site and block.yield_on_failure and not block.one_primary and block.probe is None:
            return True
    return False


def resets_sooner(document: model.Document) -> bool:
    """Return whether a service with a health page has the default of bad_response_timeout."""
    services = [
        service
        for service in document.virtual_servers
        if service.bad_response_timeout is None and effective.redispatch(service)
    ]
    servers = [server for service in services for server in service.server_blocks]
    return any(isinstance(check, HttpGet) for server in servers for check in server.checks)


def list_steps(cluster: Cluster) -> list[str]:
    """Return the steps that the operator may have to take, because the play replaces an agent of release 1.5."""
    upgraded = [director for director in cluster.directors.values() if _leaves_last_release(director)]
    steps = (
        (any(director.has_unchecked_site for director in upgraded), _FRONT_PAGE),
        (any(director.resets_sooner for director in upgraded), _SOONER_RESET),
    )
    return [text for applies, text in steps if applies]


def _leaves_last_release(director: Director) -> bool:
    """Return whether the play replaces an agent of release 1.5 by this one."""
    is_last_release = director.inspected is not None and director.inspected.agent_version.startswith("1.5.")
    return is_last_release and director.wants_agent and director.lacks_version
