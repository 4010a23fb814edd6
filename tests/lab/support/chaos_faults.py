# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults of `make chaos`. Each begins on the director with that number, checks what must hold meanwhile, and ends."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import product

import pytest
from chaos import PREFERRED, RECOVERY_LIMIT, ROUTE, RUN_SIZE, SERVERS, SERVERS6, SERVICE_LIMIT, START_LIMIT, VIP6, Site
from sharing import CLIENTS, VIP

SILENCE = 4.5
"""Seconds after which both VRRP and the link have noticed a silent director."""
DOUBLE_ANSWER_LIMIT = 5.0
"""The manual's seconds after two masters in which a client can still be answered twice."""


def list_faults(mode: str) -> dict[str, Callable[[Site, int], None]]:
    whole = [kill_parent, stop_agent, cut_power, pause_host, pull_cable, partition, mute, deafen, lose, delay]
    whole += [remake_interface, clear_table, remove_address, remove_route, standby, takeover, drain]
    whole += [fill_run, start_with_full_run]
    whole += [block_link, change_key] if mode != "plain" else []
    return {
        **{fault.__name__: fault for fault in whole},
        **{command: partial(change_file, command=command) for command in ("reload", "restart")},
        **{
            f"{number.name}_{child}": partial(signal_child, name=f"lvs-{child}", number=number)
            for child in ("vrrp", "checker", *(["peers"] if mode != "plain" else []))
            for number in (signal.SIGKILL, signal.SIGSTOP)
        },
    }


def _serve_meanwhile(site: Site) -> None:
    """Clients are served during the fault, and open connections that must survive its end."""
    site.expect_service()
    site.hold_connections()


def _await_other_master(site: Site, victim: int) -> None:
    since = time.monotonic()
    others = lambda: any(each.director != victim for each in site.observer.list_adverts(since))  # noqa: E731
    site.expect(others, SERVICE_LIMIT, "nobody takes over")


@contextmanager
def _lasting(seconds: float) -> Iterator[None]:
    """A fault lasts at least that long."""
    end = time.monotonic() + seconds
    yield
    time.sleep(max(0.0, end - time.monotonic()))


@contextmanager
def _splitting(site: Site) -> Iterator[None]:
    """A fault that gives VRRP two masters. That is over with the next advert after its end."""
    yield
    site.split_until = time.monotonic() + 1 + DOUBLE_ANSWER_LIMIT


def signal_child(site: Site, victim: int, name: str, number: int) -> None:
    pid = site.list_children(victim)[name]
    os.kill(pid, number)
    site.expect(lambda: site.list_children(victim).get(name, pid) != pid, RECOVERY_LIMIT, "it is not replaced")
    site.expect_service()


def kill_parent(site: Site, victim: int) -> None:
    director, before = site.directors[victim], site.list_children(victim)
    director.daemon.kill()
    director.daemon.wait()
    director.up()
    _await_end(site, before)
    site.expect_service()


def _await_end(site: Site, children: dict[str, int]) -> None:
    def have_ended() -> bool:
        return not any(os.path.exists(f"/proc/{pid}/cwd") for pid in children.values())

    site.expect(have_ended, START_LIMIT, "old processes stay")


def stop_agent(site: Site, victim: int) -> None:
    director = site.directors[victim]
    assert director.stop(director.daemon, limit=RECOVERY_LIMIT) == 0
    assert not site.has_address(victim)
    _serve_meanwhile(site)
    director.up()


def cut_power(site: Site, victim: int) -> None:
    site.cut_power(victim)
    _serve_meanwhile(site)
    site.boot(victim)


def pause_host(site: Site, victim: int) -> None:
    """Only its processes: its kernel goes on answering."""
    group = site.directors[victim].daemon.pid
    with _splitting(site):
        with _lasting(SILENCE):
            os.killpg(group, signal.SIGSTOP)
            _await_other_master(site, victim)
            _serve_meanwhile(site)
        os.killpg(group, signal.SIGCONT)


