# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages between the action director_commit and its steps on the director; pure.

The action sends a PreviewRequest and gets a Preview, then sends an ApplyRequest and gets an ApplyResult. Both sides are
always the same version of the collection, so the JSON form is internal.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import TYPE_CHECKING, Any

from ..text import from_octets, octets
from .standing import DirectorStanding
from .views import ExpectedState

if TYPE_CHECKING:
    from ..status_types import Weight

REQUEST = "_request"
"""The option of the module that carries a request."""
RESPONSE = "_response"
"""The key of the module's result that carries the response."""

Document = Mapping[str, Any]


@dataclass(frozen=True)
class Target:
    """What the controller has derived from the configuration.

    digest: that of the configuration file.
    version: that of the agent, or '' if none is to be installed.
    needs: the kernel modules, sysctls and firewall rules that the file needs.
    """

    digest: str = ""
    version: str = ""
    needs: Document = field(default_factory=dict)


@dataclass(frozen=True)
class PreviewRequest:
    """Asks what a change would do. reads_table: whether to return the kernel's IPVS table."""

    target: Target
    reads_table: bool = False

    def dump(self) -> dict[str, Any]:
        """Return the JSON document for `load_request`."""
        return {"step": "preview", **asdict(self)}


@dataclass(frozen=True)
class KernelTable:
    """A director's IPVS table.

    saved: the table as `ipvsadm -Sn` prints it, or None if no program there can print it.
    weights: those that the agent has from `lvs-agent weight`.
    """

    saved: str | None
    weights: Sequence[Weight] = ()


@dataclass(frozen=True)
class HandEdit:
    """Files that were edited on the director since its last change, and that this change replaces.

    confirmed: the configuration file as the last change left it, with its secrets masked.
    kept_as: the id of the revision that keeps the edit, or '' if it cannot be restored.
    is_loaded: the engine runs the edit.
    """

    paths: Sequence[str]
    confirmed: str
    kept_as: str
    is_loaded: bool = True


@dataclass(frozen=True)
class Preview:
    """What a change would do.

    changed: whether anything has to be done, if only to record the revision.
    digest: that of the wanted configuration file.
    orders: the arguments of the systemctl commands.
    before: the present configuration file, with its secrets masked.
    loaded: the same for the file that the engine runs instead, or ''.
    stored: the same for the wanted file, if that is a stored revision.
    mode_differs: whether the present file has another mode or owner than it gets.
    diffs: the differences of everything but the configuration file and the engine.
    has_engine: whether an engine runs now.
    starts_engine: whether an engine is started or restarted.
    wants_archive: whether the director lacks this version of the agent.
    fingerprint: a digest of the fields above it, except `stored`. It changes if the preview no longer holds.
    connections: active and inactive connections by `service -> destination`.
    table: None if it was not requested, or does not change.
    warnings: those of a preview that was made ahead of the turn.
    """

    changed: bool
    revision: str = ""
    engine: str = ""
    digest: str = ""
    orders: Sequence[str] = ()
    before: str = ""
    loaded: str = ""
    stored: str = ""
    file_differs: bool = False
    mode_differs: bool = False
    diffs: Sequence[Mapping[str, str]] = ()
    has_engine: bool = False
    starts_engine: bool = False
    wants_archive: bool = False
    hand_edit: HandEdit | None = None
    fingerprint: str = ""
    connections: Mapping[str, Sequence[int]] = field(default_factory=dict)
    table: KernelTable | None = None
    warnings: Sequence[str] = ()

    def dump(self) -> dict[str, Any]:
        """Return the JSON document for `load`. Files are hexadecimal, because Ansible passes only valid UTF-8."""
        edit = self.hand_edit and replace(self.hand_edit, confirmed=_encode(self.hand_edit.confirmed))
        encoded = replace(
            self, before=_encode(self.before), loaded=_encode(self.loaded), stored=_encode(self.stored), hand_edit=edit
        )
        return dict(json.loads(json.dumps(asdict(encoded))))

    @classmethod
    def load(cls, data: Document) -> Preview:
        """Read a JSON document."""
        values = {**data, **{name: _decode(data[name]) for name in ("before", "loaded", "stored")}}
        if edit := data["hand_edit"]:
            values["hand_edit"] = HandEdit(
                edit["paths"], _decode(edit["confirmed"]), edit["kept_as"], edit["is_loaded"]
            )
        if data["table"]:
            values["table"] = KernelTable(**data["table"])
        return cls(**values)


