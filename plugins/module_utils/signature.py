# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has given a command, when and why. Shared with the agent.

The sender names the user, so this is a record for colleagues and no proof. Both texts are always one printable line.
"""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple, TypeVar

from .text import printable

if TYPE_CHECKING:
    from .status_types import Signed

MAX_USER, MAX_REASON = 100, 200
"""Characters."""
USER_VARIABLE, REASON_VARIABLE = "LVS_USER", "LVS_REASON"
"""In the environment of a command. Unlike an option, they do no harm to a program of version 1.5."""
_KEYS_AFTER_1_5 = ("user", "reason", "sticky")
_LAST_TIME = 2.0**33
_Row = TypeVar("_Row", bound="Signed")


class Signature(NamedTuple):
    """Who has given a command, and why. time: seconds since the epoch. Release 1.5 has recorded none of them."""

    user: str = ""
    reason: str = ""
    time: float = 0.0

    @property
    def is_empty(self) -> bool:
        """Whether it has neither a user nor a reason."""
        return not (self.user or self.reason)

    def add_to(self, row: _Row) -> _Row:
        """Return a row of the status, after adding this signature to it."""
        if not self.is_empty:
            row["asked_by"] = {"user": self.user, "reason": self.reason, "time": self.time}
        return row

    def format_suffix(self) -> str:
        """Return ` by USER: REASON` for the end of a log line, which has its own time."""
        return (f" by {self.user}" if self.user else "") + (f": {self.reason}" if self.reason else "")

    def describe(self) -> str:
        """Return `by USER at TIME: REASON`, or '' if nothing is known."""
        when = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(self.time))
        reason = f": {self.reason}" if self.reason else ""
        return "" if self.is_empty else f"by {self.user or 'somebody'} at {when}{reason}"


UNSIGNED = Signature()


def sign(user: object, reason: object, now: float) -> Signature:
    """Return the signature of a request. None stands for no text. Raises ValueError with a text for the operator."""
    signature = Signature(_read_text("user", user, MAX_USER), _read_text("reason", reason, MAX_REASON), now)
    return UNSIGNED if signature.is_empty else signature


def _read_text(key: str, value: object, limit: int) -> str:
    """Return the value of a key as one printable line of at most `limit` characters. Raises ValueError."""
    if value is None:
        return ""
    if not isinstance(value, str):
        raise ValueError(f"{key} must be a text")  # noqa: TRY004 - a mistake of the operator
    text = printable(value.strip())
    if len(text) > limit:
        raise ValueError(f"the {key} has {len(text)} characters; shorten it to {limit}")
    return text


def load(row: Any) -> Signature:
    """Return the signature in a stored or received list. A bad list gives UNSIGNED, so that its command still holds."""
    with contextlib.suppress(TypeError, ValueError):
        user, reason, when, *_later = row
        if 0 <= when < _LAST_TIME:
            return sign(user, reason, float(when))
    return UNSIGNED


def describe(signed: Signed) -> str:
    """Describe the signature in a row of the status."""
    row = signed.get("asked_by")
    return Signature(row["user"], row["reason"], row["time"]).describe() if row else ""


def find_user() -> str:
    """Return the person who runs this process, also behind sudo or su."""
    is_root = os.getuid() == 0
    name = os.environ.get(USER_VARIABLE) or os.environ.get("SUDO_USER")
    if not name and is_root:
        with contextlib.suppress(OSError):
            name = os.getlogin()
    account = "root" if is_root else f"user {os.getuid()}"
    return printable(name or os.environ.get("LOGNAME") or account)


def send_to_any_version(send: Callable[[Mapping[str, object]], Any], request: Mapping[str, object]) -> Any:
    """Return the response to a request. An agent of version 1.5 refuses newer keys, and gets it again without them."""
    response = send(request)
    error = str(response.get("error")) if isinstance(response, dict) else ""
    is_old_agent = any(error.startswith(f"unknown key {key!r}") for key in _KEYS_AFTER_1_5)
    if not is_old_agent:
        return response
    return send({key: value for key, value in request.items() if key not in _KEYS_AFTER_1_5})
