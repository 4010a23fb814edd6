# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the file and engine of this director, reverts a change, and saves the confirmed configurations.

The guard is a separate background process, so that it continues when the ssh connection ends. It writes the state of
the change to STATE, and no other process does while it runs. A confirmation is a file that the guard removes. undo.py
reverts the change if the guard itself is gone.
"""

from __future__ import annotations

import fcntl
import json
import os
import signal
import time
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Callable, Dict, List, Mapping, Optional, Tuple

from ..director_files import file_io as configuration
from ..director_files import original_state, output
from ..engine import commands, layout
from ..engine import install_io as package
from ..engine import systemd_io as service
from ..host.detach import DetachError, detach
from ..text import from_octets
from . import undo, watch
from .observer import Observer, run

if TYPE_CHECKING:
    from .judge import Expected, View

RUN = "/run/lvs-cluster"
STATE = f"{RUN}/change.json"
LOCK = f"{RUN}/change.lock"
CONFIRM = f"{RUN}/confirm"
CONFIRMATION = f"""umask 077; : >{CONFIRM}; n=0
while [ $n -lt 100 ]; do
  case $(cat {STATE}) in *'"confirmed"'*|*'"back"'*) break ;; esac
  n=$((n + 1)); sleep 0.3
done
cat {STATE}"""
"""Shell commands that confirm a change, wait for the guard, and print the final state."""
STORE = "/var/lib/lvs-cluster/confirmed"
SETTLE = 1.0
"""The time in seconds that a restarted engine gets to fill the kernel's table."""
HANG = 120
"""If the guard takes this many seconds longer than planned, the kernel's alarm makes it revert the change."""


class ChangeError(Exception):
    """The change could not be started or observed. The message says why."""


class OverdueError(Exception):
    """The guard has exceeded its time limit."""


@dataclass(frozen=True)
class Change:
    """A change of this director. before: the content of the old file, or None. engine_was: the previous engine, or
    None. was, keepalived_was: the original state. It is saved for `state: absent` if this is the first change of the
    director.
    """

    path: str
    data: bytes
    before: Optional[bytes]
    orders: Tuple[commands.Command, ...]
    engine: str
    engine_was: Optional[str]
    program_was: Optional[str]
    was: original_state.File
    keepalived_was: original_state.Service


class Director:
    """This director, as an implementation of watch.World."""

    def __init__(self, change: Change, expected: Expected, interfaces: Tuple[str, ...]) -> None:
        self.change = change
        self.observer = Observer(expected, interfaces)
        self._first_file = self._first_service = False

    def now(self) -> float:
        """CLOCK_MONOTONIC."""
        return time.monotonic()

    def look(self, seconds: float) -> View:
        """Observe the director, see Observer.look."""
        return self.observer.look(seconds)

    def apply(self) -> None:
        """Write the new file, then reload, start or stop the engines."""
        self._first_file = original_state.remember(self.change.path, self.change.was)
        self._first_service = original_state.remember_service(self.change.keepalived_was)
        replace(self.change.path, self.change.data)
        try:
            service.carry_out(run_list, self.change.orders)
        except service.ServiceError as error:
            raise watch.ApplyError(str(error)) from error
        if any(order[0] in ("start", "restart") for order in self.change.orders):
            time.sleep(SETTLE)

    def take_back(self) -> List[str]:
        """Restore the old file, the old version of the agent, and the old engine. Returns the errors."""
        alarm(0)
        change, wrong = self.change, []
        try:
            if self._first_file:
                original_state.put_back(change.path)
            elif change.before is None:
                os.unlink(change.path)
            else:
                replace(change.path, change.before)
            digest = os.path.basename(change.program_was or "")
            anew = bool(digest) and package.installed() != digest
            if anew:
                package.switch(digest)
            run(["systemctl", "reset-failed", *commands.ENGINES.values()])
            restart = anew and change.engine_was == "agent"
            units = service.read_units(run_list)
            service.carry_out(run_list, commands.plan_commands(units, change.engine_was, reload=True, restart=restart))
            if self._first_service:
                keepalived = service.read_units(run_list)["keepalived"]
                service.carry_out(run_list, commands.restored(keepalived, *change.keepalived_was))
                original_state.forget(original_state.KEEPALIVED)
            # After an error this is not called, so that undo.py tries again when the guard has ended.
            self._remove_recovery()
        except (OSError, service.ServiceError, commands.UnitError) as error:
            wrong.append(str(error))
        return wrong

    def confirmed(self) -> bool:
        """Whether the controller has confirmed the change."""
        return os.path.exists(CONFIRM)

    def publish_state(self, state: str, reasons: Tuple[str, ...]) -> None:
        """Write the state of the change. If it is confirmed, also save the configuration."""
        if state == watch.CONFIRMED:
            alarm(0)
            remember(self.change)
            self._remove_recovery()
        texts = "\n".join(from_octets(data) for data in (self.change.data, self.change.before) if data)
        write_state(state, tuple(output.masked_as_in(reason, texts) for reason in reasons))

    def arm(self) -> None:
        """Prepare the recovery for the case that the guard is killed, see undo.arm. Raises ChangeError."""
        change, here = self.change, self.change.before is not None
        lines = undo.script(change.path, here, change.engine, change.engine_was, change.program_was, STATE)
        try:
            undo.arm(lines, change.before, LOCK)
        except BaseException as error:
            undo.disarm()
            raise ChangeError(f"nothing would take the change back after a power cut: {error}") from error

    def _remove_recovery(self) -> None:
        undo.disarm(os.path.dirname(self.change.path), layout.TOP, "/etc/systemd/system/multi-user.target.wants")


