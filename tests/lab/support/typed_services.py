# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real server and a client for each type of the short form. Every response names the host that gave it."""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
from typing import TYPE_CHECKING

import service_servers
from netns import Host, becomes, connect, get
from postgresql_pair import QueryError, Session
from real_servers import UNBOUND

if TYPE_CHECKING:
    from pathlib import Path

TCP_PORT, UDP_PORT = 8080, 5300
TIMEOUT = 4
NGINX = """
daemon off; master_process off; pid {home}/nginx.pid; error_log stderr;
events {{ }}
http {{
  access_log off;
  server {{
    listen [::]:80 ipv6only=off; listen [::]:{port} ipv6only=off; listen [::]:443 ssl ipv6only=off;
    ssl_certificate {home}/cert.pem; ssl_certificate_key {home}/key.pem;
    return 200 {name};
  }}
}}
"""
ZONE = """server:
  interface-automatic-ports: "53 {port}"
  local-data: "who.lab.example. TXT {name}"
"""
QUESTION = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + b"\3who\3lab\7example\0" + struct.pack("!HH", 16, 1)


def start_nginx(host: Host, home: Path) -> None:
    service_servers.certificates(home)
    (home / "nginx.conf").write_text(NGINX.format(home=home, name=host.name, port=TCP_PORT))
    host.start("nginx", "-c", f"{home}/nginx.conf", "-p", str(home), log=f"{home}/nginx.log")
    becomes(lambda: ask(host, "http", "127.0.0.1"), host.name)


def start_unbound(host: Host, home: Path) -> None:
    (home / "unbound.conf").write_text((UNBOUND + ZONE).format(home=home, name=host.name, port=UDP_PORT))
    host.start("unbound", "-c", f"{home}/unbound.conf", log=f"{home}/unbound.log")
    becomes(lambda: ask(host, "dns", "127.0.0.1"), host.name)


class Mariadb:
    """It starts read-only, as a replica does."""

    def __init__(self, host: Host, home: Path) -> None:
        options = ("--skip-name-resolve", "--read-only", f"--report-host={host.name}")
        with host:  # its tables of sockets are those of the main thread
            host.programs.append(service_servers.mariadb(home, more=options).process)
        self.root = MysqlSession(host)
        self.root.open("127.0.0.1", "root")
        self.root.ask("GRANT ALL ON shop.* TO 'open'@'%'")
        self.root.ask("GRANT SLAVE MONITOR ON *.* TO 'check'@'%'")

    def promote(self) -> None:
        self.root.ask("SET GLOBAL read_only = OFF")

    def close(self) -> None:
        self.root.close()


class MysqlSession(Session):
    """For an account without a password."""

    def open(self, address: str, user: str = "open") -> None:
        self.connection.connect((address, 3306))
        self._read_packet()
        self._send_packet(1, struct.pack("<IIB23x", 0x8201, 1 << 24, 33) + user.encode() + b"\0\0")
        self._read_packet()

    def ask(self, query: str) -> str | None:
        """The value of a result with one row and one column."""
        self._send_packet(0, b"\3" + query.encode())
        if self._read_packet()[0] == 0:
            return None
        _column, _end_of_columns, row, _end_of_rows = (self._read_packet() for _part in range(4))
        return row[1:].decode()

    def _send_packet(self, number: int, body: bytes) -> None:
        self.connection.sendall(struct.pack("<I", len(body) | number << 24) + body)

    def _read_packet(self) -> bytes:
        body = self._read(int.from_bytes(self._read(4)[:3], "little"))
        if body[0] == 0xFF:
            raise QueryError(body)
        return body


WRITES = {
    "postgresql": (Session, "INSERT INTO writes VALUES (current_setting('cluster_name')) RETURNING *"),
    "mysql": (MysqlSession, "INSERT INTO shop.things VALUES (2) RETURNING @@report_host"),
}


def ask(client: Host, kind: str, address: str) -> str | None:
    """Who has served one request, or None. A database gets a write, for which a replica raises QueryError."""
    with contextlib.suppress(OSError):
        if kind in WRITES:
            make_session, query = WRITES[kind]
            with contextlib.closing(make_session(client)) as session:
                session.connection.settimeout(TIMEOUT)
                session.open(address)
                return session.ask(query)
        with client:
            return _CLIENTS[kind](address)
    return None


def _get_with_tls(address: str) -> str:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    with context.wrap_socket(connect(address, 443, TIMEOUT)) as connection:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return connection.recv(4096).rpartition(b"\n")[2].decode()


def _look_up(address: str, port: int = 53) -> str:
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM) as connection:
        connection.settimeout(TIMEOUT)
        connection.connect((address, port))
        connection.send(QUESTION)
        return connection.recv(512)[-2:].decode()


def _look_up_by_tcp(address: str) -> str:
    with connect(address, 53, TIMEOUT) as connection:
        connection.sendall(struct.pack("!H", len(QUESTION)) + QUESTION)
        return connection.recv(512)[-2:].decode()


_CLIENTS = {
    "http": lambda address: get(address, 80, TIMEOUT),
    "https": _get_with_tls,
    "tcp": lambda address: get(address, TCP_PORT, TIMEOUT),
    "udp": lambda address: _look_up(address, UDP_PORT),
    "dns": _look_up,
    "dns by TCP": _look_up_by_tcp,
}
