# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent process, which runs the agent's child processes.

The parent reads and validates the file, forks the children, restarts them when they die, passes reloads on to them,
answers on the control socket, and notifies the service manager. It sets no addresses and no IPVS table itself. If it is
killed, the children stop gracefully unless a new parent takes over in time (control/handover.py).

Signals are keepalived's: HUP reloads, TERM and INT stop; the signals for data, statistics and JSON write the status.
"""

from __future__ import annotations

import gc
import json
import logging
import os
import signal
import sys
import time
from typing import TYPE_CHECKING, Any, Callable, Dict, List, Optional, Tuple

from .. import __version__
from ..control import events, files, requests, systemd, unix
from ..control.exposition import Listener
from ..control.handover import CLAIM
from ..control.mastership_requests import RequestsFile
from ..control.relay import Relay
from ..loop import Loop
from ..plan.life import Life
from . import life_io
from . import signal_numbers as signums
from . import status as parent_status
from .child import Child, tell_bug
from .dumps_io import Dumps
from .handover import Handover
from .observers import Observers
from .title_io import Title, rename

if TYPE_CHECKING:
    from ..reading import Config
    from .children import ChildKind
    from .options import Callbacks, Options

log = logging.getLogger("lvs-agent")

BECOME = -1
"""The result of `run` that tells the caller to exec the agent's program again in this process."""
SOCKET_LOOK = 2.0
"""Seconds between two checks whether the control socket still exists."""
PREPARE_AFTER = 1.0
"""Seconds after a start or reload until the table for the next start is written, so that the children come first."""
PAUSE = 0.2
"""Seconds to wait after an unhandled exception in the parent, because it may recur at once."""


