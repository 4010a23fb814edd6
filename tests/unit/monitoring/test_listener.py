# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP listener and its routes, on sockets of the loopback interface, with a status that the test gives."""

from __future__ import annotations

import json
import socket
from ipaddress import ip_network

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.loop import Loop
from lvs_agent.monitoring import http_io, problems, routes_io
from lvs_agent.parent.observers import watchers
from lvs_agent.plan.monitoring import http_settings

STATUS = {
    "version": "1.0",
    "config": {"file": "f", "revision": "", "loaded_at": 1.0, "last_refusal": [], "reloads": {}},
    "processes": {},
    "problems": [],
}
MASTER = {**STATUS, "vrrp": {"instances": {"a b": {"state": "MASTER", "virtual_ipaddress": []}}, "groups": {}}}


class Served:
    """`queries` has those that are not answered yet."""

    def __init__(self) -> None:
        self.loop, self.queries, self.sockets, self.answers = Loop(), [], [], True
        self.document = conf.read("", "a.conf").document
        self.routes = routes_io.Routes(self.loop, self.query, lambda *_: "", list, self.document)
        self.routes.configure(self.document, has_page=True)
        self.listener = http_io.Listener(self.loop, self.routes.serve)
        self.listener.configure(("127.0.0.1", 0))
        self.status, self.count = STATUS, 0

    def query(self, on_status, only="", _timeout=0) -> None:
        self.count += 1
        if only:
            on_status(json.dumps(MASTER))
        elif self.answers:
            on_status(json.dumps(self.status))
        else:
            self.queries.append(on_status)

    def turn_until(self, condition) -> None:
        for _turn in range(3000):
            if condition():
                return
            self.loop.turn(0.01)
        pytest.fail("it did not happen")

    def send(self, words: bytes) -> socket.socket:
        sock = socket.socket()
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        sock.connect(self.listener.sock.getsockname())
        sock.sendall(words)
        sock.setblocking(False)
        self.sockets.append(sock)
        for _turn in range(3):
            self.loop.turn(0)
        return sock

    def read(self, sock: socket.socket) -> bytes:
        parts = []

        def has_ended() -> bool:
            try:
                parts.append(sock.recv(1 << 20))
            except BlockingIOError:
                return False
            except ConnectionError:
                return True
            return not parts[-1]

        self.turn_until(has_ended)
        return b"".join(parts)

    def get(self, path: str) -> int:
        return int(self.read(self.send(f"GET {path} HTTP/1.1\r\n\r\n".encode())).split()[1])


@pytest.fixture
def served():
    server = Served()
    yield server
    for sock in server.sockets:
        sock.close()
    server.listener.close()
    server.loop.close()


@pytest.mark.parametrize(
    ("words", "status", "kind"),
    [
        (b"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n", b"200", b"text/plain; version=0.0.4"),
        (b"GET /metrics?x=1 HTTP/1.0\r\n\r\n", b"200", b"text/plain; version=0.0.4"),
        (b"GET / HTTP/1.1\r\n\r\n", b"200", b"text/html"),
        (b"GET /?q=%ff\xff%00&&= HTTP/1.1\r\n\r\n", b"200", b"text/html"),
        (b"GET /status.json HTTP/1.1\r\n\r\n", b"200", b"application/json"),
        (b"GET /master/a%20b HTTP/1.1\r\n\r\n", b"200", b"text/plain"),
        (b"GET /master/%ff%0d%0a HTTP/1.1\r\n\r\n", b"503", b"text/plain"),
        (b"GET /master/ HTTP/1.1\r\n\r\n", b"503", b"text/plain"),
        (b"OPTIONS /master/a%20b HTTP/1.0\r\n\r\n", b"200", b"text/plain"),
        (b"OPTIONS /master/other HTTP/1.0\r\n\r\n", b"503", b"text/plain"),
        (b"GET http://[::1]:9650/master/a%20b HTTP/1.1\r\n\r\n", b"200", b"text/plain"),
        (b"GET HTTP://director?q=a HTTP/1.1\r\n\r\n", b"200", b"text/html"),
        (b"\r\nGET /master/a%20b HTTP/1.1\n\r\n", b"200", b"text/plain"),
        (b"GET /page.css HTTP/1.1\r\n\r\n", b"404", b"text/plain"),
        (b"POST /metrics HTTP/1.1\r\n\r\n", b"405", b"text/plain"),
        (b"nonsense\r\n\r\n", b"400", b"text/plain"),
        (b"\x16\x03\x01\x00\n\n", b"400", b"text/plain"),
    ],
)
def test_answers(served, words, status, kind) -> None:
    head, body = served.read(served.send(words)).split(b"\r\n\r\n", 1)
    assert head.split()[1] == status
    assert f"Content-Length: {len(body)}\r\n".encode() in head
    assert b"Content-Type: " + kind in head
    assert b"Cache-Control: no-store" in head