def pull_cable(site: Site, victim: int) -> None:
    with _lasting(SILENCE):
        _set_cable(site, victim, "down")
        _serve_meanwhile(site)
    _set_cable(site, victim, "up")


def remake_interface(site: Site, victim: int) -> None:
    """As ifdown and ifup do with a bond, a bridge or a VLAN."""
    director = site.directors[victim]
    director.batch("link del eth0")
    _serve_meanwhile(site)
    lines = ["link add eth0 type bridge forward_delay 0", "link set port master eth0", "link set eth0 up"]
    director.batch(*lines, f"addr add 10.0.0.{victim}/24 dev eth0", f"route add {CLIENTS} via 10.0.0.9")
    site.add_ipv6_address(victim)


def partition(site: Site, victim: int) -> None:
    with _splitting(site):
        with _lasting(SILENCE):
            _set_cable(site, victim, "nomaster")
            _await_other_master(site, victim)
            site.expect(lambda: site.has_route(victim), SERVICE_LIMIT, "it is no master on its own side")
            _serve_meanwhile(site)
        _set_cable(site, victim, "master", "br0")


def _set_cable(site: Site, victim: int, *words: str) -> None:
    subprocess.run(["ip", "link", "set", site.directors[victim].cables[0], *words], check=True)
    site.note(f"cable {words[0]}")


@contextmanager
def _impairing(site: Site, victim: int, netem: str, *, sent: bool = True, received: bool = True) -> Iterator[None]:
    """Disturb the frames that the director sends, or those that it receives."""
    director = site.directors[victim]
    ends = [(director.run, "port")] * sent + [
        (lambda *words: subprocess.check_output(words, text=True), director.cables[0])
    ] * received
    for run, device in ends:
        run("tc", "qdisc", "add", "dev", device, "root", "netem", *netem.split())
    with _lasting(1.5 * SILENCE):
        yield
    # Deleting the discipline drops its queue, and nobody repeats a packet of the sync daemon: let the queue run empty.
    for run, device in ends:
        run("tc", "qdisc", "change", "dev", device, "root", "netem", "delay", "0ms")
    for run, device in ends:
        show = partial(run, "tc", "-s", "qdisc", "show", "dev", device)
        site.expect(lambda show=show: "backlog 0b 0p" in show(), 1, "delayed packets stay in the queue")
        run("tc", "qdisc", "del", "dev", device, "root")
    site.note(f"end of {netem}")


def mute(site: Site, victim: int) -> None:
    with _splitting(site), _impairing(site, victim, "loss 100%", received=False):
        _await_other_master(site, victim)
        _serve_meanwhile(site)


def deafen(site: Site, victim: int) -> None:
    """Nobody is promised service meanwhile: a director that hears nothing is master, and draws the clients."""
    with _splitting(site), _impairing(site, victim, "loss 100%", sent=False):
        site.expect(lambda: site.has_route(victim), SERVICE_LIMIT, "it is no master")


def lose(site: Site, victim: int) -> None:
    """The clients' own packets are lost too, so only the time afterwards is judged."""
    with _splitting(site), _impairing(site, victim, "loss 40%"):
        pass


def delay(site: Site, victim: int) -> None:
    with _impairing(site, victim, "delay 100ms 50ms"):
        _serve_meanwhile(site)


def block_link(site: Site, victim: int) -> None:
    rule = ("INPUT", "-p", "tcp", "-m", "multiport", "--ports", "9651", "-j", "DROP")
    site.directors[victim].run("iptables-legacy", "-w", "-A", *rule)
    _await_fallback(site, {victim})
    _serve_meanwhile(site)
    site.directors[victim].run("iptables-legacy", "-w", "-D", *rule)
    site.note("the link is open")


def change_key(site: Site, victim: int) -> None:
    site.key = f"{time.monotonic_ns():032}"
    changed: set[int] = set()
    for number in (victim, *(each for each in site.directors if each != victim)):
        if changed:
            _await_fallback(site, changed)
            site.expect_service()
        _edit(site, number, r"peer_key \S+", f"peer_key {site.key}")
        site.command(number, "reload")
        changed.add(number)


