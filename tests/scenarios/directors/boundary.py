# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that a simulated director has instead of this machine: kernel, network, processes, disk and clock.

Each replacement holds wherever a module of the agent has imported the original. No library changes, and no decision of
the agent. Sockets, programs, forks and files in /proc without a model fail with OSError, as on a host that lacks them.
"""

import contextlib
import errno
import functools
import gc
import importlib
import io
import os
import pathlib
import random
import signal
import socket
import subprocess
import sys
import time

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.engine import floating_units_io
from ansible_collections.lvs.cluster.plugins.module_utils.health import forwarding_io, host_io

import lvs_agent
from lvs_agent import loop, realtime, worker_io
from lvs_agent.checker_process import local_node, local_node_io
from lvs_agent.checker_process.host_settings_io import list_lost_settings, list_stuck_clients
from lvs_agent.checks import runner_io
from lvs_agent.control import recent, unix
from lvs_agent.dns_pool import helper_io
from lvs_agent.ipc import channel, child_loop
from lvs_agent.ipvs import netlink_io as ipvs_io
from lvs_agent.ipvs import sync_interface_io
from lvs_agent.link import netlink_io
from lvs_agent.measure import arrivals_io
from lvs_agent.notify import scripts
from lvs_agent.parent import child, stop_signals_io
from lvs_agent.peers import takeover_filter_io
from lvs_agent.peers_process import exchange, moves_io, nodes_io, sharing_io
from lvs_agent.shares import lease_io
from lvs_agent.system import liveness, nftables_io, open_files_io, process_start_io, processes_io, title_io
from lvs_agent.tracker_process import ports_io, units_io
from lvs_agent.vrrp import listener_io, socket_io, traffic_io

from . import kernel, processes, requests, servers, sharing, sockets
from .processes import running

EPOCH = 1_800_000_000.0
"""The wall clock minus the monotonic one."""
_SHARED = "ansible_collections.lvs.cluster.plugins.module_utils."
_NOT_RUN = {
    "cli",
    "prove",
    "convert",
    "simulate",
    "snmp",
    "snmp_process",
    "dbus_process",
    "__main__",
    "lookup_io",
    "http2",
}
_HOST_FILES = ("/proc/", "/sys/", "/etc/", "/run/lvs", "/var/lib/lvs")


def _ignore(*_arguments, **_options):
    pass


def _refuse(*_arguments, **_options):
    raise sockets.make_error(errno.ENOSYS)


class _Module:
    """A module of the standard library with some other functions."""

    def __init__(self, module, **functions):
        vars(self).update(vars(module), **functions)


class _StopSignals:
    """The handlers of the simulated loop get them."""

    def __init__(self, _loop, _stop):
        self.open = self.close = self.abandon = lambda **_options: None


class _Title:
    show = _ignore


class _ControlSocket(processes.Descriptor):
    admit = renew = _ignore

    def __init__(self, _loop, path, answer, *, is_public=False):
        super().__init__()
        self.path, self.answer = path, answer
        if not is_public:
            self.process.director.control = self

    def close(self, **_options):
        super().close()


class _Child(child.Child):
    def fork(self, document, states, first, handover_path, _after_fork, on_message):
        parent = running.process
        self.channel, child_end = channel.pair(document)
        child_end.handover_path, self.channel.alive = handover_path, True
        for message in first:
            self.channel.send(message)
        main = functools.partial(self.kind.run, child_end, document, dict(states))
        process = processes.Process(
            parent.director, self.name, main, parent, parent.director.draw_start_time(self.name)
        )
        process.descriptors.append(parent.descriptors.pop())  # the child's end
        self.channel.attach(self._loop, on_message, _ignore)
        self.pid, self.states, self.served, self._unconfirmed = process.pid, states, document, []


def _follow_parent(follow, line, event_loop, reload, status=None, *, problems=tuple, **options):
    running.process.reporters = {"status": status, "problems": lambda: list(problems())}
    follow(line, event_loop, reload, status, problems=problems, **options)


def _find_process(pid):
    process = running.process.director.processes.get(pid)
    return process if process is not None and process.is_alive else None


def _kill(pid, number):
    running.process.director.processes[pid].send_signal(number)


def _reap(_pid, _options):
    ended = running.process.ended_children
    return ended.pop(0) if ended else (0, 0)


def _wait_for_end(pid, timeout):
    for seconds in [10 * running.process.clock.latency] + [0.01] * int(timeout * 100):
        if _find_process(pid) is None:
            return
        running.process.sleep(seconds)


def _sample(pid):
    if running.process.director.processes[pid].hangs:
        return liveness.Sample("D", 0.0)
    return liveness.Sample("T" if running.process.director.processes[pid].is_stopped else "R", 0.0)


def _check_writable(path):
    director, path = running.process.director, os.fspath(path)
    if not path.startswith(director.root) or (director.is_disk_read_only and path.startswith(director.disk)):
        raise sockets.make_error(errno.EROFS)


def _guard_write(function):
    def call(path, *arguments, **options):
        _check_writable(path)
        return function(path, *arguments, **options)

    return call


def _open_descriptor(path, flags, *arguments):
    if flags & (os.O_WRONLY | os.O_RDWR):
        _check_writable(path)
    return os.open(path, flags, *arguments)


def _open(path, mode="r", *arguments, **options):
    if not isinstance(path, int) and "r" not in mode:
        _check_writable(path)
    if not str(path).startswith(_HOST_FILES):
        return open(path, mode, *arguments, **options)
    text = running.process.director.host_files.get(str(path))
    if text is None:
        raise sockets.make_error(errno.ENOENT)
    return io.BytesIO(text.encode()) if "b" in mode else io.StringIO(text)


def _call_in_root(function, *arguments, **options):
    """For functions that read /proc and /etc by pathlib."""
    root = pathlib.Path(running.process.director.root)
    (root / "proc/net/ip_vs").mkdir(parents=True, exist_ok=True)
    return function(*arguments, root=root, **options)


def _list_blocked(addresses, *_root):
    return [] if running.process.director.forwards else [(each, "net.ipv4.ip_forward") for each in sorted(addresses)]


def _read_clock(*_kind):
    return running.process.clock.now


def _sleep(seconds):
    running.process.sleep(seconds)


def _draw_bytes(size):
    return running.process.cluster.random.randbytes(size)


def _draw_share():
    return running.process.director.random.random()


def _enable_collector():
    running.process.collects_garbage = True


def _disable_collector():
    running.process.collects_garbage = False


def _list_modules():
    system = _Module(
        os,
        getpid=lambda: running.process.pid,
        getppid=lambda: running.process.parent.pid if running.process.parent.is_alive else 1,
        urandom=_draw_bytes,
        kill=_kill,
        waitpid=_reap,
        fsync=_ignore,
        register_at_fork=_ignore,
        open=_open_descriptor,
        **dict.fromkeys(("fork", "killpg", "posix_spawn", "posix_spawnp"), _refuse),
        **{name: _guard_write(getattr(os, name)) for name in ("unlink", "remove", "replace", "makedirs")},
    )
    clock = _Module(
        time,
        monotonic=_read_clock,
        clock_gettime=_read_clock,
        time=lambda: _read_clock() + running.process.director.epoch,
        sleep=_sleep,
    )
    return [
        (os, system),
        (time, clock),
        (
            socket,
            _Module(
                socket,
                socket=sockets.open_socket,
                socketpair=sockets.open_pair,
                if_nametoindex=kernel.INDEXES.get,
                create_connection=_refuse,
                getaddrinfo=_refuse,
            ),
        ),
        (subprocess, _Module(subprocess, run=_refuse, Popen=_refuse)),
        (signal, _Module(signal, signal=_ignore, pthread_sigmask=_ignore)),
        (gc, _Module(gc, collect=_ignore, freeze=_ignore, enable=_enable_collector, disable=_disable_collector)),
        (random, _Module(random, random=_draw_share)),
    ]


def _list_models():
    tasks = dict(runner_io.TASKS)
    for check, task in tasks.items():
        streams = (runner_io.StreamTask, runner_io.SessionTask, runner_io.FallbackTask)
        if task in (*streams, runner_io.DatagramTask, runner_io.ScriptTask):
            tasks[check] = servers.Attempts
    return [
        # processes
        (loop.Loop, processes.Loop),
        (child.Child, _Child),
        (child_loop.follow_parent, functools.partial(_follow_parent, child_loop.follow_parent)),
        (unix.Listener, _ControlSocket),
        (process_start_io.start_time, lambda pid: pid if _find_process(pid) else 0),
        (processes_io.sample, _sample),
        (processes_io.wait_for_end, _wait_for_end),
        (title_io.Title, _Title),
        (stop_signals_io.StopSignals, _StopSignals),
        (title_io.rename, _ignore),
        (realtime.real_time, lambda _process: {}),
        (realtime.apply_configured, _ignore),
        (open_files_io.raise_limit, _ignore),
        (recent.keep_events, recent.Recent),
        (scripts.Scripts, servers.Scripts),
        (worker_io.Worker, kernel.Worker),
        (units_io.Units, servers.Units),
        (floating_units_io.list_confined, lambda _permits: {unit: unit for unit in running.process.director.confined}),
        # the kernel
        (netlink_io.Netlink, kernel.Netlink),
        (netlink_io.Monitor, kernel.Monitor),
        (ipvs_io.Ipvs, kernel.Ipvs),
        (ipvs_io.load_module, _ignore),
        (sync_interface_io.is_deaf, lambda _daemon: False),
        (local_node_io.KERNEL, local_node.Kernel()),
        (exchange.Exchange, kernel.Exchange),
        (takeover_filter_io.Rules, kernel.Rules),
        (moves_io.MovesKernel, kernel.MovesKernel),
        (sharing_io.Kernel, sharing.SharingKernel),
        (sharing_io.receive_too, sharing.BeaconSocket),
        (lease_io.delete_tables, sharing.delete_tables),
        (nftables_io.lacks_rules, kernel.lacks_rules),
        (nftables_io.begin_change, kernel.change_table),
        (nftables_io.remove, _ignore),
        (forwarding_io.list_blocked, _list_blocked),
        (list_lost_settings, functools.partial(_call_in_root, list_lost_settings)),
        (list_stuck_clients, functools.partial(_call_in_root, list_stuck_clients)),
        (forwarding_io.is_remote, lambda _address: True),
        # the network
        (socket_io.AdvertSocket, sockets.AdvertSocket),
        (socket_io.Announcer, sockets.Announcer),
        (listener_io.Listener, sockets.ArpListener),
        (traffic_io.Traffic, sockets.Traffic),
        (runner_io.TASKS, tasks),
        (ports_io.is_open, servers.is_port_open),
        (ports_io.Responses, servers.Responses),
        (rounds_io.measure, requests.measure),
        (host_io.read_links, requests.read_links),
        (host_io.read_firewall, list),
        (arrivals_io.list_arrivals, lambda _vip: running.process.director.arrivals),
        (host_io.read_listeners, lambda _protocol: running.process.director.listeners),
        (nodes_io.Nodes, servers.Nodes),
        (helper_io.Lookups, servers.Lookups),
    ]


@functools.cache
def _import_agent():
    """Return the names of each module. One that is first imported during a simulation would keep the models."""
    root = pathlib.Path(lvs_agent.__file__).parent
    for path in sorted(root.rglob("*.py")):
        parts = path.relative_to(root.parent).with_suffix("").parts
        if _NOT_RUN.isdisjoint(parts) and parts[-1] != "__init__":
            importlib.import_module(".".join(parts))
    own = [name for name in sys.modules if name.startswith(("lvs_agent.", _SHARED))]
    return [vars(sys.modules[name]) for name in own if not name.startswith(f"{_SHARED}conf")]


@contextlib.contextmanager
def replace_everywhere(pairs):
    """pairs: (original, replacement)."""
    replacements = {id(original): replacement for original, replacement in pairs}
    places = []
    for names in _import_agent():
        places += [(names, name, value) for name, value in names.items() if id(value) in replacements]
    try:
        for names, name, value in places:
            names[name] = replacements[id(value)]
        yield
    finally:
        for names, name, value in places:
            names[name] = value


@contextlib.contextmanager
def replace_host():
    if loop.Loop is processes.Loop:  # for another cluster
        yield
        return
    with contextlib.ExitStack() as stack:
        stack.enter_context(replace_everywhere(_list_modules() + _list_models()))
        for names in _import_agent():
            if names.setdefault("open", _open) is _open:
                stack.callback(names.pop, "open")
        yield
