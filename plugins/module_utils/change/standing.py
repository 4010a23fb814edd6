# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director tells the controller about its revision, as values that both sides use; pure."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from functools import lru_cache
from typing import Any, TypedDict

from ..paths import PEER_KEY_FILE

SECRET_WORDS = ("authentication", "auth_hmac", "peer_key")
_SALT_WORDS = ("virtual_router_id", "virtual_ipaddress")
"""A new salt looks like a new secret, so it is made of values whose change is a joint one anyway."""
_SALTED = "pbkdf2:"
_ROUNDS = 20_000
UNLOADED = "unloaded"
"""Part of the id of an edit that no engine had loaded."""


@dataclass(frozen=True)
class Router:
    """A vrrp_instance. values: a digest for each keyword on which its directors must agree."""

    name: str
    addresses: tuple[str, ...] = ()
    values: Mapping[str, str] = field(default_factory=dict)

    def matches(self, other: Router) -> bool:
        """Whether both are the same instance in two files: they have the same name or share an address.

        Each network may have the same link-local address.
        """
        shared = set(self.addresses).intersection(other.addresses)
        if self.values.get("interface") != other.values.get("interface"):
            shared = {address for address in shared if not address.lower().startswith("fe80:")}
        return self.name == other.name or bool(shared)


class RouterRow(TypedDict):
    """A Router as JSON."""

    name: str
    addresses: list[str]
    values: dict[str, str]


def digest_value(value: object) -> str:
    """Return the digest of a keyword's value."""
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:12]


def salt_secrets(digests: Mapping[str, str]) -> dict[str, str]:
    """Return `Router.values`. Plays print them with -v, and one table of plain digests would reveal every auth_pass.

    It starts from the plain digests, because revisions of earlier versions have stored those.
    """
    public = (digest_value(None), digest_value(f"file:{PEER_KEY_FILE}"))
    salt = "".join(digests.get(word, "") for word in _SALT_WORDS)
    values = dict(digests)
    for word in SECRET_WORDS:
        if word in values and values[word] not in public and not values[word].startswith(_SALTED):
            values[word] = _stretch(values[word], salt)
    return values


@lru_cache(maxsize=1024)
def _stretch(digest: str, salt: str) -> str:
    return _SALTED + hashlib.pbkdf2_hmac("sha256", digest.encode(), salt.encode(), _ROUNDS).hex()[:12]


def stretch_id(plain_id: str) -> str:
    """Return the start of a revision's id. Before 1.2 the id was the plain one, which lets a reader try passwords."""
    return _stretch(plain_id, "revision")[len(_SALTED) :][:8]


def replaces_id(new_id: str, plain_id: str) -> bool:
    """Whether `new_id` is the present id of the revision that a version before 1.2 has called `plain_id`."""
    return new_id.startswith(stretch_id(plain_id))


def is_same_revision(one: str, other: str) -> bool:
    """Whether two ids name the same revision. A director stores it twice if it was installed before and since 1.2."""
    return one == other or replaces_id(one, other) or replaces_id(other, one)


def load_routers(rows: Sequence[RouterRow] | None) -> tuple[Router, ...]:
    """The routers of a JSON document."""
    return tuple(Router(str(row["name"]), tuple(row["addresses"]), salt_secrets(row["values"])) for row in rows or ())


def dump_routers(routers: Sequence[Router]) -> list[RouterRow]:
    """The JSON document that `load_routers` reads."""
    return [{"name": one.name, "addresses": list(one.addresses), "values": dict(one.values)} for one in routers]


def digest_routers(routers: Sequence[Router]) -> str:
    """A digest that is equal for two files of one director if they send the same adverts."""
    return hashlib.sha256(json.dumps([dict(one.values) for one in routers], sort_keys=True).encode()).hexdigest()[:16]


