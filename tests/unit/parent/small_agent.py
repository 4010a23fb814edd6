# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent process with small children of its own, in a process of its own."""

from __future__ import annotations

import gc
import os
import signal
import time
import traceback
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, Any, ClassVar

from lvs_agent.control import unix
from lvs_agent.ipc import messages
from lvs_agent.loop import Loop
from lvs_agent.parent.callbacks import Callbacks
from lvs_agent.parent.child import ChildKind
from lvs_agent.parent.daemon import Parent
from lvs_agent.parent.options import Options

if TYPE_CHECKING:
    import pathlib


@dataclass(frozen=True)
class Document:
    """As much of a document as the parent looks at."""

    serial: int
    slow: float = 0.0
    lonely: float = 0.0
    """Seconds a child serves on without its parent."""
    late: float = 0.0
    """Seconds until a child is prepared; it is ready after twice as long."""
    vrrp_instances: tuple = ("VI_1",)
    virtual_servers: tuple = ("VS_1",)
    global_defs: None = None


@dataclass(frozen=True)
class Config:
    """As reading.Config."""

    document: Document
    errors: bool = False
    rendered: list[str] = field(default_factory=list)
    sha256: str = "0"
    inputs: dict = field(default_factory=dict)
    patterns: tuple = ()

    def at_reload(self, _served: Config) -> Config:
        return self


UNLUCKY, STUBBORN = 13, 66
"""A child does not survive the reload of the one, nor a stop with the other."""


def body(channel, document, carried, *, last: type = messages.Ready) -> int:
    """Serves its channel; the status tells what it was given. It reports one state, as the VRRP child does."""
    loop = Loop()
    mask = os.umask(0)
    os.umask(mask)
    status = {"serial": document.serial, "resume": dict(carried), "umask": mask, "collects": gc.isenabled()}
    began = document.serial

    def message(got: Any) -> None:
        if isinstance(got, messages.AskStatusPart):
            channel.send(messages.StatusPart(got.number, dict(status, began=began)))
        elif isinstance(got, messages.Reload):
            if got.document.serial == UNLUCKY:
                raise ValueError("a bug")
            status["serial"], status["reloads"] = got.document.serial, status.get("reloads", 0) + 1
            channel.send(messages.Reloaded())
        elif isinstance(got, messages.Begin):
            status["handed"], status["at"] = got.after_another, time.monotonic()
            channel.send(messages.Ready())
        elif isinstance(got, messages.Stop):
            time.sleep(document.slow)
            if status["serial"] == STUBBORN:
                raise ValueError("a bug")
            loop.stop()

    def orphaned() -> None:
        loop.wake("orphaned", loop.now() + document.lonely, lambda _now: loop.stop())

    channel.attach(loop, message, orphaned)
    channel.send(messages.States({"VI_1": "MASTER"}))
    time.sleep(document.late * (2 if last is messages.Ready else 1))  # the checker after VRRP
    channel.send(last())
    loop.run()
    loop.close()
    return 0


class Agent:
    """A parent in a process of its own, and what its file will say at the next reload."""

    started: ClassVar[list[Agent]] = []
    """The agents that the running test has started."""

    def __init__(self, folder: pathlib.Path, *, sha256: str = "0", wait: bool = True, **document: float) -> None:
        self.socket, self.next, self.swept = str(folder / "s" / "control.sock"), folder / "next", folder / "swept"
        self.reading = folder / "reading"
        options = Options(file="x.conf", socket_path=self.socket, pid_file=str(folder / "pid"), scripts_umask=0o137)
        self.began = time.monotonic()
        self.pid = os.fork()
        if self.pid == 0:
            callbacks = Callbacks(
                (
                    ChildKind(
                        "checker", body, lambda document, _options: bool(document.virtual_servers), fills_table=True
                    ),
                    ChildKind(
                        "vrrp",
                        partial(body, last=messages.Prepared),
                        lambda document, _options: bool(document.vrrp_instances),
                        advertises=True,
                    ),
                ),
                self._sweep,
                lambda document: document.bug,
            )
            gc.disable()  # as while the agent reads its file
            try:
                os._exit(Parent(options, Config(Document(1, **document), sha256=sha256), self._reread, callbacks).run())
            except BaseException:  # or this fork would go on to run the remaining tests
                traceback.print_exc()
                os._exit(1)
        self.started.append(self)
        if wait:
            self.until(lambda: all(p["ready"] for p in self.status()["processes"].values()))

    def end(self) -> None:
        os.kill(self.pid, signal.SIGTERM)
        self.wait()

    def _sweep(self, document, but, report) -> None:
        self.swept.write_text(f"{document.serial} but {but and but.serial} {report}")

    def _reread(self) -> Config:
        text = self.next.read_text()
        if text.startswith("slow "):
            self.reading.touch()
            self.until(lambda: not self.reading.exists())
            text = text[5:]
        if text.startswith("bad"):
            return Config(Document(0), errors=True, rendered=[text])
        if text == "no servers":
            return Config(Document(9, virtual_servers=()))
        return Config(Document(int(text)))

    def status(self) -> dict:
        return self.ask(command="status")["status"]

    def ask(self, **request: Any) -> dict:
        for _ in range(200):
            try:
                return unix.ask(request, self.socket, timeout=10)
            except (FileNotFoundError, ConnectionError):
                time.sleep(0.02)
        raise AssertionError("no control socket")

    def until(self, true) -> None:
        for _ in range(500):
            if true():
                return
            time.sleep(0.02)
        raise AssertionError("never happened")

    def child(self, name: str) -> int:
        return self.status()["processes"][name]["pid"]

    def wait(self) -> int:
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
