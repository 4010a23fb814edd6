# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent process, which runs the agent's child processes.

The parent reads and validates the file, forks the children, restarts them when they die, passes reloads on to them,
answers on the control socket, and notifies the service manager. It sets no addresses and no IPVS table itself. If it is
killed, the children stop gracefully unless a new parent takes over in time (ipc/handover_file.py).

Signals are keepalived's: HUP reloads, TERM and INT stop; the signals for data, statistics and JSON write the status.
Long because signals, requests and the children's messages meet only here.
"""

from __future__ import annotations

import functools
import json
import logging
import os
import signal
import sys
import time
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from .. import KEEPALIVED, __version__
from ..config import edits_io, prepared_table_io
from ..config.revision_io import read_revision, read_signature
from ..control import events, requests, unix
from ..control.mastership_requests import RequestsFile, find_standby_path
from ..control.recent import History
from ..ipc import messages
from ..ipc.child_loop import collect_new_garbage
from ..ipc.handover_file import CLAIM, path_of
from ..loop import Loop
from ..monitoring.dumps.files_io import Dumps
from ..monitoring.http_io import Listener
from ..monitoring.routes_io import Routes, import_renderers
from ..plan.monitoring import http_settings
from ..plan.parent import ParentSettings
from ..system import pid_files, systemd_io
from ..system import signal_numbers as signums
from ..system.title_io import Title, rename
from . import ability, observers, restart, settings_io
from . import status as parent_status
from .child import Child, ChildKind, log_bug
from .handover import Handover
from .master_socket import MasterSocket
from .primaries_file_io import PrimariesFile
from .relay import Relay, SharedReloads
from .stop_signals_io import StopSignals
from .supervisor import Hooks, Supervisor
from .table_store_io import TableStore
from .tables_io import FileTables
from .watchdog import Watchdog

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..config.load import Config
    from ..control.client import Answer
    from .callbacks import Callbacks
    from .options import Options

log = logging.getLogger("lvs-agent")

EXEC_AGAIN = -1
"""The result of `run` that tells the caller to exec the agent's program again in this process."""
SOCKET_CHECK_INTERVAL = 2.0
"""Seconds between two checks whether the control socket still exists."""
ERROR_PAUSE = 0.2
"""Seconds to wait after an unhandled exception in the parent, because it may recur at once."""


