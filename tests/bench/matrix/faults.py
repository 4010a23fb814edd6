# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults. Each strikes all contenders together, and all but a pause and a restart last until the trial ends."""

from __future__ import annotations

import contextlib
import os
import signal
import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from netns import SLOWER, becomes
from quick_start import set_cables

from .balancers import POOL, SPARE, SURVIVOR, VICTIM
from .server import CHANGE_ROLE, FAIL_CHECKS, SLOW_DOWN

if TYPE_CHECKING:
    from .trial import Trial


class Fault(NamedTuple):
    """seconds: how long clients go on after `cause` has returned.
    of_director: it waits until connections are older than the timeout, and HAProxy takes no part.
    """

    title: str
    cause: Callable[[Trial], None]
    seconds: float = 12
    of_director: bool = False


def signal_servers(number: int, trial: Trial) -> None:
    for name in POOL:
        trial.programs[name].send_signal(number)


def fail_server(number: int, trial: Trial) -> None:
    """The standby is promoted at once, so that clients wait only for the balancer."""
    trial.programs[VICTIM].send_signal(number)
    trial.programs[SURVIVOR].send_signal(CHANGE_ROLE)


def cut_server(trial: Trial) -> None:
    set_cables([trial.site.servers[VICTIM]], connected=False)
    fail_server(signal.SIGSTOP, trial)


def remove_vip(trial: Trial) -> None:
    """The server goes on passing its checks. Behind NAT it has no VIP, and loses its way back instead."""
    for pair in trial.pairs:
        commands = {
            "DR": f"address del {pair.vip}/32 dev lo",
            "TUN": f"address del {pair.vip}/32 dev tunl0",
            "NAT": f"route del {pair.client_network}",
        }
        trial.site.servers[VICTIM].batch(commands[trial.site.method])


def change_pool(servers: tuple[str, ...], trial: Trial) -> None:
    for pair in trial.pairs:
        pair.write_files(servers)
    for balancer in trial.balancers.values():
        balancer.change_pool(servers)


def drain_server(trial: Trial) -> None:
    for balancer in trial.balancers.values():
        balancer.drain(VICTIM)


def signal_processes(pids: list[int], number: int) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def cut_masters(trial: Trial) -> list[int]:
    """Their frames are dropped, and their processes stand still. Returns these."""
    masters = [pair.master for pair in trial.pairs]
    pids = [pid for master in masters for pid in master.list_pids()]
    set_cables(masters, connected=False)
    signal_processes(pids, signal.SIGSTOP)
    trial.powerless.update(masters)
    return pids


def pause_masters(seconds: float, trial: Trial) -> None:
    pids = cut_masters(trial)
    time.sleep(seconds)
    set_cables(list(trial.powerless), connected=True)
    signal_processes(pids, signal.SIGCONT)
    trial.powerless.clear()


def stop_engines(directors: list) -> None:
    for director in directors:
        director.program.terminate()
    for director in directors:
        director.program.wait(15 * SLOWER)


def restart_masters(trial: Trial) -> None:
    stop_engines([pair.master for pair in trial.pairs])
    trial.observe(3)
    for pair in trial.pairs:
        pair.start(pair.master)
    for pair in trial.pairs:
        becomes(partial(pair.master.has, pair.vip), True, 30)


def stop_backups(trial: Trial) -> None:
    stop_engines([pair.backup for pair in trial.pairs])


FAULTS = {
    "power": Fault("a server loses power", cut_server),
    "refuses": Fault("a server refuses", partial(fail_server, signal.SIGKILL)),
    "hangs": Fault("a server hangs", partial(fail_server, signal.SIGSTOP), 18),
    "vip": Fault("a server loses the VIP", remove_vip, 45),
    "slow": Fault("all are slow", partial(signal_servers, SLOW_DOWN)),
    "checks": Fault("all fail only their check", partial(signal_servers, FAIL_CHECKS)),
    "added": Fault("a server is added", partial(change_pool, (*POOL, SPARE)), 6),
    "drained": Fault("a server is drained", drain_server, 6),
    "removed": Fault("a server is removed", partial(change_pool, (SURVIVOR,)), 6),
    "switchover": Fault("the primary changes", partial(signal_servers, CHANGE_ROLE), 9),
    "none": Fault("no fault", lambda _trial: None, 6, of_director=True),
    "crash": Fault("the master crashes", cut_masters, 9, of_director=True),
    "pause1": Fault("the master pauses for 1 s", partial(pause_masters, 1), 6, of_director=True),
    "pause8": Fault("the master pauses for 8 s", partial(pause_masters, 8), 6, of_director=True),
    "restart": Fault("the master stops and returns", restart_masters, 6, of_director=True),
    "backup": Fault("the backup stops", stop_backups, 6, of_director=True),
}
