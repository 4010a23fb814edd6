# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages between directors, and their JSON. Pure.

All that arrives is validated here. Unknown keys and messages come from a newer agent and are ignored; keys that an
older one does not send have defaults.

Long because each message has its type, its schema and both directions here.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Callable, NamedTuple, Union

import voluptuous as vol
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger

from .. import succession, succession_json
from ..finishing import messages as finishing
from ..measure import messages as probing
from ..peers.ability import ID_LENGTH, MAX_IDS, Ability, Health, Rank, Reach, Role
from ..peers.lease import Terms
from ..peers.relay import Relay
from ..peers.returning import PeerState
from ..shares.agreement import MOST_WEIGHT, ShareState
from . import relay_wire

if TYPE_CHECKING:
    from ..ipvs.transfer import Key

MAX_DIRECTORS = 64
MAX_TROUBLE = 400
"""The most characters of `About.trouble`."""


class About(NamedTuple):
    """What a director tells only for the status of the others."""

    host: str = ""
    trouble: str = ""
    """As in messages.Standings."""
    page_address: str = ""
    """Empty if its status page is on all addresses."""
    page_port: int = 0
    """0 without a page that others can reach."""


@dataclass(frozen=True)
class Report:
    """A director's state. name: its name in the weights. Reports take either of two connections, so one may overtake
    another: `sequence` counts those of one `process`. vrids: of all shared addresses that it runs, even if it takes no
    part at present. ability: None from a director that does not compare its services.
    grants: by virtual router, the leases for the director that gets this report.
    """

    state: PeerState
    name: str = ""
    shares: Mapping[str, ShareState] = field(default_factory=dict)
    process: str = ""
    sequence: int = 0
    vrids: Mapping[str, int] = field(default_factory=dict)
    ability: Ability | None = None
    grants: Mapping[str, Terms] = field(default_factory=dict)
    about: About = field(default_factory=About)
    sync_mac: str = ""
    """The MAC address of its sync daemon's interface, or ''."""


@dataclass(frozen=True)
class Masters:
    """The identities of the virtual routers that are MASTER there."""

    identities: frozenset[str]


@dataclass(frozen=True)
class AskConnections:
    """A request for the connections not sent yet. whole: miss none, which takes twice as long."""

    syncid: int
    whole: bool = False


@dataclass(frozen=True)
class Datagram:
    """Connections, as the kernel's sync daemon takes them."""

    data: bytes


@dataclass(frozen=True)
class EndOfConnections:
    """The end of the answer to AskConnections."""

    count: int


@dataclass(frozen=True)
class Refused:
    """The answer to AskConnections if they cannot be read."""

    reason: str


@dataclass(frozen=True)
class AskCopies:
    """A backup's request for Copies of the connections that have changed. It may go unanswered."""

    syncid: int


@dataclass(frozen=True)
class Copies:
    """Like Datagram, but outside of any transfer: it stands for a multicast packet of the sync daemon."""

    data: bytes


@dataclass(frozen=True)
class AskSample:
    """A request for Sample."""


@dataclass(frozen=True)
class Sample:
    """Some established connections."""

    keys: tuple[Key, ...]


@dataclass(frozen=True)
class AskFetch:
    """The sender stops or stands by: protect unknown connections, fetch its connections, and then answer Fetched."""

    number: int


@dataclass(frozen=True)
class Fetched:
    """The answer to the AskFetch of this number."""

    number: int


@dataclass(frozen=True)
class LedgerPart:
    """Some records of the sender's drains and weights. The parts of one ledger follow each other on one connection."""

    ledger: ledger.Ledger
    is_last: bool = True


@dataclass(frozen=True)
class AskDrain:
    """Asks whether a drain would leave the receiver too few servers."""

    number: int
    address: str
    port: int
    floor: int


@dataclass(frozen=True)
class DrainOpinion:
    """The response to AskDrain. refusal: empty if the sender agrees."""

    number: int
    refusal: str


@dataclass(frozen=True)
class AskProof:
    """Run the checks of these services now, and answer Proof with the same unit and number."""

    unit: str
    number: int
    services: frozenset[str]


@dataclass(frozen=True)
class Proof:
    """The services that have passed their checks since the request."""

    unit: str
    number: int
    services: frozenset[str]


@dataclass(frozen=True)
class Primaries:
    """By service with one_primary: the sender's primary, and the seconds since its election."""

    primaries: Mapping[str, tuple[str, float]]
    records: Mapping[str, succession.Record] = field(default_factory=dict)
    """By service."""
    reports: Mapping[str, succession.HostReport] = field(default_factory=dict)
    """By instance."""


