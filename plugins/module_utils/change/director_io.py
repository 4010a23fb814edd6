# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard: a background process that makes a change of this director, watches it, and confirms or reverts it.

It continues when the ssh connection ends. watch.py decides its steps, and undo.py reverts the change if the guard
itself is gone.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
import time
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Callable

from ..conf import masking  # imported now: the files of the module are gone while the guard still runs
from ..conf.model import effective
from ..director_files import file_io, validate
from ..engine import layout
from ..host.detach import DetachError, detach
from ..paths import UNIT_FOLDER
from ..text import from_octets, octets
from . import addresses_io, adverts, guard_states, history_io, install_io, methods_io, present_io, state_io, undo, watch
from .history_io import STORE
from .judge import describe_instance, describe_results, holders
from .observer import Observer
from .revision import push
from .snapshot_io import run_tool
from .standing import compare_routers
from .state_io import STATE, ChangeError
from .trial_io import Trial
from .views import SELF

if TYPE_CHECKING:
    from .revision import Revision
    from .standing import Hold
    from .views import ExpectedState, View

HANG_TIMEOUT = 120
"""If the guard takes this many seconds longer than planned, the kernel's alarm makes it revert the change."""
PROMPT_CONFIRMATION_TIME = 0.8
"""The time in seconds that a good change waits for its confirmation before the next observation begins."""
LATE_RESULT_TIMEOUT = 10.0
"""The time in seconds that the report of a revert waits for the results of the new checks."""
BRIDGE_MARGIN = 15.0
"""The time in seconds beyond the master down interval in which an engine must add the addresses again."""


class OverdueError(Exception):
    """The guard has exceeded its time limit."""


@dataclass(frozen=True)
class Change:
    """A change of this director from one revision to another.

    token: names the change in orders. discard: forget `before` afterwards.
    trial_code: the agent's code for a Trial, or '' if no check is new.
    edit: an edit by hand that the engine has not loaded. It is in `history`, but not stored yet.
    """

    before: Revision
    wanted: Revision
    history: tuple[Revision, ...] = ()
    token: str = ""
    hold: Hold | None = None
    discard: bool = False
    trial_code: str = ""
    edit: Revision | None = None

    @property
    def next_history(self) -> tuple[Revision, ...]:
        """The history once the change is confirmed."""
        return push(self.history, None if self.discard else self.before, self.wanted)

    def save(self) -> None:
        """Record the change as confirmed."""
        history = self.next_history
        if history[0].entry.runs:
            history_io.write_history(history)
            install_io.prune_programs(history)
        else:
            history_io.remove()

    def log(self) -> None:
        """Log the confirmed change. A revert only returns to somebody else's revision."""
        if not self.discard:
            undo.log_revision(self.wanted.id, self.wanted.signature)


