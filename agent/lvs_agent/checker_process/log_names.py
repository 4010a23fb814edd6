# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the names of servers and services to the checker's log events.

The message gets the prefix `SERVICE/SERVER: `, and the journal two more fields. The rest stays as without names.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey

from ..control.events import Event

if TYPE_CHECKING:
    from ..plan.checks import Service


class NameFilter(logging.Filter):
    """Rewrites each event that has the field `real_server` or `virtual_server`."""

    def __init__(self, list_services: Callable[[], Mapping[str, Service]]) -> None:
        """list_services: returns the services of the present plan."""
        super().__init__()
        self._list_services = list_services
        self.former: Mapping[str, Service] = {}
        """The services before the reload that is in progress, which reports what it removes."""

    def filter(self, record: logging.LogRecord) -> bool:
        """Add the names, and let every record pass."""
        if isinstance(record.msg, Event) and isinstance(record.args, tuple):
            fields = dict(zip(record.msg.fields, map(str, record.args)))
            if "virtual_server" in fields:
                service, server = self._find_names(fields["virtual_server"], fields.get("real_server", ""))
                record.msg = record.msg.add_names(service, server)
            elif "real_server" in fields:
                record.msg = record.msg.add_names("", self._find_target_name(fields["real_server"]))
        return True

    def _find_names(self, service_key: str, server_key: str) -> tuple[str, str]:
        for services in (self._list_services(), self.former):
            service = services.get(service_key)
            if service is not None and not server_key:
                return service.label, ""
            if service is not None and server_key in service.real_servers:
                return service.label, service.real_servers[server_key].snmp_name or ""
        return "", ""

    def _find_target_name(self, target: str) -> str:
        """Return the name of the servers that a drain or weight applies to, if they have one and the same."""
        try:
            address, port = parse_server(target)
        except ValueError:
            return ""
        names = set()
        for service in self._list_services().values():
            for key, block in service.real_servers.items():
                if ServerKey.parse(key).address == address and port in (None, service.destinations[key].port):
                    names.add(block.snmp_name or "")
        return names.pop() if len(names) == 1 else ""