Message = Union[
    Primaries,
    AskProof,
    Proof,
    Report,
    Masters,
    Relay,
    AskConnections,
    Datagram,
    EndOfConnections,
    Refused,
    AskCopies,
    Copies,
    AskSample,
    Sample,
    AskFetch,
    Fetched,
    LedgerPart,
    AskDrain,
    DrainOpinion,
    probing.Probing,
    finishing.Claims,
    finishing.ListingPart,
]
GREETING = b"{}"
"""The first message of a connection, which has to be short. It has no meaning."""


def _load_with(load: Callable[[object], object]) -> Callable[[object], object]:
    def validate(document: object) -> object:
        try:
            return load(document)
        except (TypeError, LookupError, OverflowError) as error:
            raise vol.Invalid("expected an election") from error

    return validate


def _integer(lowest: int, highest: int) -> Callable[[object], int]:
    def validate(value: object) -> int:
        if isinstance(value, bool) or not isinstance(value, int) or not lowest <= value <= highest:
            raise vol.Invalid(f"expected an integer from {lowest} to {highest}")
        return value

    return validate


_TEXT = vol.All(str, vol.Length(max=256), vol.Match(r"[ -~]*\Z"))
_COUNT, _PORT = _integer(0, 2**63), _integer(0, 65535)
_STATE = {
    "master": bool,
    "returning": bool,
    "settled": bool,
    "services": _TEXT,
    "syncid": _integer(-1, 255),
    "reached": _COUNT,
    "revision": _TEXT,
    "starting": bool,
    "stopped": bool,
    "conntrack_request": _COUNT,
    "conntrack_served": _COUNT,
    "conntrack_addresses": vol.Match(r"[0-9a-f.: ]*\Z"),
}
_WEIGHTS = vol.All(vol.Schema({_TEXT: _integer(1, MOST_WEIGHT)}), vol.Length(max=MAX_DIRECTORS))
_SHARE = {
    "weight": _integer(0, MOST_WEIGHT),
    "view": _TEXT,
    "master": bool,
    "proposal": _TEXT,
    "weights": _WEIGHTS,
    "agreed": bool,
    "plain": bool,
}
_MOST_ENTRIES = vol.Length(max=MAX_IDS * (ID_LENGTH + 1))
_ABILITY = {
    vol.Required("services"): vol.All(str, _MOST_ENTRIES, vol.Match(rf"([0-9a-f]{{{ID_LENGTH}}}[a-z])*\Z")),
    vol.Required("roles"): vol.All(str, _MOST_ENTRIES, vol.Match(rf"([0-9a-f]{{{ID_LENGTH}}}[0-9a-v])*\Z")),
    "standby": vol.All(str, vol.Length(max=MAX_IDS), vol.Match(r"[01]*\Z")),
    "reach": vol.All(str, vol.Length(max=MAX_IDS), vol.Match(r"[a-z-]*\Z")),
    "ranks": vol.All(str, _MOST_ENTRIES, vol.Match(r"([0-9a-f]{6})*\Z")),
    "shapes": vol.All(str, _MOST_ENTRIES, vol.Match(rf"([0-9a-f]{{{ID_LENGTH}}})*\Z")),
    "failing": vol.All(str, _MOST_ENTRIES, vol.Match(rf"([0-9a-f]{{{ID_LENGTH}}})*\Z")),
    "grants": vol.All(str, _MOST_ENTRIES, vol.Match(rf"([0-9a-f]{{{ID_LENGTH + 2}}}[01])*\Z")),
}
"""Each entry is an id and one character, so that thousands of services fit into a message. `standby` has one
digit for each entry of `roles`, whose character has no room for that flag. `ranks` has three bytes for each: the
later flags, the priority and the penalty. An entry of `grants` is an id, the priority, and 1 for a return.
`reach` has one character for each entry of `services`."""
_LATER_FLAGS = 6
"""The position of the first flag after STANDBY."""
_TRIAL = {vol.Required("unit"): _TEXT, vol.Required("number"): _COUNT, vol.Required("services"): [_TEXT]}
_DIGITS = "0123456789abcdefghijklmnopqrstuv"
_HEALTH = {health.value: health for health in Health}
_REACH = {reach.value: reach for reach in Reach}
_PRIMARY = vol.ExactSequence([_TEXT, vol.Any(int, float)], msg="expected a primary")
_SCHEMA = vol.Schema(
    {
        "said": _STATE,
        vol.Inclusive("name", "shares"): _TEXT,
        vol.Inclusive("shares", "shares"): {str: _SHARE},
        "process": _TEXT,
        "sequence": _COUNT,
        "vrids": {str: _integer(0, 255)},
        "ability": _ABILITY,
        "about": {"host": str, "trouble": str, "page_address": vol.Match(r"[0-9a-fA-F.:]*\Z"), "page_port": _PORT},
        "sync_mac": vol.Match(r"([0-9a-f]{2}(:[0-9a-f]{2}){5})?\Z"),
        "prove": _TRIAL,
        "proof": _TRIAL,
        "masters": [str],
        "relay": relay_wire.SCHEMA,
        "ask": str,
        "syncid": _integer(0, 255),
        "whole": bool,
        "copies": _integer(0, 255),
        "given": _COUNT,
        "refused": str,
        "fetch": _COUNT,
        "fetched": _COUNT,
        "ledger": ledger.load,
        "probing": probing.SCHEMA,
        **finishing.SCHEMA,
        "primaries": {str: vol.All(list, _PRIMARY, vol.Coerce(tuple))},
        "elections": {str: _load_with(succession_json.load_record)},
        "databases": {str: _load_with(succession_json.load_report)},
        "more": bool,
        "drain": vol.All(list, vol.ExactSequence([_COUNT, _TEXT, _PORT, _COUNT], msg="expected a drain")),
        "opinion": vol.All(list, vol.ExactSequence([_COUNT, str], msg="expected an opinion")),
        "sample": [
            vol.All(
                list,
                vol.ExactSequence([_integer(0, 255), str, _PORT, str, _PORT], msg="expected the key of a connection"),
            )
        ],
    },
    extra=vol.REMOVE_EXTRA,
)


