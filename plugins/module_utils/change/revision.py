# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A revision: everything that decides what one director does, as one value; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..director_files.original_state import File, Service
from ..host import settings
from ..paths import REVISION_FILE
from ..signature import UNSIGNED, Signature
from ..signature import load as load_signature
from .standing import Entry, Router, dump_routers, load_routers

MARKER = REVISION_FILE
"""The file from which the agent reads the id. It has one line: the id and the SHA-256 of the configuration file."""
HISTORY_LENGTH = 5


@dataclass(frozen=True)
class Revision:
    """files: the configuration file `path`, scripts and key files. own_files: the agent's launcher and unit, and
    MARKER. program: the version of the agent. wants: kernel modules, sysctls and firewall rules by their owner in the
    host's record; an empty value removes the owner. foreign: the files that this collection had not changed yet.
    keepalived: the state of its unit, if this collection had not changed a service yet.
    is_rejected: a rollback has taken it away, and it has not run since. signature: of the play that installed it last.
    """

    id: str
    path: str
    engine: str | None
    files: Mapping[str, File]
    own_files: Mapping[str, File] = field(default_factory=dict)
    program: str = ""
    wants: Mapping[str, settings.Desired] = field(default_factory=dict)
    foreign: tuple[str, ...] = ()
    keepalived: Service | None = None
    created: float = 0.0
    routers: tuple[Router, ...] = ()
    real_servers: Mapping[str, Sequence[object]] | None = None
    is_rejected: bool = False
    signature: Signature = field(default=UNSIGNED, compare=False)

    @property
    def data(self) -> bytes | None:
        """The content of the configuration file."""
        return self.files[self.path].data

    @property
    def entry(self) -> Entry:
        """What the controller needs to know of it."""
        runs = bool(self.engine and self.data)
        engine, asker = self.engine or "", self.signature.describe()
        return Entry(self.id, self.created, runs, self.routers, self.real_servers, engine, self.is_rejected, asker)

    def with_data(self, data: bytes) -> Revision:
        """The revision with another configuration file."""
        file = self.files[self.path]._replace(content=data.decode("latin-1"), link=None)
        foreign = tuple(path for path in self.foreign if path != self.path)
        return replace(self, files={**self.files, self.path: file}, foreign=foreign, keepalived=None)

    def dump(self) -> dict[str, object]:
        """The JSON document that `load` reads."""
        wants = settings.to_text(settings.Record(self.wants))
        return {**vars(self), "wants": wants, "routers": dump_routers(self.routers)}

    @classmethod
    def load(cls, data: Mapping[str, Any]) -> Revision:
        """The value of a JSON document. Raises KeyError, TypeError and settings.RecordError."""
        files, own = ({path: File(*row) for path, row in data[name].items()} for name in ("files", "own_files"))
        return cls(
            id=data["id"],
            path=data["path"],
            engine=data["engine"],
            files=files,
            own_files=own,
            program=data["program"],
            wants=settings.from_text(data["wants"]).owners,
            foreign=tuple(data["foreign"]),
            keepalived=Service(*data["keepalived"]) if data["keepalived"] else None,
            created=data["created"],
            routers=load_routers(data["routers"]),
            real_servers=data["real_servers"],
            is_rejected=bool(data.get("is_rejected")),  # the lists of versions before 1.5 lack it
            signature=load_signature(data.get("signature")),
        )


def push(history: Sequence[Revision], before: Revision | None, confirmed: Revision) -> tuple[Revision, ...]:
    """The history after a change. before: what it replaced, or None if that is to be forgotten."""
    newest: dict[str, Revision] = {}
    earlier = (before, *history) if before else history[1:]
    for revision in (replace(confirmed, is_rejected=False), *earlier):
        newest.setdefault(revision.id, revision)
    return tuple(newest.values())[:HISTORY_LENGTH]


def make_unique(name: str, history: Sequence[Revision]) -> str:
    """The id, made longer until no revision of the history has it."""
    while any(revision.id == name for revision in history):
        name += "x"
    return name


def format_marker(revision_id: str, checksum: str) -> str:
    """The content of MARKER."""
    return f"{revision_id} {checksum}\n"
