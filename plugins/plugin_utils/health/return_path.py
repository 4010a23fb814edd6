# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges the route of a real server's responses: NAT needs the master on it, and DR and TUN suffer from that; pure."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import (
    ACCEPT_LOCAL,
    FORWARDING,
    LINK_FORWARDING,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
    ERROR,
    MASQUERADE,
    RP_FILTER,
    WARNING,
    Finding,
    list_addresses,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import is_neighbour
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_within

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ExpectedServer, Path, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey


def check_server(
    survey: Survey, host: str, path: Path, service: Service, server: ExpectedServer, serving: list[str]
) -> list[Finding] | None:
    """Return the findings about the route of a server's responses, or None if it is not known."""
    if server["method"] != "NAT":
        return check_direct(survey, host, path, service) if service["address"] else None
    if service["snat"] == MASQUERADE:
        return []
    if service["snat"]:
        return [] if is_neighbour(service["snat"], survey.reports[host]["links"]) else None
    if host in serving:
        return []
    return check_nat(survey, host, path, server, serving)


def check_nat(
    survey: Survey, host: str, path: Path, server: ExpectedServer, serving: list[str]
) -> list[Finding] | None:
    """Findings if a NAT server's answers do not pass the director. None if that cannot be decided."""
    gateway = path["gateway"]
    links = [survey.reports[director]["links"] for director in serving]
    addresses = {address for each in links for address in list_addresses(each)}
    is_own = gateway in list_addresses(survey.reports[host]["links"])
    if (gateway in addresses and not is_own) or any(survey.directors[one]["masquerades"] for one in serving):
        return []
    networks = [address for each in links for link in each.values() for address in link["addresses"]]
    if not serving or (not is_own and (addresses & set(path["routes"]) or not is_within(server["address"], networks))):
        return None  # it has a route for some clients, or a router between them may lead to the director
    way = f"go to {gateway}{', an address of its own,' if is_own else ''}" if gateway else "have no gateway"
    cause = f"its responses {way} and do not pass {' or '.join(serving)}, as NAT needs"
    remedy = (
        f"the directors need a VIP without services in the network of {server['address']} as the gateway"
        f" (`gateway` in the short form), and this host needs {server['address']} in its lvs_address;"
        " then run lvs.cluster.site"
    )
    return [Finding(ERROR, "no-way-back", cause, remedy)]


def check_direct(survey: Survey, host: str, path: Path, service: Service) -> list[Finding]:
    """Report a DR or TUN server whose gateway is a director that drops its responses, or will as master."""
    gateway, vip = path["gateway"], service["address"]
    for director, report in survey.directors.items():
        own = list_addresses(survey.reports[director]["links"])
        if director == host or gateway not in own or not vip:
            continue
        link = own[gateway]
        forwarding = LINK_FORWARDING.format(link) if service["family"] == 4 else FORWARDING[6]
        missing = _list_source_settings(report["sysctls"], link, own.get(vip, link)) if service["family"] == 4 else []
        if report["sysctls"].get(forwarding) == "0":
            level, reason = ERROR, "does not forward them"
            missing.append(f"{forwarding}=1")
        elif vip in own:
            level, reason = ERROR, f"drops them because it has their source address {vip}"
        else:
            level, reason = WARNING, f"will drop them when it becomes master of {vip}"
        if not missing:
            continue
        if set(path["routes"]) - set(own):
            level = WARNING  # all clients may be behind its other routers
        cause = f"its responses to routed clients go to the gateway {gateway} on {director}, which {reason}"
        remedy = (
            f"give this server a gateway that is not a director; or run `sysctl -w {shlex.join(missing)}` on the"
            " directors, and add that to director_sysctls"
        )
        return [Finding(level, "no-way-back", cause, remedy)]
    return []


def _list_source_settings(sysctls: dict[str, str], ingress: str, vip_link: str) -> list[str]:
    """List the settings that IPv4 lacks to forward a packet from one of its own addresses (fib_validate_source)."""
    missing = []
    if "1" not in (sysctls.get(ACCEPT_LOCAL.format(name)) for name in ("all", ingress)):
        missing.append(f"{ACCEPT_LOCAL.format(ingress)}=1")
    if ingress != vip_link and max(sysctls.get(RP_FILTER.format(name), "") for name in ("all", ingress)) == "1":
        missing.append(f"{RP_FILTER.format(ingress)}=2")
    return missing