def test_head_has_no_body(served) -> None:
    assert served.read(served.send(b"HEAD /master/a%20b HTTP/1.1\r\n\r\n")).endswith(b"close\r\n\r\n")


def test_too_long_a_request_is_cut_off(served) -> None:
    assert served.read(served.send(b"GET /" + b"x" * 9000)) == b""


def test_a_listener_that_cannot_listen_stops_nothing(served) -> None:
    served.listener.configure(("192.0.2.1", 9650))
    assert served.listener.sock is None
    served.listener.configure(None)


def test_a_listener_retries_and_is_a_problem_meanwhile(served, monkeypatch, reserve_port, caplog) -> None:
    def list_problems():
        return problems.collect({**STATUS, "watchers": watchers((), served.listener, None)})

    monkeypatch.setattr(http_io, "RETRY_INTERVAL", 0)
    place = ("127.0.0.1", reserve_port())
    with socket.create_server(place):
        served.listener.configure(place)
        served.loop.turn(0)
        assert [problem.code for problem in list_problems()] == ["monitoring-down"]
    served.turn_until(lambda: served.listener.sock)
    assert served.get("/metrics") == 200
    assert not list_problems()
    assert caplog.text.count("no metrics on") == 1


def test_the_page_can_be_turned_off(served) -> None:
    text = "global_defs {\n@lvs_agent metrics ::\n@lvs_agent status_page off\n@lvs_agent metrics_allow 10.0.0.0/08\n}\n"
    settings = http_settings(conf.read(text, "a.conf").document)
    assert settings == (("::", 9650), (ip_network("10.0.0.0/8"),), False, frozenset())
    assert served.get("/") == 200
    served.routes.configure(served.document, has_page=settings.has_page)
    assert [served.get(path) for path in ("/", "/status.json", "/metrics", "/master/a%20b")] == [404, 404, 200, 200]


@pytest.mark.parametrize(
    ("networks", "status"), [("127.0.0.0/8", 200), ("::/0 127.0.0.1", 200), ("::/0 127.0.0.2", 403)]
)
def test_networks(served, networks, status) -> None:
    served.listener.configure(served.listener.place, [ip_network(each) for each in networks.split()])
    assert {served.get(path) for path in ("/", "/metrics", "/master/a%20b")} == {status}


@pytest.mark.parametrize(
    ("lines", "closed"),
    [
        ("metrics ::", {"2001:db8::a"}),
        ("metrics 2001:db8::a", set()),
        ("metrics ::\n@lvs_agent metrics_allow ::/0", set()),
    ],
)
def test_a_vip_is_closed_unless_the_file_allows_it(lines, closed) -> None:
    instance = "vrrp_instance a {\ninterface eth0\nvirtual_router_id 1\nvirtual_ipaddress {\n2001:DB8:0::A/64\n}\n}\n"
    text = f"global_defs {{\n@lvs_agent {lines}\n}}\n{instance}"
    assert http_settings(conf.read(text, "a.conf").document).closed_vips == closed


