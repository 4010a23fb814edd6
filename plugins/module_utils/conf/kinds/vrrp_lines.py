# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The kinds of lines for the separate interface of a virtual router, and for keys.

use_vmac and use_ipvlan: the separate interface of a virtual router.

key ID VALUE of auth_hmac, and the key of the link between directors.

A key too short turns keepalived's authentication off, so its length is checked here.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..findings import InvalidValue
from ..syntax.words import quoted
from .scalars import Kind, address, check_extra, first_word, integer
from .values import HmacKey, UseIpvlan, UseVmac

_INTERFACE = 15


class VmacLine(Kind):
    """[[name] INTERFACE] [MAC] [netlink_notify_msg] [group GROUP]."""

    shape = "[[name] INTERFACE] [MAC] [netlink_notify_msg] [group GROUP]"
    value_class = UseVmac

    def read(self, words: Sequence[str]) -> UseVmac:
        parts: dict[str, Any] = {}
        at = 0
        while at < len(words):
            word = words[at]
            if ":" in word:
                parts["mac"] = _mac(word, at + 1)
            elif word == "netlink_notify_msg":
                parts["netlink_notify_msg"] = True
            elif word in ("name", "group"):
                at += 1
                if at >= len(words):
                    raise InvalidValue(f"{word} needs a value", code="missing-value", word=at)
                parts[word] = words[at] if word == "group" else _interface(words[at], at + 1)
            elif "name" in parts:
                raise InvalidValue(
                    f"the interface is already named {parts['name']}", code="unknown-option", word=at + 1
                )
            else:
                parts["name"] = _interface(word, at + 1)
            at += 1
        return UseVmac(**parts)

    def write(self, value: UseVmac) -> str:
        parts = _format_name(value.name, ("netlink_notify_msg", "name", "group"))
        if value.mac is not None:
            parts.append(value.mac)
        if value.netlink_notify_msg:
            parts.append("netlink_notify_msg")
        if value.group is not None:
            parts += ["group", quoted(value.group)]
        return " ".join(parts)


def _format_name(name: str | None, words: tuple[str, ...]) -> list[str]:
    """The name of the interface. The word 'name' comes before it only if the name would otherwise be ambiguous, because
    keepalived 2.2.7 does not know that word and would use it as the name."""
    if name is None:
        return []
    return ["name", quoted(name)] if name in words or "." in name or ":" in name else [quoted(name)]


def _mac(word: str, position: int) -> str:
    octets = word.rstrip(":").split(":")
    if len(octets) not in (5, 6) or any(not 1 <= len(o) <= 2 or o.strip("0123456789abcdefABCDEF") for o in octets):
        raise InvalidValue(
            f"'{word}' is not a valid MAC address", "six octets, or five to use the VRID as the last one", word=position
        )
    if int(octets[0], 16) & 1:
        raise InvalidValue(f"{word} is a multicast MAC address", code="bad-mac", word=position)
    return word


def _interface(word: str, position: int) -> str:
    if not 0 < len(word) <= _INTERFACE or "/" in word or ":" in word or word in (".", ".."):
        raise InvalidValue(f"'{word}' cannot be an interface name", "at most 15 characters, no / or :", word=position)
    return word


class IpvlanLine(Kind):
    """[[name] INTERFACE] [ADDRESS] [bridge|private|vepa] [group GROUP]."""

    first = True
    shape = "[[name] INTERFACE] [ADDRESS] [bridge|private|vepa] [group GROUP]"
    value_class = UseIpvlan

    def read(self, words: Sequence[str]) -> UseIpvlan:
        parts: dict[str, Any] = {}
        at = 0
        while at < len(words):
            word = words[at]
            if word in ("bridge", "private", "vepa"):
                parts["mode"] = word
            elif word in ("name", "group"):
                at += 1
                if at >= len(words):
                    raise InvalidValue(f"{word} needs a value", code="missing-value", word=at)
                parts[word] = words[at] if word == "group" else _interface(words[at], at + 1)
            elif "." in word or ":" in word:
                parts["address"] = _prefixed(word, at + 1)
            elif "name" in parts:
                raise InvalidValue(
                    f"the interface is already named {parts['name']}", code="unknown-option", word=at + 1
                )
            else:
                parts["name"] = _interface(word, at + 1)
            at += 1
        return UseIpvlan(**parts)

    def write(self, value: UseIpvlan) -> str:
        parts = _format_name(value.name, ("bridge", "private", "vepa", "name", "group"))
        parts += [word for word in (value.address, value.mode) if word is not None]
        if value.group is not None:
            parts += ["group", quoted(value.group)]
        return " ".join(parts)


def _prefixed(word: str, position: int) -> str:
    where, slash, length = word.partition("/")
    try:
        address(where)
        if slash:
            integer(length, 0, 128 if ":" in where else 32)
    except InvalidValue as bad:
        bad.word = position
        raise
    return word


class HmacKeyLine(Kind):
    """ID VALUE."""

    shape = "1..255 hex:DIGITS|file:PATH|CHARACTERS"
    value_class = HmacKey
    # The number can be missing; with a path, it is another keyword of the same name.
    public_words = r"(?:[ \t:=]+[0-9]+)?(?![ \t:=]+/)"

    def read(self, words: Sequence[str]) -> HmacKey:
        if len(words) < 2:
            raise InvalidValue("needs an id and a value", code="missing-value", word=0)
        number, value = integer(words[0], 1, 255), words[1]
        length = _key_length(value)
        if length is not None and not 32 <= length <= 64:
            message = f"the key has {length} bytes: keepalived would run without any authentication"
            raise InvalidValue(message, "32 to 64 bytes, as hex: digits or characters", code="key-length", word=2)
        return check_extra(words, 2, HmacKey(number, value))

    def write(self, value: HmacKey) -> str:
        length = _key_length(value.value)
        if length is not None and not 32 <= length <= 64:
            raise ValueError(f"the key has {length} bytes, not 32 to 64")
        return f"{value.id} {quoted(value.value)}"


class PeerKeyLine(Kind):
    """VALUE."""

    shape = "hex:DIGITS|file:PATH|CHARACTERS"

    def read(self, words: Sequence[str]) -> str:
        value = first_word(words, "a key")
        length = _key_length(value)
        if length is not None and not 32 <= length <= 64:
            message = f"the key has {length} bytes"
            raise InvalidValue(message, "32 to 64 bytes, as hex: digits or characters", code="key-length")
        return check_extra(words, 1, value)

    def write(self, value: str) -> str:
        length = _key_length(value)
        if length is not None and not 32 <= length <= 64:
            raise ValueError(f"the key has {length} bytes, not 32 to 64")
        return quoted(value)


def _key_length(value: str) -> int | None:
    """Bytes of a key as written; None when it is in a file; 0 when its hexadecimal digits are wrong."""
    if value.startswith("file:"):
        return None
    if value.startswith("hex:"):
        digits = "".join(value[4:].split())
        return len(digits) // 2 if len(digits) % 2 == 0 and all(c in "0123456789abcdefABCDEF" for c in digits) else 0
    return len(value.encode("utf-8", "replace"))
