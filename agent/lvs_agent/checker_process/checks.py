# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The running checks of a plan: which of them are suspended, and which have a result."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Callable

from ..checks.protocols.track_file import FileCheck
from ..plan import checks as plan_checks
from ..plan import track_checks
from ..system.watched_files_io import initialise, read
from .primaries import Primaries

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..checks.runner_io import Runner
    from ..loop import Loop
    from ..plan.checkers import CheckKey
    from .adoption import Adoption
    from .ha_suspend import Presence


class Checks:
    """The checks of all pools."""

    def __init__(self, loop: Loop, runner: Runner) -> None:
        self._loop, self.runner = loop, runner
        self.on_loaded: Callable[[Iterable[plan_checks.Service]], None] = lambda _services: None
        """Gets the services whose checks run from now on."""
        self.primaries = Primaries(loop, runner.context)
        self.inherited: set[CheckKey] = set()
        """Checks whose verdict was reported before they began, so that a first result which agrees is no news."""
        self.presence: Presence | None = None
        self._tracked: frozenset[str] = frozenset()
        """Only with ha_suspend: the virtual servers that quorum_of names."""

    def load(self, document: model.Document, plan: plan_checks.Plan, adoption: Adoption, *, continues: bool) -> None:
        """Run the plan's checks. continues: servers have clients already, so new checks get all their retries."""
        self._configure_presence(document, plan)
        self.runner.load(plan.checks, adoption.verdicts.get, reloaded=continues)
        self.on_loaded(plan.services.values())
        if adoption.edited:
            self.runner.repeat_failed(adoption.edited)

    def stop(self) -> None:
        """End all checks."""
        self.on_loaded(())
        self.primaries.stop()
        self.runner.stop()
        if self.presence is not None:
            self.presence.close()

    def are_settled(self) -> bool:
        """Whether every check that is not suspended has a result."""
        suspended = self.runner.context.suspended
        return all(
            state.has_run or (suspended is not None and suspended(key)) for key, state, _last in self.runner.results()
        )

    def read_verdict(self, key: CheckKey) -> bool | None:
        """Return whether a check counts as passed; None if it does not run."""
        state = self.runner.state(key)
        return None if state is None else state.up

    def has_result(self, key: CheckKey) -> bool:
        """Whether a failed check is known to fail. Otherwise alpha only presumes it."""
        state = self.runner.state(key)
        return key in self.inherited or (state is not None and state.has_run)

    def find_failing_files(self, document: model.Document, plan: plan_checks.Plan) -> frozenset[CheckKey]:
        """The new FILE_CHECKs that fail by the file's present content, so that their servers do not start as up."""
        if not document.track_files:
            return frozenset()
        files = [(key, check) for key, (_schedule, check) in plan.checks.items() if isinstance(check, FileCheck)]
        return frozenset(
            key for key, check in files if self.runner.state(key) is None and not check.evaluate(read(check.path)).ok
        )

    def _configure_presence(self, document: model.Document, plan: plan_checks.Plan) -> None:
        pairs = ((name, service.suspend_addresses) for name, service in plan.services.items())
        awaits = {name: addresses for name, addresses in pairs if addresses}
        if awaits and self.presence is None:
            from .ha_suspend import Presence  # noqa: PLC0415 - importing it takes 0.2 s, and few need it

            presence = Presence(self._loop, lambda names: self.runner.resume(lambda key: key.service in names))
            self.runner.context.suspended = lambda key: key.service in presence.suspended and not self._ends_fault(key)
            self.presence = presence
        if self.presence is not None:
            self.presence.configure(awaits)
            self._tracked = track_checks.list_tracked_services(document)

    def _ends_fault(self, key: CheckKey) -> bool:
        """Whether a check has to run in spite of ha_suspend: with quorum_of, the VIP returns only after its success."""
        return key.service in self._tracked and self.read_verdict(key) is False


def initialise_files(document: model.Document, *, is_start: bool) -> None:
    """Create the files of FILE_CHECKs that have an init_file. As in keepalived, only a start overwrites one."""
    if not document.track_files:
        return
    from ..plan.tracking import plan_checked_files  # noqa: PLC0415 - it imports VRRP and BFD, and few need it

    for name, plan in plan_checked_files(document).items():
        if plan.initial is not None:
            initialise(name, plan.path, plan.initial, overwrite=is_start and plan.overwrite)
