# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors whose processes take next to no time, so that a test can compare the moments before and after a restart."""

import contextlib
import pathlib

from ..cluster import shortcuts
from .cluster import Cluster
from .director import Director

MOMENT = 1e-6
"""Seconds in which a start, restart or reload is over."""
_scopes = []


@contextlib.contextmanager
def simulation():
    """An InstantCluster lasts until the end of this block."""
    with contextlib.ExitStack() as stack:
        _scopes.append(stack)
        stack.callback(_scopes.pop)
        yield


class InstantDirector(Director):
    exec_seconds = 0.0

    def draw_start_time(self, _name):
        return 0.0

    def start(self, text=None):
        super().start(text)
        self.cluster.run(MOMENT)

    def send_request(self, command, **fields):
        responses = super().send_request(command, **fields)
        self.cluster.run(MOMENT)
        return responses

    def replace_process(self, name):
        self.kill(name)
        self.cluster.run(MOMENT)

    def set_ipvs(self, *, present):
        """The checker notices a loss at its second access to the table."""
        if not present:
            self.remove_ipvs()
            self.reload()
        self.has_ipvs = present
        self.reload()

    def _find_memory(self, name):
        return pathlib.Path(self._run_folder, f"succession.json.{name}")

    def read_memory(self, name):
        """Return the records that a child keeps for its successor."""
        return self._find_memory(name).read_text().partition("\n")[2]

    def write_memory(self, name, text):
        head = self._find_memory(name).read_text().partition("\n")[0]
        self._find_memory(name).write_text(f"{head}\n{text}")

    @property
    def vips(self):
        return set(self.kernel.addresses)

    def read_instances(self):
        return (self.peek("vrrp") or {}).get("instances", {})

    def list_priorities(self):
        return [instance["effective_priority"] for instance in self.read_instances().values()]

    def find_problems(self, child, prefix):
        return [problem for problem in self.peek(child, "problems") if problem.code.startswith(prefix)]


class InstantCluster(Cluster):
    """Make it within `simulation`. Its directors are not started."""

    director_type = InstantDirector

    def __init__(self, *texts, patches=()):
        super().__init__(*texts, started=False, quiet=True)
        self.clock.latency = MOMENT / 1000
        for context in (self, shortcuts.take_shortcuts(), shortcuts.restart_within(MOMENT / 10), *patches):
            _scopes[-1].enter_context(context)
