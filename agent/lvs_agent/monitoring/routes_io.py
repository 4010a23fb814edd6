# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the HTTP listener answers: /metrics, the status page, /status.json and /master/NAME.

However many clients ask, the children get one query of each kind at a time, with pauses between them. What renders an
answer is imported only for a file that enables the listener, because few do.
"""

from __future__ import annotations

import json
import logging
import math
import os
import time
from functools import cache
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from .http_io import PROBE_PREFIX, Reply, Request, Response, make_text_response
from .mastership_probe import PROBE_PAUSE, PROBE_TIMEOUT, Verdict, judge

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import PublicStatus, Status

    from ..control.recent import Entry
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8"
MIN_REUSE, MAX_REUSE, REUSE_FACTOR = 0.5, 4.0, 10
"""The page's status is used again for ten times as long as it took to make, within these seconds."""
Answers = Callable[[Request], Response]


class _Query:
    """One kind of query of the status, and the requests that wait for it."""

    def __init__(
        self,
        loop: Loop,
        ask: Callable[[Callable[[str], None]], None],
        read: Callable[[PublicStatus], Answers],
        pause: float = 0,
    ) -> None:
        """read: makes of a status the function that answers. pause: the least seconds between two queries."""
        self._loop, self._ask, self._read, self._pause = loop, ask, read, pause
        self._waiting: list[tuple[Request, Reply]] = []
        self._is_running = False
        self.began_at = float("-inf")

    def add(self, request: Request, reply: Reply) -> None:
        self._waiting = [*(each for each in self._waiting if each[0].is_open()), (request, reply)]
        if not self._is_running:
            self._is_running = True
            self._loop.wake(self, max(self._loop.now(), self.began_at + self._pause), self._begin)

    def _begin(self, _now: float) -> None:
        self.began_at = self._loop.now()
        try:
            self._ask(self._finish)
        except Exception:
            self._is_running = False
            raise

    def _finish(self, text: str) -> None:
        waiting, self._waiting, self._is_running = self._waiting, [], False
        read = cache(self._read_text)

        def answer(request: Request) -> Response:
            return read(text)(request)  # a bug in reading is caught too

        for request, reply in waiting:
            reply(_answer_safely(answer, request))

    def _read_text(self, text: str) -> Answers:
        return self._read(json.loads(text))


def _answer_safely(answers: Answers, request: Request) -> Response:
    """An exception would pause the parent, and any client could repeat it."""
    try:
        return answers(request)
    except Exception as error:  # noqa: BLE001 - as above
        log.error("bug in the answer to %s: %r; please report it", request.path, error)
        return make_text_response(500, "a bug in lvs-agent; see its log for details")


def import_renderers() -> None:
    """Import all that answers need. By the first request, an upgrade may have removed this Python's library."""
    from . import exporter_metrics, metrics, public_status  # noqa: F401, PLC0415 - see above
    from .page import frame_io, view  # noqa: F401, PLC0415 - see above

    frame_io.read_assets()


class Routes:
    """Answers the listener's requests."""

    def __init__(
        self,
        loop: Loop,
        status: Callable[..., None],
        add_traffic: Callable[[model.Document, Status], str],
        list_events: Callable[[], list[Entry]],
        document: model.Document,
    ) -> None:
        """status: as Statuses.request. add_traffic: as in Callbacks."""
        self._loop, self._add_traffic, self._list_events, self._document = loop, add_traffic, list_events, document
        self._metrics = _Query(loop, status, self._read_metrics)
        self._page = _Query(loop, status, self._read_page)
        self._probe = _Query(loop, lambda then: status(then, "vrrp", PROBE_TIMEOUT), _read_probe, PROBE_PAUSE)
        self._has_page = False
        self._secrets: frozenset[str] = frozenset()
        """Those of every file since `_known_since`, because a server's last failure may quote an earlier one."""
        self._known_since = math.inf
        self._cached_answers: Answers | None = None

    def configure(self, document: model.Document, *, has_page: bool, listens: bool = True) -> None:
        """Serve for this document from now on."""
        self._document, self._has_page, self._cached_answers = document, has_page, None
        self._known_since = min(self._known_since, time.time()) if listens else math.inf
        if listens:
            from . import public_status  # noqa: PLC0415 - see above

            self._secrets |= public_status.find_secrets(document)

    def serve(self, request: Request, reply: Reply) -> None:
        """Answer one request, at once or later."""
        if request.path == "/metrics":
            self._metrics.add(request, reply)
        elif request.path.startswith(PROBE_PREFIX):
            self._probe.add(request, reply)
        elif not self._has_page:
            reply(make_text_response(404, "the available paths are /metrics and /master/NAME"))
        elif request.path not in ("/", "/status.json"):
            reply(make_text_response(404, "the available paths are /, /status.json, /metrics and /master/NAME"))
        elif self._cached_answers is not None:
            reply(_answer_safely(self._cached_answers, request))
        else:
            self._page.add(request, reply)

    def _read_metrics(self, status: Status) -> Answers:
        from . import exporter_metrics, metrics, public_status  # noqa: PLC0415 - see above

        public_status.mask_tracked(status, self._secrets)
        cluster = self._add_traffic(self._document, status)
        body = octets(metrics.render(status, cluster) + exporter_metrics.render(self._document, status, cluster))
        return lambda _request: Response(200, body, METRICS_TYPE)

    def _read_page(self, status: PublicStatus) -> Answers:
        from . import public_status  # noqa: PLC0415 - see above
        from .page import frame_io, view  # noqa: PLC0415 - see above

        read_at = self._loop.now()
        status["time"], status["host"] = round(time.time(), 3), os.uname().nodename
        status["cluster"] = self._add_traffic(self._document, status)
        public_status.make_public(status, self._list_events(), self._secrets, self._known_since)
        page = cache(lambda: view.View(status))
        as_json = cache(lambda: json.dumps(status, separators=(",", ":")).encode())

        def answer(request: Request) -> Response:
            if request.path == "/":
                return frame_io.respond(page(), request.query.get("q", ""), self._loop.now() - read_at)
            return Response(200, as_json(), "application/json")

        reuse = min(MAX_REUSE, max(MIN_REUSE, REUSE_FACTOR * (self._loop.now() - self._page.began_at)))
        self._cached_answers = answer
        self._loop.wake(self, read_at + reuse, self._forget)
        return answer

    def _forget(self, _now: float) -> None:
        self._cached_answers = None


def _read_probe(status: Status) -> Answers:
    def answer(request: Request) -> Response:
        verdict, line = judge(status, request.path[len(PROBE_PREFIX) :])
        return make_text_response(200 if verdict is Verdict.MASTER else 503, line)

    return answer
