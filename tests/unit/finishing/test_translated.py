# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which flows of conntrack a former master finishes, and what it knows of them."""

from __future__ import annotations

from ipaddress import ip_address

import pytest

from lvs_agent.link.connections import Activity, Connection
from lvs_agent.link.conntrack import Ends, Translation, measure_silence
from lvs_agent.peers_process import moves_io

VIP, OWN, CLIENT, SERVER, CONTAINER = (
    ip_address(text).packed for text in ("10.0.0.100", "10.0.0.1", "10.9.0.9", "10.0.0.20", "172.17.0.2")
)
TIMEOUTS = {"established": 432000, "close_wait": 60, "unacknowledged": 300, "max_retrans": 300}
REQUEST = Ends(CLIENT, 4000, VIP, 443)
ROWS = {
    "a published port": (REQUEST, Ends(CONTAINER, 80, CLIENT, 4000), None, [REQUEST]),
    "a redirect": (REQUEST, Ends(OWN, 80, CLIENT, 4000), (OWN, 80, CLIENT, 4000), [REQUEST]),
    "a redirect to the VIP": (REQUEST, Ends(VIP, 80, CLIENT, 4000), (VIP, 80, CLIENT, 4000), [REQUEST]),
    "a redirect whose socket is gone": (REQUEST, Ends(OWN, 80, CLIENT, 4000), None, []),
    "a server that responds through the new master": (REQUEST, Ends(SERVER, 80, CLIENT, 4000), None, []),
    "a port of the own address": (Ends(CLIENT, 4000, OWN, 443), Ends(CONTAINER, 80, CLIENT, 4000), None, []),
    "send_from_vip": (
        Ends(OWN, 5000, SERVER, 25),
        Ends(SERVER, 25, VIP, 5001),
        (OWN, 5000, SERVER, 25),
        [Ends(SERVER, 25, VIP, 5001)],
    ),
}


@pytest.mark.parametrize(("original", "reply", "local", "passed"), ROWS.values(), ids=ROWS)
def test_the_packets_that_the_new_master_passes_on(original, reply, local, passed):
    flow = Translation(
        is_tcp=True, original=original, reply=reply, state="established", seconds_left=9, request=b"entry"
    )
    sockets = [(Connection(*local, request=b"socket"), Activity(is_open=True))] if local else []
    found = [row[0] for row in moves_io.join_legs(sockets, moves_io.list_legs([flow], {VIP}), {CONTAINER}, TIMEOUTS)]
    assert [Ends(one.peer, one.peer_port, one.address, one.port) for one in found] == passed
    assert all((one.request, one.translation) == (b"socket" if local else b"", b"entry") for one in found)


@pytest.mark.parametrize(
    ("state", "seconds_left", "silence"),
    [("established", 431999, 0), ("established", 431989, 10), ("established", 299, 0), ("close_wait", 49, 10)],
)
def test_the_silence_of_a_container_follows_from_its_timeout(state, seconds_left, silence):
    flow = Translation(
        is_tcp=True, original=REQUEST, reply=REQUEST, state=state, seconds_left=seconds_left, request=b""
    )
    assert measure_silence(flow, TIMEOUTS) == silence
