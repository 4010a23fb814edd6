# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket on which `lvs-agent is-master` asks. Every user may connect, so it answers no other question."""

from __future__ import annotations

import json
import logging
import math
from typing import TYPE_CHECKING, Callable

from ..control import unix
from ..monitoring.mastership_probe import PROBE_PAUSE, PROBE_TIMEOUT, Verdict, judge

if TYPE_CHECKING:
    from ..control.client import Answer
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

MAX_WAITING = 256
"""The most questions that wait for the VRRP process, also of clients that have gone."""


class MasterSocket:
    """Answers `is-master`. Waiting questions share one query of the VRRP process, so no user can keep it busy."""

    def __init__(self, loop: Loop, control_path: str, request_status: Callable[..., None]) -> None:
        """request_status: takes a callback for the status as JSON, the process to ask, and a timeout."""
        self._loop, self._path, self._request_status = loop, control_path + unix.PUBLIC_SUFFIX, request_status
        self._server: unix.Listener | None = None
        self._waiting: list[tuple[str, Answer]] = []
        self._asked_at, self._error = -math.inf, ""

    def maintain(self) -> None:
        """Open the socket, also if it was deleted. The same error is logged only once."""
        try:
            self._server = self._server or unix.Listener(self._loop, self._path, self._on_request, is_public=True)
            self._server.renew()
        except OSError as error:
            if str(error) != self._error:
                self._error = str(error)
                log.error("no socket for is-master at %s: %s", self._path, error)

    def close(self, *, unlink: bool) -> None:
        """Stop listening. unlink: also delete the socket's file."""
        if self._server is not None:
            self._server.close(unlink=unlink)

    def _on_request(self, request: dict[str, object], answer: Answer) -> None:
        """Refuse a request, or queue it for the next query, which is at least PROBE_PAUSE after the last."""
        name = request.get("name", "")
        if request["command"] != "is-master" or not isinstance(name, str):
            answer({"verdict": Verdict.BAD_NAME, "text": "this socket takes only the command is-master with a name"})
        elif len(self._waiting) >= MAX_WAITING:
            answer({"verdict": Verdict.UNKNOWN, "text": "too many questions are waiting; try again"})
        else:
            self._waiting.append((name, answer))
            self._loop.wake(self, max(self._loop.now(), self._asked_at + PROBE_PAUSE), self._ask)

    def _ask(self, now: float) -> None:
        """Query the VRRP process once, and answer all waiting questions from its status."""
        waiting, self._waiting = self._waiting, []
        self._asked_at = now

        def on_status(text: str) -> None:
            status = json.loads(text)
            for name, answer in waiting:
                verdict, line = judge(status, name or None)
                answer({"verdict": verdict, "text": line})

        self._request_status(on_status, "vrrp", PROBE_TIMEOUT)
