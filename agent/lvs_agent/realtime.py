# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets the scheduling priority, CPU affinity and locked memory of the agent's processes.

VRRP and BFD, whose timers must not be late, run with real-time priority if permitted; the checker only if configured.
"""

from __future__ import annotations

import contextlib
import ctypes
import logging
import os
import resource
import signal
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from .plan import process as plan_process

log = logging.getLogger("lvs-agent")

CAP_IPC_LOCK = 14

RT_PRIORITY = 10
"""The default SCHED_FIFO priority: above all normal processes, below the kernel's own threads."""


def real_time(process: plan_process.Process) -> dict[str, str]:
    """Set real-time priority and lock memory, as far as permitted; return the results for the status."""
    errors: dict[str, str] = {}
    priority = RT_PRIORITY if process.rt_priority is None else process.rt_priority
    try:
        os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(priority))
        errors["scheduler"] = f"SCHED_FIFO {priority}"
    except OSError as error:
        errors["scheduler"] = f"SCHED_OTHER: real-time priority {priority} refused: {error.strerror}"
    if process.nice is not None:
        with contextlib.suppress(OSError):
            os.setpriority(os.PRIO_PROCESS, 0, process.nice)
    if process.cpus:
        try:
            os.sched_setaffinity(0, process.cpus)
        except OSError as error:
            errors["cpu_affinity"] = f"refused: {error.strerror}"
    if process.rttime:
        signal.signal(signal.SIGXCPU, _on_rttime_exceeded)
        resource.setrlimit(resource.RLIMIT_RTTIME, (process.rttime, resource.RLIM_INFINITY))
    errors["memory"] = _lock()
    for setting, failure in errors.items():
        log.info("%s: %s", setting, failure)
    return errors


def apply_configured(process: plan_process.Process, before: plan_process.Process) -> None:
    """Apply only the configured settings. before: the previous ones; those that are no longer configured are reset to
    the system's defaults.
    """
    priority = process.rt_priority or 0
    policy = (os.SCHED_FIFO if priority else os.SCHED_OTHER) | os.SCHED_RESET_ON_FORK
    limit = process.rttime if priority and process.rttime else resource.RLIM_INFINITY
    cpus = process.cpus or range(os.cpu_count() or 1)
    actions: dict[str, Callable[[], object]] = {}
    if (priority, process.nice) != (before.rt_priority or 0, before.nice):  # RESET_ON_FORK: scripts get no nice below 0
        actions[f"real-time priority {priority}"] = lambda: os.sched_setscheduler(0, policy, os.sched_param(priority))
    if (process.rttime, priority) != (before.rttime, before.rt_priority or 0):
        signal.signal(signal.SIGXCPU, _on_rttime_exceeded)
        actions["rlimit_rttime"] = lambda: resource.setrlimit(resource.RLIMIT_RTTIME, (limit, resource.RLIM_INFINITY))
    if process.nice != before.nice:
        actions[f"nice value {process.nice or 0}"] = lambda: os.setpriority(os.PRIO_PROCESS, 0, process.nice or 0)
    if process.cpus != before.cpus:
        actions[f"processors {', '.join(map(str, cpus))}"] = lambda: os.sched_setaffinity(0, cpus)
    for setting, action in actions.items():
        try:
            action()
        except OSError as error:
            log.error("%s refused: %s", setting, error.strerror)
    if process.no_swap is not before.no_swap:
        log.info("memory: %s", _lock() if process.no_swap else _unlock())


def _lock() -> str:
    limit = resource.getrlimit(resource.RLIMIT_MEMLOCK)[0]
    if limit != resource.RLIM_INFINITY and not _may_exceed_lock_limit():  # later allocations would fail at the limit
        return f"not locked: it is limited to {limit // 1024} kB without CAP_IPC_LOCK"
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mlockall(1 | 2 | 4) == 0:  # MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT
        return "locked"
    return f"not locked: {os.strerror(ctypes.get_errno())}"


def _may_exceed_lock_limit() -> bool:
    with open("/proc/self/status", encoding="ascii", errors="replace") as file:
        effective = next(line.split()[1] for line in file if line.startswith("CapEff:"))
    return bool(int(effective, 16) >> CAP_IPC_LOCK & 1)


def _unlock() -> str:
    ctypes.CDLL(None).munlockall()
    return "not locked"


def _on_rttime_exceeded(_number: int, _frame: object) -> None:
    """Log that the limit was exceeded. keepalived ends in this case; here the status shows the delay as lateness."""
    log.warning("exceeded its limit of uninterrupted real-time CPU time (rlimit_rttime)")