def decode(body: bytes) -> Message | None:
    """The message in an authenticated body; None if it is unknown. Raises ValueError if it is malformed."""
    if body[:1] == b"D":
        return Datagram(body[1:])
    if body[:1] == b"C":
        return Copies(body[1:])
    try:
        fields = _SCHEMA(json.loads(body))
    except (vol.Invalid, RecursionError) as error:
        raise ValueError(str(error)) from error
    message: Message | None = None
    if "said" in fields:
        message = _decode_report(fields)
    elif "prove" in fields or "proof" in fields:
        kind, trial = (AskProof, fields["prove"]) if "prove" in fields else (Proof, fields["proof"])
        message = kind(trial["unit"], trial["number"], frozenset(trial["services"]))
    elif "relay" in fields:
        message = relay_wire.load(fields["relay"])
    elif "masters" in fields:
        message = Masters(frozenset(fields["masters"]))
    elif fields.get("ask") == "connections":
        if "syncid" not in fields:
            raise ValueError("a request for connections without a syncid")
        message = AskConnections(fields["syncid"], fields.get("whole", False))
    elif fields.get("ask") == "sample":
        message = AskSample()
    elif "copies" in fields:
        message = AskCopies(fields["copies"])
    elif "given" in fields:
        message = EndOfConnections(fields["given"])
    elif "refused" in fields:
        message = Refused(fields["refused"])
    elif "fetch" in fields:
        message = AskFetch(fields["fetch"])
    elif "fetched" in fields:
        message = Fetched(fields["fetched"])
    elif "ledger" in fields:
        message = LedgerPart(fields["ledger"], is_last=not fields.get("more"))
    elif "drain" in fields or "opinion" in fields:
        message = AskDrain(*fields["drain"]) if "drain" in fields else DrainOpinion(*fields["opinion"])
    elif "probing" in fields:
        message = probing.load(fields["probing"])
    elif "claims" in fields or "finishes" in fields:
        message = fields["claims" if "claims" in fields else "finishes"]
    elif "primaries" in fields:
        message = Primaries(fields["primaries"], fields.get("elections", {}), fields.get("databases", {}))
    elif "sample" in fields:
        message = Sample(tuple(tuple(row) for row in fields["sample"]))
    return message


def _split_text(text: str, length: int) -> list[str]:
    return [text[start : start + length] for start in range(0, len(text), length)]


def _split_entries(text: str, length: int = 1) -> dict[str, str]:
    return {entry[:ID_LENGTH]: entry[ID_LENGTH:] for entry in _split_text(text, ID_LENGTH + length)}


def _decode_report(fields: dict[str, Any]) -> Report:
    grants = _decode_grants(fields.get("ability", {}).pop("grants", ""))
    return Report(
        PeerState(**fields["said"]),
        fields.get("name", ""),
        {address: ShareState(**share) for address, share in fields.get("shares", {}).items()},
        fields.get("process", ""),
        fields.get("sequence", 0),
        fields.get("vrids", {}),
        _decode_ability(**fields["ability"]) if "ability" in fields else None,
        grants,
        About(**fields.get("about", {})),
        fields.get("sync_mac", ""),
    )


def _decode_grants(text: str) -> dict[str, Terms]:
    return {router: Terms(int(entry[:2], 16), entry[2] == "1") for router, entry in _split_entries(text, 3).items()}


