# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service on a host of the sandbox. It speaks HTTP, HTTPS and DNS, and gives its host's name to anything else."""

from __future__ import annotations

import contextlib
import datetime as dt
import re
import selectors
import socket
import ssl
import struct
import tempfile
import threading
from collections.abc import Collection
from typing import TYPE_CHECKING, cast

with contextlib.suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without it
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import Listener

_IP_PKTINFO = 8
_TLS_HANDSHAKE = b"\x16"
_TIMEOUT = 10
_DNS_HEADER_SIZE, _ONE_QUESTION = 12, b"\0\1\0\0"


class StandIn:
    """Listens on all addresses of its host. Raises OSError."""

    def __init__(self, name: str, listeners: Collection[Listener], families: Collection[int]) -> None:
        self._name = f"{name}\n".encode()
        self._statuses = {(one.port, one.path.encode()): one.status for one in listeners if one.path}
        self._tls = _make_tls_context()
        self._selector = selectors.DefaultSelector()
        for protocol, port in {(one.protocol, one.port) for one in listeners if one.protocol in ("tcp", "udp")}:
            for family in families:
                self._selector.register(_listen(family, protocol, port), selectors.EVENT_READ)

    def serve(self) -> None:
        """Respond until the process is killed."""
        while True:
            for key, _events in self._selector.select():
                sock = cast("socket.socket", key.fileobj)
                with contextlib.suppress(OSError):
                    if sock.type == socket.SOCK_DGRAM:
                        self._reply(sock)
                    else:
                        threading.Thread(target=self._converse, args=[sock.accept()[0]], daemon=True).start()

    def _reply(self, sock: socket.socket) -> None:
        """With DR and TUN the reply must come from the VIP, and leave by any interface."""
        data, [(level, kind, info)], _flags, peer = sock.recvmsg(65536, 64)
        source = info[:16] + bytes(4) if sock.family == socket.AF_INET6 else bytes(4) + info[8:] + bytes(4)
        is_query = len(data) > _DNS_HEADER_SIZE and data[4:8] == _ONE_QUESTION
        reply = data[:2] + struct.pack("!H", 0x8400) + data[4:] if is_query else self._name
        sock.sendmsg([reply], [(level, kind, source)], 0, peer)

    def _converse(self, sock: socket.socket) -> None:
        with contextlib.suppress(OSError), sock:
            sock.settimeout(_TIMEOUT)
            if sock.recv(1, socket.MSG_PEEK) != _TLS_HANDSHAKE:
                self._respond(sock)
                sock.shutdown(socket.SHUT_WR)
                sock.recv(65536)  # a close with an unread body would reset the connection
                return
            with self._tls.wrap_socket(sock, server_side=True) as secure:
                self._respond(secure)
                secure.unwrap()

    def _respond(self, sock: socket.socket) -> None:
        with sock.makefile("rb") as stream:
            line = stream.readline()
            request = re.match(rb"(\w+) (.*) HTTP/1", line)
            while request and line.strip():
                line = stream.readline()
        if request:
            status = self._statuses.get((sock.getsockname()[1], request[2]), 200)
            body = b"" if request[1] == b"HEAD" or status in (204, 304) else self._name
            head = f"HTTP/1.1 {status} Stand-in\r\nContent-Length: {len(body)}\r\nConnection: close\r\n\r\n"
            sock.sendall(head.encode() + body)
        elif line:
            sock.sendall(self._name)


def _listen(version: int, protocol: str, port: int) -> socket.socket:
    family = socket.AF_INET6 if version == 6 else socket.AF_INET
    if protocol == "tcp":
        return socket.create_server(("", port), family=family)
    sock = socket.socket(family, socket.SOCK_DGRAM)
    if version == 6:
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
    else:
        sock.setsockopt(socket.IPPROTO_IP, _IP_PKTINFO, 1)
    sock.bind(("", port))
    return sock


def _make_tls_context() -> ssl.SSLContext:
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "stand-in")])
    now = dt.datetime.now(dt.timezone.utc)
    builder = x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key())
    builder = builder.serial_number(1).not_valid_before(now).not_valid_after(now + dt.timedelta(days=365))
    pem = serialization.Encoding.PEM
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with tempfile.NamedTemporaryFile(dir="/run") as file:
        file.write(builder.sign(key, hashes.SHA256()).public_bytes(pem))
        file.write(key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
        file.flush()
        context.load_cert_chain(file.name)
    return context
