# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The kinds of lines about IPVS as a whole: its timeouts, and the synchronisation of connections.

The schedulers of the kernel: the known ones, and others that the kernel has as modules.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from ..findings import NOTE, InvalidValue, SuspectValue
from ..syntax.words import quoted
from .lines import MAX_INTERFACE_LENGTH, name, read_numbers, write_numbers
from .scalars import Choice, Kind, address, check_extra, first_word, integer
from .values import LvsSyncDaemon, LvsTimeouts

_MAX_TIMEOUT = 2678400


class LvsTimeoutsLine(Kind):
    """[tcp N] [tcpfin N] [udp N]."""

    shape = "[tcp N] [tcpfin N] [udp N]"
    value_class = LvsTimeouts

    def read(self, words: Sequence[str]) -> LvsTimeouts:
        first_word(words, "at least one of tcp, tcpfin, udp")
        names = {"tcp": (0, _MAX_TIMEOUT), "tcpfin": (0, _MAX_TIMEOUT), "udp": (0, _MAX_TIMEOUT)}
        return LvsTimeouts(**read_numbers(words, 0, names))

    def write(self, value: object) -> str:
        return " ".join(write_numbers(value, ("tcp", "tcpfin", "udp")))


class SyncDaemonLine(Kind):
    """INTERFACE [[inst] INSTANCE] [id N] [maxlen N] [port N] [ttl N] [group ADDRESS]."""

    first = True
    shape = "INTERFACE [inst INSTANCE] [id N] [maxlen N] [port N] [ttl N] [group ADDRESS]"
    value_class = LvsSyncDaemon
    _numbers = {"id": (0, 255), "maxlen": (1, 65507), "port": (1, 65535), "ttl": (1, 255)}  # noqa: RUF012

    def read(self, words: Sequence[str]) -> LvsSyncDaemon:
        interface = name(first_word(words, "an interface"), "an interface name", MAX_INTERFACE_LENGTH)
        parts: dict[str, Any] = {}
        at, old = 1, None
        while at < len(words):
            word = words[at]
            following = words[at + 1] if at + 1 < len(words) else None
            if word in ("inst", "group") or word in self._numbers:
                if following is None:
                    raise InvalidValue(f"{word} needs a value", code="missing-value", word=at + 1)
                parts["instance" if word == "inst" else word] = self._value(word, following, at + 2)
                at += 2
            elif at == 1:
                parts["instance"] = word
                at += 1
            elif at == 2 and word.isdigit():
                parts["id"] = self._value("id", word, at + 1)
                old = SuspectValue(
                    None, "the sync id lacks the word 'id' before it", f"write id {word}", code="legacy-value", word=3
                )
                old.level = NOTE
                at += 1
            else:
                help_text = "one of inst, id, maxlen, port, ttl, group"
                raise InvalidValue(f"'{word}' is not known here", help_text, code="unknown-option", word=at + 1)
        value = LvsSyncDaemon(interface, **parts)
        if old:
            old.value = value
            raise old
        return value

    def _value(self, word: str, text: str, position: int) -> int | str:
        try:
            if word in self._numbers:
                return integer(text, *self._numbers[word])
            return address(text) if word == "group" else text
        except InvalidValue as bad:
            bad.word = position
            raise

    def write(self, value: LvsSyncDaemon) -> str:
        parts = [quoted(value.interface)]
        if value.instance is not None:
            parts += ["inst", quoted(value.instance)]
        parts += write_numbers(value, tuple(self._numbers))
        if value.group is not None:
            parts += ["group", value.group]
        return " ".join(parts)


UNKNOWN_SCHEDULER = "unknown-scheduler"
_NAME = re.compile(r"[a-z][a-z0-9_-]{0,14}")  # IP_VS_SCHEDNAME_MAXLEN (16, linux/ip_vs.h) with its end


class Scheduler(Choice):
    """The name of a scheduler. An unknown name that is not similar to a known one is accepted with a warning, because
    the kernel may have a module for it."""

    def read(self, words: Sequence[str]) -> str:
        """Read the name. A misspelt name is refused, because keepalived would use wlc instead."""
        word = first_word(words, f"one of {', '.join(self.choices)}")
        if word in self.choices:
            return check_extra(words, 1, word)
        from ..suggest import nearest  # noqa: PLC0415 - only a mistake needs it

        # a name with two letters is always similar to some other one
        like = len(word) > 2 and nearest(word, self.choices) is not None
        if like or len(words) > 1 or _NAME.fullmatch(word) is None:
            return super().read(words)
        suspect = SuspectValue(
            word,
            f"'{word}' is not a standard Linux scheduler: keepalived uses wlc, and "
            f"lvs-agent uses the kernel module ip_vs_{word}",
            f"one of {', '.join(self.choices)}; or install the module on every director",
            code=UNKNOWN_SCHEDULER,
        )
        suspect.subject = word
        raise suspect

    def write(self, value: object) -> str:
        """Write any name that `read` accepts."""
        if _NAME.fullmatch(str(value)) is None:
            raise ValueError(f"{value!r} is not a valid scheduler name")
        return str(value)
