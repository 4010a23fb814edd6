# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sites that serve their clients and are awkward for a probe, each on one port of a nginx_pair.Pair."""

from __future__ import annotations

import contextlib
import queue
import socket
import ssl
import threading
import time
from typing import NamedTuple

from netns import connect
from nginx_pair import ADDRESSES, CERTIFICATE, CLIENT, FOLDER, SERVERS, VIP

CLIENT_TIMEOUT = 20


class Site(NamedTuple):
    """In the texts, PORT is the site's port and OWN the server's address."""

    nginx: str | None = ""
    """The inside of its `server` block. None: `serve_socket` is the server."""
    service: dict = {}  # noqa: RUF012 - never changed
    beside: str = ""
    """What precedes that block."""
    rule: str = ""
    """For the packets to the VIP in iptables' INPUT of `filtering`."""
    filtering: tuple = SERVERS
    is_rule_late: bool = False
    """The rule comes after the probe has passed."""
    servers: tuple = SERVERS
    delay: float = 0
    interval: float = 2
    """Seconds between the requests of its client; 0 without traffic."""
    status: int = 200


def limit_rate(rate, words=""):
    return Site(
        f"limit_req zone=zPORT {words};", beside=f"limit_req_zone $binary_remote_addr zone=zPORT:1m rate={rate};"
    )


def add_default_host(action, names="", **service):
    listen = "PORT ssl" if service.get("type") == "https" else "PORT"
    return Site(f"server_name shop.example {names};", service, f"server {{ listen {listen}; {action}; }}")


DROP_OTHERS = f"! -s {CLIENT} -j DROP"
SITES = {
    "no-traffic": Site(interval=0),
    "rate-limit": limit_rate("10r/s", "burst=20 nodelay"),
    "rate-limit-without-burst": limit_rate("2r/s"),
    "rate-limit-of-a-named-site": limit_rate("2r/s")._replace(service={"virtualhost": "shop.example"}),
    "rate-limit-with-a-health-page": limit_rate("2r/s")._replace(service={"path": "/index.html"}),
    "rate-limit-429": limit_rate("2r/s", "; limit_req_status 429"),
    "allow-list-in-nginx": Site(f"allow {CLIENT}; deny all;"),
    "allow-list": Site(rule=DROP_OTHERS),
    "allow-list-without-traffic": Site(rule=DROP_OTHERS, interval=0),
    "allow-list-added-later": Site(rule=DROP_OTHERS, is_rule_late=True),
    "allow-list-added-to-sticky-sessions": Site("", {"persistence_timeout": 600}, rule=DROP_OTHERS, is_rule_late=True),
    "allow-list-on-one-server": Site(rule=DROP_OTHERS, filtering=("r2",)),
    "allow-list-on-directors": Site(rule=DROP_OTHERS, filtering=("d1", "d2")),
    "filter-of-bots": Site("if ($http_user_agent ~ probe) { return 444; }", {"virtualhost": "shop.example"}),
    "virtual-host": add_default_host("return 444", virtualhost="shop.example"),
    "default-host-closes": add_default_host("return 444"),
    "default-host-gives-503": add_default_host("return 503", "OWN"),
    "default-host-rejects-tls": add_default_host("ssl_reject_handshake on", type="https"),
    "redirect": Site("return 301 https://shop.example/;", status=301),
    "basic-auth": Site(f"auth_basic shop; auth_basic_user_file {FOLDER}/users;"),
    "client-certificate": Site(f"ssl_verify_client on; ssl_client_certificate {CERTIFICATE};", {"type": "https"}),
    "large-page": Site("index large.html;"),
    "slow-page": Site(None, delay=2),
    "page-slower-than-its-check": Site(None, delay=6),
    "unequal-weights": Site(service={"real_servers": [{"host": "r1", "weight": 1000}, {"host": "r2", "weight": 1}]}),
    "sticky-sessions": Site(service={"persistence_timeout": 600}),
    "one-server-stopped": Site(servers=("r1",)),
    "fails-open": Site("location /health { return 503; }", {"path": "/health"}),
    "ssh": Site(None, {"type": "tcp", "port": 22}),
    "one-way-udp": Site(None, {"type": "udp", "port": 514}),
}


