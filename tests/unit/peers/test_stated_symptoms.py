# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors state how a probe has failed. Nobody reads that from their words."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Symptom
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State, read_view

from lvs_agent.measure.messages import Probing, Result, Row
from lvs_agent.peers_process import wire

SOURCE, EXCUSED = "192.0.2.2/24", "the probe cannot connect, although clients can"


@pytest.mark.parametrize(
    "message",
    [
        Probing(1, results={"web": Result("timeout", "no response", SOURCE, 2, 0, Symptom(FailureKind.SILENT, 503))}),
        Probing(verdict={"web": Row(State.EXCUSED, "nonsense", True), "mail": Row(State.EXCUSED, EXCUSED, False)}),
    ],
)
def test_what_a_director_states_outweighs_its_words(message):
    assert wire.decode(wire.encode(message)) == message


def test_rows_keep_the_length_that_version_1_4_demands():
    message = Probing(1, results={"web": Result("served")}, verdict={"web": Row(State.SERVED, "")})
    fields = json.loads(wire.encode(message))["probing"]
    assert fields["results"]["web"] == ["served", "", "", 0, 0]
    assert fields["verdict"]["web"] == ["served", ""]


def test_a_play_learns_that_clients_connect():
    keys = {"text": "nonsense", "clients_connect": True}
    status = {"peers": {"probes": {"targets": {"web": {"state": "cannot-tell", **keys}}}}}
    assert read_view(status)["clients_connect"] == ["web"]