@functools.lru_cache(maxsize=8)  # a director repeats its report
def _decode_ability(
    services: str, roles: str, standby: str = "", ranks: str = "", shapes: str = "", failing: str = "", reach: str = ""
) -> Ability:
    decoded = {router: Role(int(digit, 32)) for router, digit in _split_entries(roles).items()}
    decoded.update(
        {router: role | Role.STANDBY for (router, role), flag in zip(decoded.items(), standby) if flag == "1"}
    )
    entries, decoded_ranks = _split_text(ranks, 6), {}
    if len(entries) != len(decoded):
        raise ValueError("expected one rank for each role")
    for router, entry in zip(decoded, entries):
        flags, priority, penalty = bytes.fromhex(entry)
        decoded[router] |= flags << _LATER_FLAGS
        decoded_ranks[router] = Rank(priority, penalty)
    return Ability(
        {service: _HEALTH.get(letter, Health.UNKNOWN) for service, letter in _split_entries(services).items()},
        decoded,
        decoded_ranks,
        frozenset(_split_text(shapes, ID_LENGTH)),
        frozenset(_split_text(failing, ID_LENGTH)),
        {service: _REACH[letter] for service, letter in zip(_split_entries(services), reach) if letter in _REACH},
    )


def _encode_ability(ability: Ability, grants: Mapping[str, Terms]) -> dict[str, str]:
    ranks = bytearray()
    for router, role in ability.roles.items():
        ranks.extend((role >> _LATER_FLAGS, *ability.ranks[router]))
    reach = (ability.reach[service].value if service in ability.reach else "-" for service in ability.services)
    return {
        "reach": "".join(reach).rstrip("-"),
        "ranks": ranks.hex(),
        "shapes": "".join(sorted(ability.shapes)),
        "failing": "".join(sorted(ability.failing)),
        "grants": "".join(f"{router}{terms.priority:02x}{terms.is_return:d}" for router, terms in grants.items()),
        "services": "".join(service + health.value for service, health in ability.services.items()),
        "roles": "".join(router + _DIGITS[role.value % len(_DIGITS)] for router, role in ability.roles.items()),
        "standby": "".join(str(int(Role.STANDBY in role)) for role in ability.roles.values()).rstrip("0"),
    }


def encode(message: Message) -> bytes:
    """The body of a message."""
    fields: Mapping[str, object]
    if isinstance(message, (Datagram, Copies)):
        return (b"D" if isinstance(message, Datagram) else b"C") + message.data
    if isinstance(message, Report):
        shares = {
            address: {key: value for key, value in vars(share).items() if value is not None}
            for address, share in message.shares.items()
        }
        fields = {"said": vars(message.state), "name": message.name, "shares": shares, "vrids": message.vrids}
        fields = {**fields, "process": message.process, "sequence": message.sequence, "about": message.about._asdict()}
        fields.update({"sync_mac": message.sync_mac} if message.sync_mac else {})
        if message.ability is not None:
            fields = {**fields, "ability": _encode_ability(message.ability, message.grants)}
    elif isinstance(message, (AskProof, Proof)):
        trial = {"unit": message.unit, "number": message.number, "services": sorted(message.services)}
        fields = {"prove" if isinstance(message, AskProof) else "proof": trial}
    elif isinstance(message, Relay):
        fields = {"relay": relay_wire.dump(message)}
    elif isinstance(message, Masters):
        fields = {"masters": sorted(message.identities)}
    elif isinstance(message, AskConnections):
        fields = {"ask": "connections", "syncid": message.syncid, "whole": message.whole}
    elif isinstance(message, AskCopies):
        fields = {"copies": message.syncid}
    elif isinstance(message, AskSample):
        fields = {"ask": "sample"}
    elif isinstance(message, EndOfConnections):
        fields = {"given": message.count}
    elif isinstance(message, Refused):
        fields = {"refused": message.reason}
    elif isinstance(message, (AskFetch, Fetched)):
        fields = {"fetch" if isinstance(message, AskFetch) else "fetched": message.number}
    elif isinstance(message, LedgerPart):
        fields = {"ledger": ledger.dump(message.ledger), "more": not message.is_last}
    elif isinstance(message, (AskDrain, DrainOpinion)):
        fields = {"drain" if isinstance(message, AskDrain) else "opinion": list(vars(message).values())}
    elif isinstance(message, probing.Probing):
        fields = {"probing": probing.dump(message)}
    elif isinstance(message, (finishing.Claims, finishing.ListingPart)):
        fields = finishing.dump(message)
    elif isinstance(message, Primaries):
        fields = {
            "primaries": message.primaries,
            "elections": {name: succession_json.dump_record(record) for name, record in message.records.items()},
            "databases": {name: succession_json.dump_report(report) for name, report in message.reports.items()},
        }
    else:
        fields = {"sample": message.keys}
    return json.dumps(fields, separators=(",", ":")).encode()