@pytest.mark.parametrize(("vip", "status"), [("127.0.0.1", 403), ("192.0.2.80", 200)])
def test_a_closed_vip_shows_nothing(served, vip, status) -> None:
    served.listener.configure(served.listener.place, (), {vip})
    assert {served.get(path) for path in ("/", "/metrics", "/master/a%20b")} == {status}


def test_an_ipv4_client_of_an_ipv6_listener(served) -> None:
    served.listener.configure(None, [ip_network("192.0.2.0/24"), ip_network("fe80::/64")])
    peers = ("::ffff:192.0.2.9", "fe80::1%eth0", "::ffff:192.0.3.9", "::192.0.2.9")
    assert [served.listener._is_allowed(peer) for peer in peers] == [True, True, False, False]


def test_who_says_nothing_or_waits_keeps_no_probe_out(served) -> None:
    served.answers = False
    for _one in range(2 * http_io.CLIENTS):
        served.send(b"G")
    assert len(served.listener.clients) == http_io.CLIENTS
    asking = [served.send(b"GET /metrics HTTP/1.1\r\n\r\n") for _one in range(http_io.MAX_READERS)]
    served.turn_until(lambda: served.queries)
    assert (served.get("/metrics"), served.get("/master/a%20b")) == (503, 200)
    (on_status,) = served.queries
    on_status(json.dumps(STATUS))
    assert all(served.read(sock).startswith(b"HTTP/1.1 200") for sock in asking)


def test_who_reads_nothing_keeps_nobody_out(served) -> None:
    served.status = {**STATUS, "filler": "x" * 8_000_000}
    served.send(b"GET /status.json HTTP/1.1\r\n\r\n")
    served.turn_until(lambda: any(each.outbox for each in served.listener.clients.values()))
    for _one in range(2 * http_io.MAX_READERS):
        served.send(b"GET /status.json HTTP/1.1\r\n\r\n")
    served.turn_until(lambda: all(each.outbox for each in served.listener.clients.values()))
    assert len(served.listener.clients) == http_io.MAX_READERS
    assert served.get("/metrics") == 200


@pytest.mark.parametrize(("path", "pause"), [("/", routes_io.MIN_REUSE), ("/master/a%20b", routes_io.PROBE_PAUSE)])
def test_the_children_are_asked_again_after_a_pause(served, path, pause) -> None:
    begin = served.loop.now()
    served.turn_until(lambda: served.get(path) == 200 and served.count == 3)
    assert served.loop.now() - begin >= 1.9 * pause


def test_a_bug_in_one_answer_does_not_block_the_next(served) -> None:
    served.status = {}
    assert served.get("/") == 500
    served.status = STATUS
    assert served.get("/") == 200


def test_metrics_quote_no_secret(served) -> None:
    login = "authentication {\nauth_type PASS\nauth_pass hunter2\n}"
    text = f"vrrp_instance WEB {{\ninterface eth0\nvirtual_router_id 5\n{login}\n}}\n"
    served.routes.configure(conf.read(text, "a.conf").document, has_page=False)
    numbers = dict.fromkeys(("since", "standby", "priority", "effective_priority"), 0)
    tracked = dict.fromkeys(("failing", "weight", "reverse", "priority_change", "fault", "unchecked"), 0)
    tracked |= {"kind": "check", "name": "c", "state": "down", "last": "/?key=hunter3: 500", "output": "not hunter2"}
    instance = {**numbers, "state": "MASTER", "tracked": [tracked], "counters": {}, "discards": {}}
    vrrp = {"instances": {"a": instance}, "mastership": {}, "lateness_seconds": 0, "stalls": 0}
    served.status = {**STATUS, "vrrp": vrrp}
    answer = served.read(served.send(b"GET /metrics HTTP/1.1\r\n\r\n"))
    assert b'last="/?********: 500",output="not ********"' in answer
    assert b"hunter" not in answer