def compare_routers(
    old: Sequence[Router], new: Sequence[Router], *, changes_engine: bool = False
) -> dict[str, tuple[str, ...]]:
    """The keywords that directors must change together, by the new name of each instance in which some differ.

    changes_engine: keepalived has no peer link, so the directors are not linked meanwhile whatever their keys.
    """
    changed = {}
    for router in new:
        earlier = [one for one in old if router.matches(one)]
        words = {word for one in earlier for word, value in router.values.items() if one.values.get(word) != value}
        if words.intersection(_SALT_WORDS):
            words.difference_update(SECRET_WORDS)
        if changes_engine:
            words.discard("peer_key")
        if words:
            changed[router.name] = tuple(sorted(words))
    return changed


@dataclass(frozen=True)
class Hold:
    """Keeps a director from taking over while the holder of the addresses gets a change that they must make together.

    instances: those that stay in FAULT. holder: the director that serves meanwhile. expects: `digest_routers` of its
    new file. seconds: how long the hold lasts without a word from the controller.
    """

    instances: tuple[str, ...]
    holder: str
    expects: str
    seconds: float = 0.0

    @classmethod
    def load(cls, data: Mapping[str, Any] | None) -> Hold | None:
        """The value of a JSON document, which may be empty."""
        if not data:
            return None
        return cls(tuple(data["instances"]), str(data["holder"]), str(data["expects"]), float(data["seconds"]))

    def dump(self) -> dict[str, object]:
        """The JSON document that `load` reads."""
        return {**asdict(self), "instances": list(self.instances)}


@dataclass(frozen=True)
class Entry:
    """A confirmed revision in a director's history.

    created: when a play first installed it, in seconds since 1970. runs: whether it has a file and an engine.
    real_servers: the settings of the real servers that belong to it, by host. None if they are unknown.
    is_rejected: a rollback has taken it away, and it has not run since.
    """

    id: str
    created: float = 0.0
    runs: bool = True
    routers: tuple[Router, ...] = ()
    real_servers: Mapping[str, Sequence[Any]] | None = None
    engine: str = ""
    is_rejected: bool = False
    asker: str = ""
    """Who has installed it, when and why, in words."""


@dataclass(frozen=True)
class DirectorStanding:
    """Where a director stands.

    revision: the id of what it runs. holds: its virtual addresses at the moment. pending: whether a change is neither
    confirmed nor reverted. history: the confirmed revisions, the one that was in use last comes first. stopped: if no
    engine runs, the id of the confirmed revision whose files are in place. edit: the id of an edit by hand that the
    engine has not loaded. agent_version: that of the agent that ran at the inspection.
    """

    revision: str = ""
    engine: str = ""
    holds: tuple[str, ...] = ()
    routers: tuple[Router, ...] = ()
    pending: bool = False
    hold: Hold | None = None
    history: tuple[Entry, ...] = ()
    stopped: str = ""
    edit: str = ""
    agent_version: str = ""

    @property
    def on_disk(self) -> str:
        """The id of the files that are in place."""
        return self.edit or self.stopped or self.revision

    @classmethod
    def load(cls, data: Mapping[str, Any]) -> DirectorStanding:
        """The value of a JSON document."""
        history = tuple(
            Entry(
                str(row["id"]),
                row["created"],
                row["runs"],
                load_routers(row["routers"]),
                row["real_servers"],
                str(row.get("engine", "")),
                bool(row.get("is_rejected")),
                str(row.get("asker", "")),
            )
            for row in data["history"]
        )
        routers, hold = load_routers(data["routers"]), Hold.load(data["hold"])
        revision, engine, holds = str(data["revision"]), str(data["engine"]), tuple(data["holds"])
        stopped, edit = str(data["stopped"]), str(data.get("edit", ""))
        version = str(data.get("agent_version", ""))
        pending = bool(data["pending"])
        return cls(revision, engine, holds, routers, pending, hold, history, stopped, edit, version)

    def dump(self) -> dict[str, object]:
        """The JSON document that `load` reads."""
        return dict(json.loads(json.dumps(asdict(self))))
