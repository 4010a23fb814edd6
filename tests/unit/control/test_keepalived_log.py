# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines that the agent adds to its log when it is called `keepalived`."""

from __future__ import annotations

import logging

import pytest

from lvs_agent.control import events, keepalived_log, logs
from lvs_agent.control.keepalived_log import CHECKER, VRRP

SERVER, SERVICE = "[10.0.0.1]:tcp:80", "[10.0.0.9]:tcp:80"


@pytest.fixture
def set_up(tmp_path, monkeypatch):
    """Sets the log up as a start does, and returns its file."""
    monkeypatch.setattr(logging.getLogger(), "handlers", [])
    monkeypatch.setattr(logging, "raiseExceptions", logging.raiseExceptions)
    level = logging.getLogger().level

    def begin(*, as_keepalived: bool):
        logs.set_up(console=False, detail=False, facility=None, file=str(tmp_path / "log"), as_keepalived=as_keepalived)
        return tmp_path / "log"

    yield begin
    logging.getLogger().setLevel(level)


@pytest.mark.parametrize(
    ("arguments", "tag", "line"),
    [
        ((events.VRRP_STATE, "V", "BACKUP", "MASTER", "why"), VRRP, "(V) Entering MASTER STATE"),
        ((events.VRRP_STATE, "V", "INIT", "BACKUP", "why"), VRRP, "(V) Entering BACKUP STATE (init)"),
        ((events.VRRP_STATE, "%s{0}", "MASTER", "FAULT", "why"), VRRP, "(%s{0}) Entering FAULT STATE"),
        ((events.VRRP_GROUP, "G", "BACKUP", "MASTER"), VRRP, "VRRP_Group(G) Syncing instances to MASTER state"),
        ((events.VRRP_PRIORITY, "V", 100, 80), VRRP, "(V) Changing effective priority from 100 to 80"),
        ((events.SERVER_DOWN, SERVER, SERVICE), CHECKER, f"Removing service {SERVER} from VS {SERVICE}"),
        ((events.SERVER_UP, SERVER, SERVICE), CHECKER, f"Adding service {SERVER} to VS {SERVICE}"),
        ((events.QUORUM_DOWN, SERVICE, 0, 1), CHECKER, f"Lost quorum 1 > 0 for VS {SERVICE}"),
        (
            (events.SORRY_SERVER, SERVER, SERVICE, "takes over"),
            CHECKER,
            f"Adding sorry server {SERVER} to VS {SERVICE}",
        ),
    ],
)
def test_an_event_is_repeated(set_up, arguments: tuple, tag: str, line: str) -> None:
    file, records = set_up(as_keepalived=True), []
    logging.getLogger().handlers[0].addFilter(lambda record: records.append(record) or True)
    logging.getLogger("lvs-agent").info(*arguments)
    assert file.read_text().splitlines()[1].endswith(f" INFO {line}")
    assert [logs._choose_tag(record) for record in records] == ["lvs-agent", tag]


def test_under_its_own_name_the_agent_adds_nothing(set_up) -> None:
    file = set_up(as_keepalived=False)
    logging.getLogger("lvs-agent").info(events.VRRP_STATE, "V", "BACKUP", "MASTER", "why")
    keepalived_log.log_script("ok", has_succeeded=True)
    assert len(file.read_text().splitlines()) == 1
