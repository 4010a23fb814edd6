# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the parent process from the options of `run`: reads and validates the file, detaches, and runs it."""

from __future__ import annotations

import functools
import gc
import logging
import os
import signal
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.cache import Cache
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, floating_units

from .. import __version__
from ..checker_process import notices as checker_notices
from ..config import prepared_table, prepared_table_io
from ..config import trial_plans as planning
from ..config.load import Config, SupportCache, Unreadable, load
from ..control import agents, unix
from ..ipc import handover_file
from ..plan import parent as life
from ..plan import process as plan_process
from ..plan import runnable
from ..system import namespaces_io, surroundings_io, systemd_io
from ..system.signal_numbers import REQUESTS
from . import children, directories_io, settings_io
from . import engines_io as engines
from .callbacks import Callbacks
from .daemon import EXEC_AGAIN, Parent
from .detach_io import Caller, detach
from .identity import Identity
from .options import Options

if TYPE_CHECKING:
    from types import SimpleNamespace

    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

    from ..loop import Loop
    from ..monitoring.traffic_io import Statistics
    from ..plan import checks as plan_checks

log = logging.getLogger("lvs-agent")

SCRIPTS_UMASK = 0o177
"""The umask of scripts without -u or `umask`, as in keepalived: only their user can access the files they create."""
FAILED, REFUSED, UNREADABLE = 1, 2, 6
"""Exit statuses as in keepalived: error, configuration refused, configuration unreadable."""


def serve(options: SimpleNamespace, claimed: Sequence[str] = ()) -> int:
    """Run the agent until it is stopped; return the exit status. A file with errors is refused at start.

    claimed: the handover files in which this process has announced itself.
    """
    if options.namespace and not _enter_namespace(options.namespace):
        return REFUSED
    home = os.getcwd()
    for name in ("file", "pid", "vrrp_pid", "checkers_pid", "bfd_pid", "socket"):  # a daemon changes to /
        path = getattr(options, name)
        if path:
            setattr(options, name, os.path.abspath(path))
    cache, planner, supported = Cache(), _Planner(), SupportCache()
    show = _dump if options.dump_conf else _dump_nothing
    gc.disable()  # until the parent serves: objects made now are kept, and collecting would double the time
    try:
        config = load(options.file, options.config_id, cache, planner, supported)
    except Unreadable as error:
        log.error("%s", error)
        return UNREADABLE
    for line in config.rendered:
        (log.error if config.errors else log.warning)(line)
    if config.errors:
        log.error("%s is refused; nothing was started", options.file)
        return REFUSED
    show(config)
    if config.document.net_namespace and not options.namespace and not _enter_namespace(config.document.net_namespace):
        return REFUSED
    _import_mail(config.document)
    daemon_options = _prepare_process(options, config.document)
    table_identity = prepared_table_io.identity(sys.argv[1:], home)
    is_service = surroundings_io.is_service()
    caller = Caller() if options.dont_fork else detach()
    try:
        daemon_options, directories = _take_place(
            daemon_options, config.document, options.socket, is_service=is_service
        )
    except engines.EngineRunningError as error:
        log.error("%s", error)
        caller.refuse(REFUSED)
        return REFUSED
    _settle_claims(claimed, handover_file.path_of(daemon_options.socket_path))
    _warn(options)
    caller.leave_terminal()
    log.info("lvs-agent %s, Python %s, %s", __version__, sys.version.split()[0], options.file)

    def reread() -> Config:
        try:
            config = load(options.file, options.config_id, cache, planner, supported)
            show(config)
            return config
        except Unreadable as error:
            return Config.unreadable(options.file, str(error))
        except Exception as error:  # noqa: BLE001 - an exception in reading must not end the running agent
            text = f"{options.file}: bug in reading it: {type(error).__name__}: {error}; please report it"
            return Config.unreadable(options.file, text)

    callbacks = replace(_callbacks(daemon_options, planner), on_reachable=caller.release)
    if not options.namespace and not (directories and directories.is_inherited):
        callbacks = replace(callbacks, prepare_table=_preparing(table_identity, daemon_options, planner))
    parent = Parent(daemon_options, config, reread, callbacks)
    status = parent.run()
    if status == EXEC_AGAIN:
        return _exec_again(home, parent.title.words)
    _release_local_node(parent)
    if directories is not None:
        directories_io.leave_run_directory(directories.run)
    _ignore_signals()
    return status


def _release_local_node(parent: Parent) -> None:
    """With -I the checker was killed, so that its table stays."""
    if "checker" in parent.options.keep and "checker" in parent.children:
        from ..checker_process.child import release_local_node  # noqa: PLC0415 - only virtual servers need it

        release_local_node(parent.children["checker"].states)


def _ignore_signals() -> None:
    """Python drops its handlers while it exits, and a repeated signal would then replace the exit status."""
    for number in (signal.SIGTERM, signal.SIGINT, *REQUESTS):
        signal.signal(number, signal.SIG_IGN)


