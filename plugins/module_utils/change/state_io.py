# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files through which the guard of a change, modules and the controller talk to each other.

The guard writes the state of the change to STATE, and no other process does while it runs. An order is a file with the
token of the change, so that a play that has ended cannot confirm the change of a later one.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..director_files import file_io
from ..host.detach import is_locked
from ..paths import INSTALL_LOCK
from . import guard_states, undo
from .standing import DirectorStanding, Hold

if TYPE_CHECKING:
    from .revision import Revision

RUN = "/run/lvs-cluster"
STATE = f"{RUN}/change.json"
LOCK = f"{RUN}/change.lock"
CONFIRM = f"{RUN}/confirm"
REVERT = f"{RUN}/revert"
POLL_INTERVAL = 0.05
SETTLE_TIMEOUT = 300.0
"""The time in seconds that a pending change gets to end."""
_JOURNAL = "see `journalctl -t lvs-guard -t lvs-agent` on this director, and run the play again"


class ChangeError(Exception):
    """The change could not be started or observed. The message says why."""


def format_confirmation(token: str) -> str:
    """Shell commands that confirm a change, wait for its guard, and print the final state. token: hexadecimal."""
    return f"umask 077; printf %s {token} >{CONFIRM}; {format_wait(guard_states.CONFIRMED)}"


def format_cancellation(token: str) -> str:
    """The same for the order to revert it."""
    return f"umask 077; printf %s {token} >{REVERT}; {format_wait(guard_states.CONFIRMED)}"


def format_wait(state: str, seconds: float = 120.0) -> str:
    """Shell commands that wait until the guard has this state or a final one, and print it.

    They end without a line break, because ansible-core 2.19 and older append `&& sleep 0`.
    """
    return f"""n=0
while [ $n -lt {10 * seconds:.0f} ]; do
  read -r state <{STATE}
  case $state in *'"{state}"'*|*'"confirmed"'*|*'"back"'*) break ;; esac
  n=$((n + 1)); sleep 0.1
done
printf '%s' "$state"
""".rstrip()


def read_state() -> dict[str, Any]:
    """The last state that a guard wrote. {} if there is none."""
    try:
        state = json.loads(file_io.content(STATE) or b"{}")
    except (OSError, ValueError):
        return {}
    return state if isinstance(state, dict) else {}


def is_guarded() -> bool:
    """Whether a guard is running."""
    return is_locked(LOCK)


@contextlib.contextmanager
def lock_install() -> Iterator[None]:
    """Show the agent that a change without a guard is under way, so that it does not take the file for an edit."""
    os.makedirs(os.path.dirname(INSTALL_LOCK), mode=0o700, exist_ok=True)
    with open(INSTALL_LOCK, "wb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def is_pending() -> bool:
    """Whether a change is neither confirmed nor reverted."""
    return undo.is_armed() or is_guarded()


def make_standing(present: Revision, history: Sequence[Revision], addresses: Collection[str]) -> DirectorStanding:
    """Where the director stands. present: what it runs. addresses: all that it has."""
    virtual = dict.fromkeys(address for router in present.routers for address in router.addresses)
    state = read_state() if is_guarded() else {}
    return DirectorStanding(
        revision=present.id,
        engine=present.engine or "",
        holds=tuple(address for address in virtual if address in addresses),
        routers=present.routers,
        pending=is_pending(),
        hold=Hold.load(state.get("hold")),
        history=tuple(revision.entry for revision in history),
    )


def follow(timeout: float, until: tuple[str, ...], *, or_applied: bool = False) -> Mapping[str, Any]:
    """Wait for one of these states. Raises ChangeError if the guard is gone or takes too long."""
    ends = time.monotonic() + timeout
    while time.monotonic() < ends:
        state = read_state()
        if state.get("state") in until or (or_applied and state.get("is_applied")):
            return state
        # If undo is armed, its service is about to revert the change of a guard that was killed.
        if not is_pending() and read_state().get("state") not in until:
            raise ChangeError(f"the process that watches the change has ended without a result: {_JOURNAL}")
        time.sleep(POLL_INTERVAL)
    if reasons := "; ".join(read_state().get("reasons", ())):
        raise ChangeError(f"the change is still being reverted after {timeout:.0f} s ({reasons}): {_JOURNAL}")
    raise ChangeError(f"the change has no result after {timeout:.0f} s, and will be reverted: {_JOURNAL}")


def settle(*, release: bool, wanted: str = "") -> str:
    """End a pending change, and return a message about it or ''. Raises ChangeError and undo.UndoError.

    release: finish it if the director is held. wanted: the id of a revision to finish if the director is not held;
    its guard still has to find it good. Every other change is reverted.
    """
    was_ordered = False
    ends = time.monotonic() + SETTLE_TIMEOUT
    while is_guarded():
        if time.monotonic() > ends:
            raise ChangeError(f"an earlier change is still pending after {SETTLE_TIMEOUT:.0f} s: {_JOURNAL}")
        state = read_state()
        if state.get("state") != guard_states.CONFIRMED:  # otherwise the guard is about to end
            is_released = release and bool(state.get("hold"))
            is_wanted = bool(wanted) and state.get("revision") == wanted and not state.get("is_held")
            order = CONFIRM if is_released or is_wanted else REVERT
            token = str(state.get("token", "")).encode()
            if token and file_io.content(order) != token:
                file_io.replace(order, token)
            was_ordered = not is_released
        time.sleep(0.1)
    if undo.is_armed():
        undo.take_back()
        return "an earlier change was not confirmed, and the process that watched it had ended: it was reverted first"
    outcome = "finished" if read_state().get("state") == guard_states.CONFIRMED else "reverted"
    return f"an earlier change was not confirmed: it was {outcome} first" if was_ordered else ""