class Parent:
    """The parent process. `run` returns the exit status."""

    def __init__(self, options: Options, config: Config, reread: Callable[[], Config], callbacks: Callbacks) -> None:
        """`reread` reads the file again."""
        self.options, self.config, self._reread, self._callbacks = options, config, reread, callbacks
        self.loop = Loop()
        self.children = {kind.name: Child(self.loop, kind, options) for kind in callbacks.kinds}
        self.server: unix.Listener | None = None
        self.relay = Relay()
        self._reload_requests = SharedReloads(self.loop, self._reload_on_request)
        self.mastership_requests = RequestsFile(
            os.path.join(os.path.dirname(options.socket_path), "mastership.json"),
            find_standby_path(options.state_directory, options.socket_path),
        )
        self._primaries = PrimariesFile(options.state_directory)
        self.stopping = False
        self.loaded_at = time.time()
        self.reloads = {"accepted": 0, "refused": 0}
        self.last_refusal: list[str] = []
        self.statuses = parent_status.Statuses(self.loop, self.children, self._own_status, self._list_problems)
        self.status = self.statuses.request
        self._master_socket = MasterSocket(self.loop, options.socket_path, self.status)
        self.history = History()
        self.routes = Routes(self.loop, self.status, callbacks.add_traffic, self.history.list_latest, config.document)
        self.exposition = Listener(self.loop, self.routes.serve)
        self.dumps = Dumps(self.status, lambda: self.config.document, callbacks.services, options.status_file)
        self.handover = Handover(
            self.loop, path_of(options.socket_path), self.children, lambda: self.config.sha256, options.keep
        )
        self._stop_signals = StopSignals(self.loop, self.stop)
        hooks = Hooks(
            lambda: self.config.document,
            callbacks.sweep,
            self._after_fork,
            self._on_message,
            self._on_end,
            self.stop,
            callbacks.watch_successors,
        )
        facts = (
            messages.Journal(options.journal),
            messages.VrrpStates({}),
            messages.BfdStates({}),
            messages.MastershipRequests(self.mastership_requests.requests, self.mastership_requests.signatures),
            *self._primaries.facts,
        )
        self.supervisor = Supervisor(self.loop, options, self.children, self.handover, hooks, facts)
        self.settings, self.title = callbacks.parent_settings(config.document), Title()
        self.timetable = settings_io.Timetable(self.loop, self._hang_up)
        self.watchdog = Watchdog(
            self.loop, self.children.values(), lambda: self.settings.advert_int, self._report_ability
        )
        self.table_store = TableStore(
            self.loop,
            prepared_table_io.path_of(options.state_directory),
            lambda: None if self.stopping else callbacks.prepare_table(self.config),
        )
        self._tables = FileTables(self.loop)
        self._table_error, self._impaired = "", ""
        self._restarting = False
        self._socket_error = ""  # why there is no control socket, '' if there is one

    def _show_name(self) -> None:
        """Set the process name; with process_name, or as keepalived, the command line too."""
        name, words = self.settings.name, sys.argv[1:]
        if self.options.as_keepalived:
            name, words = KEEPALIVED if name == ParentSettings.name else name, words[1:]
        rename(name)
        self.title.show("" if name == ParentSettings.name else name, words)

    # -- start and children ----------------------------------------------------

    def run(self) -> int:
        """Serve until told to stop."""
        os.register_at_fork(after_in_child=collect_new_garbage)  # also in the helpers that a child forks
        self._show_name()
        self._watch_signals()
        pid_files.write_pid(self.options.pid_file, os.getpid())
        self._maintain_socket(0.0)
        self._callbacks.on_reachable()
        self.handover.read()
        if not self.handover.succeeds:  # a restart is no start for the clients
            settings_io.run(
                "startup_script", self.settings.startup, self.settings.startup_limit, self.options.scripts_umask
            )
        self._stop_signals.open(ignore_sigint=self.options.ignore_sigint)
        self.timetable.configure(self.settings)
        self._apply_roles()
        collect_new_garbage()
        settings_io.save_config(self.config.document, 0)
        self.handover.end_idle()
        self.watchdog.start()
        self._turn()
        self._stop_signals.close()
        self._tables.remove(is_restart=self._restarting)
        if self._restarting:
            return EXEC_AGAIN
        if self.server is not None:
            self.server.close(unlink=True)
        self._master_socket.close(unlink=True)
        for path in (
            self.handover.path,
            self.handover.path + CLAIM,
            self.options.pid_file,
            *self.options.child_pid_files.values(),
        ):
            pid_files.remove(path)
        self.handover.write_kept()
        settings_io.run(
            "shutdown_script", self.settings.shutdown, self.settings.shutdown_limit, self.options.scripts_umask
        )
        log.info("stopped")
        return 0

    def _maintain_socket(self, _now: float) -> None:
        """Open the control socket, and again if it was deleted: status, reload and restart need it."""
        try:
            if self.server is None:
                self.server = unix.Listener(self.loop, self.options.socket_path, self.answer)
                self.server.admit(self._callbacks.socket_group(self.config.document))
            elif self.server.renew():
                log.warning("the control socket %s was deleted; creating it again", self.server.path)
                self.handover.write_handover()
            self._socket_error = ""
            if self.handover.error:
                self.handover.write_handover()
        except OSError as error:
            if str(error) != self._socket_error:
                self._socket_error = str(error)
                log.error("no control socket at %s: %s", self.options.socket_path, error.strerror)
        self._master_socket.maintain()
        self.mastership_requests.retry()
        self._primaries.maintain(self.loop.now())
        self.loop.wake("control socket", self.loop.now() + SOCKET_CHECK_INTERVAL, self._maintain_socket)

    def _turn(self) -> None:
        """Run the event loop until it is stopped. An unhandled exception is logged and does not end the children."""
        while True:
            try:
                self.loop.run()
            except Exception as error:  # noqa: BLE001 - as above
                log_bug("parent", error)
                time.sleep(ERROR_PAUSE)
                self._reap()
            else:
                return

    def _apply_roles(self) -> None:
        """Start the children that the file needs, stop those it does not need, reload the others."""
        http = http_settings(self.config.document)
        self.routes.configure(self.config.document, has_page=http.has_page, listens=http.place is not None)
        self.exposition.configure(http.place, http.allowed, http.closed_vips)
        if self.server is not None:
            self.server.admit(self._callbacks.socket_group(self.config.document))
        self.supervisor.pass_on(messages.LoadedFile(self.config.sha256))
        self.supervisor.apply(self.config.document)
        if http.place is not None:
            import_renderers()
        self._tables.configure(self.settings.tables)
        self.table_store.schedule()
        self._report_ready()

    def _report_ready(self) -> None:
        """Report READY to the service manager once all needed children are ready."""
        self.handover.let_begin()
        if self.stopping or not all(c.ready for c in self.children.values() if c.needed and not c.kind.observes):
            return
        names = ", ".join(c.name for c in self.children.values() if c.needed) or "nothing to run in this file"
        systemd_io.notify("READY=1", f"STATUS=serving: {names}")

    def _report_ability(self) -> None:
        """Tell the children when this director becomes unable to forward or judge, and able again."""
        checkers = [child for child in self.children.values() if child.kind.fills_table and child.needed]
        if not checkers:
            self._table_error = ""
        reason = "".join(ability.diagnose_checker(child, self.loop.now()) for child in checkers)
        reason = reason or ("" if self.settings.ipvs_optional else self._table_error)
        if reason != self._impaired and not self.stopping:
            self._impaired = reason
            self.supervisor.pass_on(messages.Impaired(reason))

    def _on_message(self, child: Child, message: messages.Message) -> None:
        if isinstance(message, messages.Ready):
            self.relay.release(child.name, child.send)
            self._report_ready()
        elif isinstance(message, messages.TableState):
            self._table_error = message.error and f"it has no IPVS table ({message.error})"
            self._report_ability()
        elif isinstance(message, messages.Released):
            self._stop_table()
        elif isinstance(message, messages.StatusPart):
            self.history.add(child.name, message.events)
            self.statuses.collect(message.number, child.name, message.part, message.problems)
        elif isinstance(message, messages.Answer):
            self.relay.on_answer(message.number, message.document)
        elif isinstance(message, messages.MastershipRequests):
            self.mastership_requests.keep(message.requests, message.signatures)
        elif isinstance(message, (messages.OwnPrimaries, messages.TrackedPrimaries)):
            self._primaries.keep(message)
        elif isinstance(message, messages.AskStatus):
            self.status(lambda text: child.send(messages.Status(text)))
        elif isinstance(message, messages.Perform):
            self._perform(message, lambda: child.send(messages.Done(message.number)))

    def _perform(self, request: messages.Perform, on_done: Callable[[], None]) -> None:
        if request.what == "RELOAD":
            on_done()  # before the reload, as in keepalived
            self.loop.wake("asked reload", self.loop.now(), lambda _now: self._hang_up())
        elif request.what == "GARP":
            self.supervisor.pass_on(messages.Announce(request.router))
            on_done()
        else:
            self.dumps.write(request.what, on_done)

    def _on_end(self, name: str) -> None:
        """Answer the requests to a child that has ended without it."""
        self.relay.on_child_end(name)
        self.statuses.on_child_end(name)
        if self.children[name].kind.advertises:
            self._stop_table()

    def _after_fork(self) -> None:
        """Close the parent's sockets in a newly forked child."""
        if self.server is not None:
            self.server.close(unlink=False)
        self._master_socket.close(unlink=False)
        self.exposition.abandon()
        self.table_store.abandon()
        self._stop_signals.abandon()
        for child in self.children.values():
            if child.channel is not None:
                child.channel.abandon()
        self.loop.close()

    # -- signals ---------------------------------------------------------------

    def _watch_signals(self) -> None:
        self.loop.on_signal(signal.SIGCHLD, self._reap)
        self.loop.on_signal(signal.SIGTERM, self.stop)
        self.loop.on_signal(signal.SIGINT, (lambda: None) if self.options.ignore_sigint else self.stop)
        self.loop.on_signal(signal.SIGHUP, self._hang_up)
        for name in signums.DUMPS:
            self.loop.on_signal(signums.SIGNALS[name], self.dumps.signalled(name))
        signal.signal(signal.SIGPIPE, signal.SIG_IGN)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, signums.REQUESTS)  # see cli/run.py

    def _hang_up(self) -> None:
        """Reload, unless the agent is stopping. A program that drives keepalived would not learn of a refusal."""
        if not self.stopping:
            self.reload(as_start=self.options.as_keepalived)

    def _reap(self) -> None:
        self.supervisor.reap()
        if self.stopping:
            for child in self.children.values():
                if child.kind.stop_message is not None and not child.pid:
                    self.supervisor.pass_on(child.kind.stop_message)
            observers.stop_if_alone(self.children.values())
            if not any(child.pid for child in self.children.values()):
                self.loop.stop()

    def stop(self) -> None:
        """Stop gracefully. The IPVS table stays until the addresses are gone: without it the kernel would reset the
        connections that the next master is to continue.
        """
        if self.stopping:
            return
        self.stopping = True
        systemd_io.notify("STOPPING=1", f"EXTEND_TIMEOUT_USEC={self.settings.stop_timeout * 1e6:.0f}")
        has_addresses = any(child.pid for child in self.children.values() if child.kind.advertises)
        self._stop_children(lambda kind: not (kind.observes or (kind.fills_table and has_addresses)))
        self._reap()

    def _stop_table(self) -> None:
        """During a stop: the addresses are gone, so the table can go too."""
        if self.stopping and any(child.needed for child in self.children.values() if child.kind.fills_table):
            self._stop_children(lambda kind: kind.fills_table)

    def _stop_children(self, which: Callable[[ChildKind], bool]) -> None:
        """Children that do not end in time (`stop_timeout`) are killed."""
        for child in self.children.values():
            if which(child.kind):
                self.supervisor.stop(child, keep=child.name in self.options.keep)
        self.loop.wake("patience", self.loop.now() + self.settings.stop_timeout, lambda _now: self._kill())

    def _kill(self) -> None:
        for child in self.children.values():
            if child.pid and not (child.kind.fills_table and child.needed):  # that one was not told to stop yet
                log.error("%s child does not stop: killed", child.name)
                os.kill(child.pid, signal.SIGKILL)

    # -- reload ----------------------------------------------------------------

    def reload(self, *, as_start: bool = False) -> list[str]:
        """Read the file again and return the findings as text. A file with errors changes nothing.

        as_start: skip the mistakes that a start skips.
        """
        systemd_io.notify("RELOADING=1", f"MONOTONIC_USEC={time.clock_gettime_ns(time.CLOCK_MONOTONIC) // 1000}")
        with settings_io.reading(self.settings):
            config = self._reread() if as_start else self._reread().at_reload(self.config)
        settings_io.report(self.settings, config.rendered)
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
            self.config, self.settings = config, self._callbacks.parent_settings(config.document)
            self._show_name()
            self.timetable.configure(self.settings)
            self._apply_roles()
            settings_io.save_config(config.document, self.reloads["accepted"])
            log.info(events.RELOADED, self.options.file)
        self._report_ready()
        idle = [f"warning: {one.text}" for one in self._list_problems() if one.code == "nothing-configured"]
        return [*config.rendered, *([] if config.errors else idle)]

    def _reload_on_request(self) -> dict[str, Any]:
        """Reload, and return the response for the control socket."""
        if self.stopping:  # it would start the children again, and VRRP would take the VIPs without an IPVS table
            return {"ok": False, "findings": [], "error": "the agent is stopping; its next start reads the file"}
        refused = self.reloads["refused"]
        findings = self.reload()
        return {"ok": self.reloads["refused"] == refused, "findings": findings}

    def restart(self, answer: Answer) -> None:
        """Replace this process by the program now on disk; the children serve until it has started its own. The file is
        read first, and one with errors changes nothing.
        """
        response = self._reload_on_request()
        if not response["ok"]:
            answer(response)
            return
        findings = response["findings"]
        restart.when_loaded(
            self.loop, self.children.values(), self.handover, self.relay, findings, answer, self._request_exec
        )

    def _request_exec(self) -> None:
        if not self.stopping:
            log.info("restarting")
            self._restarting = True
            self.loop.stop()

    # -- control socket --------------------------------------------------------

    def answer(self, request: dict[str, object], answer: Answer) -> None:
        """Answer one request on the control socket."""
        command = request["command"]
        if command == "status" and request.get("traffic") is True:
            self.status(lambda status: answer({"ok": True, "status": self._add_traffic(status)}))
        elif command == "status":
            self.status(lambda status: answer(f'{{"ok":true,"status":{status}}}'))
        elif command == "reload":
            self._reload_requests.add(answer)
        elif command == "restart":
            self.restart(answer)
        elif command == "places":
            answer({"ok": True, "places": self._callbacks.places(self.config.document)})
        elif command == "ping":
            answer({"ok": True, "version": __version__, "pid": os.getpid()})
        elif command in requests.CHILDREN:
            self._relay_to_child(command, request, answer)
        else:
            commands = ", ".join(sorted(["ping", "places", "reload", "restart", "status", *requests.CHILDREN]))
            answer({"ok": False, "error": f"no command {command!r}; there are: {commands}"})

    def _relay_to_child(self, command: str, request: dict[str, object], answer: Answer) -> None:
        """Pass a request on to the child that answers it."""
        name, read = requests.CHILDREN[command]
        try:
            kind, words = read(request)
            signature = requests.read_signature(request, time.time())
        except ValueError as error:
            answer({"ok": False, "error": str(error)})
            return
        if self._restarting:
            answer({"ok": False, "error": "the agent is restarting; try again"})
            return
        child = self.children.get(name)
        send: messages.Send | None = None
        if child is not None and child.channel is not None:
            # Virtual routers get the stored requests when they begin, which would undo one that came before.
            is_early = child.kind.advertises and not child.ready
            send = functools.partial(self.relay.hold, name) if is_early else child.send
        self.relay.forward(name, send, kind, words, answer, signature)

    def _add_traffic(self, text: str) -> status_types.Status:
        """Only on request, because it takes long with thousands of servers."""
        status: status_types.Status = json.loads(text)
        self._callbacks.add_traffic(self.config.document, status)
        return status

    def _own_status(self) -> status_types.Own:
        config: status_types.Config = {
            "file": self.options.file,
            "config_id": self.options.config_id,
            "sha256": self.config.sha256,
            "loaded_at": self.loaded_at,
            "warnings": len(self.config.rendered),
            "reloads": dict(self.reloads),
            "last_refusal": self.last_refusal,
            "revision": read_revision(self.config.sha256),
        }
        read_signature(config["revision"]).add_to(config)
        watchers = observers.watchers(self.children.values(), self.exposition, self.options.pid_file)
        return parent_status.report(config, self.children.values(), watchers, self.loop.now())

    def _list_problems(self) -> list[Finding]:
        problems = []
        if self.stopping:
            problems.append(make_finding("agent-stopping", "", "the agent is stopping"))
        elif not any(child.needed for child in self.children.values()):
            text = f"{self.options.file} has nothing to run, so this director serves nothing"
            problems.append(make_finding("nothing-configured", "", text))
        if self.handover.error:
            text = f"{self.handover.error}; lvs-agent restart is refused until that file can be written"
            problems.append(make_finding("state-not-saved", self.handover.path, text))
        if not os.path.exists(logging.__file__):
            text = f"the library of the running Python, {os.path.dirname(logging.__path__[0])}, has been removed"
            problems.append(make_finding("python-replaced", "", text))
        if not self.last_refusal:  # that problem says so already
            problems += edits_io.list_problems(self.config)
        problems += self.mastership_requests.list_problems()
        problems += self._primaries.list_problems()
        problems += self._tables.list_problems()
        if self._socket_error:
            text = f"no control socket at {self.options.socket_path}: {self._socket_error}"
            problems.append(make_finding("no-control-socket", self.options.socket_path, text))
        return problems
