# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which link is on the VIP's network, and the message with the copies of adverts."""

import json
from ipaddress import ip_address, ip_interface

import pytest

from lvs_agent.peers.relay import Advert, Network, Relay, find_link_interfaces
from lvs_agent.peers.session import LONGEST
from lvs_agent.peers_process import wire
from lvs_agent.vrrp_process.advert_relay import MAX_BATCH

ADDRESSES = {"10.0.0.1/16": "eth0", "fd00::1/64": "eth0", "10.0.5.1/24": "eth1", "10.9.0.1/32": "eth2"}


@pytest.mark.parametrize(
    ("director", "interfaces"),
    [
        ("10.0.0.2", {"eth0"}),
        ("fd00::2", {"eth0"}),
        ("10.0.5.2", {"eth1"}),  # the longer prefix has the route
        ("10.9.0.2", set()),
        ("fd01::2", set()),
    ],
)
def test_the_link_uses_the_interface_with_the_directors_subnet(director, interfaces):
    own = {ip_interface(text): name for text, name in ADDRESSES.items()}
    networks = [Network(name, address.packed, address.network.prefixlen) for address, name in own.items()]
    assert find_link_interfaces(director, networks) == interfaces


def test_the_largest_batch_fits_into_a_message():
    advert = Advert("f" * 16, 255, 25500, ip_address("fe80:" + ":".join(["ffff"] * 7)).packed, 2**53)
    message = Relay(adverts=(advert,) * MAX_BATCH)
    assert len(wire.encode(message)) < LONGEST
    assert wire.decode(wire.encode(message)) == message


@pytest.mark.parametrize(
    "row", [["a", 256, 100, "10.0.0.1", 0], ["a", 1, 0, "10.0.0.1", 0], ["a", 1, 100, "d1", 0], ["a", 1], "advert"]
)
def test_a_malformed_advert_is_refused(row):
    with pytest.raises(ValueError, match="adverts"):
        wire.decode(json.dumps({"relay": {"adverts": [row]}}).encode())
