# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults on real directors with real ip_vs, and what clients and the wire see of them. No judgement asks the agent."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from netns import Host, plug, wait
from sharing import CLIENTS, VIP, Director, Segment

SERVERS = ("10.0.0.21", "10.0.0.22")
CLIENT_COUNT = 12
RECOVERY = 30.0
"""Seconds on a quiet machine after which a cluster must have recovered."""
_VRRP = 112


def configure(mode: str, number: int, count: int) -> str:
    """The file of one of `count` directors. mode: plain, link or active_active."""
    link = [f"@lvs_agent peer 10.0.0.{other}" for other in range(1, count + 1) if other != number]
    link += [f"@lvs_agent peer_key {'k' * 32}", "lvs_sync_daemon eth0 VI_1 id 7"]
    servers = "".join(f"real_server {each} 80 {{\n TCP_CHECK {{\n connect_timeout 10\n }}\n }}\n" for each in SERVERS)
    return "\n".join(
        [
            "global_defs {",
            *(link if mode != "plain" else ()),
            "}",
            "vrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n version 3\n advert_int 1",
            f"priority {200 - 20 * number}\n garp_master_delay 5",
            "@lvs_agent active_active" if mode == "active_active" else "",
            f"virtual_ipaddress {{\n {VIP}/24\n }}\n}}",
            f"virtual_server {VIP} 80 {{\n delay_loop 3\n lvs_sched rr\n lvs_method DR\n protocol TCP\n{servers}}}\n",
        ]
    )


class Site:
    """Directors before two real servers, and a client with many addresses."""

    def __init__(self, mode: str, count: int) -> None:
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)
        self.mode, self.segment = mode, Segment("with services")
        self.servers = [Host(f"r{number}") for number in (1, 2)]
        for server, address in zip(self.servers, SERVERS):
            plug(server, "eth0", "br0", f"{address}/24")
            server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
            server.batch(f"addr add {VIP}/32 dev lo", f"route add {CLIENTS} via 10.0.0.9")
            server.web()
        self.directors = [Director(f"d{number}") for number in range(1, count + 1)]
        for number, director in enumerate(self.directors, 1):
            Path(director.file).write_text("")
            (director.folder / "conf").write_text(configure(mode, number, count))
            director.up()

    def serves_all(self) -> bool:
        """Whether every client is answered on a new connection."""
        with self.segment.client:
            return all(_request(f"10.64.{number}.{7 * number + 1}") for number in range(CLIENT_COUNT))

    @contextmanager
    def listening(self) -> Iterator[set[tuple[str, int]]]:
        """Afterwards the set has the source and priority of each advert that reached the client meanwhile, and until
        one master has sent three more: in that time every other master has sent one.
        """
        adverts: set[tuple[str, int]] = set()
        with self._open_tap() as tap:
            yield adverts
            adverts.update(_read_adverts(tap))
            later: Counter[tuple[str, int]] = Counter()

            def has_heard_enough() -> bool:
                later.update(_read_adverts(tap))
                return max(later.values(), default=0) >= 3

            wait(has_heard_enough, 4, 0.1)
            adverts.update(later)

    def await_advert_of_another(self, director: Director) -> None:
        """Until the client hears a master that is not this director."""
        own = f"10.0.0.{director.name[1:]}"
        with self._open_tap() as tap:
            heard = wait(lambda: any(source != own for source, _priority in _read_adverts(tap)), RECOVERY, 0.1)
        assert heard is not None, "nobody takes over"

    def _open_tap(self) -> socket.socket:
        with self.segment.client:
            tap = socket.socket(socket.AF_INET, socket.SOCK_RAW | socket.SOCK_NONBLOCK, _VRRP)
        group = socket.inet_aton("224.0.0.18") + socket.inet_aton("10.0.0.9")
        tap.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
        return tap

    def diagnose(self) -> str:
        """What is wrong with a site that has no fault; empty if nothing is."""
        with self.listening() as adverts:
            pass
        if adverts != {("10.0.0.1", 180)}:
            return f"adverts on the wire: {sorted(adverts)}"
        holders = [each.name for each in self.directors if each.has(VIP)]
        if holders != ["d1"] and self.mode != "active_active":
            return f"the address is on {holders}"
        short = [each.name for each in self.directors if len(each.real_servers()) != len(SERVERS)]
        if short:
            return f"servers are missing in the table of {short}"
        return "" if self.serves_all() else "a client is not answered"

    def expect_recovery(self) -> None:
        assert wait(lambda: not self.diagnose(), RECOVERY, 0.1) is not None, self.diagnose()

    def expect_service(self) -> None:
        assert wait(self.serves_all, RECOVERY, 0.2) is not None, "clients are not answered while the fault lasts"

    def close(self) -> None:
        for director in self.directors:
            print(f"--- {director.name}\n{director.log()[-5000:]}")
            director.cut()
        for host in (*self.servers, self.segment.client):
            host.close()
        os.system("ip link del br0")


