# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that time the failover of a floating address. They start no process, and try again after CONNECT_TIMEOUT."""

from __future__ import annotations

import ctypes
import errno
import select
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from netns import SLOWER, get, wait
from recipes import ADDRESSES

CONNECT_TIMEOUT = 0.05  # s; the kernel would repeat a lost SYN only after a second
ANSWER_TIMEOUT = 0.3  # s; a request that hangs in a session of the dead server says nothing about the new one
_SETTINGS = "password=secret dbname=postgres sslmode=disable gssencmode=disable"
_SHORT_TIMEOUTS = (
    "tcp_user_timeout=3000 keepalives_idle=1 keepalives_interval=1"  # ends a session whose address has gone
)
_POLLING_FAILED, _POLLING_READING, _POLLING_OK = 0, 1, 3
_CONNECTION_STARTED, _TUPLES_OK = 2, 2


class Database:
    """A session of libpq, which is opened again after it broke. patient: it waits for a slow server, as most clients do."""

    def __init__(self, address, user, *, patient=False, answer_timeout=10):
        self._settings = f"hostaddr={address} user={user} {_SETTINGS} {'' if patient else _SHORT_TIMEOUTS}"
        self._connect_timeout = 10 if patient else CONNECT_TIMEOUT
        self._answer_timeout = 20 * SLOWER + 10 if patient else answer_timeout
        self._library, self._session = ctypes.CDLL("libpq.so.5"), None
        self._library.PQconnectStart.restype = self._library.PQgetResult.restype = ctypes.c_void_p
        self._library.PQgetvalue.restype = ctypes.c_char_p

    def _connect(self):
        library, step = self._library, None
        self._session = ctypes.c_void_p(library.PQconnectStart(self._settings.encode()))
        while step not in (_POLLING_OK, _POLLING_FAILED) and library.PQsocket(self._session) >= 0:
            descriptors = [library.PQsocket(self._session)]
            limit = (
                self._connect_timeout
                if library.PQstatus(self._session) == _CONNECTION_STARTED
                else self._answer_timeout
            )
            if not any(
                select.select(*((descriptors, []) if step == _POLLING_READING else ([], descriptors)), [], limit)
            ):
                return False
            step = library.PQconnectPoll(self._session)
        return step == _POLLING_OK

    def query(self, text):
        """The first value of the result, or '' after any failure."""
        library, value = self._library, b""
        if (self._session is not None or self._connect()) and library.PQsendQuery(self._session, text.encode()):
            while self._await_result() and (result := ctypes.c_void_p(library.PQgetResult(self._session))):
                if library.PQresultStatus(result) == _TUPLES_OK and library.PQntuples(result):
                    value = library.PQgetvalue(result, 0, 0)
                library.PQclear(result)
        if not value:
            self.close()
        return value.decode()

    def _await_result(self):
        library = self._library
        while library.PQisBusy(self._session):
            if not select.select([library.PQsocket(self._session)], [], [], self._answer_timeout)[0]:
                return False
            if not library.PQconsumeInput(self._session):
                return False
        return True

    def close(self):
        if self._session is not None:
            self._library.PQfinish(self._session)
        self._session = None

    def ask_primary(self):
        """The name of the server, if it accepts writes."""
        return self.query("select current_setting('cluster_name') where not pg_is_in_recovery()")


def ask_proxy(address):
    """The name of the host that answers."""
    return (get(address, 80, CONNECT_TIMEOUT) or "").strip()


def is_primary_dead():
    """Whether PostgreSQL's port on d1 is closed."""
    with socket.socket() as probe:
        probe.settimeout(10)
        return probe.connect_ex((ADDRESSES["d1"], 5432)) == errno.ECONNREFUSED


def promote(primary, standby):
    """Promote the standby when the primary has died; the seconds from then until it accepts writes."""
    primary.query(f"select pg_sleep({20 * SLOWER})")  # ends with the server
    assert wait(is_primary_dead, 1, 0.01) is not None
    began = time.monotonic()
    assert standby.query("select pg_promote(false)") == "t"
    assert wait(lambda: standby.query("select pg_is_in_recovery()") == "f", 20, 0.01) is not None
    return time.monotonic() - began


def time_failover(ask, kill, standby=None):
    """Seconds from the last request that d1 answered to the first answer of d2, and the part that the promotion took.

    The standby is promoted as soon as a session to the primary's own address breaks and its port is closed. That stands
    for a failover manager that takes no time. The client cannot tell that: its request gets no answer if the address goes first.
    """
    assert wait(lambda: ask() == "d1", 10) is not None
    with closing(Database(ADDRESSES["d1"], "postgres", patient=True)) as primary, ThreadPoolExecutor(2) as threads:
        promotion = None
        if standby is not None:
            assert wait(lambda: standby.query("select pg_is_in_recovery()") == "t", 10) is not None
            assert primary.query("select 1") == "1"
            promotion = threads.submit(promote, primary, standby)
        last, longest = time.monotonic(), 0.0
        killing, deadline = threads.submit(kill), last + 20 * SLOWER
        while (asked := time.monotonic()) < deadline and (name := ask()) != "d2":
            if name == "d1":
                last = asked
            else:
                longest = max(longest, time.monotonic() - asked)
            time.sleep(0.01)
        took = time.monotonic() - last
    print(f"the longest request that failed took {longest:.2f} s")
    killing.result()
    assert name == "d2"
    return took, promotion.result() if promotion else 0.0
