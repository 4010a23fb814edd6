# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PostgreSQL primary and its streaming standby, with Patroni's page /primary, and a client that reconnects on errors."""

from __future__ import annotations

import contextlib
import signal
import socket
import struct
import threading
import time
from pathlib import Path

from netns import Host, becomes
from service_servers import AS_POSTGRES, PGBIN

PORT, ROLE_PORT = 5432, 8008
TEMPLATE = Path("/run/postgresql-template")
"""An empty database, because initdb is slow in a guest."""
RULES = "host all all all trust\nhost replication all all trust\n"
SETTINGS = "listen_addresses = '*'\nunix_socket_directories = ''\nshared_buffers = 8MB\nfsync = off\n"


class QueryError(Exception):
    """The server has rejected a query or a session."""


class Session:
    """Like libpq with its defaults, it has no timeout."""

    def __init__(self, host: Host) -> None:
        with host:
            self.connection = socket.socket()

    def open(self, address: str) -> None:
        self.connection.connect((address, PORT))
        self._exchange(b"", struct.pack("!HH", 3, 0) + b"user\0postgres\0\0")

    def ask(self, query: str) -> str | None:
        """The value of the last row, which has one column."""
        return self._exchange(b"Q", query.encode() + b"\0")

    def _exchange(self, kind: bytes, body: bytes) -> str | None:
        self.connection.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        value = None
        while kind != b"Z":
            kind, length = struct.unpack("!cI", self._read(5))
            body = self._read(length - 4)
            if kind == b"E":
                raise QueryError(body)
            if kind == b"D":
                value = body[6:].decode()
        return value

    def _read(self, size: int) -> bytes:
        data = self.connection.recv(size, socket.MSG_WAITALL)
        if len(data) < size:
            raise ConnectionResetError
        return data

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)  # wakes a thread that reads
        self.connection.close()


class Database:
    """primary: the address of the server to follow, for a standby."""

    def __init__(self, host: Host, folder: Path, primary: str = "") -> None:
        self.host, self.data = host, folder / host.name
        if primary:
            self._run("pg_basebackup", "-h", primary, "-U", "postgres", "-R", "-c", "fast")
        else:
            self._create()
        command = (*AS_POSTGRES, f"{PGBIN}/postgres", "-D", str(self.data), "-c", f"cluster_name={host.name}")
        self.program = host.start(*command, log=f"{self.data}.log")
        becomes(lambda: self.ask("SELECT 1"), "1", 30)
        with host:
            self.listener = socket.create_server(("", ROLE_PORT))
        threading.Thread(target=self._serve_role, daemon=True).start()

    def _create(self) -> None:
        if TEMPLATE.exists():
            self.host.run("cp", "-a", str(TEMPLATE), str(self.data))
            return
        self._run("initdb", "-U", "postgres", "--locale=C", "--wal-segsize=1")
        (self.data / "pg_hba.conf").write_text(RULES)
        (self.data / "postgresql.conf").write_text(SETTINGS)
        self.host.run("cp", "-a", str(self.data), str(TEMPLATE))

    def _run(self, program: str, *words: str) -> None:
        self.host.run(*AS_POSTGRES, f"{PGBIN}/{program}", "-D", str(self.data), "--no-sync", *words)

    def ask(self, query: str) -> str | None:
        """None after an error."""
        with contextlib.closing(Session(self.host)) as session, contextlib.suppress(OSError, QueryError):
            session.open("127.0.0.1")
            return session.ask(query)
        return None

    def _serve_role(self) -> None:
        with contextlib.closing(Session(self.host)) as session, contextlib.suppress(OSError):
            session.open("127.0.0.1")
            while True:  # until the listener is shut down
                with self.listener.accept()[0] as connection, contextlib.suppress(OSError):
                    if not connection.recv(4096):
                        continue
                    status = "503 Service Unavailable"
                    with contextlib.suppress(OSError, QueryError):
                        if session.ask("SELECT pg_is_in_recovery()") == "f":
                            status = "200 OK"
                    connection.sendall(f"HTTP/1.0 {status}\r\nContent-Length: 0\r\n\r\n".encode())

    def shut_down(self) -> None:
        """The fast mode, which Patroni uses."""
        self.host.stop(self.program, signal.SIGINT)

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        if self.program.poll() is None:
            self.host.stop(self.program, signal.SIGQUIT)
        print(Path(f"{self.data}.log").read_text())


class Writer(threading.Thread):
    """Inserts a row, runs `query`, and repeats that. first_write: when each server first took a row."""

    def __init__(self, host: Host, address: str, query: str) -> None:
        super().__init__(daemon=True)
        self.host, self.address, self.query = host, address, query
        self.first_write: dict[str, float] = {}
        self._session, self._stopping = Session(host), threading.Event()
        self.start()

    def run(self) -> None:
        while not self._stopping.wait(0.1):
            with contextlib.closing(self._session), contextlib.suppress(OSError, QueryError):
                self._session.open(self.address)
                while not self._stopping.is_set():
                    server = self._session.ask(
                        "INSERT INTO writes VALUES (current_setting('cluster_name')) RETURNING *"
                    )
                    self.first_write.setdefault(server, time.monotonic())
                    self._session.ask(self.query)
                    self._stopping.wait(0.1)
            self._session = Session(self.host)
        self._session.close()

    def close(self) -> None:
        self._stopping.set()
        self._session.close()
        self.join(10)