def _read_adverts(tap: socket.socket) -> list[tuple[str, int]]:
    """The source and priority of those that wait."""
    found = []
    with suppress(BlockingIOError):
        while True:
            packet = tap.recv(2048)
            found.append((socket.inet_ntoa(packet[12:16]), packet[22]))
    return found


def _request(source: str) -> bool:
    try:
        with socket.create_connection((VIP, 80), 2.0, (source, 0)) as connection:
            connection.sendall(b"GET / HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n")
            return connection.recv(4096).startswith(b"HTTP/")
    except OSError:
        return False


def children(director: Director) -> dict[str, int]:
    """The running children of the agent by name, such as lvs-vrrp."""
    found = {}
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            name, _, rest = (entry / "stat").read_text().partition("(")[2].rpartition(") ")
            if rest.split()[1] == str(director.daemon.pid) and rest[0] != "Z" and name != "lvs-agent":
                found[name] = int(entry.name)
    return found


def signal_child(site: Site, director: Director, name: str, number: int) -> None:
    assert wait(lambda: name in children(director), RECOVERY, 0.2) is not None, f"no {name}"
    pid = children(director)[name]
    os.kill(pid, number)
    assert wait(lambda: children(director).get(name, pid) != pid, RECOVERY, 0.2) is not None, "it is not replaced"
    site.expect_service()


def kill_parent(site: Site, director: Director) -> None:
    director.daemon.kill()
    director.daemon.wait()
    director.up()
    assert wait(lambda: "lvs-vrrp" in children(director), RECOVERY, 0.2) is not None
    site.expect_service()


def stop_agent(site: Site, director: Director) -> None:
    assert director.stop(director.daemon, limit=60) == 0
    site.expect_service()
    director.up()


def pause_host(site: Site, director: Director) -> None:
    os.killpg(director.daemon.pid, signal.SIGSTOP)
    site.await_advert_of_another(director)
    site.expect_service()
    os.killpg(director.daemon.pid, signal.SIGCONT)


def pull_cable(site: Site, director: Director) -> None:
    _set_cable(director, "down")
    site.expect_service()
    _set_cable(director, "up")


def partition(site: Site, director: Director) -> None:
    _set_cable(director, "nomaster")
    site.await_advert_of_another(director)
    assert wait(lambda: director.has(VIP), RECOVERY, 0.2) is not None, "it is no master on its own side"
    site.expect_service()
    _set_cable(director, "master", "br0")


def _set_cable(director: Director, *words: str) -> None:
    subprocess.run(["ip", "link", "set", director.cables[0], *words], check=True)


def clear_table(_site: Site, director: Director) -> None:
    director.run("ipvsadm", "-C")


def remove_address(_site: Site, director: Director) -> None:
    director.run("ip", "addr", "del", f"{VIP}/24", "dev", "eth0", check=False)  # a backup has none


def change_file(site: Site, director: Director, command: str) -> None:
    """An edit, and a reload or restart: the wire shows no other master, and no client is refused."""
    conf = director.folder / "conf"
    text = conf.read_text()
    old, new = ("delay 5", "delay 6") if "delay 5" in text else ("delay 6", "delay 5")
    conf.write_text(text.replace(old, new))
    before = children(director)["lvs-vrrp"]
    with site.listening() as adverts:
        director.run(*director.agent(command))
        if command == "restart":
            assert wait(lambda: not os.path.exists(f"/proc/{before}"), RECOVERY, 0.2) is not None
    assert adverts == {("10.0.0.1", 180)}
    assert site.serves_all()