def _prepare_process(options: SimpleNamespace, document: model.Document) -> Options:
    """Set the umask, and return the options of the command line and the file together."""
    mask = plan_process.umask(effective.global_defs(document))
    if mask is not None and options.umask is None:
        os.umask(mask)
    keep = {
        name
        for name, is_kept in (("vrrp", options.dont_release_vrrp), ("checker", options.dont_release_ipvs))
        if is_kept
    }
    daemon_options = settings_io.with_pid_files(life.plan(document), _daemon_options(options, frozenset(keep)))
    if mask is None and options.umask is None:
        daemon_options = replace(daemon_options, scripts_umask=SCRIPTS_UMASK)
    return daemon_options


def _warn(options: SimpleNamespace) -> None:
    """Log what is wrong with the way in which the agent was started."""
    if options.ignored:
        log.warning("these options of keepalived are ignored: %s", " ".join(options.ignored))
    if os.geteuid():
        log.warning("not running as root: without CAP_NET_ADMIN and CAP_NET_RAW nothing is served; start it with sudo")


def _import_mail(document: model.Document) -> None:
    """Import what a mail needs. By the first alert, an upgrade may have removed this Python's library."""
    if effective.global_defs(document).smtp_server:
        import encodings.idna  # noqa: F401, PLC0415 - large, and few files send mail
        import smtplib  # noqa: F401, PLC0415


def _dump(config: Config) -> None:
    """Log the parsed configuration line by line, without passwords (`-d`)."""
    if not config.errors:
        from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import (  # noqa: PLC0415 - seldom wanted
            to_json,
        )

        for line in to_json(config.document, mask=True).splitlines():
            log.info("%s", line)


def _dump_nothing(_config: Config) -> None:
    """Log nothing (without `-d`)."""


class _Planner:
    """Makes all plans of a document. Keeps the checker's last one, so that forked children need not plan again."""

    def __init__(self) -> None:
        self.last: plan_checks.Plan | None = None

    def __call__(self, document: model.Document) -> plan_checks.Plan | None:
        self.last = planning.plans(document, checker_notices.default_user(document), self.last)
        return self.last


def _callbacks(daemon_options: Options, planner: _Planner) -> Callbacks:
    """The functions of other packages that the parent calls."""

    @functools.cache
    def open_statistics() -> Statistics:
        from ..monitoring.traffic_io import Statistics  # noqa: PLC0415 - only virtual servers need it

        return Statistics()

    def services() -> Mapping[str, plan_checks.Service]:
        return planner.last.services if planner.last is not None else {}

    def add(document: model.Document, status: Status) -> str:
        if status.get("checker"):
            from ..monitoring import traffic  # noqa: PLC0415 - as above

            traffic.add(status, services(), open_statistics().read_counters(document.net_namespace_ipvs))
        return effective.global_defs(document).cluster or ""

    return Callbacks(
        kinds=children.kinds(daemon_options, lambda: planner.last),
        sweep=functools.partial(_release, daemon_options.socket_path),
        watch_successors=_watch_successors,
        places=_list_places,
        services=services,
        add_traffic=add,
        socket_group=_socket_group,
        parent_settings=_parent_settings,
    )


def _preparing(
    identity: str, daemon_options: Options, planner: _Planner
) -> Callable[[Config], prepared_table.PreparedTable | None]:
    """The function that gives the table of an accepted configuration for the next start."""

    def prepare(config: Config) -> prepared_table.PreparedTable | None:
        document = config.document
        if not daemon_options.checkers or not document.virtual_servers:
            return None
        from ..checker_process import local_node, local_node_io  # noqa: PLC0415 - only virtual servers need them
        from ..plan import checks as plan_checks  # noqa: PLC0415

        # the last plan may be that of a refused file
        planned = plan_checks.plan(document, checker_notices.default_user(document), planner.last)
        if local_node.is_local_node(local_node_io.KERNEL, document, planned.services.values()):
            return None  # its table must not precede the bypass
        inputs = {**config.inputs, f"{prepared_table.IDLE}{daemon_options.journal}": ""}
        prepared = prepared_table.prepare(document, planned, inputs)
        if prepared is None:
            return None
        all_inputs, report, batches = prepared
        left = handover_file.path_of(daemon_options.socket_path)
        return prepared_table.PreparedTable(identity, all_inputs, left, report, batches)

    return prepare


def _exec_again(home: str, words: list[bytes]) -> int:
    """Exec the program now on disk, with this process's command line plus -n, because it need not detach again. If that
    fails this process ends with an error, and the children serve until the service manager's next start.
    """
    # Until the new program has its handlers, these signals would end it. It reads the file anyway.
    for number in REQUESTS:
        signal.signal(number, signal.SIG_IGN)
    systemd_io.notify("WATCHDOG=1")  # the new program has the whole period for its first sign of life
    try:
        os.chdir(home)
        os.execv(sys.executable, words if words[-1] == b"-n" else [*words, b"-n"])  # noqa: S606 - our own words
    except OSError as error:
        log.error("cannot restart: %s", error)
        return FAILED


