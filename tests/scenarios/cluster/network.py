# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Processes that can be stopped and killed, and TCP connections between them, in the form of the agent's own classes."""

from __future__ import annotations

import functools
import math

from lvs_agent.peers.stream_io import AGAIN, PROVE


class _Timer:
    def __init__(self, loop, due, replaced):
        self._loop, self._due, self.is_set = loop, due, True
        if replaced is not None:
            replaced.is_set = False

    def expire(self):
        if self.is_set and self._loop.stopped:
            self._loop.run(self.expire)
        elif self.is_set and self._loop.alive:
            self._due(self._loop.now())


class Process:
    """The event loop of one process. While it is stopped, what is due waits in order."""

    def __init__(self, world):
        self.world, self.alive, self.stopped = world, True, False
        self._timers, self._waiting, self.resumed_at = {}, [], -math.inf

    def now(self):
        return self.world.now

    def cancel(self, key):
        self.wake(key, None, None)

    def next_round(self, interval):
        return self.now() + interval

    def wake(self, key, when, due):
        self._timers[key] = timer = _Timer(self, due, self._timers.get(key))
        if when is not None:
            self.world.at(max(when, self.now()), timer.expire)

    def soon(self, call):
        self.world.at(self.now() + 0.0005, lambda: self.run(call))

    def run(self, call):
        if self.alive and self.stopped:
            self._waiting.append(call)
        elif self.alive:
            call()

    def resume(self):
        self.resumed_at = self.now()
        self.stopped, waiting, self._waiting = False, self._waiting, []
        for call in waiting:
            self.run(call)


class Line:
    """One end of the line between the VRRP process and the peers process."""

    def __init__(self):
        self.other, self._latest, self._reader = None, None, None

    def send(self, report):
        self.other._latest = report
        if self.other._reader:
            self.other._reader[0].soon(self.other._reader[1])

    def receive(self):
        report, self._latest = self._latest, None
        return report

    def watch(self, loop, on_readable):
        self._reader = loop, on_readable


class Stream:
    """One end of a connection: it delivers in order, retransmits, and gives up as TCP_USER_TIMEOUT does."""

    full, proved = False, True

    def __init__(self, loop):
        self.loop, self.other, self.open = loop, None, True
        self.on_message = self.on_gone = lambda _stream, _what: None
        self._unsent, self._queued_at = [], 0.0
        self._last_sent, self._arrival = [], 0.0

    def send(self, body):
        if self.open:
            self._unsent.append(body)
            if len(self._unsent) == 1:
                self._queued_at = self.loop.now()
                self._transmit(0.2)

    def close(self):
        self.send(None)
        self.open = False

    def end(self, reason):
        if self.open:
            self.close()
            self.on_gone(self, reason)

    def _transmit(self, backoff):
        world = self.loop.world
        if world.is_link_open(self.loop.host, self.other.loop.host) and world.random.random() >= world.loss:
            arrival = world.now + world.delay * (1 + world.random.random())
            bodies, self._unsent = self._unsent, []
            if arrival <= self._arrival:
                self._last_sent += bodies
            else:
                self._last_sent, self._arrival = bodies, arrival
                world.at(arrival, lambda: self._deliver(bodies))
        elif world.now - self._queued_at >= PROVE:
            self.loop.soon(lambda: self._end("Connection timed out"))
        else:
            world.at(world.now + backoff, lambda: self._transmit(2 * backoff))

    def _deliver(self, bodies):
        if not (self.other.open and self.other.loop.alive):
            self.loop.soon(lambda: self._end("Connection reset by peer"))
            return
        for body in bodies:
            if self.other.loop.stopped:
                self.other.loop.run(functools.partial(self.other._receive, body))
            else:
                self.other._receive(body)

    def _receive(self, body):
        if body is None:
            self._end("it ended the connection")
        elif self.open:
            self.on_message(self, body)

    def _end(self, reason):
        if self.open:
            self.open = False
            self.on_gone(self, reason)


class Caller:
    def __init__(self, loop, place, key, _name, begun):
        self.stream, self.trouble = None, ""
        self._loop, self._peer, self._key, self._begun = loop, place[0], key, begun
        self._call()

    def _call(self, _now=0.0):
        world, host = self._loop.world, self._loop.host
        listener = world.listeners.get(self._peer)
        if not world.is_link_open(host, self._peer):
            self.trouble = "no answer in time"
            self._loop.wake(self, world.now + world.random.choice((1.0, 2.0)), self._call)
        elif listener is None or not listener.loop.alive or listener.loop.stopped or listener.key != self._key:
            self._on_gone(None, "refused")
        else:
            self.stream, theirs = Stream(self._loop), Stream(listener.loop)
            self.stream.other, theirs.other, self.stream.on_gone = theirs, self.stream, self._on_gone
            listener.streams.append(theirs)
            listener.begun(theirs, host)
            self._begun(self.stream)

    def _on_gone(self, _stream, reason):
        self.stream, self.trouble = None, reason
        self._loop.wake(self, self._loop.now() + AGAIN, self._call)

    def reconnect(self):
        self.close()
        self.stream = None
        self._call()

    def close(self):
        self._loop.cancel(self)
        if self.stream is not None:
            self.stream.close()


class Listener:
    refused = 0

    def __init__(self, loop, _port, key, _name, begun):
        self.loop, self.key, self.begun, self.streams = loop, key, begun, []
        loop.world.listeners[loop.host] = self

    def allow(self, _addresses):
        return []

    def close(self):
        del self.loop.world.listeners[self.loop.host]
        for stream in self.streams:
            stream.close()
        return self.streams