def _await_fallback(site: Site, side: set[int]) -> None:
    """These directors have no link to the others: the master's side serves all clients."""
    if site.mode != "active_active":
        time.sleep(SILENCE)  # clients see nothing of it
        return
    _await_answers(site, side if PREFERRED[0] in side else set(site.directors) - side)


def _await_answers(site: Site, serving: set[int]) -> None:
    since = time.monotonic()

    def have_answered() -> bool:
        pings = site.observer.list_pings(since)
        return bool(pings) and all(each and set(each) <= serving for each in pings[-1].answers)

    site.expect(have_answered, SERVICE_LIMIT, f"the clients are not with {serving}")


def clear_table(site: Site, victim: int) -> None:
    site.directors[victim].run("ipvsadm", "-C")


def remove_address(site: Site, victim: int) -> None:
    site.directors[victim].run("ip", "-4", "addr", "flush", "to", f"{VIP}/32")
    if site.ipv6:
        site.directors[victim].run("ip", "-6", "addr", "flush", "to", f"{VIP6}/128")


def remove_route(site: Site, victim: int) -> None:
    site.directors[victim].run("ip", "route", "flush", ROUTE)


def standby(site: Site, victim: int) -> None:
    site.await_election(victim)
    site.command(victim, "standby")
    _await_answers(site, set(site.directors) - {victim})
    _serve_meanwhile(site)
    site.command(victim, "end")


def takeover(site: Site, victim: int) -> None:
    site.await_election(victim)
    site.command(victim, "takeover")
    assert site.has_address(victim)
    _serve_meanwhile(site)
    site.command(victim, "end")


def drain(site: Site, victim: int) -> None:
    """A real server, on all directors: it gets no new connections, and keeps those that it has."""
    drained = [servers[victim % 2] for servers in (SERVERS, *[SERVERS6] * site.ipv6)]
    other = site.servers[1 - victim % 2].name
    for number, server in product(site.directors, drained):
        site.command(number, "drain", server=server)
    site.expect(lambda: site.ask_all() == {other}, 1, "the drained server gets new connections")
    site.expect_held_connections()
    for number, server in product(site.directors, drained):
        site.command(number, "undrain", server=server)


@contextmanager
def _filling_run(site: Site, victim: int) -> Iterator[None]:
    """No room where the agent has its socket, its status and the list of its processes."""
    filler = site.directors[victim].folder / "filler"
    with pytest.raises(OSError, match="No space left"):
        filler.write_bytes(bytes(2 * RUN_SIZE))
    yield
    filler.unlink()


def fill_run(site: Site, victim: int) -> None:
    """A reload and the replacement of a child need no room."""
    with _filling_run(site, victim):
        site.command(victim, "reload")
        signal_child(site, victim, "lvs-vrrp", signal.SIGKILL)
        site.expect_recovery()


def start_with_full_run(site: Site, victim: int) -> None:
    director = site.directors[victim]
    assert director.stop(director.daemon, limit=RECOVERY_LIMIT) == 0
    with _filling_run(site, victim):
        _serve_meanwhile(site)
        director.up()
        site.expect_recovery()


def _edit(site: Site, number: int, pattern: str, replacement: str | Callable[[re.Match], str]) -> None:
    conf = site.directors[number].folder / "conf"
    conf.write_text(re.sub(pattern, replacement, conf.read_text()))


def change_file(site: Site, victim: int, command: str) -> None:
    """An edit, and a reload or restart: the wire shows no other master."""
    _edit(site, victim, r"(?<=garp_master_delay )\d", lambda match: "6" if match[0] == "5" else "5")
    since, before = time.monotonic(), site.list_children(victim)
    site.command(victim, command)
    if command == "restart":
        _await_end(site, before)
    done = time.monotonic()
    site.expect(lambda: len(site.observer.list_adverts(done)) >= 2, SERVICE_LIMIT, "no adverts")
    assert {(each.director, each.priority) for each in site.observer.list_adverts(since)} == {PREFERRED}
    if site.mode != "active_active" or command == "reload":
        assert site.ask_all()
