# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeats events in the words of keepalived 2.2, under its syslog tags, for monitoring that searches the log for them.

The agent's own line stays, because it has the reason and the fields for programs.
"""

from __future__ import annotations

import logging
from typing import Any, Callable

from . import events

PARENT, VRRP, CHECKER = "Keepalived", "Keepalived_vrrp", "Keepalived_healthcheckers"
TAGS = (PARENT, VRRP, CHECKER)
"""The syslog tags of keepalived's processes, which are also the names of the loggers."""


def _describe_state(name: str, before: str, after: str, _reason: str) -> str:
    if after == "INIT":
        return ""
    return f"({name}) Entering {after} STATE{' (init)' if before == 'INIT' and after != 'MASTER' else ''}"


def _describe_group(name: str, _before: str, after: str) -> str:
    return "" if after == "INIT" else f"VRRP_Group({name}) Syncing instances to {after} state"


def _describe_sorry_server(server: str, service: str, what: str) -> str:
    if what == "takes over":
        return f"Adding sorry server {server} to VS {service}"
    return f"Removing sorry server {server} from VS {service}"


_LINES: dict[events.Event, tuple[str, Callable[..., str]]] = {
    events.VRRP_STATE: (VRRP, _describe_state),
    events.VRRP_GROUP: (VRRP, _describe_group),
    events.VRRP_PRIORITY: (VRRP, "({}) Changing effective priority from {} to {}".format),
    events.SERVER_UP: (CHECKER, "Adding service {} to VS {}".format),
    events.SERVER_DOWN: (CHECKER, "Removing service {} from VS {}".format),
    events.QUORUM_UP: (CHECKER, "Gained quorum {2} <= {1} for VS {0}".format),
    events.QUORUM_DOWN: (CHECKER, "Lost quorum {2} > {1} for VS {0}".format),
    events.SORRY_SERVER: (CHECKER, _describe_sorry_server),
    events.RELOADED: (PARENT, lambda _file: "Reload complete"),
}


def log_script(name: str, *, has_succeeded: bool) -> None:
    """Log the new verdict of a vrrp_script, for which the agent has no event."""
    logging.getLogger(VRRP).info("VRRP_Script(%s) %s", name, "succeeded" if has_succeeded else "failed")


class KeepalivedLines(logging.Handler):
    """Logs keepalived's line for each event that has one."""

    def emit(self, record: logging.LogRecord) -> None:
        """Log the line for this record."""
        if not isinstance(record.msg, events.Event) or record.msg not in _LINES:
            return
        tag, describe = _LINES[record.msg]
        arguments: Any = record.args
        try:
            line = describe(*arguments)
        except (TypeError, IndexError):  # a wrong format must not stop a director
            self.handleError(record)
            return
        if line:
            logging.getLogger(tag).info("%s", line)
