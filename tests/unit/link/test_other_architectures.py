# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kernel structures on systems that are not 64-bit and little-endian."""

from __future__ import annotations

import socket
import struct
from types import SimpleNamespace

import pytest

from lvs_agent.link import routes_io
from lvs_agent.system import netlink, timeval


@pytest.mark.parametrize(("option", "layout"), [(20, "=ii"), (21, "=ii"), (66, "=qq"), (67, "=qq")])
def test_a_timeout_where_long_has_32_bits(monkeypatch, option, layout):
    narrow = SimpleNamespace(pack=lambda form, *values: struct.pack(form.replace("l", "i"), *values))
    monkeypatch.setattr(timeval, "struct", narrow)
    assert struct.unpack(layout, timeval.pack_timeout(option, 2.5)) == (2, 500_000)


def test_the_kernel_takes_a_timeout():
    value = timeval.pack_timeout(socket.SO_SNDTIMEO, 2.5)
    with socket.socket(socket.AF_UNIX) as sock:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, value)
        assert sock.getsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, 32) == value


def test_a_route_on_a_big_endian_host(monkeypatch):
    monkeypatch.setattr(routes_io, "sys", SimpleNamespace(byteorder="big"))
    body = struct.pack("=8BI", socket.AF_INET, 32, 0, 0, 252, 76, 0, 1, 0)
    body += netlink.attribute(1, socket.inet_aton("192.0.2.1"))
    body += netlink.attribute(6, struct.pack(">I", 100)) + netlink.attribute(15, struct.pack(">I", 1000))
    assert list(routes_io.decode(24, body, 76)) == [("192.0.2.1", 1000, 1, 100)]