def alarm(seconds: float) -> None:
    """Raise OverdueError after this many seconds. 0 cancels the alarm."""

    def overdue(_number: int, _frame: Any) -> None:
        raise OverdueError("it does not come to an end")

    signal.signal(signal.SIGALRM, overdue)
    signal.setitimer(signal.ITIMER_REAL, seconds)


def run_list(words: List[str]) -> Tuple[int, str, str]:
    """Run a program, with the signature that systemd_io needs."""
    return run(words)


def replace(path: str, data: bytes) -> None:
    """Replace a file atomically. Only root can read it, as it may contain secrets."""
    os.replace(configuration.stage(path, data), path)


def write_state(state: str, reasons: Tuple[str, ...]) -> None:
    """Replace STATE atomically."""
    text = json.dumps({"state": state, "reasons": list(reasons), "at": time.time()})
    replace(STATE, text.encode())


def state() -> Dict[str, Any]:
    """The last state that the guard wrote. {} if there is none."""
    try:
        with open(STATE, encoding="utf-8") as file:
            found = json.load(file)
    except (OSError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}


def remember(change: Change) -> None:
    """Save the confirmed file and the one before it, each with its engine, for `state: previous`."""
    os.makedirs(STORE, mode=0o700, exist_ok=True)
    was = change.engine_was or change.engine
    if change.before is not None and (change.before, was) != (change.data, change.engine):
        replace(f"{STORE}/previous.conf", change.before)
        replace(f"{STORE}/previous.json", json.dumps({"engine": was}).encode())
    replace(f"{STORE}/current.conf", change.data)
    replace(f"{STORE}/current.json", json.dumps({"engine": change.engine}).encode())


def last_good(present: Optional[bytes], engine: Optional[str]) -> Optional[Tuple[bytes, str]]:
    """The file and engine to restore: the last confirmed ones, or the ones before them if those are already in use."""
    for name in ("current", "previous"):
        data, about = configuration.content(f"{STORE}/{name}.conf"), configuration.content(f"{STORE}/{name}.json")
        good = None if data is None or about is None else (data, str(json.loads(about)["engine"]))
        if good is not None and good != (present, engine):
            return good
    return None


def forget() -> bool:
    """Delete all saved configurations. Returns whether there were any."""
    if not os.path.isdir(STORE):
        return False
    for name in os.listdir(STORE):
        os.unlink(f"{STORE}/{name}")
    os.rmdir(STORE)
    if not os.listdir(os.path.dirname(STORE)):
        os.rmdir(os.path.dirname(STORE))
    return True


def under_way() -> bool:
    """Whether a guard is running."""
    try:
        handle = os.open(LOCK, os.O_RDONLY | os.O_CLOEXEC)
    except FileNotFoundError:
        return False
    try:
        fcntl.flock(handle, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    finally:
        os.close(handle)
    return False


def begin(change: Change, expected: Expected, interfaces: Tuple[str, ...], times: watch.Times) -> None:
    """Start the guard, which first records the current state. Returns as soon as it is working. Raises ChangeError."""

    def work(tell: Callable[[str], None]) -> None:
        os.makedirs(RUN, mode=0o700, exist_ok=True)
        lock = os.open(LOCK, os.O_WRONLY | os.O_CREAT | os.O_CLOEXEC, 0o600)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError as error:
            raise ChangeError("another change of this director is being watched") from error
        if os.path.exists(CONFIRM):
            os.unlink(CONFIRM)
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        alarm(times.watch + times.confirm + HANG)
        director = Director(change, expected, interfaces)
        before = baseline(director)
        director.arm()
        director.publish_state(watch.WATCHING, ())  # replaces the state of an earlier change
        tell("")
        watch.guard(director, before, expected, times)

    try:
        detach(work)
    except DetachError as error:
        raise ChangeError(str(error)) from error


def baseline(director: Director) -> View:
    """The state before the change. It is observed long enough to receive a VRRP advert."""
    director.look(max(2 * watch.LOOK, director.observer.expected.advert_int + 0.3))
    return director.look(watch.LOOK)


def follow(patience: float, until: Tuple[str, ...]) -> Mapping[str, Any]:
    """Wait for one of these states. Raises ChangeError if the guard is gone or takes too long."""
    ends = time.monotonic() + patience
    while time.monotonic() < ends:
        found = state()
        if found.get("state") in until:
            return found
        # If undo is armed, its service is about to revert the change of a guard that was killed.
        if not under_way() and not undo.armed() and state().get("state") not in until:
            raise ChangeError(f"the guard ended in the middle, its last word was {found}")
        time.sleep(0.1)
    raise ChangeError(f"the guard does not come to an end, its last word was {state()}")


def outcome(said: Mapping[str, Any]) -> Dict[str, Any]:
    """The result of the module for the final state of a change."""
    if said.get("state") != watch.BACK:
        return {"changed": True}
    reasons = [str(reason) for reason in said.get("reasons", ())]
    listed = "".join(f"\n  - {reason}" for reason in reasons)
    message = f"The change was taken back by the director itself:{listed}"
    return {"failed": True, "changed": False, "msg": message, "reasons": reasons}


__all__ = ["Change", "ChangeError", "begin", "follow", "forget", "last_good", "outcome", "state", "under_way"]
