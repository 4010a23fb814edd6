# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors state how a probe has failed. Only the words of an agent up to version 1.3 are read."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Symptom
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State, read_view
from ansible_collections.lvs.cluster.plugins.module_utils.older_agents import read_check_kind

from lvs_agent.failure_kind import FailureKind
from lvs_agent.measure.messages import Probing, Result, Row
from lvs_agent.peers_process import wire

SOURCE, EXCUSED = "192.0.2.2/24", "the probe cannot connect, although clients can"


def receive(**fields):
    return wire.decode(json.dumps({"probing": {"number": 1, **fields}}).encode())


@pytest.mark.parametrize(
    ("result", "detail", "symptom"),
    [
        ("timeout", "no response", Symptom(FailureKind.UNREACHABLE)),
        ("timeout", "no response after the handshake", Symptom(FailureKind.SILENT)),
        ("refused", "rejected by ICMP", Symptom(FailureKind.REFUSED)),
        ("refused", "reset after the handshake", Symptom(FailureKind.BAD_RESPONSE)),
        ("served", "HTTP status 429", Symptom(None, 429)),
        ("bad-response", "HTTP status 500, and the front page fails too", Symptom(FailureKind.BAD_RESPONSE, 500, True)),
    ],
)
def test_the_result_of_an_older_director_is_understood(result, detail, symptom):
    assert receive(results={"web": [result, detail, SOURCE, 2, 0]}).results["web"].symptom == symptom


@pytest.mark.parametrize(
    "message",
    [
        Probing(1, results={"web": Result("timeout", "no response", SOURCE, 2, 0, Symptom(FailureKind.SILENT, 503))}),
        Probing(verdict={"web": Row(State.EXCUSED, "nonsense", True), "mail": Row(State.EXCUSED, EXCUSED, False)}),
    ],
)
def test_what_a_director_states_outweighs_its_words(message):
    assert wire.decode(wire.encode(message)) == message


def test_rows_keep_the_length_that_older_directors_demand():
    message = Probing(1, results={"web": Result("served")}, verdict={"web": Row(State.SERVED, "")})
    fields = json.loads(wire.encode(message))["probing"]
    assert fields["results"]["web"] == ["served", "", "", 0, 0]
    assert fields["verdict"]["web"] == ["served", ""]


@pytest.mark.parametrize("keys", [{"text": EXCUSED}, {"text": "nonsense", "clients_connect": True}])
def test_a_play_learns_that_clients_connect(keys):
    status = {"peers": {"probes": {"targets": {"web": {"state": "cannot-tell", **keys}}}}}
    assert read_view(status)["clients_connect"] == ["web"]


@pytest.mark.parametrize(
    ("keys", "kind"),
    [
        ({"text": "no connection within 5 s"}, FailureKind.UNREACHABLE),
        ({"text": "Connection refused"}, FailureKind.REFUSED),
        ({"text": "/: HTTP status code 503"}, FailureKind.BAD_RESPONSE),
        ({"text": "no connection within 5 s", "kind": "silent"}, FailureKind.SILENT),
    ],
)
def test_the_kind_of_a_failed_check_is_read_from_any_status(keys, kind):
    assert read_check_kind({"check": "HTTP_GET", "ok": False, **keys}) is kind
