# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests whether the checks of a configuration can fail: runs each against simulated faulty servers on loopback.

A check used for many servers is tested once, and each url of an HTTP check separately. Addresses, ports, source
addresses and firewall marks are replaced, time limits shortened, and wrong content is served without TLS and the
PROXY header. A script runs in a network namespace of its own, in which nothing answers. A check that still succeeds
does not detect the fault.
"""

from __future__ import annotations

import enum
import os
import shutil
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine, Refusal

from ..checker_process.notices import default_user
from ..checks.endpoint import Endpoint
from ..checks.protocols.bfd import BfdCheck
from ..checks.protocols.dns import DnsCheck
from ..checks.protocols.grpc import GrpcCheck
from ..checks.protocols.http import HttpCheck
from ..checks.protocols.misc import MiscCheck
from ..checks.protocols.ping import PingCheck
from ..checks.protocols.simpletcp import SimpletcpCheck
from ..checks.protocols.tcp import TcpCheck
from ..checks.protocols.track_file import FileCheck
from ..checks.protocols.udp import UdpCheck
from ..checks.runner_io import TASKS, Runner
from ..checks.scheduler import Schedule
from ..checks.stream_io import StreamTask
from ..loop import Loop
from ..plan import checks as plan_checks
from ..plan.dns_pools import expand_with_samples
from .faulty_servers_io import LOOPBACK, Answer, Stubs

if TYPE_CHECKING:
    from ..checks.outcome import Outcome
    from ..checks.runner_io import Check

STUB_TIMEOUT = 0.4
"""Time limit in seconds for a simulated server; a slowly dripping one is given up after 13 times that."""

MAX_SCRIPT_TIMEOUT = 10.0
"""The longest time limit for a script, in seconds."""

_STREAM, _DATAGRAM = 1, 2
_ONCE = Schedule(delay_loop=3600.0, warmup=0.0, retry=0)
_JUNK = b"599 lvs-agent proves its checks: nothing of this is right\r\n"
_PAGE = b"HTTP/1.0 200 OK\r\nContent-Length: 29\r\n\r\nlvs-agent proves its checks.\r\n"
_REFUSED = 5


class Fault(enum.Enum):
    """The fault of a simulated server; the value is its name in the output."""

    CLOSED = "closed port"
    WRONG = "wrong response"
    PAGE = "wrong page"
    NOT_SERVING = "not serving"
    SILENT = "no response"
    SLOW = "very slow response"


_WRONG_CONTENT = (Fault.PAGE, Fault.NOT_SERVING)


@dataclass
class Proof:
    """The result for one check. servers: the (server, service) pairs that use it; results: by fault, whether it
    succeeded and the text of its result; skip_reason: why it could not be tested, '' if it was.
    """

    check: Check
    servers: list[tuple[str, str]] = field(default_factory=list)
    results: dict[Fault, tuple[bool, str]] = field(default_factory=dict)
    skip_reason: str = ""

    @property
    def undetected(self) -> list[Fault]:
        """The faults that it does not detect."""
        return [fault for fault, (ok, _text) in self.results.items() if ok]


def prove(document: model.Document) -> list[Proof]:
    """Run every check of a document, in the file's order, against every fault that applies to it.

    A script runs only if the daemon would run it as root, because a network namespace of its own needs root.
    """
    proofs = list(_distinct_checks(document))
    secure = bool(effective.global_defs(document).enable_script_security)
    loop = Loop()
    stubs = Stubs(loop)
    waiting = 0

    def on_result(key: tuple[int, Fault], _before: object, _after: object, outcome: Outcome) -> None:
        nonlocal waiting
        proof, fault = key
        if fault not in proofs[proof].results:
            proofs[proof].results[fault] = (outcome.ok, outcome.text)
            waiting -= 1
            if not waiting:
                loop.stop()

    runner = Runner(loop, on_result, lambda: 0.0)
    runner.context.needs_verdicts = True
    checks = {}
    for number, proof in enumerate(proofs):
        proof.skip_reason = _untestable_reason(proof.check, secure)
        if proof.skip_reason:
            continue
        for fault in faults(proof.check):
            checks[number, fault] = (_ONCE, _directed_to(proof.check, fault, stubs))
    waiting = len(checks)
    if checks:
        runner.load(checks, lambda _key: None)
        loop.run()
    runner.stop()
    stubs.close()
    loop.close()
    for proof in proofs:
        proof.results = {fault: proof.results[fault] for fault in Fault if fault in proof.results}
    return proofs


def faults(check: Check) -> Iterator[Fault]:
    """The faults that apply to a check."""
    yield Fault.CLOSED
    if isinstance(check, MiscCheck):
        return
    yield Fault.WRONG
    if isinstance(check, HttpCheck):
        yield Fault.PAGE
    if isinstance(check, GrpcCheck):
        yield Fault.NOT_SERVING
    yield Fault.SILENT
    if _kind(check) == _STREAM:
        yield Fault.SLOW


def _kind(check: Check) -> int:
    return _STREAM if issubclass(TASKS[type(check)], StreamTask) else _DATAGRAM


def _distinct_checks(document: model.Document) -> Iterator[Proof]:
    proofs: dict[Check, Proof] = {}
    for key in plan_checks.plan(expand_with_samples(document), default_user(document)).checks:
        for check in _by_url(key.check):
            proof = proofs.setdefault(_without_endpoint(check), Proof(check))
            if (key.server, key.service) not in proof.servers:
                proof.servers.append((key.server, key.service))
    yield from proofs.values()


def _by_url(check: Check) -> Iterator[Check]:
    """An HTTP check as one check per url; any other check unchanged."""
    if isinstance(check, HttpCheck):
        for url in check.urls:
            yield replace(check, urls=(url,))
    else:
        yield check


def _without_endpoint(check: Check) -> Check:
    """The check without its endpoint, to find equal ones."""
    return (
        check if isinstance(check, (MiscCheck, FileCheck, BfdCheck)) else _with_endpoint(check, Endpoint(LOOPBACK, 0))
    )


def _with_endpoint(check: Any, end: Endpoint) -> Check:
    redirected: Check = replace(check, endpoint=end)
    return redirected


def _untestable_reason(check: Check, secure: bool) -> str:
    if isinstance(check, PingCheck):
        return "the kernel answers pings to loopback: stop a server's network instead"
    if check.name == "UPSTREAM_CHECK":
        return "it fails only beside a server that answers: cut one resolver off from its upstream instead"
    if isinstance(check, FileCheck):
        return "it follows the number in a file"
    if isinstance(check, BfdCheck):
        return "it follows a BFD session: end the one on the other side"
    return _why_script_cannot_run(check, secure) if isinstance(check, MiscCheck) else ""


def _why_script_cannot_run(check: MiscCheck, secure: bool) -> str:
    if check.user not in (None, "root", "0"):
        return f"the script runs as {check.user}, who cannot be given a network of its own"
    if os.geteuid() != 0 or shutil.which("unshare") is None:
        return "a script is tested in its own network namespace, which needs root and unshare"
    refusal = Machine().runs(model.Script(check.argv), model.UserGroup(check.user or "0"), secure=secure)
    return f"the agent leaves the check out: {refusal.reason}" if isinstance(refusal, Refusal) else ""


def _directed_to(check: Check, fault: Fault, stubs: Stubs) -> Check:
    """The check, directed to a simulated server with this fault."""
    if isinstance(check, MiscCheck):
        return replace(
            check, argv=("unshare", "--net", "--", *check.argv), timeout=min(check.timeout, MAX_SCRIPT_TIMEOUT)
        )
    kind = _kind(check)
    if fault is Fault.CLOSED:
        port = stubs.closed(kind)
    elif fault is Fault.SILENT:
        port = stubs.silent(kind)
    elif fault is Fault.SLOW:
        port = stubs.dripping(STUB_TIMEOUT / 2)
    elif fault in _WRONG_CONTENT:
        port = stubs.wrong(kind, _answer_with_wrong_content(check))
    elif isinstance(check, DnsCheck):
        port = stubs.wrong(kind, _encode_refusal)
    else:
        port = stubs.wrong(kind, lambda _data: _JUNK)
    redirected = _with_endpoint(check, Endpoint(LOOPBACK, port, STUB_TIMEOUT))
    if fault in _WRONG_CONTENT and isinstance(redirected, (HttpCheck, GrpcCheck)):
        return replace(redirected, tls=None, proxy_protocol=None)
    return redirected


def _answer_with_wrong_content(check: Check) -> Answer:
    if isinstance(check, HttpCheck) and check.http_protocol != "2":
        return lambda data: _PAGE if data else b""
    from . import http2_answers  # noqa: PLC0415 - h2 takes time, and few files need it

    return http2_answers.answer_with_page if isinstance(check, HttpCheck) else http2_answers.answer_not_serving


def _encode_refusal(query: bytes) -> bytes:
    """A DNS answer with the code REFUSED."""
    return query[:2] + bytes([0x80 | query[2], 0x80 | _REFUSED]) + query[4:]


def describe_check(check: Check) -> str:
    """A short description of a check, without its endpoint."""
    if isinstance(check, HttpCheck):
        url = check.urls[0]
        criteria = [name for name, at in (("digest", url.digest), ("regex", url.match)) if at is not None]
        criteria += ["HTTP/2"] if check.http_protocol == "2" else []
        request = url.path if url.method == "GET" else f"{url.method} {url.path}"
        return f"{check.name} {request}" + (f" ({', '.join(criteria)})" if criteria else "")
    if isinstance(check, GrpcCheck):
        return f"{check.name} {check.service}".rstrip()
    if isinstance(check, SimpletcpCheck):
        return f"{check.name} {check.receive.pattern!r}"
    if isinstance(check, DnsCheck):
        return f"{check.name} {check.type} {check.qname}"
    if isinstance(check, MiscCheck):
        return f"{check.name} {' '.join(check.argv)}"
    if isinstance(check, FileCheck):
        return f"{check.name} {check.path}"
    if isinstance(check, BfdCheck):
        return f"{check.name} {check.instance}"
    login = getattr(check, "login", None) or getattr(check, "user", None)
    return f"{check.name} as {login}" if login else check.name


def _list_stronger_checks(proof: Proof, proofs: Sequence[Proof]) -> list[Check]:
    """Return the other checks of its servers that detect all that it misses; none unless each server has one."""
    detecting = [other for other in proofs if set(proof.undetected) <= other.results.keys() - other.undetected]
    stronger = [other for other in detecting if not set(other.servers).isdisjoint(proof.servers)]
    covered = {server for other in stronger for server in other.servers}
    return [other.check for other in stronger] if covered.issuperset(proof.servers) else []


def suggest_remedy(proof: Proof, proofs: Sequence[Proof]) -> str:
    """A hint how a check could detect the faults that it misses. proofs: those of the whole file."""
    if stronger := _list_stronger_checks(proof, proofs):
        names = ", ".join(dict.fromkeys(map(describe_check, stronger)))
        return f"each of its servers also has a check that detects these: {names}"
    check = proof.check
    if isinstance(check, TcpCheck):
        return "it tests only that the port is open: use a check of the protocol, such as HTTP_GET"
    if isinstance(check, HttpCheck):
        if check.urls[0].method == "HEAD":
            return "HEAD gets only the status: GET with digest or regex tests the page"
        return "it tests only the status: digest or regex tests the page"
    if isinstance(check, UdpCheck):
        return "it passes without a reply: add require_reply, with the bytes of a good reply"
    if isinstance(check, SimpletcpCheck):
        return "receive matches anything: make it the beginning of a good response"
    if isinstance(check, MiscCheck):
        return "the script exits with 0 although no server can be reached"
    return "it accepts any response"
