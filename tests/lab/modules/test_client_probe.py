# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both transports of the client probe against the TCP and UDP of a real kernel, behind real firewall rules."""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import subprocess
import threading

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import director_io, rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import make_request
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.sockets_io import SocketTransport
from ansible_collections.lvs.cluster.plugins.module_utils.health import admission, host_io, ruleset
from netns import Host, becomes, bridge, plug

pytestmark = pytest.mark.netns(limit=120)

VIPS = ("10.8.0.80", "fd00:8::80")
WEB, TLS, BUSY, MISSING, SILENT, CLOSED, DROPPED, REJECTED, ONLY_SYN, LOSSY, HALF, DATABASE, ECHO = range(8001, 8014)
RESET_AFTER_SYN, ABORTING = 8014, 8015
GET = {**make_request("http"), "payload": b"GET / HTTP/1.1\r\n\r\n".hex(), "statuses": [(200, 299)]}
PAGE = {**GET, "kind": "page"}
PING = {**make_request("exchange"), "payload": b"ping".hex()}
RULES = f"""table inet t {{ chain in {{ type filter hook input priority 0;
    th dport {DROPPED} drop; tcp dport {REJECTED} reject; tcp dport {ONLY_SYN} tcp flags != syn drop;
    tcp dport {LOSSY} tcp flags & psh == psh numgen inc mod 1000 < 3 drop;
    meta nfproto ipv4 tcp dport {HALF} tcp flags syn numgen inc mod 3 0 reject with tcp reset;
    meta nfproto ipv6 tcp dport {HALF} tcp flags syn numgen inc mod 3 0 reject with tcp reset;
    tcp dport {RESET_AFTER_SYN} tcp flags != syn reject with tcp reset;
    tcp dport 443 ip saddr != 192.0.2.0/24 drop;
}}; }}"""
STACKS = {
    "bridge": ["link add top type bridge", "link set eth0 master top"],
    "macvlan": ["link add top link eth0 type macvlan mode bridge"],
    "vmac": ["link add top link eth0 address 00:00:5e:00:01:33 type macvlan", "link set top addrgenmode none"],
}
CASES = {
    "handshake": ("TCP", WEB, make_request(), "served", ""),
    "a server that stays silent": ("TCP", SILENT, make_request(), "served", ""),
    "half-open": ("TCP", DATABASE, make_request("half-open"), "served", ""),
    "http": ("TCP", WEB, GET, "served", ""),
    "https": ("TCP", TLS, {**GET, "tls_name": "example.org"}, "served", ""),
    "lost segments": ("TCP", LOSSY, GET, "served", ""),
    "another virtual host": ("TCP", MISSING, GET, "served", "HTTP status 404"),
    "page": ("TCP", WEB, PAGE, "served", ""),
    "page with tls": ("TCP", TLS, {**PAGE, "tls_name": "example.org"}, "served", ""),
    "missing page": ("TCP", MISSING, PAGE, "bad-response", "HTTP status 404"),
    "udp": ("UDP", ECHO, PING, "served", ""),
    "server error": ("TCP", BUSY, GET, "bad-response", "HTTP status 503"),
    "no tls": ("TCP", WEB, {**GET, "tls_name": ""}, "bad-response", "the response is not TLS"),
    "hung server": ("TCP", SILENT, GET, "timeout", "no response after the handshake"),
    "only the SYN passes": ("TCP", ONLY_SYN, make_request(), "timeout", "no response after the handshake"),
    "dropped": ("TCP", DROPPED, make_request(), "timeout", "no response"),
    "udp dropped": ("UDP", DROPPED, PING, "timeout", "no response"),
    "closed": ("TCP", CLOSED, make_request(), "refused", "connection refused"),
    "one in three": ("TCP", HALF, make_request(), "refused", "connection refused"),
}


def accept(listener, status, context):
    with contextlib.suppress(OSError):
        for _turn in range(1000):
            threading.Thread(target=respond, args=(listener.accept()[0], status, context), daemon=True).start()


def respond(accepted, status, context):
    with contextlib.suppress(OSError), accepted:
        connection = context.wrap_socket(accepted, server_side=True) if context else accepted
        with connection:
            if connection.recv(4096):
                connection.sendall(
                    b"HTTP/1.1 103 Early\r\nLink: %s\r\n\r\nHTTP/1.1 %d X\r\n\r\n" % (b"x" * 3000, status)
                )


def echo(sock):
    for _turn in range(1000):
        sock.sendto(*sock.recvfrom(100))


