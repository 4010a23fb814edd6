# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The kinds of lists in braces: one item in each line (addresses, peers, tracked objects), or names in any layout."""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import ip_address, ip_network
from typing import Any

from ..findings import InvalidValue, SuspectValue
from ..syntax.words import quoted
from .lines import name, read_address_port, read_numbers, write_address_port, write_numbers
from .options import Option, read_options, write_options
from .scalars import FOREVER, Kind, Seconds, address, check_extra, first_word, integer, is_valid_address
from .values import GroupMember, Linkbeat, Track, UnicastPeer, UpDownDelay, VirtualAddress

_ANY = ("default", "any", "all", "default6")


class Lines(Kind):
    """A block with one item in each line. Its value is a tuple. read and write handle a single item."""

    listed = True
    shape = "{ one per line }"


class NameList(Kind):
    """A block of names, with one or more in each line. Its value is a tuple."""

    names = True
    shape = "{ NAME... }"

    def read(self, words: Sequence[str]) -> tuple[str, ...]:
        return tuple(words)

    def write(self, value: tuple[str, ...]) -> str:
        if not all(value):
            raise ValueError("a name is empty")
        return "\n".join(quoted(word) for word in value)


def _length(where: str, length: str) -> int:
    try:
        return integer(length, 0, 128 if ":" in where else 32)
    except InvalidValue:
        max_length = 128 if ":" in where else 32
        raise InvalidValue(
            f"/{length} is not a valid prefix length", _as_length(length, max_length), code="bad-prefix", word=0
        ) from None


def _mask_length(mask: str) -> int | None:
    """The prefix length of a netmask. None for any other word."""
    parts = mask.split(".")
    if len(parts) == 4 and all(part.isdigit() and len(part) < 4 for part in parts):
        bits = "".join(f"{int(part):08b}" for part in parts)
        if "01" not in bits and len(bits) == 32:
            return bits.count("1")
    return None


def _as_length(mask: str, max_length: int) -> str:
    """A help text: the prefix length for this netmask, or the range of prefix lengths."""
    length = _mask_length(mask) if max_length == 32 else None
    return f"0 to {max_length}" if length is None else f"write /{length} for the netmask {mask}"


def _as_prefix(where: str, mask: str) -> str:
    """A help text for a netmask or prefix length that is given as an option."""
    length = mask if mask.isdigit() else _mask_length(mask)
    return f"the length of the prefix follows the address: {where}/{'LENGTH' if length is None else length}"


def read_network(word: str) -> tuple[str, int | None]:
    """(address, prefix length or None) of `address[/length]`. Raises InvalidValue."""
    where, slash, length = word.partition("/")
    if where not in _ANY:
        address(where)
    return where, _length(where, length) if slash else None


class AddressLines(Lines):
    """ADDRESS[/LENGTH] and its options, in the syntax of ip-address(8)."""

    value_class = VirtualAddress

    def __init__(self, use: str) -> None:
        last = Option("use_vmac", "use_vmac", flag=True) if use == "virtual" else Option("track_group", "track_group")
        self.options = (
            Option("dev", "dev", longest=15),
            Option("brd", "brd", ("broadcast",)),
            Option("scope", "scope"),
            Option("label", "label", longest=15),
            Option("peer", "peer"),
            Option("home", "home", flag=True),
            Option("-nodad", "nodad", flag=True),
            Option("mngtmpaddr", "mngtmpaddr", flag=True),
            Option("noprefixroute", "noprefixroute", flag=True),
            Option("autojoin", "autojoin", flag=True),
            Option("preferred_lft", "preferred_lft", read=_lifetime, write=_format_lifetime),
            Option("no_track", "no_track", flag=True),
            last,
        )
        self.table = {word: option for option in self.options for word in option.words}

    def read(self, words: Sequence[str]) -> VirtualAddress:
        try:
            where, length = read_network(words[0])
        except InvalidValue as bad:
            bad.word = 0
            raise
        if len(words) == 1:
            return VirtualAddress(where, length)
        try:
            parts = read_options(words, 1, self.table)
        except InvalidValue as bad:
            if bad.code == "unknown-option" and words[bad.word] in ("netmask", "mask", "prefix", "prefixlen"):
                raise _other_help(bad, _as_prefix(where, "".join(words[bad.word + 1 : bad.word + 2]))) from None
            if bad.code == "unknown-option" and is_valid_address(words[bad.word].partition("/")[0]):
                raise _other_help(bad, "one address per line") from None
            raise
        if "brd" in parts:
            if ":" in where:
                raise InvalidValue(
                    "an IPv6 address has no broadcast address",
                    code="family-mismatch",
                    word=words.index("brd") if "brd" in words else words.index("broadcast"),
                )
            if parts["brd"] not in "+-":
                address(parts["brd"], 4)
        scope = parts.get("scope")
        if scope is not None and scope not in _SCOPES and not scope.isdigit():
            parts["scope"] = None
            value = VirtualAddress(where, length, **parts)
            message, help_text = (
                f"'{scope}' is not a valid scope: keepalived ignores it",
                f"one of {', '.join(_SCOPES)}, or a number",
            )
            raise SuspectValue(value, message, help_text, code="unknown-value", word=words.index("scope") + 1)
        value = VirtualAddress(where, length, **parts)
        if ":" in where and (value.label or value.scope):
            option = "label" if value.label else "scope"
            raise SuspectValue(value, f"{option} is ignored for IPv6", code="useless-option", word=words.index(option))
        return value

    def write(self, value: VirtualAddress) -> str:
        where = value.address
        if where not in _ANY and not is_valid_address(where):
            raise ValueError(f"{value.address!r} is not a valid address")
        if value.scope is not None and value.scope not in _SCOPES and not value.scope.isdigit():
            raise ValueError(f"{value.scope!r} is not a valid scope")
        first = where if value.prefixlen is None else f"{where}/{_length(where, str(value.prefixlen))}"
        return " ".join([first, *write_options(value, self.options)])


