# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""REDIS_CHECK: logs in to Redis or Valkey, and passes on the primary. It sends inline commands (RESP)."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ...primary_evidence import BYTES, Lineage, Position
from ..outcome import Conversation, Outcome, Step
from ..tls_settings import TlsCheck
from .dialogue import MAX_REPLY_SIZE
from .excerpt import make_excerpt

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..tls_settings import Tls

_QUESTION = b"INFO\r\n"
"""As Sentinel asks. Before Redis 7, INFO takes only one section."""
_COMMANDS_QUESTION = b"INFO commandstats\r\n"
_FIELD = re.compile(r"^(\w+):(\w+)(?:=.*)?\r$", re.MULTILINE | re.ASCII)


@dataclass(frozen=True)
class RedisCheck(TlsCheck):
    """One REDIS_CHECK. login: None for the default user."""

    endpoint: Endpoint
    login: str | None = None
    password: str | None = field(default=None, repr=False)
    tls: Tls | None = None
    keeps_session: bool = field(default=False, repr=False)
    name = "REDIS_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        return _Session(self.login, self.password, is_last=not self.keeps_session)


def _quote(word: str) -> bytes:
    """Return an argument of an inline command, with every byte escaped."""
    return b'"%s"' % b"".join(b"\\x%02x" % octet for octet in octets(word))


class _Session(Conversation):
    __slots__ = ("_buffer", "_first_fields", "_is_last", "_is_logging_in", "_login", "_password")
    END_KIND = FailureKind.REFUSED

    def __init__(self, login: str | None, password: str | None, *, is_last: bool) -> None:
        self._login, self._password, self._is_last = login, password, is_last
        self._is_logging_in = login is not None or password is not None
        self._buffer = b""
        self._first_fields: dict[str, str] = {}
        """Those of the first response, while a second one is awaited."""

    @property
    def stays_open(self) -> bool:
        """Whether the connection is kept for the next attempt. Redis needs no QUIT."""
        return not self._is_last

    def ask_again(self, *, is_last: bool) -> bytes:
        """Ask without a login."""
        self._buffer, self._is_last = b"", is_last
        return _QUESTION

    def opened(self) -> Step:
        """Log in, or ask at once."""
        if not self._is_logging_in:
            return _QUESTION, None
        words = [self._password or ""] if self._login is None else [self._login, self._password or ""]
        return b"AUTH %s\r\n" % b" ".join(map(_quote, words)), None

    def received(self, data: bytes) -> Step:
        """Handle part of a reply."""
        self._buffer += data
        header, line_end, body = self._buffer.partition(b"\r\n")
        if len(self._buffer) > MAX_REPLY_SIZE:
            return b"", Outcome(False, "the reply is too long")
        if not line_end:
            return b"", None
        if self._is_logging_in and header == b"+OK":
            self._is_logging_in, self._buffer = False, body
            return _QUESTION, None
        bulk_string = re.fullmatch(rb"\$(?P<length>\d{1,9})", header)
        if self._is_logging_in or bulk_string is None:
            return b"", self._explain(header)
        if len(body) < int(bulk_string["length"]) + len(line_end):
            return b"", None
        self._buffer = b""
        return self._take_info(dict(_FIELD.findall(body.decode("latin-1"))))

    def _take_info(self, fields: dict[str, str]) -> Step:
        """Judge the role by a whole reply to INFO, or first ask for the commands that may show a promotion."""
        if not self._first_fields and _may_hide_promotion(fields):
            self._first_fields = fields
            return _COMMANDS_QUESTION, None
        all_fields, self._first_fields = {**self._first_fields, **fields}, {}
        return b"", _judge_role(all_fields)

    def ended(self) -> Outcome:
        """The server has closed the connection, as it does if it expects TLS."""
        return Outcome(False, "closed without a response; if it expects TLS, add `tls`", kind=self.END_KIND)

    def on_read_error(self, text: str) -> Outcome:
        """A server that expects TLS can also reset the connection."""
        return Outcome(False, f"reading: {text}; if it expects TLS, add `tls`", kind=self.END_KIND)

    def _explain(self, line: bytes) -> Outcome:
        """Return the failure for an unexpected reply. An error, as for a wrong password, tells nothing of the role."""
        excerpt = make_excerpt(line, 120, self._password).decode("ascii", "replace")
        if not line.startswith(b"-"):
            return Outcome(False, f"this is no reply of Redis: {excerpt!r}")
        step = "AUTH" if self._is_logging_in else "INFO"
        return Outcome(False, f"{step}: {excerpt[1:]}", kind=FailureKind.NOT_ASKED)


def _judge_role(fields: dict[str, str]) -> Outcome:
    """Return the outcome for the fields of INFO: only a primary passes."""
    if "role" not in fields:
        return Outcome(False, "INFO names no role")
    name = fields.get("master_replid", "")
    position = _read_offset(name, fields.get("master_repl_offset", ""))
    if not _is_primary(fields):
        lineage = Lineage(sources=(name,), position=position) if name else None
        return Outcome(False, "it is a replica", kind=FailureKind.REPLICA, lineage=lineage)
    if fields.get("cluster_enabled") == "1":  # each shard has a primary, and sends a client to the right one
        return Outcome(True, "it is a primary of Redis Cluster", is_equal=True)
    former_name = _get_former_name(fields)
    has_keys = "keys" in fields.values()  # as in db0:keys=5
    lineage = Lineage(
        name,
        parent=former_name if _was_replica(fields) else "",
        position=position,
        inherited=_read_offset(former_name, fields.get("second_repl_offset", ""), is_next=True),
        is_durable=has_keys and fields.get("aof_enabled") == "1",
        is_unlogged=fields.get("repl_backlog_active") == "0",
    )
    return Outcome(True, "it is the primary", lineage=lineage if name else None)


def _read_offset(name: str, offset: str, *, is_next: bool = False) -> Position | None:
    """Return the position for a replication ID and its offset. is_next: that of the first byte that it lacks."""
    if not name or not re.fullmatch(r"\d{1,20}", offset):
        return None
    count = int(offset) - 1 if is_next else int(offset)
    return Position(((name, count),), BYTES, f"offset {count}")


def _is_primary(fields: dict[str, str]) -> bool:
    return fields.get("role") in ("master", "primary")


def _get_former_name(fields: dict[str, str]) -> str:
    """Return the replication ID before a promotion or, since Redis 7, a start from a file. All zeros mean none."""
    name = fields.get("master_replid2", "")
    return name if name.strip("0") else ""


def _was_replica(fields: dict[str, str]) -> bool:
    """Return whether this process has been a replica. One that has only lost its `replicaof` by a restart has not."""
    has_run_replicaof = "cmdstat_replicaof" in fields or "cmdstat_slaveof" in fields
    return has_run_replicaof or fields.get("total_net_repl_input_bytes") != "0"


def _may_hide_promotion(fields: dict[str, str]) -> bool:
    """Return whether only the statistics of its commands can tell whether a primary was promoted.

    A replica that has started after its primary's death has received nothing.
    """
    return _is_primary(fields) and bool(_get_former_name(fields)) and not _was_replica(fields)
