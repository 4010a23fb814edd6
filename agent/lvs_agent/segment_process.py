# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that checks the network segments periodically: other holders of our addresses, and received adverts.

A check blocks for seconds, so each runs in a forked process. A finding is reported only if two checks in a row have it,
because a single one may be caused by a takeover.
"""

from __future__ import annotations

import json
import logging
import os
import select
import signal
import sys
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import run_program
from ansible_collections.lvs.cluster.plugins.module_utils.segment import local_findings
from ansible_collections.lvs.cluster.plugins.module_utils.segment.observe import ObserveError, observe

from .control import events
from .ipc import messages
from .ipc.child_loop import follow_parent
from .loop import Loop
from .plan import segment as plan_segment

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Segment

    from .ipc.channel import Channel

log = logging.getLogger("lvs-agent")

CHECK_DURATION = 3.3
"""The duration of a check in seconds: three adverts with an advert_int of 1."""
REQUEST_INTERVAL = 0.5
"""Seconds between two requests for each address."""
RECHECK_DELAY = 1.0
"""Seconds until a new finding is checked again."""
Row = dict[str, str]


def run(channel: Channel, document: model.Document, _resume: Mapping[str, str]) -> int:
    """Run the segment process until Stop, SIGTERM, or the parent's end."""
    loop = Loop()
    watcher = Watcher(loop, document)

    follow_parent(channel, loop, watcher.configure, watcher.status)
    watcher.configure(document)
    channel.send(messages.Ready())
    loop.run()
    watcher.stop()
    return 0


class Watcher:
    """Runs the periodic checks; `findings` are those of two checks in a row."""

    def __init__(self, loop: Loop, document: model.Document) -> None:
        self.loop, self.document = loop, document
        self.findings: list[Row] = []
        self.failed = ""
        self.check_count, self.last = 0, 0.0
        self._doubtful: list[Row] = []
        self._pid = 0
        self._inbox = b""

    def configure(self, document: model.Document) -> None:
        """Use this document from now on."""
        self.document = document
        self._schedule(0.2)

    def _schedule(self, seconds: float) -> None:
        self.loop.wake("observe", self.loop.now() + seconds, lambda _now: self._observe())

    def _observe(self) -> None:
        if self._pid:
            return
        reader, writer = os.pipe()
        self._pid = os.fork()
        if self._pid == 0:
            for number in (signal.SIGTERM, signal.SIGHUP):
                signal.signal(number, signal.SIG_DFL)
            signal.alarm(60)
            try:
                result = {"findings": check_segments(self.document)}
            except (ObserveError, OSError, ValueError) as error:
                result = {"failed": str(error)}  # type: ignore[dict-item]
            os.write(writer, json.dumps(result).encode()[:60000])
            os._exit(0)
        os.close(writer)
        self._inbox = b""
        self.loop.watch(reader, select.EPOLLIN, lambda _events: self._read(reader))

    def _read(self, reader: int) -> None:
        part = os.read(reader, 65536)
        if part:
            self._inbox += part
            return
        self.loop.forget(reader)
        os.close(reader)
        os.waitpid(self._pid, 0)
        self._pid = 0
        self.check_count, self.last = self.check_count + 1, self.loop.now()
        try:
            result = json.loads(self._inbox)
        except ValueError:
            result = {"failed": "the observation did not finish"}
        self._judge(result.get("findings"), result.get("failed", ""))

    def _judge(self, findings: list[Row] | None, failed: str) -> None:
        """Compare with the previous check; log new findings and those that are gone."""
        if failed and failed != self.failed:
            log.error("the segment check failed: %s", failed)
        self.failed = failed
        period = plan_segment.check_interval(self.document) or 60.0
        if findings is None:
            self._schedule(period)
            return
        previous_keys = [_key(row) for row in self.findings]
        before = previous_keys + [_key(row) for row in self._doubtful]
        certain = [row for row in findings if _key(row) in before]
        self._doubtful = [row for row in findings if _key(row) not in before]
        for row in certain:
            if _key(row) not in previous_keys:
                log.warning(events.SEGMENT_FINDING, row["code"], row["host"] or "unknown", row["what"], row["mend"])
        for row in self.findings:
            if _key(row) not in [_key(other) for other in certain]:
                log.info(events.SEGMENT_OVER, row["code"], row["host"] or "unknown", row["what"])
        self.findings = certain
        self._schedule(RECHECK_DELAY if self._doubtful else period)

    def status(self) -> Segment:
        """JSON-able; `age` of the last check in seconds."""
        age = round(self.loop.now() - self.last, 3) if self.check_count else None
        return {"findings": self.findings, "looks": self.check_count, "age": age, "failed": self.failed}

    def stop(self) -> None:
        """End a running check."""
        if self._pid:
            os.kill(self._pid, signal.SIGKILL)
            os.waitpid(self._pid, 0)


def _key(row: Row) -> tuple[str, str, str]:
    return row["code"], row["host"], row["address"]


def check_segments(document: model.Document, seconds: float = CHECK_DURATION) -> list[Row]:
    """Check every segment, one after the other. Raises ObserveError, OSError."""
    findings: list[Row] = []
    real_servers = plan_segment.list_server_addresses(document)
    for interface, routers in plan_segment.group_routers(document).items():
        addresses = [address for router in routers for address in (*router.addresses, *router.others)]
        view = observe(_run, interface, addresses, seconds, REQUEST_INTERVAL)
        near = [
            (address, mac) for address, mac in neighbours(interface) if mac != view["mac"] and address not in addresses
        ]
        near.sort(key=lambda row: (not row[0].startswith("fe80:"), ":" not in row[0]))  # the last one names its host
        servers = {mac: address for address, mac in near if address in real_servers}
        others = {mac: address for address, mac in near if address not in real_servers}
        own = local_findings.Own(os.uname().nodename, routers, servers, others)
        findings += [finding.as_segment_row() for finding in local_findings.judge(own, view)]
    return findings


def neighbours(interface: str) -> list[tuple[str, str]]:
    """The interface's neighbours in the kernel's table, as (address, MAC)."""
    status, output, _error = _run(["ip", "-json", "neighbour", "show", "dev", interface])
    rows = json.loads(output or "[]") if status == 0 else []
    return [(row["dst"], row["lladdr"]) for row in rows if "lladdr" in row]


def _run(words: list[str]) -> tuple[int, str, str]:
    return run_program(words, timeout=20)


def command(document: model.Document, seconds: float, *, as_json: bool) -> int:
    """Run the command `segment`; return its exit status: 0 without findings, 1 with some, 3 if it cannot check."""
    try:
        findings = check_segments(document, seconds)
    except (ObserveError, OSError) as error:
        print(f"lvs-agent: the segment check failed: {error}", file=sys.stderr)
        return 3
    if as_json:
        print(json.dumps(findings, indent=1))
        return 1 if findings else 0
    for row in findings:
        print(f"{row['code']}: {row['what']}\n  fix{' on ' + row['host'] if row['host'] else ''}: {row['mend']}")
    if not findings:
        print("nothing is wrong as far as this director sees")
    return 1 if findings else 0