@pytest.fixture(scope="module")
def lan(tmp_path_factory):
    """(the host with the VIPs, the probing host)."""
    master, backup = Host("d1"), Host("d2")
    bridge("lan")
    plug(master, "eth0", "lan", f"{VIPS[0]}/24", f"{VIPS[1]}/64 nodad")
    plug(backup, "eth0", "lan", "10.8.0.2/24", "fd00:8::2/64 nodad")
    master.run("nft", RULES)
    master.sysctl(**{"net/ipv4/icmp_ratelimit": 0, "net/ipv6/icmp/ratelimit": 0})
    pem = str(tmp_path_factory.mktemp("tls") / "pem")
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", pem]
    subprocess.run(["openssl", "req", "-x509", "-subj", "/CN=x", *key, "-out", pem], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    with master:
        ports = (WEB, TLS, BUSY, MISSING, SILENT, ONLY_SYN, LOSSY, HALF, DATABASE)
        listeners = {
            port: socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True) for port in ports
        }
        datagrams = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        datagrams.bind(("", ECHO))
    threading.Thread(target=echo, args=(datagrams,), daemon=True).start()
    for port, status in {WEB: 200, TLS: 200, LOSSY: 200, BUSY: 503, MISSING: 404}.items():
        threading.Thread(target=accept, args=(listeners[port], status, port == TLS and context), daemon=True).start()
    becomes(lambda: " 1 received" in backup.run("ping", "-c1", "-W1", VIPS[1], check=False), True)
    yield master, backup
    for listener in listeners.values():
        listener.close()


def make_target(address, port, request=GET, protocol="TCP", name="web", **more):
    place = {"protocol": protocol, "address": address, "port": port, "interface": "eth0", "servers": []}
    return {"cluster": "default", "service": name, **place, "count": 3, "parallel": 8, "request": request, **more}


def from_director(host, targets):
    with host:
        return director_io.measure(targets, host_io.read_links(), VIPS, rounds_io.Patience())


def from_probe_host(host, targets):
    with host:
        links = host_io.read_links()
        return rounds_io.measure(targets, lambda _targets, _timeout: SocketTransport(links, []), rounds_io.Patience())


@pytest.mark.parametrize("send", [from_director, from_probe_host])
def test_each_request_gets_its_result(lan, send):
    targets = []
    expected = {}
    for vip in VIPS:
        for name, (protocol, port, request, *result) in CASES.items():
            targets.append(make_target(vip, port, request, protocol, name))
            expected[vip, name] = result
    measurements = send(lan[1], targets)
    assert {(row["address"], row["service"]): [row["result"], row["detail"]] for row in measurements} == expected
    assert {row["source"] for row in measurements} == {"10.8.0.2/24", "fd00:8::2/64"}
    assert max(row["sent"] for row in measurements) == 3
    assert [0 < row["served"] < row["sent"] for row in measurements if row["port"] == HALF] == [True, True]


@pytest.mark.parametrize("send", [from_director, from_probe_host])
def test_an_icmp_error_is_a_refusal(lan, send):
    targets = [make_target(vip, *case) for vip in VIPS for case in ((REJECTED,), (CLOSED, PING, "UDP"))]
    assert [row["result"] for row in send(lan[1], targets)] == ["refused"] * 4


def test_a_half_open_request_never_reaches_the_database(lan):
    master, backup = lan
    with master, socket.create_server(("", 3306)) as database:
        assert from_director(backup, [make_target(VIPS[0], 3306, make_request("half-open"))])[0]["served"] >= 3
        database.setblocking(False)
        with pytest.raises(BlockingIOError):
            database.accept()


@pytest.mark.parametrize(("verdict", "result"), [("drop", "served"), ("reject with tcp reset", "not-measured")])
def test_the_firewall_of_the_backup_causes_no_false_alarm(lan, verdict, result):
    backup = lan[1]
    backup.run(
        "nft", f"table inet t {{ chain in {{ type filter hook input priority 0; meta l4proto tcp {verdict}; }}; }}"
    )
    try:
        assert [row["result"] for row in from_director(backup, [make_target(vip, WEB) for vip in VIPS])] == [result] * 2
    finally:
        backup.run("nft", "flush ruleset")


def test_icmp_errors_of_the_backup_cause_no_false_alarm(lan):
    """These codes make a server forget the connection."""
    backup = lan[1]
    backup.sysctl(**{"net/ipv4/icmp_ratelimit": 0, "net/ipv6/icmp/ratelimit": 0})
    rule = "meta l4proto tcp reject with icmp host-unreachable; meta l4proto tcp reject with icmpv6 admin-prohibited"
    backup.run("nft", f"table inet t {{ chain in {{ type filter hook input priority 0; {rule}; }}; }}")
    try:
        rows = from_director(backup, [make_target(vip, WEB) for vip in VIPS])
    finally:
        backup.run("nft", "flush ruleset")
    assert [row["result"] for row in rows] == ["not-measured"] * 2


