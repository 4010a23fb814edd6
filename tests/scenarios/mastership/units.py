# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director whose systemd runs the units of `run`."""

from ..directors.director import Director
from ..directors.files import VIP

START_TIME, STOP_TIME, SLOW_STOP_TIME, LIFETIME = 0.5, 0.3, 20.0, 5.0
"""Seconds. A slow stop outlasts the times after which a silent master is replaced, and a stopping child is killed."""


class UnitHost(Director):
    """Its units count as running from the beginning of their start to the end of their stop."""

    def __init__(self, cluster, number, text):
        super().__init__(cluster, number, text)
        self.unit_faults = set()
        """broken: they do not start. crashing: they die after LIFETIME. slow: they take SLOW_STOP_TIME to stop."""
        self.units, self.has_started, self.starts = (), False, 0
        self.unit_violations, self._doubled_start = [], None

    def run_script(self, job):
        if job.keyword != "run":
            return super().run_script(job)
        verb, *units = job.argv
        self.cluster.note(f"SYSTEMD of {self} gets {' '.join(job.argv)}")
        if verb == "free":
            self.confined.difference_update(units)
            return 0.0, 0, ""
        self.confined.update(units)
        return self._start(tuple(units)) if verb == "start" else self._stop()

    def _start(self, units):
        if "broken" in self.unit_faults and not self.units:
            return START_TIME, 1, f"{units[0]} did not start"
        if not self.units:
            self.starts += 1
            self.cluster.clock.call_later(START_TIME, self._end_start, self.starts)
        self.units = units
        self._check_units()
        return START_TIME, 0, ""

    def _end_start(self, number):
        self.has_started = bool(self.units) and number == self.starts
        if self.has_started and "crashing" in self.unit_faults:
            self.cluster.clock.call_later(LIFETIME, self._end_run, number)

    def _stop(self):
        seconds = (SLOW_STOP_TIME if "slow" in self.unit_faults else STOP_TIME) if self.units else 0.01
        self.has_started = False
        self.cluster.clock.call_later(seconds, self._end_run, self.starts)
        return seconds, 0, ""

    def _end_run(self, number):
        if number == self.starts:
            self.kill_units()

    def kill_units(self):
        self.units, self.has_started = (), False

    def cut_power(self):
        super().cut_power()
        self.kill_units()

    def read_unit(self, unit):
        return "active" if self.has_started and unit in self.units else "inactive"

    def on_kernel_changed(self):
        self._check_units()

    def _check_units(self):
        if self.units and any(other.units and other is not self for other in self.cluster.list_holders()):
            self._doubled_start = self.starts  # the loser of a partition leaves the VIP to the winner while it stops
        is_loser = self._doubled_start == self.starts and not self.has_started
        if self.units and not self.holds(VIP) and not is_loser:
            self.unit_violations.append(f"homeless: {self} runs its units without the VIP at {self.cluster.now:.2f}")
        for other in self.cluster.directors:
            if self.units and other.units and other is not self:
                self.unit_violations.append(f"twice: {self} and {other} run the units at {self.cluster.now:.2f}")
