# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service has one identity in the configuration, in the kernel's table, in JSON and in an operator's input."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance, judge, views
from ansible_collections.lvs.cluster.plugins.module_utils.host import ipvs_table
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey, ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import guard

V4, V6 = "10.0.0.1", "fd00::1"
IN_PROC = {V4: "0A000001", V6: "[fd00:0000:0000:0000:0000:0000:0000:0001]", "DR": "Route", "TUN": "Tunnel"}


@pytest.mark.parametrize("name", ["TCP 10.0.0.1:80", "UDP [::1]:0", "SCTP 10.0.0.1:0", "FWM 5", "FWM 5 IPv6"])
def test_a_name_survives_json(name):
    assert str(ServiceKey.parse(name)) == name


@pytest.mark.parametrize(
    ("method", "servers"),
    [
        ("DR", {"inet": V4, "inet6": V6}),
        ("TUN", {"inet": V4, "inet6": V6}),
        ("TUN", {"inet": V4, "inet6": V4}),
        ("TUN", {"inet": V6}),
        ("TUN", {"inet6": V4}),
    ],
)
def test_the_guard_watches_each_family_of_a_mark(method, servers):
    text = "".join(
        f"virtual_server fwmark 7 {{\nip_family {family}\nlvs_method {method}\nreal_server {address} {{\n}}\n}}\n"
        for family, address in servers.items()
    )
    expected = views.ExpectedState.of(guard.build_expected_state(guard.read_document(text, "f", "d1"), "").as_json())

    def observe(emptied=None):
        lines = []
        for family, address in servers.items():
            lines.append("FWM  00000007 wlc")
            if family != emptied:
                lines.append(f"  -> {IN_PROC[address]}:0000 {IN_PROC[method]} 1 0 0")
        return views.View(up=ipvs_table.servers_up("\n".join(lines), expected.servers))

    assert judge.complaints(observe(), observe(), observe(), expected) == ()
    for family in servers:
        (complaint,) = judge.complaints(observe(), observe(), observe(family), expected)
        assert "has no server any more" in complaint.text


@pytest.mark.parametrize(
    ("name", "matching", "others"),
    [
        (
            "TCP 10.0.0.1:80",
            ["tcp  10.0.0.1:80", "10.0.0.1:80", V4],
            ["UDP 10.0.0.1:80", "10.0.0.1:8", "10.0.0.10", ""],
        ),
        ("[fd00::1]:80", ["[FD00:0::1]:80", V6, f"[{V6}]"], ["TCP [fd00::1]:80", "fd00::1:80"]),
        ("10.0.0.1:0", ["10.0.0.1:0", V4], ["10.0.0.1:80"]),
        ("TCP fd00::1:0", ["TCP [fd00::1:0]:0", "fd00::1:0"], [V6]),
        ("FWM 5", ["FWM 5", "FWM 5 IPv4"], ["FWM 5 IPv6", "FWM 50", "5"]),
    ],
)
def test_which_names_accept_a_regression(name, matching, others):
    assert [given for given in matching + others if acceptance.is_accepted(["FWM 9", name], [given])] == matching
    assert acceptance.find_error(matching) == ""


@pytest.mark.parametrize("value", [V4, True, [5], ["r1"], [""], ["FWM 0"], ["FWM"], ["TCP 10.0.0.1:65536"]])
def test_an_invalid_value_is_explained(value):
    assert acceptance.find_error(value).startswith("lvs_accept_regressions: ")


def test_the_remedy_keeps_what_is_accepted_already():
    assert acceptance.format_remedy(["FWM 5"], [V4]).endswith(
        """-e '{"lvs_accept_regressions": ["10.0.0.1", "FWM 5"]}'"""
    )


WEB = ServiceKey.parse("TCP 192.0.2.1:80")
R1, R2, R3 = (f"10.0.0.{number}:80" for number in (1, 2, 3))


@pytest.mark.parametrize(
    ("servers", "failing", "accepted", "needed"),
    [
        ([R1, R2], [R1], [], [R1]),
        ([R1, R2], [R1], [V4], []),
        ([R1, R2], [R1], ["192.0.2.1"], []),
        ([R1, R2], [R2], [R1], [R1, R2]),
        ([R1, R2], [R1, R2], [R1, R2], [R1, R2, str(WEB)]),
        ([R1, R2, R3], [R3], [], []),
        ([R3], [R3], [], [str(WEB)]),
    ],
)
def test_the_guard_names_the_value_that_accepts_a_loss(servers, failing, accepted, needed):
    def expect(names):
        removed = {WEB: frozenset({R1, R2}.difference(servers))}
        expected = views.ExpectedState(servers={WEB: frozenset(servers)}, removed=removed, accepted=names)
        return views.ExpectedState.of(expected.as_json())

    before = views.View(up={WEB: frozenset({R1, R2})})
    after = views.View(up={WEB: frozenset(servers)}, failing={WEB: dict.fromkeys(failing, "status 404")})
    if needed:
        (complaint,) = judge.complaints(before, after, after, expect(accepted))
        assert "status 404" in complaint.text
        assert judge.suggest_remedies(before, after, expect(accepted))[0].endswith(acceptance.format_remedy(needed))
    assert judge.complaints(before, after, after, expect(needed or accepted)) == ()
    assert judge.complaints(views.View(), after, after, expect(())) == (), "a service that was down cannot get worse"


@pytest.mark.parametrize(
    ("name", "endpoint"), [("[10.0.0.1]:tcp:80", "10.0.0.1:80"), ("[fd00::1]:none:0", "[fd00::1]:0")]
)
def test_the_name_of_a_server_survives_json(name, endpoint):
    key = ServerKey.parse(name)
    assert str(key) == name
    assert key.endpoint == endpoint


@pytest.mark.parametrize("name", ["", "10.0.0.1:80", "[fd00::1]:80", "sorry [10.0.0.1]:tcp:80"])
def test_other_text_is_no_server(name):
    with pytest.raises(ValueError, match="is not a server"):
        ServerKey.parse(name)
