# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes ldirectord's check of each real server, to run it once beside its replacement. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from .ldirectord_checks import command_of

if TYPE_CHECKING:
    from .ldirectord import Configuration, DeclaredServer, Section


class OldCheck(NamedTuple):
    """One check of ldirectord. kind: connect, ping, command, none (always up), or the name of a service."""

    kind: str
    address: str
    port: int
    timeout: int
    request: str = ""
    receive: str = ""
    login: str = ""
    passwd: str = ""
    host: str = ""
    method: str = "GET"
    command: tuple[str, ...] = ()


def list_old_checks(configuration: Configuration) -> list[list[OldCheck]]:
    """For every section the checks of its servers, in the file's order."""
    return [
        [_describe_check(configuration, section, server) for server in section.servers]
        for section in configuration.sections
    ]


def _describe_check(configuration: Configuration, section: Section, server: DeclaredServer) -> OldCheck:
    options, kind = section.options, section.checktype
    check_timeout, negotiate_timeout = configuration.timeouts(section)
    port = section.check_port(server) or server.port or section.port
    if kind in ("external", "external-perl"):
        return OldCheck("command", server.address, port, check_timeout, command=tuple(command_of(section, server)))
    if kind in ("on", "off"):
        return OldCheck("none", server.address, port, check_timeout)
    if kind == "ping" or (kind == "connect" and section.protocol == "udp"):
        return OldCheck("ping", server.address, port, check_timeout)
    if kind == "connect":
        return OldCheck("connect", server.address, port, check_timeout)
    return OldCheck(
        section.service, server.address, port, negotiate_timeout,
        server.request or options.get("request", ""), server.receive or options.get("receive", ""),
        options.get("login", ""), options.get("passwd", ""), options.get("virtualhost", ""),
        options.get("httpmethod", "GET").upper(),
    )  # fmt: skip
