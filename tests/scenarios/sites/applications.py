# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The model of a proxy or web server on one host."""

import math
from collections import Counter

from ..directors.files import VIP
from .sites import FRONT_PAGE, HEALTH_PAGES

CLIENT, LOOPBACK = "198.51.100.1", "127.0.0.1"
"""The first stands for many clients, so no limit for each address applies to it."""
CLOSED = 0
"""In place of a status: the connection ends without a response."""
RESPONSE_TIME, SLOW_FRONT_TIME, SLOW_TIME = 0.002, 7.0, 3.0
RELEASE_TIME = 19.0
LOAD_MEMORY = 1.5
"""Seconds in which the load of a request fades."""
LIMIT_INTERVAL = 1.0
"""Seconds between two requests that a rate limit admits from one address."""
SILENCE_TIME = 3.0
"""Seconds for which a host with `redispatch` withholds the refusals of a port that has just closed."""
_OVERLOAD_STATUSES = {"overload_502": 502, "overload_503": 503}
_FRONT_STATUSES = {"front_404": 404, "front_503": 503, "front_closes": CLOSED}


class Reply:
    """The response to one request. The time at which it is ready changes if the application hangs or dies first."""

    def __init__(self, status, ready_at):
        self.status, self.ready_at = status, ready_at

    def encode(self):
        return b"HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n" % self.status


class Application:
    """`troubles` counts the faults that it has now, by name; `_choose_response` shows what each does."""

    def __init__(self, network, name):
        self._network, self._clock, self.name, self._features = network, network.clock, name, network.site.features
        self.troubles, self.connections = Counter(), set()
        self.capacity = math.inf
        """The requests of clients that it can serve in a second."""
        self.error_share, self.started_at = 0.0, -math.inf
        self.withholds_refusals = False
        self._load, self._loaded_at, self._stopped_at = 0.0, 0.0, -math.inf
        self._admitted_at, self._pending, self._unread = {}, [], []

    def __repr__(self):
        return self.name

    @property
    def is_running(self):
        return not self.troubles["stopped"]

    @property
    def is_working(self):
        """Whether it serves the streams that it has."""
        return self.is_running and not self.troubles["hang"]

    @property
    def waiting(self):
        """The number of connections that it has not accepted."""
        return len(self._unread) + (self.troubles["full"] > 0 and self._find_excess() > 0)

    def listens_on(self, address):
        return self.is_running and (address == VIP or "bound" not in self._features)

    def is_silent(self):
        """Whether a client's SYN gets no refusal although nothing listens."""
        return self.withholds_refusals and self._clock.now < self._stopped_at + SILENCE_TIME

    def begin(self, trouble):
        self.troubles[trouble] += 1
        if trouble == "stopped" and self.troubles[trouble] == 1:
            self._stopped_at = self._clock.now
            for connection in list(self.connections):
                self._network.abort(connection, by="application")
            for reply in (*self._pending, *(reply for reply, _request in self._unread)):
                if reply.ready_at > self._clock.now:
                    reply.status, reply.ready_at = CLOSED, self._clock.now
            self._pending, self._unread = [], []

    def end(self, trouble):
        self.troubles[trouble] -= 1
        if trouble == "stopped":
            self.started_at = self._clock.now
        if self.is_working:
            unread, self._unread = self._unread, []
            for reply, request in unread:
                self._respond(reply, *request)

    def ask(self, source, page, luck, *, is_new=True):
        """Take a request. luck: from 0 to 1; the requests with the least fail first. is_new: it has a new connection."""
        if source == CLIENT:
            self._load, self._loaded_at = self._read_load() + 1 / LOAD_MEMORY, self._clock.now
        reply = Reply(CLOSED, math.inf)
        if self.is_working:
            self._respond(reply, source, page, luck, is_new)
        else:
            self._unread.append((reply, (source, page, luck, is_new)))
        return reply

    def passes(self, pages):
        """Return whether it runs, and every request for these pages would succeed at once."""
        responses = {self._choose_response(CLIENT, page, 0.0, is_new=True) for page in pages}
        return self.is_working and responses == {(200, RESPONSE_TIME)} if pages else self.is_running

    def _respond(self, reply, *request):
        reply.status, seconds = self._choose_response(*request)
        reply.ready_at = self._clock.now + seconds
        if seconds > RESPONSE_TIME:
            self._pending.append(reply)

    def _read_load(self):
        return self._load * math.exp((self._loaded_at - self._clock.now) / LOAD_MEMORY)

    def _find_excess(self):
        """Return the share of the requests that is beyond its capacity."""
        return 1 - self.capacity / max(self._read_load(), self.capacity) if self.capacity < math.inf else 0.0

    def _choose_response(self, source, page, luck, is_new):
        """Return the status, and the seconds until it is sent."""
        troubles, is_excess = self.troubles, luck < self._find_excess()
        is_released = "changed_later" not in self._features or self._network.now >= RELEASE_TIME
        if troubles["full"] and is_excess and is_new:
            return CLOSED, math.inf
        if page in HEALTH_PAGES:
            if troubles["sick"]:
                return 503, RESPONSE_TIME
            if "deep_health" not in self._features:
                return 200, RESPONSE_TIME
        else:
            status = self._guard(source) if is_released else None
            if status is None and page == FRONT_PAGE and is_released:
                status = next((status for name, status in _FRONT_STATUSES.items() if name in self._features), None)
            if status is None and troubles["maintenance"]:
                status = 503
            if status is not None:
                return status, RESPONSE_TIME
        if troubles["no_backend"] or (troubles["flaky"] and luck < self.error_share):
            return 502, RESPONSE_TIME
        for trouble, status in _OVERLOAD_STATUSES.items():
            if troubles[trouble] and is_excess:
                return status, RESPONSE_TIME
        if page == FRONT_PAGE and "slow_front" in self._features and is_released:
            return 200, SLOW_FRONT_TIME
        is_slow = troubles["slow"] or (troubles["overload_slow"] and is_excess)
        return 200, SLOW_TIME if is_slow else RESPONSE_TIME

    def _guard(self, source):
        """Return the status with which a guard turns a request away, or None."""
        features = self._features
        if source == CLIENT:
            return None
        if "allow_list_403" in features:
            return 403
        if "allow_list_closes" in features:
            return CLOSED
        if "limit_503" in features or "limit_429" in features:
            if self._clock.now < self._admitted_at.get(source, -math.inf) + LIMIT_INTERVAL:
                return 503 if "limit_503" in features else 429
            self._admitted_at[source] = self._clock.now
        return None
