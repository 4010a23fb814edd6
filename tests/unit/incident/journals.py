# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Journals as journalctl prints them: the agent's lines come from its own events."""

from __future__ import annotations

import base64
import json
import zlib

from ansible_collections.lvs.cluster.plugins.module_utils.incident import journal

BEGIN = 1_765_000_000.0
"""When the controller's clock says that a scenario begins. Hosts have been up for a day then."""
UP = 86400.0
VIP = "192.0.2.80"
SERVICE = f"TCP {VIP}:80"


class Host:
    """A director's journal. ahead: seconds by which its clock is wrong; times are seconds after BEGIN, true ones."""

    def __init__(self, ahead=0.0, priority=100, patience=3.6, preempt=True):
        self.ahead, self.lines, self.kernel, self.starts, self.changes = ahead, [], [], [], []
        self.boots, self.boot, self.first = {"boot1": -UP}, "boot1", None
        self.addresses = []
        self.router = {
            "instance": "VI_1",
            "interface": "eth0",
            "addresses": [VIP],
            "priority": priority,
            "preempt": preempt,
            "patience": patience,
        }

    def _put(self, at, fields):
        ahead = self.ahead(at) if callable(self.ahead) else self.ahead
        record = {
            "__REALTIME_TIMESTAMP": str(round((BEGIN + at + ahead) * 1e6)),
            "__MONOTONIC_TIMESTAMP": str(round((at - self.boots[self.boot]) * 1e6)),
            "_BOOT_ID": self.boot,
            "PRIORITY": "6",
            **fields,
        }
        return journal.entry(json.dumps(record))

    def log(self, at, event, *arguments):
        """An event of the agent."""
        fields = {
            "SYSLOG_IDENTIFIER": "lvs-agent",
            "MESSAGE": event.line % arguments,
            **event.journal_fields(arguments),
        }
        self.lines.append(self._put(at, fields))
        return self

    def say(self, at, text, by="lvs-agent", level=6):
        """Another line."""
        self.lines.append(self._put(at, {"SYSLOG_IDENTIFIER": by, "MESSAGE": text, "PRIORITY": str(level)}))
        return self

    def hear(self, at, text):
        """A line of the kernel."""
        self.kernel.append(self._put(at, {"SYSLOG_IDENTIFIER": "kernel", "MESSAGE": text}))
        return self

    def start(self, at, last=None):
        """The host starts anew; last: the time of the journal's last line before."""
        before = self._put(last, {"MESSAGE": "anything"}) if last is not None else None
        self.boot = f"boot{len(self.boots) + 1}"
        self.boots[self.boot] = at
        self.starts.append({"boot": self.boot, "at": BEGIN + at + self.ahead, "last": before})
        return self

    def answer(self, end=600.0):
        """What the module answers at that time."""
        ahead = self.ahead(end) if callable(self.ahead) else self.ahead
        log = {
            "now": {"at": BEGIN + end + ahead, "mono": end - self.boots[self.boot], "boot": self.boot},
            "entries": self.lines,
            "kernel": self.kernel,
            "before": [],
            "starts": self.starts,
            "left_out": [],
            "changes": self.changes,
            "routers": [self.router],
            "addresses": self.addresses,
        }
        packed = base64.b64encode(zlib.compress(json.dumps(log).encode())).decode()
        return {"log": packed, "clock": {"offset": ahead, "uncertainty": 0.004}}
