# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The control socket: one JSON request and one JSON answer per line; only for root and the file's socket_group.

Request: {"command": NAME, ...arguments}. Answer: {"ok": true, ...} or {"ok": false, "error": TEXT}. A malformed request
gets an error; a client that sends too long a line is disconnected. Root and other users have separate limits for
connections, so that neither can lock out the other.
"""

from __future__ import annotations

import contextlib
import grp
import json
import os
import select
import socket
import stat
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONTROL_SOCKET
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..system.timeval import pack_timeout
from .client import Client, Handler

if TYPE_CHECKING:
    from ..loop import Loop

PATH = CONTROL_SOCKET
PUBLIC_SUFFIX = ".public"
"""Follows the path of the control socket in that of the one for all users (parent/master_socket.py)."""
MAX_CLIENTS = 32
"""The most connections at once, each for root and for all others; beyond that the longest idle one is closed."""
MAX_UNREAD = 64 << 20
"""The most bytes of unread answers; beyond that the client that has not read for longest is disconnected."""
_CHUNK_SIZE = 1 << 20


class Listener:
    """Listens at `path` on an event loop. Raises OSError if the socket cannot be created."""

    def __init__(self, loop: Loop, path: str, handler: Handler, *, is_public: bool = False) -> None:
        self._umask = 0o111 if is_public else 0o177
        self.loop, self.path, self.handler = loop, path, handler
        self.clients: set[Client] = set()
        self.group: str | None = None
        self._listen()

    def _listen(self) -> None:
        os.makedirs(os.path.dirname(self.path), mode=0o755, exist_ok=True)
        if os.path.exists(self.path) and stat.S_ISSOCK(os.stat(self.path).st_mode):
            os.unlink(self.path)
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC)
        before = os.umask(self._umask)  # the right mode from the start
        try:
            self.sock.bind(self.path)
        except OSError:
            self.sock.close()
            raise
        finally:
            os.umask(before)
        self.sock.listen(64)
        self.loop.watch(self.sock.fileno(), select.EPOLLIN, self._accept)

    def renew(self) -> bool:
        """Listen again if the socket was deleted; return whether it was. A file that another program created there is
        not touched. Raises OSError.
        """
        if os.path.lexists(self.path):
            return False
        before = self.sock
        self._listen()
        self.loop.forget(before.fileno())
        before.close()
        group, self.group = self.group, None
        self.admit(group)
        return True

    def admit(self, group: str | None) -> None:
        """Allow this group besides root; None, or a group that cannot be set, leaves only root."""
        if group == self.group:
            return
        self.group = group
        try:
            os.chmod(self.path, 0o600)
            if group is not None:
                os.chown(self.path, -1, grp.getgrnam(group).gr_gid)
                os.chmod(self.path, 0o660)
        except (KeyError, OSError) as error:
            reason = "there is no such group" if isinstance(error, KeyError) else error.strerror
            import logging  # noqa: PLC0415 - clients start faster without it

            logging.getLogger("lvs-agent").error("socket_group %s: %s; only root can use %s", group, reason, self.path)

    def _accept(self, _events: int) -> None:
        try:
            sock, _address = self.sock.accept()
        except OSError:
            return
        client = Client(self.loop, sock, self.handler, self.drop, self._limit_unread)
        same = [each for each in self.clients if each.root is client.root]
        self.clients.add(client)
        if len(same) >= MAX_CLIENTS:
            idle = [each for each in same if not each.waits and not each.outbox]
            if idle:
                self.drop(min(idle, key=lambda client: client.since))
            else:
                client.refuse(f"{MAX_CLIENTS} clients wait for responses already; try again")

    def _limit_unread(self) -> None:
        """Disconnect the clients that have not read for longest, while more than MAX_UNREAD bytes wait."""
        while sum(len(each.outbox) for each in self.clients) > MAX_UNREAD:
            self.drop(min((each for each in self.clients if each.outbox), key=lambda client: client.since))

    def drop(self, client: Client) -> None:
        """Close one client's connection."""
        if client in self.clients:
            self.clients.discard(client)
            client.closed()
            self.loop.forget(client.sock.fileno())
            client.sock.close()

    def close(self, *, unlink: bool) -> None:
        """Close all sockets. unlink: remove the path too (in the parent, not in a forked child)."""
        for client in list(self.clients):
            client.sock.close()
        self.clients.clear()
        self.sock.close()
        if unlink:
            with contextlib.suppress(OSError):
                os.unlink(self.path)


def ask(request: Mapping[str, object], path: str = PATH, timeout: float = 10.0) -> dict[str, Any]:
    """Send one request to a running agent and return its answer. Raises OSError if none runs, TimeoutError."""
    answer: dict[str, Any] | None = json.loads(ask_text(request, path, timeout))
    if not isinstance(answer, dict):
        raise ConnectionError("the agent's response is not an object")
    return answer


def ask_text(request: Mapping[str, object], path: str = PATH, timeout: float = 10.0) -> str:
    """Like `ask`, but return the answer as received: a line of JSON."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as sock:
        # With settimeout, connect fails at once if the backlog is full; with SO_SNDTIMEO it waits.
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, pack_timeout(socket.SO_SNDTIMEO, timeout))
        try:
            sock.connect(path)
        except BlockingIOError:
            raise TimeoutError("the agent does not accept the connection") from None
        sock.settimeout(timeout)
        with contextlib.suppress(BrokenPipeError):  # the agent may have refused already; its answer can still be read
            sock.sendall(octets(json.dumps(request)) + b"\n")
        inbox = bytearray()
        while not inbox.endswith(b"\n"):
            part = sock.recv(_CHUNK_SIZE)
            if not part:
                raise ConnectionError("the agent closed the connection without a response")
            inbox += part
    return inbox.decode()
