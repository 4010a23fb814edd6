# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the priority, CPU affinity and memory of the agent's processes from global_defs. Pure."""

from __future__ import annotations

import stat
from dataclasses import dataclass
from ipaddress import ip_address
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .mail import VrrpMail


PEER_WAIT = 60.0
"""The default of peer_wait: the longest time in seconds that a returning director waits for its peers."""


@dataclass(frozen=True)
class NotifyPipe:
    """One notify_fifo: its path, its owner, and the script that reads it."""

    path: str
    user: str | None
    group: str | None
    reader: model.Script | None


@dataclass(frozen=True)
class Process:
    """The settings of one process and its scripts; None if the file does not set them.

    `after_boot`, `startup_delay`: seconds after the boot and after the start of this process before an instance may
    become MASTER. `rttime`: microseconds of real-time work without blocking after which to log a warning. `peer_wait`:
    the longest delay in seconds of a starting instance while other directors send their connections.
    `peers`: the linked directors. `log_unknown_vrids`: log adverts for virtual routers that are not configured.
    """

    rt_priority: int | None = None
    nice: int | None = None
    cpus: tuple[int, ...] = ()
    script_user: model.UserGroup | None = None
    script_security: bool = False
    pipes: tuple[NotifyPipe, ...] = ()
    notify_states_on_reload: bool = False
    after_boot: float = 0.0
    startup_delay: float = 0.0
    log_unknown_vrids: bool = False
    rttime: int = 0
    peer_wait: float = 0.0
    peers: tuple[str, ...] = ()
    no_swap: bool = False
    name: str | None = None
    mailing: VrrpMail | None = None
    has_copied_flows: bool = False
    """With conntrack_sync, the kernel's flows are the master's, and a move outdates none."""


def plan(glob: model.GlobalDefs, mailing: VrrpMail | None = None) -> Process:
    """The VRRP process's settings."""
    return Process(
        rt_priority=glob.vrrp_rt_priority,
        nice=glob.vrrp_priority,
        cpus=glob.vrrp_cpu_affinity or (),
        script_user=glob.script_user,
        script_security=bool(glob.enable_script_security),
        pipes=tuple(
            NotifyPipe(fifo.path, fifo.user, fifo.group, reader)
            for fifo, reader in (
                (glob.notify_fifo, glob.notify_fifo_script),
                (glob.vrrp_notify_fifo, glob.vrrp_notify_fifo_script),
            )
            if fifo is not None
        ),
        notify_states_on_reload=bool(glob.fifo_write_vrrp_states_on_reload),
        after_boot=glob.vrrp_delay_after_boot or 0.0,
        startup_delay=glob.vrrp_startup_delay or 0.0,
        log_unknown_vrids=bool(glob.log_unknown_vrids),
        rttime=glob.vrrp_rlimit_rttime or 0,
        peer_wait=(glob.peer_wait or PEER_WAIT) if glob.peers and glob.peer_key else 0.0,
        peers=tuple(str(ip_address(one.address)) for one in glob.peers if glob.peer_key),
        name=glob.vrrp_process_name or _choose_name(glob, "vrrp"),
        mailing=mailing,
        has_copied_flows=bool(glob.conntrack_sync),
    )


def plan_bfd(glob: model.GlobalDefs) -> Process:
    """The BFD process's settings."""
    return Process(
        rt_priority=glob.bfd_rt_priority,
        nice=glob.bfd_priority,
        cpus=glob.bfd_cpu_affinity or (),
        rttime=glob.bfd_rlimit_rttime or 0,
        name=glob.bfd_process_name or _choose_name(glob, "bfd"),
    )


def plan_checker(glob: model.GlobalDefs) -> Process:
    """The checker process's settings."""
    return Process(
        rt_priority=glob.checker_rt_priority,
        nice=glob.checker_priority,
        cpus=glob.checker_cpu_affinity or (),
        rttime=glob.checker_rlimit_rttime or 0,
        no_swap=bool(glob.checker_no_swap),
        name=glob.checker_process_name or _choose_name(glob, "lvs"),
    )


def _choose_name(glob: model.GlobalDefs, function: str) -> str | None:
    return f"keepalived_{function}" if glob.process_names else None


def umask(glob: model.GlobalDefs) -> int | None:
    """The umask for files that the agent creates: a number in C's notation, or names such as IWGRP. None if it is not
    set or, as in keepalived, invalid.
    """
    if glob.umask is None:
        return None
    mask = 0
    for word in " ".join(glob.umask).replace("|", " ").split():
        name = word if word.startswith("S_") else f"S_{word}"
        base = 16 if word[:2] in ("0x", "0X") else 8 if word.startswith("0") else 10
        try:
            bits = int(word, base) if word[0].isdigit() else int(getattr(stat, name))
        except (ValueError, AttributeError, TypeError):
            return None
        mask |= bits
    return mask if mask <= 0o777 else None
