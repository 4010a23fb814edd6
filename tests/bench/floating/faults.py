# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults and planned moves. Each function gets a site whose clients run, and returns when it has acted."""

from __future__ import annotations

import signal
import time
from typing import TYPE_CHECKING, Callable, NamedTuple

from .files import ADDRESSES, AGENT, PROXY, RESOLVER

if TYPE_CHECKING:
    from .site import Site


class Fault(NamedTuple):
    """seconds: for which the clients go on after its beginning. prepare: runs before they start."""

    title: str
    cause: Callable[[Site], object]
    seconds: float = 10.0
    application: str = PROXY
    preempts: bool = False
    prepare: Callable[[Site], object] = lambda _site: None


def _kill_application(site: Site) -> None:
    site.master.kill_application()


def _freeze_application(site: Site) -> None:
    site.master.freeze_application()


def _crash_repeatedly(site: Site) -> None:
    for _crash in range(6):
        site.master.kill_application()
        time.sleep(0.1)  # systemd's RestartSec
        site.master.start_application()
        time.sleep(1.5)


def _reload_proxy(site: Site) -> None:
    site.master.application.send_signal(signal.SIGUSR2)


def _fail_health(seconds: float, *names: str) -> Callable[[Site], None]:
    def cause(site: Site) -> None:
        site.backend.failing.update(ADDRESSES[name] for name in names)
        time.sleep(seconds)
        site.backend.failing.clear()

    return cause


def _slow_down(site: Site) -> None:
    site.backend.delay = 3.0
    time.sleep(8)
    site.backend.delay = 0.0


def _cut_power(site: Site) -> None:
    site.master.set_port("nomaster", is_connected=False)
    site.master.host.kill()


def _flap_link(site: Site) -> None:
    site.master.set_port("down", is_connected=False)
    time.sleep(1)
    site.master.set_port("up", is_connected=True)


def _pause_backup(site: Site) -> None:
    site.backup.set_port("nomaster", is_connected=False)
    site.backup.signal_all(signal.SIGSTOP)
    time.sleep(5)
    site.backup.set_port(f"master {site.switch}", is_connected=True)
    site.backup.signal_all(signal.SIGCONT)


def _drop_multicast(site: Site) -> None:
    for node in site.nodes:
        node.set_port("type bridge_slave mcast_flood off", is_connected=True)


def _stand_by(site: Site) -> None:
    """keepalived has no such command, so its operator stops it."""
    if site.engine != AGENT:
        site.master.stop_engine()
    elif not (response := site.master.ask("standby"))["ok"]:
        raise RuntimeError(response["error"])


def _restart_engine(site: Site) -> None:
    site.master.stop_engine()
    site.master.start_engine()


def _stop_preferred_host(site: Site) -> None:
    site.master.stop_engine()
    site.await_holder(site.backup)


def _return(site: Site) -> None:
    site.master.start_engine()
    site.await_holder(site.master)


FAULTS = {
    "dies": Fault("the proxy dies", _kill_application),
    "hangs": Fault("the proxy hangs", _freeze_application, 12),
    "loop": Fault("the proxy crashes six times", _crash_repeatedly),
    "blip": Fault("its health page fails for 0.7 s", _fail_health(0.7, "d1"), 6),
    "health": Fault("its health page fails for 8 s", _fail_health(8, "d1"), 17),
    "shared": Fault("the health page fails on both hosts for 8 s", _fail_health(8, "d1", "d2"), 14),
    "slow": Fault("all pages take 3 s, for 8 s", _slow_down, 14),
    "power": Fault("the master loses power", _cut_power, 7),
    "flap": Fault("its link is down for 1 s", _flap_link),
    "pause": Fault("the backup is paused for 5 s", _pause_backup),
    "multicast": Fault("the switch drops multicast", _drop_multicast),
    "reload": Fault("planned: the proxy reloads", _reload_proxy, 5),
    "standby": Fault("planned: standby", _stand_by, 6),
    "restart": Fault("planned: the engine stops and starts", _restart_engine),
    "failback": Fault("planned: failback", _return, 7, preempts=True, prepare=_stop_preferred_host),
    "dns-dies": Fault("the resolver dies", _kill_application, application=RESOLVER),
    "dns-hangs": Fault("the resolver hangs", _freeze_application, application=RESOLVER),
    "dns-standby": Fault("planned: standby of the resolver", _stand_by, 4, RESOLVER),
}