def _other_help(bad: InvalidValue, help_text: str) -> InvalidValue:
    other = InvalidValue(bad.message, help_text, code=bad.code, word=bad.word)
    other.instead = bad.instead
    return other


def _lifetime(word: str) -> int:
    return FOREVER if word == "forever" else integer(word, 0, FOREVER)


def _format_lifetime(value: int) -> str:
    return "forever" if value == FOREVER else str(value)


class PeerLines(Lines):
    """ADDRESS [min_ttl N] [max_ttl N]."""

    value_class = UnicastPeer
    _ttl = {"min_ttl": (0, 255), "max_ttl": (0, 255)}  # noqa: RUF012

    def read(self, words: Sequence[str]) -> UnicastPeer:
        try:
            where = address(words[0])
        except InvalidValue as bad:
            bad.word = 0
            raise
        try:
            return UnicastPeer(where, **read_numbers(words, 1, self._ttl))
        except InvalidValue as bad:
            bad.word -= 1
            bad.instead = list(words[:1])
            raise

    def write(self, value: UnicastPeer) -> str:
        return " ".join([address(value.address), *write_numbers(value, ("min_ttl", "max_ttl"))])


class TrackLines(Lines):
    """NAME [weight N [reverse|noreverse]]."""

    value_class = Track

    def __init__(self, tracked_kind: str) -> None:
        self.tracked_kind = tracked_kind
        self.max_weight = 254 if tracked_kind in ("file", "process") else 253

    def read(self, words: Sequence[str]) -> Track:
        if len(words) == 1:
            return Track(words[0])
        if words[1] != "weight":
            raise InvalidValue(
                f"'{words[1]}' is not known here", "NAME [weight N [reverse]]", code="unknown-option", word=1
            )
        if len(words) == 2:
            raise InvalidValue("weight needs a number", code="missing-value", word=1)
        try:
            weight = integer(words[2], -254, 254)
        except InvalidValue as bad:
            bad.word = 2
            raise
        reverse = None
        if len(words) > 3:
            if words[3] not in ("reverse", "noreverse"):
                raise InvalidValue(
                    f"'{words[3]}' is not known here", "reverse or noreverse", code="unknown-option", word=3
                )
            reverse = words[3] == "reverse"
        if abs(weight) > self.max_weight:
            near = self.max_weight if weight > 0 else -self.max_weight
            message = f"the weight of a tracked {self.tracked_kind} is at most {self.max_weight}"
            raise SuspectValue(Track(words[0], near, reverse), message, f"{near} is used", code="out-of-range", word=2)
        return Track(words[0], weight, reverse)

    def write(self, value: Track) -> str:
        if value.weight is None:
            if value.reverse is not None:
                raise ValueError("reverse needs a weight")
            return quoted(value.name)
        if abs(value.weight) > self.max_weight:
            raise ValueError(f"{value.weight!r} is not between {-self.max_weight} and {self.max_weight}")
        suffix = {None: "", True: " reverse", False: " noreverse"}[value.reverse]
        return f"{quoted(value.name)} weight {value.weight}{suffix}"