@dataclass(frozen=True)
class WatchPlan:
    """What the guard watches, and for how long.

    old_interfaces: those of the previous configuration, on which the guard listens too.
    trial_code: the path of the agent's code for a trial of new checks, or ''.
    is_witnessed: the step returns as soon as the change is in force, so that the play can send requests meanwhile.
    """

    seconds: int
    expected: ExpectedState
    old_interfaces: Sequence[str] = ()
    trial_code: str = ""
    is_witnessed: bool = False

    def dump(self) -> dict[str, Any]:
        """Return the JSON document for `load`."""
        return {**vars(self), "expected": self.expected.as_json()}

    @classmethod
    def load(cls, data: Document) -> WatchPlan:
        """Read a JSON document."""
        return cls(**{**data, "expected": ExpectedState.of(data["expected"])})


@dataclass(frozen=True)
class Payload:
    """The configuration file and the scripts. They can hold keys, so they are never an option of a module."""

    text: str
    scripts: Sequence[Document] = ()

    def dump(self) -> str:
        """Return the JSON text for `load`."""
        return json.dumps(asdict(self))

    @classmethod
    def load(cls, text: str | bytes) -> Payload:
        """Read a JSON text."""
        return cls(**json.loads(text))


@dataclass(frozen=True)
class ApplyRequest:
    """Orders a change.

    token: the name under which the change is confirmed.
    watch: None if only the id of the revision is new.
    fingerprint: that of a preview from before the turn, which the director has to verify.
    archive: the path of the agent's archive on the director, if it was sent.
    payload: None for a stored revision, or if it was sent as the file `payload_path`.
    """

    target: Target
    token: str
    watch: WatchPlan | None = None
    fingerprint: str = ""
    archive: str = ""
    payload: Payload | None = None
    payload_path: str = ""

    def dump(self) -> dict[str, Any]:
        """Return the JSON document for `load_request`."""
        return {
            "step": "apply",
            **vars(self),
            "target": asdict(self.target),
            "watch": self.watch and self.watch.dump(),
            "payload": self.payload and self.payload.dump(),
        }


@dataclass(frozen=True)
class ApplyResult:
    """The outcome of a change, before its confirmation.

    is_outdated: the fingerprint did not match, and nothing was done.
    rejection: the reasons if the director has reverted the change, or else None.
    """

    revision: str = ""
    standing: DirectorStanding | None = None
    is_outdated: bool = False
    rejection: Sequence[str] | None = None

    def dump(self) -> dict[str, Any]:
        """Return the JSON document for `load`."""
        return {**vars(self), "standing": self.standing and self.standing.dump()}

    @classmethod
    def load(cls, data: Document) -> ApplyResult:
        """Read a JSON document."""
        standing = DirectorStanding.load(data["standing"]) if data["standing"] else None
        return cls(data["revision"], standing, data["is_outdated"], data["rejection"])


def load_request(data: Document) -> PreviewRequest | ApplyRequest:
    """Read the JSON document of a request."""
    target = Target(**data["target"])
    if data["step"] == "preview":
        return PreviewRequest(target, data["reads_table"])
    return ApplyRequest(
        target,
        data["token"],
        watch=WatchPlan.load(data["watch"]) if data["watch"] else None,
        fingerprint=data["fingerprint"],
        archive=data["archive"],
        payload=Payload.load(data["payload"]) if data["payload"] else None,
        payload_path=data["payload_path"],
    )


def _encode(text: str) -> str:
    return octets(text).hex()


def _decode(digits: str) -> str:
    return from_octets(bytes.fromhex(digits))
