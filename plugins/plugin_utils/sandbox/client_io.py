# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sandbox's client: asks each target several times a second which host responds, with the verdict's probe."""

from __future__ import annotations

import contextlib
import itertools
import math
import select
import time
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import records, rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.dialogue import Dialogue
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.sockets_io import SocketTransport
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

if TYPE_CHECKING:
    import socket

    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement, Target

_INTERVAL, _MAX_RATE, _TIMEOUT = 0.1, 100, 0.9
"""The timeout ends a request before TCP sends its SYN again, which would hide a second of an outage."""


class Sample(NamedTuple):
    """One request. sent: seconds after the start. host: the one that responded; otherwise error says why none did."""

    sent: float
    host: str
    error: str


@dataclass
class History:
    """The ended requests to one target, in the order in which they were sent."""

    target: Target
    samples: list[Sample] = field(default_factory=list)
    is_served: bool = False

    def list_latest_successes(self) -> list[Sample]:
        """Return the requests since the last failure, the newest first."""
        return list(itertools.takewhile(lambda sample: sample.host, reversed(self.samples)))

    def add(self, sample: Sample, quiet: float, since: float = 0) -> None:
        """The target is served when requests have succeeded for `quiet` seconds, and each server has had its turn."""
        self.samples.append(sample)
        latest = [success for success in self.list_latest_successes() if success.sent >= since]
        self.is_served = len(latest) >= self.target["count"] and latest[0].sent - latest[-1].sent >= quiet

    def describe(self, *, with_losses: bool = True) -> str:
        """Return what the client saw."""
        name = ServiceKey.for_endpoint(self.target["protocol"], self.target["address"], self.target["port"])
        failed = [sample for sample in self.samples if not sample.host]
        hosts = ", ".join(sorted({sample.host for sample in self.list_latest_successes()}))
        if self.is_served and not with_losses:
            return f"{name}: served by {hosts}"
        if not failed:
            return f"{name}: none of {len(self.samples)} requests failed; served by {hosts}"
        losses = f"{len(failed)} of {len(self.samples)} requests failed"
        if not self.is_served:
            return f"{name}: NOT SERVED after {self.samples[-1].sent:.0f} s: {losses} ({failed[-1].error})"
        seconds = self.list_latest_successes()[-1].sent - failed[0].sent
        return f"{name}: {losses}, within {seconds:.1f} s; then served by {hosts}"


class _NameDialogue(Dialogue):
    def __init__(self) -> None:
        super().__init__({**records.make_request(records.EXCHANGE), "payload": b"name\n".hex()})

    def on_data(self, data: bytes) -> bytes:
        self.finish(records.SERVED, data.decode(errors="replace").strip())
        return b""


def measure(targets: Sequence[Target]) -> list[Measurement]:
    """Send the requests of the verdict."""
    links = host_io.read_links()
    return rounds_io.measure(targets, lambda _targets, _timeout: SocketTransport(links, []), rounds_io.Patience())


def watch(targets: Sequence[Target], quiet: float, limit: float, signals: socket.socket) -> list[History]:
    """Send requests until all targets are served, which must begin within `limit` seconds after the fault.

    signals: gets a byte when the fault may begin, and sends one when it is done. A later start would shorten outages.
    """
    histories = [History(target) for target in targets]
    interval = max(_INTERVAL, len(targets) / _MAX_RATE)
    limit += quiet + interval * max((target["count"] for target in targets), default=0)
    waiting: deque[tuple[History, float, Dialogue, rounds_io.Attempt]] = deque()
    began, due, since = time.monotonic(), 0.0, math.inf
    signals.send(b".")
    with contextlib.closing(SocketTransport({}, [])) as transport:
        while (now := time.monotonic() - began) < since + limit and not all(one.is_served for one in histories):
            if since > now and select.select([signals], [], [], 0)[0]:
                since = time.monotonic() - began
            if now >= due:
                due = now + interval
                for history in histories:
                    dialogue: Dialogue = _NameDialogue()
                    waiting.append((history, now, dialogue, transport.start(history.target, dialogue)))
            time.sleep(rounds_io.POLL_INTERVAL)  # an ended request stays readable while an older one is open
            transport.wait(0)
            while waiting:
                history, sent, dialogue, attempt = waiting[0]
                if now > sent + _TIMEOUT:
                    dialogue.on_timeout(history.target["protocol"])
                if dialogue.outcome is None:
                    break
                result, detail = dialogue.outcome.result, dialogue.outcome.detail
                sample = Sample(sent, detail, "") if result == records.SERVED else Sample(sent, "", detail)
                history.add(sample, quiet, since)
                attempt.close()
                waiting.popleft()
    return histories