def _release(socket_path: str, document: model.Document, but: model.Document | None, states: Mapping[str, str]) -> None:
    from ..vrrp_process import child as vrrp_child  # noqa: PLC0415 - see children.py
    from ..vrrp_process import sysctls  # noqa: PLC0415 - see children.py

    vrrp_child.release(document, socket_path, but)
    if but is None:
        sysctls.restore(states)


def _watch_successors(
    loop: Loop, document: model.Document, on_released: Callable[[Sequence[str]], None]
) -> Callable[[], None]:
    from ..plan import vrrp as plan_vrrp  # noqa: PLC0415 - see children.py
    from ..vrrp_process.leftovers_io import SuccessorWatch  # noqa: PLC0415 - see children.py

    return SuccessorWatch(loop, plan_vrrp.plan(document), on_released).close


def _list_places(document: model.Document) -> Sequence[object]:
    from ..plan import table_diff  # noqa: PLC0415 - see children.py

    return table_diff.places(document)


def _socket_group(document: model.Document) -> str | None:
    return effective.global_defs(document).socket_group


def _daemon_options(options: SimpleNamespace, keep: frozenset[str]) -> Options:
    daemon_options = Options(
        file=options.file,
        vrrp=options.vrrp or options.all or not options.check,
        checkers=options.check or options.all or not options.vrrp,
        keep=keep,
        respawn=not options.dont_respawn,
        pid_file=options.pid,
        child_pid_files={"vrrp": options.vrrp_pid, "checker": options.checkers_pid, "bfd": options.bfd_pid},
        ignore_sigint=options.ignore_sigint,
        snmp=options.snmp,
        snmp_socket=options.snmp_agent_socket,
        as_keepalived=options.as_keepalived,
        config_id=options.config_id or "",
    )
    if options.socket is None:
        return daemon_options
    return daemon_options.at(os.path.dirname(options.socket), options.socket)


def _take_place(
    options: Options, document: model.Document, socket_path: str | None, *, is_service: bool
) -> tuple[Options, directories_io.Directories | None]:
    """Lock this agent's directories, and return them and the options with their paths. Raises
    engines.EngineRunningError if another engine serves here.

    socket_path: the control socket that the user chose. Its directory is the user's, and None is returned for it.
    """
    pid_file = next((path for path in (options.pid_file, *options.child_pid_files.values()) if path), "")
    identity = Identity(surroundings_io.read_namespace(), document.instance or "", pid_file)

    def take_lock() -> directories_io.Directories | None:
        if not identity.name:
            engines.refuse_keepalived((options.vrrp, options.checkers))
        if socket_path is None:
            return directories_io.take_directories(identity, options.file, is_service=is_service)
        if socket_path == unix.PATH:
            directories_io.remove_link()
        engines.take_lock(socket_path, identity)
        return None

    # Neutron sends SIGTERM, removes the pid file, and may start the next one at once.
    may_be_stopping = options.as_keepalived and bool(pid_file) and not os.path.exists(pid_file)
    timeout = engines.STOP_WAIT_TIME if may_be_stopping or "NOTIFY_SOCKET" in os.environ else 0.0
    directories = engines.retry_while_running(take_lock, timeout)
    if directories is None:
        return options, None
    options = options.at(directories.state, agents.locate_socket(directories.run))
    if options.socket_path != unix.PATH:
        log.info("the control socket is %s", options.socket_path)
    if options.socket_path == unix.PATH or not identity.name:
        options = settings_io.usual_pid_files(options)
    return options, directories


def _settle_claims(claimed: Sequence[str], own: str) -> None:
    """Let only the children in the handover file `own` wait for this process, which may be a fork of the claimant."""
    for path in claimed:
        if path != own:
            handover_file.withdraw_claim(path)
    handover_file.claim(own)


def _enter_namespace(name: str) -> bool:
    try:
        namespaces_io.enter(name)
    except OSError as error:
        log.error("no network namespace %s: %s", name, error.strerror)
        return False
    return True


def _parent_settings(document: model.Document) -> life.ParentSettings:
    alone = replace(document, vrrp_instances=(), vrrp_sync_groups=(), vrrp_scripts=(), virtual_servers=())
    settings = life.plan(
        runnable.without_unrunnable_scripts(alone, log.warning), checker_notices.default_user(document)
    )
    advert_int = min((each.advert_int or 1.0 for each in document.vrrp_instances), default=1.0)
    stop_timeout = settings.stop_timeout + life.UNIT_STOP_TIMEOUT * len(floating_units.list_units(document))
    return replace(settings, advert_int=advert_int, stop_timeout=stop_timeout, tables=life.list_tables(document))