class Sites:
    """Runs the servers and the clients. served: by site, whether each request of its client was."""

    def __init__(self, pair, sites):
        self.pair, self.sites = pair, sites
        self.services = {}
        for port, (name, site) in enumerate(sites.items(), 8001):
            self.services[name] = {"type": "http", "port": port, "real_servers": "real_servers", **site.service}
        self.served = {name: [] for name in sites}
        self.stopping = threading.Event()
        self._datagrams = queue.Queue()
        self._tls = ssl.create_default_context(cafile=CERTIFICATE)
        self._tls.load_cert_chain(CERTIFICATE)
        (FOLDER / "users").write_text("a:{PLAIN}b\n")
        (FOLDER / "large.html").write_text("x" * 300_000)
        for server in SERVERS:
            self._start_server(server)

    def _start_server(self, server):
        blocks = ""
        for name, site in self.sites.items():
            service = self.services[name]
            if site.nginx is None:
                _start_thread(self.serve_socket, server, name)
            elif server in site.servers:
                block = f"{site.beside} server {{ listen PORT {'ssl' * (service['type'] == 'https')}; {site.nginx} }}"
                blocks += block.replace("PORT", str(service["port"])).replace("OWN", ADDRESSES[server])
        self.pair.start_nginx(server, blocks)

    def serve_socket(self, server, name):
        """Take datagrams, greet like sshd, or send a page late."""
        kind, address = self.services[name]["type"], ("", self.services[name]["port"])
        with self.pair.hosts[server]:
            listener = socket.socket(type=socket.SOCK_DGRAM) if kind == "udp" else socket.create_server(address)
        with listener:
            if kind == "udp":
                listener.bind(address)
            while not self.stopping.is_set():
                if kind != "udp":
                    _start_thread(_respond, listener.accept()[0], kind, self.sites[name].delay)
                elif listener.recv(999) == b"a log line":
                    self._datagrams.put(True)

    def add_rules(self, *, late):
        for name, site in self.sites.items():
            if site.rule and site.is_rule_late == late:
                rule = f"-A INPUT -d {VIP} -p tcp --dport {self.services[name]['port']} {site.rule}"
                for host in site.filtering:
                    self.pair.hosts[host].run("iptables-legacy", *rule.split())

    def start_clients(self, names):
        for name in names:
            if self.sites[name].interval:
                _start_thread(self._run_client, name)

    def _run_client(self, name):
        while not self.stopping.wait(self.sites[name].interval):
            self.count_request(name)

    def count_request(self, name):
        try:
            with self.pair.hosts["client"]:
                self.served[name].append(self._request(name))
        except (OSError, queue.Empty):
            self.served[name].append(False)

    def _request(self, name):
        kind, port = self.services[name]["type"], self.services[name]["port"]
        if kind == "udp":
            with socket.socket(type=socket.SOCK_DGRAM) as sender:
                sender.sendto(b"a log line", (VIP, port))
            return self._datagrams.get(timeout=CLIENT_TIMEOUT)
        connection = connect(VIP, port, CLIENT_TIMEOUT)
        if kind == "https":
            connection = self._tls.wrap_socket(connection, server_hostname="shop.example")
        with connection, connection.makefile("rb") as response:
            if kind == "tcp":
                return response.read().startswith(b"SSH-")
            connection.sendall(b"GET / HTTP/1.0\r\nHost: shop.example\r\nAuthorization: Basic YTpi\r\n\r\n")
            return response.read().startswith(b"HTTP/1.1 %d" % self.sites[name].status)


def _respond(connection, kind, delay):
    with connection, contextlib.suppress(OSError):
        if kind == "tcp":
            connection.sendall(b"SSH-2.0-lab\r\n")
        elif connection.recv(4096):
            time.sleep(delay)
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")


def _start_thread(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()
