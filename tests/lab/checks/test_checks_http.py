# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Method, headers, login, body, the PROXY header, HTTP/2 and gRPC against Debian's nginx, nghttpd and grpcio, over IPv4
and IPv6. Debian's HAProxy checks the same servers, and must come to the same verdicts.
"""

from __future__ import annotations

import base64
import csv
import hashlib
import re
import socket
import subprocess
from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from netns import wait

from lvs_agent.prove.run_once import run_checks_once

pytestmark = pytest.mark.netns(limit=120)

LONG_PAGE = b"x" * 200_000 + b"the end"  # three times the window of HTTP/2
NGINX = """
daemon off; master_process off; pid HOME/pid; error_log HOME/error.log;
events {}
http {
  access_log off; client_body_temp_path HOME/body; proxy_temp_path HOME/proxy;
  fastcgi_temp_path HOME/fastcgi; uwsgi_temp_path HOME/uwsgi; scgi_temp_path HOME/scgi;
  ssl_certificate HOME/cert.pem; ssl_certificate_key HOME/key.pem; root HOME/www;
  server {
    LISTEN(80) LISTEN(81 proxy_protocol) LISTEN(82 http2) LISTEN(83 http2 proxy_protocol)
    LISTEN(443 ssl http2) LISTEN(444 ssl) LISTEN(445 ssl http2 proxy_protocol)
    location = /method { return 200 "$request_method"; }
    location = /token { if ($http_x_token != 'a "b" c') { return 403; } return 200; }
    location = /agent { return 200 "$http_user_agent"; }
    location = /login { auth_basic lab; auth_basic_user_file HOME/users; }
    location = /echo { proxy_pass http://127.0.0.1:80/seen; proxy_set_header X-Body $request_body; }
    location = /seen { return 200 "$http_x_body"; }
    location = /client {
      if ($proxy_protocol_addr != $remote_addr) { return 403; }
      if ($proxy_protocol_port != $remote_port) { return 403; }
      if ($proxy_protocol_server_port != $server_port) { return 403; }
      return 200;
    }
    location /grpc. { grpc_pass 127.0.0.1:50051; }
  }
  server { LISTEN(84 http2) keepalive_timeout 0; }
}
"""
HAPROXY = """
global
  stats socket HOME/stats
  maxconn 100
  nbthread 1
defaults
  timeout connect 20s
  timeout server 20s
  timeout client 20s
  timeout check 20s
"""


class Case(NamedTuple):
    """ours: our check; theirs: HAProxy's; text: part of our result."""

    port: int
    ours: str
    theirs: str
    up: bool
    text: str


def http(port, up, text, path="/", url=(), send="", *, regex=None, tls=False, h2=False, proxy=None):
    ours = ["SSL_GET {" if tls else "HTTP_GET {", *["http2"] * h2, *[f"proxy_protocol {proxy}"] * bool(proxy)]
    ours += ["url {", f"path {path}", *url, *[f"regex {regex}"] * bool(regex), "}"]
    connect = "ssl " * tls + ("alpn h2 " if tls else "proto h2 ") * h2 + "send-proxy " * bool(proxy)
    theirs = [
        "option httpchk",
        f"http-check connect {connect}",
        f"http-check send uri {path} ver HTTP/1.1 hdr host lab {send}",
    ]
    theirs[-1] += "" if "meth" in send else " meth GET"
    theirs += ["http-check expect status 200-299", *[f"http-check expect rstring {regex}"] * bool(regex)]
    theirs += ["default-server send-proxy-v2"] * (proxy == "v2")
    return Case(port, "\n".join(ours), "\n".join(theirs), up, text)


def grpc(port, up, text, service="", token=None, *, tls=False, proxy=False):
    """HAProxy 2.6 cannot send a binary body in an HTTP check, so it gets the frames, and looks for SERVING."""
    ours = ["GRPC_CHECK {", *[f"service {service}"] * bool(service), *["tls"] * tls, *["proxy_protocol v1"] * proxy]
    ours += [f'header Authorization "{token}"'] * bool(token)
    fields = {":method": "POST", ":scheme": "http", ":path": "/grpc.health.v1.Health/Check", ":authority": "lab"}
    fields |= {"content-type": "application/grpc", "te": "trailers", "authorization": token or "none"}
    block = b"".join(
        b"\0%c%s%c%s" % (len(name), name.encode(), len(value), value.encode()) for name, value in fields.items()
    )
    message = b"\n" + (b"\xc8\x01" if len(service) == 200 else bytes([len(service)])) + service.encode()
    frames = ((4, 0, 0, b""), (1, 4, 1, block), (0, 1, 1, b"\0" + len(message).to_bytes(4, "big") + message))
    request = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + b"".join(
        len(data).to_bytes(3, "big") + bytes([kind, flags, 0, 0, 0, stream]) + data
        for kind, flags, stream, data in frames
    )
    theirs = ["option tcp-check", f"tcp-check connect {'ssl alpn h2' * tls} {'send-proxy' * proxy}"]
    theirs += [f"tcp-check send-binary {request.hex()}", "tcp-check expect binary 00000000020801"]
    return Case(port, "\n".join(ours), "\n".join([*theirs, *["timeout check 1s"] * (not up)]), up, text)


def login(password):
    header = base64.b64encode(f"probe:{password}".encode()).decode()
    return "/login", ("username probe", f'password "{password}"'), f"hdr authorization 'Basic {header}'"


TOKEN = "/token", ("""header X-Token 'a "b" c'""",), """hdr x-token 'a "b" c'"""
POST = "/echo", ("method POST", r'body "{\"ask\": \"#1\"}"'), """meth POST body '{"ask": "#1"}'"""
CASES = {
    **{
        f"{name}-{version}": http(port, *words, **options, h2=version == "h2")
        for version, port in (("h1", 80), ("h2", 82))
        for name, words, options in (
            ("page", (True, "200"), {"regex": "welcome"}),
            ("other-page", (False, "did not match"), {"regex": "goodbye"}),
            ("missing", (False, "404", "/none"), {}),
            ("head", (True, "200", "/", ("method HEAD",), "meth HEAD"), {}),
            ("options", (True, "200", "/method", ("method OPTIONS",), "meth OPTIONS"), {"regex": "OPTIONS"}),
            ("method-refused", (False, "405", "/", ("method PUT",), "meth PUT"), {}),
            ("header", (True, "200", *TOKEN), {}),
            ("header-missing", (False, "403", "/token"), {}),
            ("user-agent", (True, "200", "/agent", ("header User-Agent me",), "hdr user-agent me"), {"regex": "^me"}),
            ("login", (True, "200", *login("päss word")), {}),
            ("login-wrong", (False, "401", *login("wrong")), {}),
            ("body", (True, "200", *POST), {"regex": "^..ask.....1..$"}),
            ("body-missing", (False, "did not match", "/echo", ("method POST",), "meth POST"), {"regex": "ask"}),
        )
    },
    "proxy-v1": http(81, True, "200", "/client", proxy="v1"),
    "proxy-v2": http(81, True, "200", proxy="v2"),
    "proxy-h2": http(83, True, "200", "/client", proxy="v1", h2=True),
    "proxy-tls": http(445, True, "200", proxy="v2", tls=True, h2=True),
    "proxy-missing": http(81, False, ""),
    "proxy-unwanted": http(80, False, "400", proxy="v1"),
    "h2-tls": http(443, True, "200", *login("päss word"), tls=True, h2=True),
    "h2-not-offered": http(444, False, "TLS: ", tls=True, h2=True),
    "h2-to-h1": http(80, False, "not HTTP/2", h2=True),
    "h2-goaway-first": http(84, True, "200", regex="welcome", h2=True),
    "h2-closed": http(99, False, "refused", h2=True),
    "nghttpd": http(8080, True, "200", regex="welcome", h2=True),
    "nghttpd-missing": http(8080, False, "404", "/none", h2=True),
    "nghttpd-long": http(8080, True, "200", "/long", (f"digest {hashlib.md5(LONG_PAGE).hexdigest()}", 'regex "the end$"'), h2=True),
    "nghttpd-tls": http(8443, True, "200", tls=True, h2=True),
    "nghttpd-h1": http(8080, False, ""),
    "grpc": grpc(50051, True, "SERVING"),
    "grpc-service": grpc(50051, True, "SERVING", "shop"),
    "grpc-long-name": grpc(50051, True, "SERVING", "x" * 200),
    "grpc-tls": grpc(50443, True, "SERVING", "shop", tls=True),
    "grpc-token": grpc(50051, True, "SERVING", "private", "Bearer right"),
    "grpc-behind-nginx": grpc(83, True, "SERVING", "shop", proxy=True),
    "grpc-not-serving": grpc(50051, False, "NOT_SERVING", "closed"),
    "grpc-unknown": grpc(50051, False, "UNKNOWN", "starting"),
    "grpc-no-such-service": grpc(50051, False, "NOT_FOUND", "other"),
    "grpc-token-wrong": grpc(50051, False, "UNAUTHENTICATED", "private", "Bearer GEHEIM"),
    "grpc-no-health": grpc(50052, False, "UNIMPLEMENTED"),
    "grpc-hangs": grpc(50051, False, "within", "hangs"),
    "grpc-to-web-server": grpc(8080, False, "404"),
    "grpc-plain-to-tls": grpc(50443, False, ""),
}  # fmt: skip
OURS_ONLY = {"proxy-v2-addresses": http(81, True, "200", "/client", proxy="v2")}  # HAProxy's v2 has none in a check
ADDRESSES = {"v4": "127.0.0.1", "v6": "::1"}


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """The folder of the running servers."""
    folder = tmp_path_factory.mktemp("http")
    (folder / "www").mkdir()
    for name, page in (("index.html", b"welcome"), ("login", b"inside"), ("long", LONG_PAGE)):
        (folder / "www" / name).write_bytes(page)
    (folder / "users").write_text("probe:{PLAIN}päss word\n", encoding="utf-8")
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem", "-out", "cert.pem"]
    subprocess.run(["openssl", "req", "-x509", "-subj", "/CN=lab", *key], cwd=folder, check=True, capture_output=True)
    text = re.sub(r"LISTEN\((.*?)\)", r"listen \1; listen [::]:\1;", NGINX)
    (folder / "nginx.conf").write_text(text.replace("HOME", str(folder)))
    commands = {
        84: ["nginx", "-c", f"{folder}/nginx.conf", "-p", str(folder), "-e", "stderr"],
        8080: ["nghttpd", "--no-tls", "-d", "www", "8080"],
        8443: ["nghttpd", "-d", "www", "8443", "key.pem", "cert.pem"],
        50052: ["/usr/bin/python3", "-I", str(Path(__file__).parents[1] / "support" / "grpc_server.py"), "."],
    }
    servers = [subprocess.Popen(command, cwd=folder) for command in commands.values()]
    try:
        assert wait(lambda: all(map(listens, commands)), 20, 0.05) is not None
        yield folder
    finally:
        for server in servers:
            server.kill()
            server.wait()


@pytest.fixture(scope="module")
def ours(home):
    """By case and family, the outcome."""
    text, names = "", {}
    for number, (name, case) in enumerate({**CASES, **OURS_ONLY}.items(), 1):
        timeout = 1 if name == "grpc-hangs" else 20
        lines = f"{case.ours}\nconnect_port {case.port}\nconnect_timeout {timeout}\n}}".splitlines()
        check = "".join(f"@lvs_agent {line}\n" for line in lines)
        for family, address in ADDRESSES.items():
            virtual = "192.0.2.1" if family == "v4" else "2001:db8::1"
            text += f"virtual_server {virtual} {number} {{\nprotocol TCP\nreal_server {address} 1 {{\n{check}}}\n}}\n"
            names[f"[{virtual}]:tcp:{number}"] = name, family
    reading = conf.read(text, "keepalived.conf")
    assert [finding.render() for finding in reading.findings if finding.level == conf.ERROR] == []
    return {names[key.service]: outcome for key, outcome in run_checks_once(reading.document).items()}


@pytest.fixture(scope="module")
def theirs(home):
    """By case and family, HAProxy's row of statistics after its first check."""
    text = HAPROXY.replace("HOME", str(home)).replace("global\n", "global\n  max-spread-checks 1\n")
    for name, case in CASES.items():
        text += f"backend {name}\n{case.theirs}\n"
        for family, address in ADDRESSES.items():
            text += f"server {family} {address}:{case.port} check inter 600s verify none\n"
    (home / "haproxy.cfg").write_text(text, encoding="utf-8")
    rows = {}

    def all_checked() -> bool:
        with socket.socket(socket.AF_UNIX) as stats:
            if stats.connect_ex(str(home / "stats")):
                return False
            stats.sendall(b"show stat -1 4 -1\n")
            with stats.makefile() as answer:
                rows.update({(row["# pxname"], row["svname"]): row for row in csv.DictReader(answer)})
        return bool(rows) and all(row["check_status"].startswith(("L", "SOCKERR")) for row in rows.values())

    with subprocess.Popen(["haproxy", "-db", "-f", str(home / "haproxy.cfg")]) as haproxy:
        finished = wait(lambda: haproxy.poll() is not None or all_checked(), 20, 0.1)
        assert haproxy.poll() is None
        haproxy.kill()
    assert finished is not None, rows
    return rows


@pytest.mark.parametrize("name", [*CASES, *OURS_ONLY])
def test_our_verdict(ours, name):
    case = {**CASES, **OURS_ONLY}[name]
    for family in ADDRESSES:
        outcome = ours[name, family]
        assert (outcome.ok, case.text in outcome.text, "GEHEIM" in outcome.text) == (case.up, True, False), outcome


def test_haproxy_agrees(theirs):
    assert len(theirs) == len(CASES) * len(ADDRESSES)
    results = {key: (row["check_status"], row["last_chk"]) for key, row in theirs.items()}
    assert {key: result for key, result in results.items() if (result[0] == "L7OK") != CASES[key[0]].up} == {}