class LinkbeatLines(Lines):
    """INTERFACE [MII|ETHTOOL|IOCTL]."""

    value_class = Linkbeat

    def read(self, words: Sequence[str]) -> Linkbeat:
        if len(words) > 1 and words[1] not in ("MII", "ETHTOOL", "IOCTL"):
            raise InvalidValue(
                f"'{words[1]}' is not known here", "one of MII, ETHTOOL, IOCTL", code="unknown-value", word=1
            )
        value = Linkbeat(_name(words[0]), *words[1:2])
        return check_extra(words, 2, value)

    def write(self, value: Linkbeat) -> str:
        return quoted(value.interface) if value.type is None else f"{quoted(value.interface)} {value.type}"


def _name(word: str) -> str:
    try:
        return name(word, "an interface name", 15)
    except InvalidValue as bad:
        bad.word = 0
        raise


class DelayLines(Lines):
    """INTERFACE DOWN [UP], seconds."""

    value_class = UpDownDelay
    _seconds = Seconds(0, 255)

    def read(self, words: Sequence[str]) -> UpDownDelay:
        interface = _name(words[0])
        if len(words) < 2:
            raise InvalidValue("needs the delay in seconds", code="missing-value", word=0)
        delays = []
        for position, word in enumerate(words[1:3]):
            try:
                delays.append(self._seconds.read((word,)))
            except InvalidValue as bad:
                bad.word = position + 1
                raise
        return check_extra(words, 3, UpDownDelay(interface, *delays))

    def write(self, value: UpDownDelay) -> str:
        delays = [value.down] if value.up is None else [value.down, value.up]
        return " ".join([quoted(value.interface), *map(self._seconds.write, delays)])


_SCOPES = ("global", "site", "link", "host", "nowhere")


class MemberLines(Lines):
    """fwmark N [inet|inet6] | ADDRESS[/LENGTH] [PORT] | ADDRESS-END [PORT]."""

    value_class = GroupMember

    def read(self, words: Sequence[str]) -> GroupMember:
        if words[0] == "fwmark":
            return self._mark(words)
        first, dash, end = words[0].partition("-")
        try:
            where, length = (address(first), None) if dash else read_network(first)
            if dash:
                _range_end(where, end)
            elif length is not None:
                _whole_network(where, length)
            port = read_address_port((where, *words[1:2]))[1]
        except InvalidValue as bad:
            bad.word = 1 if bad.word == 2 else 0
            raise
        return check_extra(words, 2, GroupMember(where, length, end or None, port))

    def _mark(self, words: Sequence[str]) -> GroupMember:
        try:
            mark = integer(first_word(words[1:], "a firewall mark"), 0, 0xFFFFFFFF)
        except InvalidValue as bad:
            bad.word = min(1, len(words) - 1)
            raise
        if len(words) > 2 and words[2] not in ("inet", "inet6"):
            raise InvalidValue(f"'{words[2]}' is not known here", "inet or inet6", code="unknown-value", word=2)
        return check_extra(words, 3, GroupMember(fwmark=mark, family=words[2] if len(words) > 2 else None))

    def write(self, value: Any) -> str:
        if value.fwmark is not None:
            return f"fwmark {value.fwmark}" + (f" {value.family}" if value.family else "")
        text = write_address_port(value.address, value.port)
        middle = f"-{value.end}" if value.end is not None else ""
        if value.prefixlen is not None:
            try:
                _whole_network(value.address, value.prefixlen)
            except InvalidValue as bad:
                raise ValueError(bad.message) from None
            middle = f"/{value.prefixlen}"
        return f"{value.address}{middle}{text[len(value.address) :]}"


def _whole_network(where: str, length: int) -> None:
    """Check that a network is written with its first address. keepalived skips others."""
    network = ip_network(f"{where}/{length}", strict=False)
    if ip_address(where) != network.network_address:
        raise InvalidValue(
            f"{where}/{length} is not a network address", f"write {network}, or the address alone", code="bad-range"
        )


def _range_end(first: str, end: str) -> None:
    mark = ":" if ":" in first else "."
    if mark in end:
        address(end, 6 if mark == ":" else 4)
        return
    low = first.rpartition(mark)[2] or "0"
    base = 16 if mark == ":" else 10
    try:
        if int(low, base) <= int(end, base) <= (0xFFFF if mark == ":" else 255):
            return
    except ValueError:
        pass
    raise InvalidValue(f"'{end}' cannot end a range that starts at {first}", code="bad-range")