class Director:
    """This director, as an implementation of watch.World."""

    def __init__(self, change: Change, expected: ExpectedState, interfaces: tuple[str, ...]) -> None:
        self.change = change
        self.observer = Observer(expected, interfaces)
        self.warnings: list[str] = []
        self._is_armed = False
        self._is_applied = False
        self._trial: Trial | None = None
        self._is_trying = False
        self._late_trial: Trial | None = None
        """The trial, if the change was reverted before its result."""
        self._prompt_until = 0.0
        old, new = change.before.routers, change.wanted.routers
        changed = compare_routers(old, new, changes_engine=change.before.engine != change.wanted.engine)
        kept = {address for one in new if one.name in changed for address in one.addresses}
        kept &= {address for one in old for address in one.addresses}
        self._bridge = addresses_io.Bridge(() if change.hold else kept)
        self._has_held: set[str] = set()
        self._runnable_scripts = validate.list_runnable(_list_programs(change.before))

    def now(self) -> float:
        """CLOCK_MONOTONIC."""
        return time.monotonic()

    def observe(self, seconds: float) -> View:
        """Observe the director, see Observer.observe."""
        view = self.observer.observe(seconds)
        self._has_held.update(place.split()[0] for place, who in view.holders.items() if SELF in who)
        if self._trial is None:
            return view
        result = self._trial.poll()
        if result is None:
            return replace(view, is_trying=True)
        if self._is_trying and result.warning:
            self.warnings.append(self._mask(result.warning))
        self._is_trying = False
        return replace(view, failing=result.failing, dead=result.dead)

    def apply(self) -> None:
        """Install the new revision, and start the trial of its new checks."""
        self._install_wanted()
        self._is_applied = True
        self.publish_state(guard_states.WATCHING, ())
        if self.change.trial_code:
            self._trial = Trial(self.change.trial_code, self.change.before, self.change.wanted)
            self._is_trying = True

    def _install_wanted(self) -> None:
        """Install the new revision. With a hold, its instances stay in FAULT."""
        change = self.change
        try:
            if change.hold is None:
                self._install(change.wanted, check=self._check)
                return
            write_hold_file()
            if self._has_held and change.before.entry.runs:
                # It gives up its addresses with the old adverts, which the next holder understands.
                install_io.install(self._hold(change.before, change.hold))
                time.sleep(self.observer.expected.advert_int + 1.0)
            install_io.install(self._hold(change.wanted, change.hold), check=self._check)
        except install_io.ERRORS as error:
            raise watch.ApplyError(str(error)) from error

    def release(self) -> None:
        """Install the new revision without its hold."""
        try:
            install_io.install(self.change.wanted)
        except install_io.ERRORS as error:
            raise watch.ApplyError(str(error)) from error

    def keep(self) -> None:
        """Save the released revision as confirmed, because the holder runs it."""
        try:
            self._commit()
        except install_io.ERRORS as error:
            raise watch.ApplyError(str(error)) from error

    def _hold(self, revision: Revision, hold: Hold) -> Revision:
        document = present_io.parse(revision.path, revision.data)
        held = [router for router in self.change.wanted.routers if router.name in hold.instances]
        return revision if document is None else revision.with_data(octets(adverts.write_held(document, held)))

    def _check(self) -> None:
        """Test the new file on this host, where its scripts and key files are. Raises ApplyError."""
        wanted = self.change.wanted
        if not wanted.entry.runs:
            return
        data = wanted.data or b""
        new_scripts = [
            path
            for path, file in wanted.files.items()
            if path != wanted.path and file != self.change.before.files[path]
        ]
        is_new_folder = not os.path.isdir(os.path.dirname(wanted.path))
        staged = file_io.stage(wanted.path, data)
        try:
            text, engine = from_octets(data), wanted.engine or ""
            refused, self.warnings = validate.refusals(run_tool, staged, wanted.path, text, engine)
            refused += validate.scripts_refused(staged, new_scripts) if new_scripts else []
            refused += validate.scripts_lost(_list_programs(wanted), self._runnable_scripts)
        finally:
            os.unlink(staged)
            if is_new_folder:
                os.rmdir(os.path.dirname(wanted.path))
        if refused:
            raise watch.ApplyError("\n".join(refused))
        self.warnings += methods_io.prepare_routes(self.change.before, wanted)

    def _install(self, revision: Revision, *, check: Callable[[], None] | None = None) -> None:
        """Install a revision, and keep the addresses of changed routers until an engine has them again."""
        if not self._bridge.places:
            install_io.install(revision, check=check)
            return
        interval = 3 * self.observer.expected.advert_int + 1.0
        self._bridge.open(interval + BRIDGE_MARGIN + HANG_TIMEOUT)
        install_io.install(revision, check=check)
        began = self.now()
        while self.now() < began + interval + BRIDGE_MARGIN:
            view = self.observe(watch.OBSERVATION_TIME)
            # keepalived reloads a moment after the signal, so addresses that it has at once prove nothing.
            if all(holders(view, one) for one in self._bridge.places) and self.now() > began + min(interval, 4.0):
                self._bridge.close()
                self.announce()
                return
            if not any(holders(view, one) - {SELF} for one in self._bridge.places):
                self._bridge.announce_missing()
        view = self.observe(watch.OBSERVATION_TIME)
        states = ", ".join(f"{name} is {describe_instance(view, name)}" for name in view.instances)
        raise watch.ApplyError(f"the engine did not take {', '.join(self._bridge.places)} again ({states})")

    def revert(self, reasons: tuple[str, ...]) -> list[str]:
        """Install the old revision again. Returns the errors."""
        alarm(0)
        if self._is_trying:
            self._late_trial = self._trial
        undo.log_revert(self._mask("; ".join(reasons)))
        if state_io.read_state().get("state") == guard_states.WATCHING:
            with contextlib.suppress(OSError):  # for a play that gives up before a slow revert has ended
                self.publish_state(guard_states.WATCHING, reasons)
        try:
            self._install(self.change.before)
            methods_io.prune_routes(self.change.before)
            # After an error this is not called, so that undo.py tries again when the guard has ended.
            self._disarm()
        except (*install_io.ERRORS, watch.ApplyError) as error:
            return [str(error)]
        finally:
            if self._bridge.places:
                self._bridge.close()
        return []

    def announce(self) -> None:
        """Announce each address that this director has or had, for its only holder.

        Clients remember the last announcement. If that came from this director as a second holder, the other one has
        not noticed it and would stay silent.
        """
        if not self._has_held:
            return
        view = self.observe(2 * watch.OBSERVATION_TIME)
        own = addresses_io.locate()
        addresses_io.announce_own(self._has_held)
        for place, who in view.holders.items():
            address, interface = place.split()
            if address in self._has_held and address not in own and len(who - {SELF}) == 1:
                addresses_io.announce(interface, address, *(who - {SELF}))

    def confirmed(self) -> bool:
        """Whether the controller has confirmed the change. The first call waits, because that usually comes at once."""
        self._prompt_until = self._prompt_until or self.now() + PROMPT_CONFIRMATION_TIME
        while file_io.content(state_io.CONFIRM) != self.change.token.encode():
            if self.now() > self._prompt_until:
                return False
            self.observer.listen(state_io.POLL_INTERVAL)
        return True

    def cancelled(self) -> bool:
        """Whether a play has ordered to revert the change."""
        return file_io.content(state_io.REVERT) == self.change.token.encode()

    def publish_state(self, state: str, reasons: tuple[str, ...]) -> None:
        """Write the state of the change. If it is confirmed, also save the revision."""
        change = self.change
        if state == guard_states.CONFIRMED and change.hold is None:
            self._commit()
        if state == guard_states.BACK and self._late_trial is not None:
            for service, results in self._late_trial.finish(LATE_RESULT_TIMEOUT).failing.items():
                reasons += (f"new checks of {service} fail: {describe_results(results)}",)
        document = {
            "state": state,
            "reasons": [self._mask(reason) for reason in reasons],
            "at": time.time(),
            "token": change.token,
            "revision": change.wanted.id,
            "is_applied": self._is_applied,
            "is_held": change.hold is not None,
            "hold": change.hold.dump() if change.hold and state == guard_states.GOOD else None,
            "warnings": self.warnings,
        }
        file_io.replace(STATE, json.dumps(document).encode())

    def _mask(self, message: str) -> str:
        texts = (from_octets(one.data or b"") for one in (self.change.wanted, self.change.before))
        return masking.without(message, masking.secrets("\n".join(texts)))

    def _commit(self) -> None:
        alarm(0)
        self.change.save()
        self._disarm()
        self.change.log()
        methods_io.prune_routes(self.change.wanted)

    def arm(self) -> None:
        """Prepare the recovery for the case that the guard is killed, see undo.arm. Raises ChangeError."""
        before, wanted = self.change.before, self.change.wanted
        old, new = {**before.files, **before.own_files}, {**wanted.files, **wanted.own_files}
        others = {path: old[path] for path, file in new.items() if path != before.path and file != old[path]}
        here = before.data is not None
        lines = undo.script(before.path, here, wanted.engine, before.engine, before.program, STATE, others)
        try:
            if self.change.edit:  # both the change and its revert overwrite it
                history_io.write_history(self.change.history)
            undo.arm(lines, before.data, state_io.LOCK, others)
        except BaseException as error:
            undo.disarm()
            raise ChangeError(f"the change could not be reverted after a power cut: {error}") from error
        self._is_armed = True

    def _disarm(self) -> None:
        wanted = self.change.wanted
        folders = {os.path.dirname(path) for path in (*wanted.files, *wanted.own_files)}
        if self._is_armed:
            undo.disarm(*folders, layout.TOP, STORE, f"{UNIT_FOLDER}/multi-user.target.wants")
        self._is_armed = False