def send_long_pages(listener):
    for _turn in range(100):
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            connection.recv(4096)
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 20000\r\n\r\n")
            connection.sendall(bytes(20000))


@pytest.mark.parametrize(("mtu", "result"), [(1500, "served"), (1480, "timeout")])
@pytest.mark.parametrize("send", [from_director, from_probe_host])
def test_only_a_page_finds_a_path_that_drops_full_packets(lan, send, mtu, result):
    master, backup = lan
    master.batch("link set eth0 gso_max_segs 1")
    master.run(
        "nft", f"table inet mtu {{ chain o {{ type filter hook output priority 0; meta length > {mtu} drop; }}; }}"
    )
    with master:
        listener = socket.create_server(("", 0), family=socket.AF_INET6, dualstack_ipv6=True)
    with listener:
        threading.Thread(target=send_long_pages, args=(listener,), daemon=True).start()
        port = listener.getsockname()[1]
        rows = send(backup, [make_target(vip, port, request) for vip in VIPS for request in (GET, PAGE)])
    master.run("nft", "delete table inet mtu")
    assert [row["result"] for row in rows] == ["served", result] * 2


def abort_connections(listener):
    with contextlib.suppress(OSError):
        for _turn in range(100):
            with listener.accept()[0] as connection:
                connection.recv(1)
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


@pytest.mark.parametrize(("port", "result"), [(RESET_AFTER_SYN, "refused"), (ABORTING, "served")])
@pytest.mark.parametrize("send", [from_director, from_probe_host])
def test_a_reset_after_the_handshake_is_a_failure_unless_it_responds_to_the_fin(lan, send, port, result):
    master, backup = lan
    with master:
        listener = socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
    with listener:
        threading.Thread(target=abort_connections, args=(listener,), daemon=True).start()
        rows = send(backup, [make_target(vip, port, make_request()) for vip in VIPS])
        listener.shutdown(socket.SHUT_RDWR)  # frees the port, although a thread waits in accept
    assert [row["result"] for row in rows] == [result] * 2


def test_a_position_that_cannot_tell_reports_no_outage(lan):
    master, backup = lan
    targets = [
        make_target(VIPS[0], WEB, servers=["10.8.0.2"]),
        make_target(VIPS[0], WEB, interface="eth9"),
        make_target("192.0.2.80", WEB),
        make_target("10.8.0.81", WEB),
    ]
    rows = [
        *from_director(backup, targets),
        *from_director(master, [make_target(VIPS[0], WEB)]),
        *from_probe_host(backup, targets[2:3]),
    ]
    assert [(row["result"], row["detail"]) for row in rows] == [
        ("not-measured", "is one of the real servers"),
        ("not-measured", "has no address of its own on the VIP's network"),
        ("not-measured", "is not in the VIP's network"),
        ("no-master", "no host on eth0 has the VIP"),
        ("not-measured", "has the VIP"),
        ("not-measured", "has no route to the VIP (Network is unreachable)"),
    ]


@pytest.mark.parametrize("kind", STACKS)
def test_requests_pass_stacked_interfaces(lan, kind):
    """The packet socket sees each packet on every layer. With a VMAC, the backup has the master's MAC address too."""
    vips = ("10.8.1.80", "fd00:8:1::80")
    with contextlib.closing(Host("d3")) as master, contextlib.closing(Host("d4")) as backup:
        for host in (master, backup):
            plug(host, "eth0", "lan")
            host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1})
            host.batch(*STACKS[kind], "link set eth0 up", "link set top up")
        interface = "eth0" if kind == "vmac" else "top"
        master.batch(f"address add {vips[0]}/24 dev top", f"address add {vips[1]}/64 dev top nodad")
        backup.batch(f"address add 10.8.1.2/24 dev {interface}", f"address add fd00:8:1::2/64 dev {interface} nodad")
        for host in (master, backup):
            with host:
                becomes(lambda: host_io.read_links()["top"]["up"], True)
        with master:
            listener = socket.create_server(("", WEB), family=socket.AF_INET6, dualstack_ipv6=True)
        with listener:
            threading.Thread(target=accept, args=(listener, 200, None), daemon=True).start()
            targets = [make_target(vip, port, interface=interface) for vip in vips for port in (WEB, CLOSED)]
            assert [row["result"] for row in from_director(backup, targets)] == ["served", "refused"] * 2


def test_the_admitted_sources_are_read_from_nftables(lan):
    with lan[0]:
        tables = host_io.read_firewall()
    found = [admission.describe_admission(tables, ruleset.Packet(4, "tcp", VIPS[0], port)) for port in (443, WEB)]
    assert found == [{"0.0.0.0/0": False, "192.0.2.0/24": True}, {}]
