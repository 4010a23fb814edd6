# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The kinds of lines whose value has several parts: scripts, owners, forwarding methods, weights.

Long because it contains all these kinds, with a few lines for each.
"""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import ip_interface

from ..findings import InvalidValue, SuspectValue
from ..syntax.words import command, quoted, split_command, split_script
from .scalars import Kind, address, check_extra, first_word, integer
from .values import AddressPort, Fifo, Forwarding, GarpExtraIf, HostPort, Script, TrackWeight, UserGroup

MAX_INTERFACE_LENGTH = 15
_STATES = ("master", "backup", "fault", "stop", "notify", "up", "down", "start")


class ScriptLine(Kind):
    """A script with its arguments, and its user and group. owner: a user and group are allowed. bare: it can be
    empty."""

    raw = True
    first = True
    shape = '"COMMAND ARGUMENT..." [USER [GROUP]]'
    value_class = Script

    def __init__(self, *, owner: bool = True, bare: bool = False) -> None:
        self.owner, self.bare = owner, bare

    def read(self, words: Sequence[str]) -> Script:
        """words: one string, the text after the keyword."""
        text = words[0]
        try:
            plain = text.isprintable() and not any(char in text for char in "\"'\\")
            cut = text.split() if plain else split_script(text)
            if not cut and self.bare:
                return Script(())
            argv = split_command(first_word(cut, "a command"))
        except ValueError as wrong:
            raise InvalidValue(f"{wrong}", code="open-quote") from None
        if not argv:
            raise InvalidValue("the command is empty", code="empty-value")
        return self._owned(Script(tuple(argv)), cut)

    def _owned(self, script: Script, cut: Sequence[str]) -> Script:
        quotes = f'write "{" ".join(cut)}"'
        if not self.owner and len(cut) > 1:
            raise SuspectValue(
                script, f"'{cut[1]}' is not passed to the script", quotes, code="unquoted-arguments", word=2
            )
        if len(cut) > 1 and cut[1].lstrip(":").startswith(("-", "/", ".")):
            raise InvalidValue(
                f"'{cut[1]}' is taken as the user the script runs as", quotes, code="unquoted-arguments", word=2
            )
        owned = Script(script.argv, *cut[1:3])
        if len(cut) > 1 and cut[1].lower() in _STATES:
            raise SuspectValue(
                owned, f"'{cut[1]}' is taken as the user the script runs as", quotes, code="unquoted-arguments", word=2
            )
        return owned if len(cut) <= 3 else check_extra(cut, 3, owned)

    def write(self, value: Script) -> str:
        if self.bare and not value.argv:
            return ""
        if (value.user is not None and not self.owner) or (value.group is not None and value.user is None):
            raise ValueError(f"{value!r}: no user or group can be written here")
        owner = [quoted(word) for word in (value.user, value.group) if word is not None]
        return " ".join([command(value.argv), *owner])


class UserLine(Kind):
    """USER [GROUP]."""

    shape = "USER [GROUP]"
    value_class = UserGroup

    def read(self, words: Sequence[str]) -> UserGroup:
        return check_extra(words, 2, UserGroup(first_word(words, "a user"), *words[1:2]))

    def write(self, value: UserGroup) -> str:
        return _joined(value.user, value.group)


class FifoLine(Kind):
    """PATH [USER [GROUP]]."""

    first = True
    shape = "PATH [USER [GROUP]]"
    value_class = Fifo

    def read(self, words: Sequence[str]) -> Fifo:
        return check_extra(words, 3, Fifo(first_word(words, "a path"), *words[1:3]))

    def write(self, value: Fifo) -> str:
        if value.group is not None and value.user is None:
            raise ValueError(f"{value!r}: a group needs a user")
        return _joined(value.path, value.user, value.group)


class HostPortLine(Kind):
    """HOST [PORT]."""

    shape = "HOST [PORT]"
    value_class = HostPort

    def read(self, words: Sequence[str]) -> HostPort:
        where = first_word(words, "a host name or address")
        host, colon, port = where.partition(":")
        if colon and port.isdigit():
            raise InvalidValue(
                f"'{where}' is not a valid host name or address",
                f"write {host} {port}, with a space before the port",
                code="bad-address",
            )
        if where.startswith("["):
            plain = where.replace("]:", " ").strip("[]")
            raise InvalidValue(
                f"'{where}' is not a valid host name or address", f"write {plain}, without brackets", code="bad-address"
            )
        for port in words[1:2]:
            _port(port)
        return check_extra(words, 2, HostPort(where, *words[1:2]))

    def write(self, value: HostPort) -> str:
        if value.host.count(":") == 1:
            raise ValueError(f"{value.host!r} is not a valid host name or address")
        if value.port is not None:
            try:
                _port(value.port)
            except InvalidValue as bad:
                raise ValueError(bad.message) from None
        return _joined(value.host, value.port)


def _port(word: str, minimum: int = 1) -> int:
    """The second word of a line as a port. Raises InvalidValue."""
    try:
        return integer(word, minimum, 65535)
    except InvalidValue as bad:
        bad.word = 2
        raise


class AddressPortLine(Kind):
    """ADDRESS [PORT]. Port 0 means no port."""

    shape = "ADDRESS [PORT]"
    value_class = AddressPort

    def read(self, words: Sequence[str]) -> AddressPort:
        return check_extra(words, 2, AddressPort(*read_address_port(words)))

    def write(self, value: AddressPort) -> str:
        return write_address_port(value.address, value.port)


class AddressesLine(Kind):
    """One or more addresses. The value is a tuple."""

    shape = "ADDRESS..."

    def read(self, words: Sequence[str]) -> tuple[str, ...]:
        first_word(words, "an address")
        return tuple(address(word) for word in words)

    def write(self, value: tuple[str, ...]) -> str:
        if not value:
            raise ValueError("no address")
        return " ".join(write_address_port(each, None) for each in value)


class NetworkLine(Kind):
    """One network, or one address. The value is the word as written."""

    shape = "ADDRESS[/LENGTH]"

    def read(self, words: Sequence[str]) -> str:
        word = first_word(words, "a network")
        where, slash, length = word.partition("/")
        if "%" in address(where):
            raise InvalidValue(
                f"'{where}' names an interface", "remove the % and the interface name", code="bad-address"
            )
        if slash:
            host = ip_interface(f"{where}/{integer(length, 0, 128 if ':' in where else 32)}")
            if host.ip != host.network.network_address:
                help_text = f"write {host.network} for the network, or {where} for this host alone"
                raise InvalidValue(f"'{word}' is not the start of a network", help_text, code="bad-address")
        if len(words) > 1:
            raise InvalidValue(f"'{words[1]}' is a second value", "write one on each line", code="extra-words", word=2)
        return word

    def write(self, value: str) -> str:
        try:
            return self.read([value])
        except InvalidValue as bad:
            raise ValueError(bad.message) from None


def read_address_port(words: Sequence[str]) -> tuple[str, int | None]:
    """(address, port) from one or two words. The port is None if it is missing or 0. Raises InvalidValue."""
    where = address(first_word(words, "an address"), with_port=True)
    if len(words) < 2:
        return where, None
    return where, _port(words[1], 0) or None


def write_address_port(where: str, port: int | None) -> str:
    """The two words of an address and a port. Raises ValueError."""
    try:
        address(where)
        if port is not None:
            integer(str(port), 1, 65535)
    except InvalidValue as bad:
        raise ValueError(bad.message) from None
    return where if port is None else f"{where} {port}"


def read_numbers(words: Sequence[str], start: int, names: dict[str, tuple[int, int]]) -> dict[str, int]:
    """The numbers of `name number name number` from words[start] on. Raises InvalidValue."""
    numbers: dict[str, int] = {}
    for at in range(start, len(words), 2):
        name = words[at]
        if name not in names:
            raise InvalidValue(
                f"'{name}' is not known here", f"one of {', '.join(names)}", code="unknown-option", word=at + 1
            )
        if at + 1 >= len(words):
            raise InvalidValue(f"{name} needs a number", code="missing-value", word=at + 1)
        try:
            numbers[name] = integer(words[at + 1], *names[name])
        except InvalidValue as bad:
            bad.word = at + 2
            raise
    return numbers


def write_numbers(value: object, names: tuple[str, ...]) -> list[str]:
    """`name number` for each number that is set."""
    return [f"{name} {getattr(value, name)}" for name in names if getattr(value, name) is not None]


def name(word: str, description: str, longest: int) -> str:
    """A name that is not too long. Raises InvalidValue."""
    if not word:
        raise InvalidValue(f"{description} is empty", code="empty-value")
    if len(word) > longest:
        raise InvalidValue(
            f"'{word}' is longer than {longest} characters",
            f"{description} can have at most {longest} characters",
            code="too-long",
        )
    return word


class GarpExtraLine(Kind):
    """[all] SECONDS."""

    shape = "[all] SECONDS"
    value_class = GarpExtraIf

    def __init__(self, low: int) -> None:
        self.low = low

    def read(self, words: Sequence[str]) -> GarpExtraIf:
        first_word(words, "a number of seconds")
        every, seconds = False, None
        for at, word in enumerate(words):
            if word == "all":
                every = True
                continue
            try:
                seconds = integer(word, self.low, 86400)
            except InvalidValue as bad:
                bad.word = at + 1
                raise
        if seconds is None:
            raise InvalidValue("needs a number of seconds", code="missing-value", word=0)
        return GarpExtraIf(seconds, every)

    def write(self, value: GarpExtraIf) -> str:
        return f"all {value.interval}" if value.all else str(value.interval)


class ForwardingLine(Kind):
    """NAT | DR | TUN [type ipip|gue|gre] [port N] [nocsum|csum|remcsum]."""

    shape = "NAT|DR|TUN [type ipip|gue port N|gre] [nocsum|csum|remcsum]"
    value_class = Forwarding
    _methods = ("NAT", "DR", "TUN")
    _types = ("ipip", "gue", "gre")
    _checksums = ("nocsum", "csum", "remcsum")

    def read(self, words: Sequence[str]) -> Forwarding:
        method = first_word(words, "one of NAT, DR, TUN")
        if method not in self._methods:
            upper_case = method.upper()
            help_text = f"write {upper_case}" if upper_case in self._methods else "one of NAT, DR, TUN"
            message = f"'{method}' is not a valid forwarding method: keepalived would use NAT"
            raise InvalidValue(message, help_text, code="unknown-forwarding")
        if len(words) == 1:
            return Forwarding(method)
        return self._tunnel(method, words)

    def _tunnel(self, method: str, words: Sequence[str]) -> Forwarding:
        kind, port, checksum, at = None, None, None, 1
        while at < len(words):
            word = words[at]
            following = words[at + 1] if at + 1 < len(words) else ""
            if word == "type":
                if following not in self._types:
                    raise InvalidValue(
                        f"'{following}' is not a valid tunnel type", "one of ipip, gue, gre", word=at + 2
                    )
                kind, at = following, at + 2
            elif word == "port":
                try:
                    port, at = integer(following, 1, 65535), at + 2
                except InvalidValue as bad:
                    bad.word = at + 2
                    raise
            elif word in self._checksums:
                checksum, at = word, at + 1
            else:
                help_text = "one of type, port, nocsum, csum, remcsum"
                raise InvalidValue(
                    f"'{word}' is not a valid tunnel option", help_text, code="unknown-option", word=at + 1
                )
        if (kind == "gue") != (port is not None):
            raise InvalidValue(
                "a gue tunnel needs a port, and other tunnel types do not accept one", code="tunnel-port", word=1
            )
        if (kind in (None, "ipip") and checksum in ("csum", "remcsum")) or (kind == "gre" and checksum == "remcsum"):
            raise InvalidValue(f"{kind or 'ipip'} tunnels do not support {checksum}", code="tunnel-checksum", word=1)
        value = Forwarding(method, kind, port, checksum)
        if method != "TUN":
            raise SuspectValue(
                value,
                f"{method} does not use a tunnel, so the tunnel options have no effect",
                code="useless-option",
                word=2,
            )
        return value

    def write(self, value: Forwarding) -> str:
        parts = [value.method]
        if value.tunnel_type is not None:
            parts += ["type", value.tunnel_type]
        if value.tunnel_port is not None:
            parts += ["port", str(value.tunnel_port)]
        if value.checksum is not None:
            parts.append(value.checksum)
        return " ".join(parts)


class WeightLine(Kind):
    """NUMBER [reverse|noreverse]."""

    value_class = TrackWeight

    def __init__(self, maximum: int) -> None:
        self.maximum = maximum
        self.shape = f"{-maximum}..{maximum} [reverse]"

    def read(self, words: Sequence[str]) -> TrackWeight:
        weight = integer(first_word(words, "a weight"), -self.maximum, self.maximum)
        if len(words) > 1 and words[1] not in ("reverse", "noreverse"):
            raise InvalidValue(f"'{words[1]}' is not known here", "reverse, or nothing", code="unknown-option", word=2)
        return check_extra(words, 2, TrackWeight(weight, words[1:2] == ["reverse"]))

    def write(self, value: TrackWeight) -> str:
        if not -self.maximum <= value.weight <= self.maximum:
            raise ValueError(f"{value.weight!r} is not between {-self.maximum} and {self.maximum}")
        return f"{value.weight} reverse" if value.reverse else str(value.weight)


def _joined(*words: str | None) -> str:
    return " ".join(quoted(word) for word in words if word is not None)