def _list_programs(revision: Revision) -> dict[str, str]:
    """The programs of a revision's vrrp_scripts. A file without one is not parsed, which takes time."""
    data = revision.data or b""
    document = present_io.parse(revision.path, data) if b"vrrp_script" in data else None
    return effective.script_programs(document) if document else {}


def alarm(seconds: float) -> None:
    """Raise OverdueError after this many seconds. 0 cancels the alarm."""

    def overdue(_number: int, _frame: object) -> None:
        raise OverdueError("it exceeded its time limit")

    signal.signal(signal.SIGALRM, overdue)
    signal.setitimer(signal.ITIMER_REAL, seconds)


def begin(change: Change, expected: ExpectedState, interfaces: tuple[str, ...], times: watch.Times) -> None:
    """Start the guard, which first records the current state. Returns as soon as it is working. Raises ChangeError."""

    def work(report_start: Callable[[str], None]) -> None:
        os.makedirs(state_io.RUN, mode=0o700, exist_ok=True)
        lock = os.open(state_io.LOCK, os.O_WRONLY | os.O_CREAT | os.O_CLOEXEC, 0o600)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError as error:
            raise ChangeError(
                "another play is changing this director. Wait until it has ended, and then run the play again"
            ) from error
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        alarm(times.watch + times.confirm + 6 * expected.advert_int + HANG_TIMEOUT)
        director = Director(change, replace(expected, held=change.hold.instances if change.hold else ()), interfaces)
        # The state before the change is observed long enough to receive an advert, if adverts are compared.
        before = director.observe(expected.advert_int + 0.8 if expected.routers else watch.OBSERVATION_TIME)
        director.arm()
        director.publish_state(guard_states.WATCHING, ())  # replaces the state of an earlier change
        report_start("")
        if change.hold:
            watch.guard_held(director, before, expected, change.hold.instances, times)
        else:
            watch.guard(director, before, expected, times)

    try:
        detach(work)
    except DetachError as error:
        raise ChangeError(str(error)) from error


def write_hold_file() -> None:
    """Raises ApplyError if keepalived may be unable to read it: it would assume 0, and become a second master."""
    file_io.replace(adverts.HOLD_FILE, b"1\n")
    if error := file_io.apply_default_labels(os.path.dirname(adverts.HOLD_FILE), adverts.HOLD_FILE):
        raise watch.ApplyError(f"{error}; a joint change needs this label: install or repair policycoreutils")
