# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keyword `probe`: the request, the judgement of its response, and what the verdict says was proved."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import page, records, rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.dialogue import Dialogue
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.tls_dialogue import TlsDialogue
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import plan_targets
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.witnesses import select_targets

from .clusters import VIP, WEB, Cluster, expect, router

OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: Chunked\r\n\r\n"
SERVERS = [{"address": "192.0.2.11"}]


def write(**keys):
    service = {"address": VIP, "port": 80, "protocol": "TCP", "lvs_method": "DR", "real_servers": SERVERS, **keys}
    return router() + mapping.described({"virtual_servers": [service]}).text


def plan(**keys):
    return plan_targets("default", {"directors": {"d1": expect(write(**keys))}}, (), ())


def test_the_request_is_the_named_one():
    request = plan(port=443, probe={"path": "/a?b", "host": "shop.test:443", "status": 302})[0]["request"]
    assert bytes.fromhex(request["payload"]).startswith(b"GET /a?b HTTP/1.1\r\nHost: shop.test:443\r\n")
    assert len(bytes.fromhex(request["payload"])) > 1500
    assert request["tls_name"] == "shop.test"
    assert request["statuses"] == [(302, 302)]


@pytest.mark.parametrize("named", [{}, {"probe": {}}])
@pytest.mark.parametrize(
    ("options", "accepts"), [({}, False), ({"reject_expired": False}, True), ({"tls_expiry": 0}, True)]
)
def test_the_request_accepts_an_expired_certificate_only_if_the_user_does(named, options, accepts):
    check = {"enable_sni": True, "url": [{"path": "/"}], **options}
    request = plan(port=443, virtualhost="shop.test", real_servers=[{**SERVERS[0], "SSL_GET": check}], **named)[0][
        "request"
    ]
    assert (request["tls_name"], request["accepts_expired"]) == ("shop.test", accepts)


def test_one_port_of_several_gets_it():
    ports = {"ports": [22, "8000-8100"], "ports_address": VIP, "ports_protocol": "TCP", "ip_family": "inet"}
    targets = plan(address=None, port=None, protocol=None, fwmark=1, **ports, probe={"port": 8080})
    assert {target["port"]: target["request"]["kind"] for target in targets} == {22: "half-open", 8080: "page"}


@pytest.mark.parametrize(
    ("protocol", "probe"),
    [
        ("UDP", {}),
        ("TCP", {"path": "shop"}),
        ("TCP", {"path": "/a b"}),
        ("TCP", {"host": "http://a"}),
        ("TCP", {"port": 81}),
    ],
)
def test_a_request_that_cannot_work_is_refused(protocol, probe):
    assert [error.code for error in conf.read(write(protocol=protocol, probe=probe), "file").errors] == ["bad-request"]


@pytest.mark.parametrize("step", [1, 1000])
@pytest.mark.parametrize(
    ("response", "end", "result"),
    [
        (OK + b"Content-Length: 2\r\n\r\nab", "", "served"),
        (OK + b"Content-Length: 3\r\n\r\nab", "", "timeout"),
        (OK + b"Content-Length: 3\r\n\r\nab", "close", "bad-response"),
        (OK + b"Content-Length: -3\r\n\r\n", "", "bad-response"),
        (OK + b"\r\nab", "close", "served"),
        (OK + b"\r\nab", "reset", "bad-response"),
        (OK, "close", "bad-response"),
        (CHUNKED + b"2;x=y\r\nab\r\n0\r\n\r\n", "", "served"),
        (CHUNKED + b"a\r\n\r\n0\r\n\r\n", "close", "bad-response"),
        (CHUNKED + b"1\r\nab\r\n0\r\n\r\n", "", "bad-response"),
        (b"HTTP/1.1 103 Early\n\nHTTP/1.1 204 None\n\n", "", "served"),
        (b"HTTP/1.1 403 No\r\n\r\n", "close", "bad-response"),
        (b"HTTP/1.1 500 Error\r\n\r\n", "close", "bad-response"),
        (b"SSH-2.0\r\n", "", "bad-response"),
        (b"", "close", "bad-response"),
        (b"", "", "timeout"),
    ],
)
def test_only_a_whole_response_with_the_status_is_served(response, end, result, step):
    dialogue = Dialogue(plan(probe={})[0]["request"])
    dialogue.on_connected()
    for start in range(0, len(response), step):
        dialogue.on_data(response[start : start + step])
    if end:
        dialogue.on_closed(is_reset=end == "reset")
    dialogue.on_timeout("TCP")
    assert dialogue.outcome.result == result


def test_a_download_is_not_read_to_its_end():
    reader = page.PageReader()
    reader.feed(OK + b"Content-Length: 9999999999\r\n\r\n" + bytes(page.MAX_SIZE))
    assert reader.is_complete


@pytest.mark.parametrize(("kind", "result"), [("page", "bad-response"), ("http", "served")])
def test_a_tls_alert_proves_a_handshake_at_most(kind, result):
    dialogue = TlsDialogue({**records.make_request(kind), "tls_name": ""})
    dialogue.on_connected()
    dialogue.on_data(bytes.fromhex("15030300020228"))
    assert dialogue.outcome.result == result
    assert dialogue.outcome.is_handshake == (result == "served")


@pytest.mark.parametrize(
    ("keys", "proof"),
    [({}, f"handshakes completed, but no response tested, for {WEB}"), ({"probe": {}}, "requests served")],
)
def test_the_verdict_says_what_was_proved(keys, proof):
    survey = Cluster().survey()
    survey.add_measurements("d2", [records.summarize(plan(**keys)[0], "192.0.2.2/24", [records.Outcome("served")])])
    assert judge_cluster(survey).lines[-1] == f"measured from d2: 1 of 1 {proof}"


@pytest.mark.parametrize(
    ("check", "waits"),
    [
        ({"TCP_CHECK": {}}, False),
        ({"HTTP_GET": {"url": {"path": "/"}}}, True),
        ({"HTTP_GET": {"url": {"path": "/health"}}}, False),
        ({"PING_CHECK": {}}, False),
    ],
)
def test_the_probe_waits_only_for_a_check_that_can_take_a_bad_server_out(check, waits):
    (target,) = plan(probe={}, real_servers=[{**SERVERS[0], **check}])
    half = records.summarize(target, "", [records.Outcome("served"), records.Outcome("bad-response")])
    assert rounds_io.Patience().allows_retry(half, 2, 1.0, is_checked=target["request"]["is_checked"]) == waits


def test_a_witness_waits_for_no_check():
    (target,) = select_targets(plan(real_servers=[{**SERVERS[0], "HTTP_GET": {"url": {"path": "/"}}}]), [WEB])
    assert not target["request"]["is_checked"]