class Parent:
    """The parent process. `run` returns the exit status."""

    def __init__(self, options: Options, config: Config, reread: Callable[[], Config], callbacks: Callbacks) -> None:
        """`reread` reads the file again."""
        self.options, self.config, self._reread, self._callbacks = options, config, reread, callbacks
        self.loop = Loop()
        self.children = {kind.name: Child(self, kind) for kind in callbacks.kinds}
        self.server: Optional[unix.Server] = None
        self.relay = Relay()
        self.exposition = Listener(self.loop, self._expose)
        self.mastership_requests = RequestsFile(os.path.join(os.path.dirname(options.socket_path), "mastership.json"))
        self.stopping = False
        self.loaded_at = time.time()
        self.reloads = {"accepted": 0, "refused": 0}
        self.last_refusal: List[str] = []
        self.statuses = parent_status.Statuses(self)
        self.status = self.statuses.ask
        self.services = callbacks.services
        self.dumps = Dumps(self)
        self.observers = Observers(self)
        self._bfd_states: Dict[str, int] = {}
        """The known states of BFD sessions (1 or 0), whichever process runs them."""
        self.handover = Handover(self)
        self.life, self.title = callbacks.life(config.document), Title()
        self.timetable = life_io.Timetable(self.loop, self.reload)
        self._restarting = False
        self._socket_error = ""  # why there is no control socket, '' if there is one

    def _show_name(self) -> None:
        """Set the process name; with process_name the command line too."""
        rename(self.life.name)
        self.title.show(self.life.name if self.life.name != Life.name else "", sys.argv[1:])

    # -- start and children ----------------------------------------------------

    def run(self) -> int:
        """Serve until told to stop."""
        self._show_name()
        self._watch_signals()
        files.write_pid(self.options.pid_file, os.getpid())
        self._maintain_socket(0.0)
        self.handover.look()
        if not self.handover.succeeds:  # a restart is no start for the clients
            life_io.run("startup_script", self.life.startup, self.life.startup_limit, self.options.scripts_umask)
        self.timetable.configure(self.life)
        gc.freeze()  # so that the garbage collector writes to no pages that the children share
        self._apply_roles()
        gc.enable()
        self.handover.end_idle()
        period = systemd.watchdog_period()
        if period is not None:
            self._watchdog(period)
        self._turn()
        if self._restarting:
            return BECOME
        if self.server is not None:
            self.server.close(unlink=True)
        for path in (
            self.handover.path,
            self.handover.path + CLAIM,
            self.options.pid_file,
            *self.options.child_pid_files.values(),
        ):
            files.remove(path)
        self.handover.write_kept()
        life_io.run("shutdown_script", self.life.shutdown, self.life.shutdown_limit, self.options.scripts_umask)
        log.info("stopped")
        return 0

    def _maintain_socket(self, _now: float) -> None:
        """Open the control socket, and again if it was deleted: status, reload and restart need it."""
        try:
            if self.server is None:
                self.server = unix.Server(self.loop, self.options.socket_path, self.answer)
                self.server.admit(self._callbacks.socket_group(self.config.document))
            elif self.server.renew():
                log.warning("the control socket %s was deleted and is made again", self.server.path)
                self.handover.write_handover()
            self._socket_error = ""
        except OSError as error:
            if str(error) != self._socket_error:
                self._socket_error = str(error)
                log.error("no control socket at %s: %s", self.options.socket_path, error.strerror)
        self.loop.wake("control socket", self.loop.now() + SOCKET_LOOK, self._maintain_socket)

    def _turn(self) -> None:
        """Run the event loop until it is stopped. An unhandled exception is logged and does not end the children."""
        while True:
            try:
                self.loop.run()
            except Exception as error:  # noqa: BLE001 - as above
                tell_bug("parent", error)
                time.sleep(PAUSE)
                self._reap()
            else:
                return

    def _apply_roles(self) -> None:
        """Start the children that the file needs, stop those it does not need, reload the others."""
        self.exposition.configure(self._callbacks.metrics(self.config.document))
        if self.server is not None:
            self.server.admit(self._callbacks.socket_group(self.config.document))
        for child in self.children.values():
            wanted = child.kind.wanted(self.config.document, self.options)
            if wanted and not child.wanted:
                child.start()
            elif wanted and child.channel is not None:
                child.reload(self.config.document)
            elif not wanted and child.wanted:
                child.reload(self.config.document)  # so that it handles its parts as removed from the file
                child.stop()
        self.loop.wake("prepared table", self.loop.now() + PREPARE_AFTER, self._prepare_table)
        self.child_ready()

    def child_ready(self) -> None:
        """Report READY to the service manager once all needed children are ready."""
        self.handover.let_begin()
        if self.stopping or not all(c.ready for c in self.children.values() if c.wanted and not c.kind.observes):
            return
        names = ", ".join(c.name for c in self.children.values() if c.wanted) or "nothing to run in this file"
        systemd.notify("READY=1", f"STATUS=serving: {names}")

    def facts(self, kind: ChildKind) -> List[Tuple[str, object]]:
        """What a child of this kind gets to know before it starts: messages by the names in `hears`."""
        known: Dict[str, object] = {
            "journal": self.options.journal,
            "vrrp": self.children["vrrp"].states if "vrrp" in self.children else {},
            "bfd_states": self._bfd_states,
            "mastership_requests": self.mastership_requests.requests,
        }
        return [(name, known[name]) for name in kind.hears]

    def tell_all(self, name: str, fact: object) -> None:
        """Tell the children that hear it a fact that changed."""
        for child in self.children.values():
            if name in child.kind.hears:
                self.hand(child.name, (name, fact))

    def hand(self, name: str, message: object) -> None:
        """Send a message to a child, if it runs."""
        child = self.children.get(name)
        if child is not None and child.channel is not None:
            child.channel.send(message)

    def tell_bfd_states(self, states: Dict[str, int]) -> None:
        """Keep the states of BFD sessions and pass them on."""
        self._bfd_states = states
        self.tell_all("bfd_states", states)

    def _watchdog(self, period: float) -> None:
        """Notify the service manager's watchdog, but only while every child's event loop responds."""

        def due(now: float) -> None:
            served = [c for c in self.children.values() if not c.kind.observes and c.channel is not None]
            channels = [c.channel for c in served if c.channel is not None and c.ready]
            if all(channel.alive for channel in channels):
                systemd.notify("WATCHDOG=1")
            else:
                late = [c.name for c in served if c.channel is not None and not c.channel.alive]
                log.error("no sign of life from: %s", ", ".join(late))
            for channel in channels:
                channel.alive = False
                channel.send(("ping",))
            self.loop.wake("watchdog", now + period, due)

        for child in self.children.values():
            if child.channel is not None:
                child.channel.alive = True
        due(self.loop.now())

    def leave_in_child(self) -> None:
        """Close the parent's sockets in a newly forked child."""
        if self.server is not None:
            self.server.close(unlink=False)
        self.exposition.abandon()
        for child in self.children.values():
            if child.channel is not None:
                child.channel.abandon()
        self.loop.close()

    def _prepare_table(self, _now: float) -> None:
        """Write the table for the next start, in a process of its own: it takes time and memory with many servers."""
        if self._callbacks.prepare_table is None or self.stopping or os.fork():
            return
        try:
            self.leave_in_child()
            os.nice(19)
            self._callbacks.prepare_table(self.config)
        except Exception as error:  # noqa: BLE001 - the next start does without
            tell_bug("parent", error)
        finally:
            os._exit(0)

    def sweep(self, name: str, document: Any) -> None:
        """Remove what a document set whose VRRP child has ended, except what the present document sets too."""
        if name == "vrrp" and document is not None:
            try:
                child = self.children[name]
                self._callbacks.sweep(document, self.config.document if child.wanted else None, child.states)
            except Exception as error:  # noqa: BLE001 - the other children go on
                tell_bug("parent", error)

    # -- signals ---------------------------------------------------------------

    def _watch_signals(self) -> None:
        self.loop.on_signal(signal.SIGCHLD, self._reap)
        self.loop.on_signal(signal.SIGTERM, self.stop)
        self.loop.on_signal(signal.SIGINT, (lambda: None) if self.options.ignore_sigint else self.stop)
        self.loop.on_signal(signal.SIGHUP, self.hang_up)
        for name in signums.DUMPS:
            self.loop.on_signal(signums.SIGNALS[name], self.dumps.signalled(name))
        signal.signal(signal.SIGPIPE, signal.SIG_IGN)

    def hang_up(self) -> None:
        """Reload, unless the agent is stopping."""
        if not self.stopping:
            self.reload()

    def _reap(self) -> None:
        while True:
            try:
                pid, status = os.waitpid(-1, os.WNOHANG)
            except ChildProcessError:
                pid = 0
            if pid == 0:
                break
            for child in self.children.values():
                if child.pid == pid:
                    child.died(status)
        if self.stopping and not self.observers.are_left() and not any(c.pid for c in self.children.values()):
            self.loop.stop()

    def stop(self) -> None:
        """Stop gracefully; children that do not end in time (`life.patience`) are killed."""
        if self.stopping:
            return
        self.stopping = True
        systemd.notify("STOPPING=1")
        for child in self.children.values():
            if not child.kind.observes:
                child.stop(keep=child.name in self.options.keep)
        self.loop.wake("patience", self.loop.now() + self.life.patience, lambda _now: self._kill())
        self._reap()

    def _kill(self) -> None:
        for child in self.children.values():
            if child.pid:
                log.error("%s child does not stop: killed", child.name)
                os.kill(child.pid, signal.SIGKILL)

    # -- reload ----------------------------------------------------------------

    def reload(self) -> List[str]:
        """Read the file again and return the findings as text. A file with errors changes nothing."""
        systemd.notify("RELOADING=1", f"MONOTONIC_USEC={time.clock_gettime_ns(time.CLOCK_MONOTONIC) // 1000}")
        with life_io.reading(self.life):
            config = self._reread().at_reload(self.config)
        life_io.report(self.life, config.rendered)
        if config.errors:
            self.reloads["refused"] += 1
            self.last_refusal = config.rendered
            log.error(events.REFUSED, self.options.file)
            for line in config.rendered:
                log.error(line)  # one log entry per line of the findings
        else:
            for line in config.rendered:
                log.warning(line)
            self.reloads["accepted"] += 1
            self.last_refusal, self.loaded_at = [], time.time()
            self.config, self.life = config, self._callbacks.life(config.document)
            self._show_name()
            self.timetable.configure(self.life)
            self._apply_roles()
            log.info(events.RELOADED, self.options.file)
        self.child_ready()
        return list(config.rendered)

    def restart(self, answer: unix.Answer) -> None:
        """Replace this process by the program now on disk; the children serve until it has started its own. The file is
        read first, and one with errors changes nothing.
        """
        refused = self.reloads["refused"]
        findings = self.reload()
        ok = self.reloads["refused"] == refused
        answer({"ok": ok, "findings": findings})
        if ok and not self.stopping:
            log.info("restarting")
            self._restarting = True
            self.loop.stop()

    # -- control socket --------------------------------------------------------

    def answer(self, request: Dict[str, Any], answer: unix.Answer) -> None:
        """Answer one request on the control socket."""
        command = request["command"]
        if command == "status":
            self.status(lambda status: answer(f'{{"ok":true,"status":{status}}}'))
        elif command == "reload":
            refused = self.reloads["refused"]
            findings = self.reload()
            answer({"ok": self.reloads["refused"] == refused, "findings": findings})
        elif command == "restart":
            self.restart(answer)
        elif command == "places":
            answer({"ok": True, "places": self._callbacks.places(self.config.document)})
        elif command == "ping":
            answer({"ok": True, "version": __version__, "pid": os.getpid()})
        elif command in requests.CHILDREN:
            self._relay_to_child(command, request, answer)
        else:
            known = ", ".join(sorted(["ping", "places", "reload", "restart", "status", *requests.CHILDREN]))
            answer({"ok": False, "error": f"no command {command!r}; there are: {known}"})

    def _relay_to_child(self, command: str, request: Dict[str, Any], answer: unix.Answer) -> None:
        """Pass a request on to the child that answers it."""
        name, read = requests.CHILDREN[command]
        try:
            kind, words = read(request)
        except ValueError as error:
            answer({"ok": False, "error": str(error)})
            return
        child = self.children.get(name)
        self.relay.ask(name, child.channel if child is not None else None, kind, words, answer)

    def lost(self, name: str) -> None:
        """Clean up after a child's end: requests to it are answered without it."""
        self.relay.lost(name)
        self.handover.let_begin()
        self.statuses.lost(name)

    def _expose(self, take: Callable[[str], None]) -> None:
        def told(answer: str) -> None:
            status = json.loads(answer)
            document = self.config.document
            from ..control import metrics  # noqa: PLC0415 - few files enable them
            from . import exporter_metrics  # noqa: PLC0415

            cluster = self._callbacks.add_traffic(document, status)
            take(metrics.render(status, cluster) + exporter_metrics.render(document, status, cluster))

        self.status(told)
