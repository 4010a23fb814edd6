# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site of real directors with real ip_vs, judged by its clients, the wire and the kernels. No judgement asks the agent."""

from __future__ import annotations

import os
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from chaos_observer import BASE_TTL, Observer
from netns import SLOWER, Host, plug, wait
from sharing import CLIENTS, NFT, VIP, Director, Segment

from lvs_agent.control import unix

SERVERS = ("10.0.0.21", "10.0.0.22")
SOURCES = tuple(f"10.64.{number}.1" for number in range(12))
"""With active_active, each of two or three directors gets some of these."""
VIP6, SOURCE6, SERVERS6 = "fd00::100", "fd00::9", ("fd00::21", "fd00::22")
"""A site with IPv6 has these too, in a second instance, which is never shared."""
ROUTE = "10.99.0.0/24"
PREFERRED = (1, 180)
"""The number and priority of the director that is master of a site without a fault."""
SERVICE_LIMIT, RECOVERY_LIMIT = 10.0, 15.0
"""The manual's seconds until clients are served again, and until a site has converged."""
START_LIMIT = 30.0
"""Seconds for a start of the agent in a guest, on a quiet machine."""
POLL_INTERVAL = 0.5
RUN_SIZE = 1 << 20
"""Bytes of each director's own /run."""
_REQUEST = b"GET / HTTP/1.1\r\nHost: lab\r\n\r\n"


def configure(mode: str, number: int, count: int, key: str) -> str:
    """The file of one of `count` directors. mode: plain, link or active_active."""
    link = [f"@lvs_agent peer 10.0.0.{other}" for other in range(1, count + 1) if other != number]
    link += [f"@lvs_agent peer_key {key}", "lvs_sync_daemon eth0 VI_1 id 7"]
    return "\n".join(
        [
            "global_defs {",
            *(link if mode != "plain" else ()),
            "}",
            "vrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n version 3\n advert_int 1",
            f"priority {200 - 20 * number}\n garp_master_delay 5",
            "@lvs_agent active_active" if mode == "active_active" else "",
            f"virtual_ipaddress {{\n {VIP}/24\n }}\n virtual_routes {{\n {ROUTE} via 10.0.0.9 dev eth0\n }}\n}}",
            _configure_service(VIP, SERVERS),
        ]
    )


def _configure_ipv6(number: int) -> str:
    instance = f"interface eth0\n virtual_router_id 52\n version 3\n advert_int 1\n priority {200 - 20 * number}"
    addresses = f"virtual_ipaddress {{\n {VIP6}/128\n }}"
    return f"vrrp_instance VI_6 {{\n {instance}\n {addresses}\n}}\n{_configure_service(VIP6, SERVERS6)}"


def _configure_service(address: str, servers: tuple[str, ...]) -> str:
    pool = "".join(f"real_server {each} 80 {{\n TCP_CHECK {{\n connect_timeout 10\n }}\n }}\n" for each in servers)
    return f"virtual_server {address} 80 {{\n delay_loop 3\n lvs_sched rr\n lvs_method DR\n protocol TCP\n{pool}}}\n"


class Site:
    """Directors before two real servers, and a client with many addresses."""

    def __init__(self, mode: str, count: int, *, ipv6: bool = False) -> None:
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr", "sch_netem"], check=True)
        if ipv6 and not Path("/proc/sys/net/ipv6").is_dir():  # the newest kernels have no module of that name
            subprocess.run(["modprobe", "ipv6"], check=True)
        self.mode, self.count, self.ipv6, self.key = mode, count, ipv6, "k" * 32
        self.sources = (*SOURCES, *[SOURCE6] * ipv6)
        self.segment = Segment("with services")
        _spare_futile_programs()
        self.servers = [Host(f"r{number}") for number in (1, 2)]
        for server, address in zip(self.servers, SERVERS):
            plug(server, "eth0", "br0", f"{address}/24")
            server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
            server.batch(f"addr add {VIP}/32 dev lo", f"route add {CLIENTS} via 10.0.0.9")
            server.web("::" if ipv6 else "0.0.0.0")
        if ipv6:
            self.segment.client.batch(f"addr add {SOURCE6}/64 dev eth0 nodad")
            for server, address in zip(self.servers, SERVERS6):
                server.batch(f"addr add {address}/64 dev eth0 nodad", f"addr add {VIP6}/128 dev lo")
        self.observer = Observer(self.segment.client, SOURCES)
        self.directors: dict[int, Director] = {}
        self.held: list[socket.socket] = []
        """Open connections that must survive."""
        self.split_until = 0.0
        """Until when a client may be answered twice, because VRRP had two masters."""
        self._port = 1024
        for number in range(1, count + 1):
            self.boot(number)

    def boot(self, number: int) -> None:
        self.directors[number] = director = Director(f"d{number}")
        director.sysctl(**{"net/ipv4/ip_default_ttl": BASE_TTL + number})
        self.add_ipv6_address(number)
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={RUN_SIZE}", "run", director.folder], check=True)
        text = configure(self.mode, number, self.count, self.key) + _configure_ipv6(number) * self.ipv6
        (director.folder / "conf").write_text(text)
        director.up()

    def add_ipv6_address(self, number: int) -> None:
        """One that survives the loss of its link, as one of the host's network configuration does."""
        if self.ipv6:
            self.directors[number].sysctl(**{"net/ipv6/conf/eth0/keep_addr_on_down": 1})
            self.directors[number].batch(f"addr add fd00::{number}/64 dev eth0")

    def cut_power(self, number: int) -> None:
        director = self.directors.pop(number)
        director.cut()
        subprocess.run(["umount", "--lazy", director.folder], check=True)

    def note(self, text: str) -> None:
        print(f"{time.strftime('%T')} {text}")

    def expect(self, condition: Callable[[], object], limit: float, failure: str) -> None:
        assert wait(condition, limit, POLL_INTERVAL) is not None, failure

    def command(self, number: int, name: str, **arguments: object) -> None:
        """As the command of that name does it, without the cost of its process."""
        answer = unix.ask({"command": name, **arguments}, f"{self.directors[number].folder}/sock", START_LIMIT * SLOWER)
        self.note(f"{name} on d{number}")
        assert answer["ok"], answer

    def list_children(self, number: int) -> dict[str, int]:
        """The running children of the agent by name, such as lvs-vrrp."""
        pids, parent = {}, self.directors[number].daemon.pid
        for pid in filter(lambda entry: entry.isdigit() and int(entry) > 1, os.listdir("/proc")):
            with suppress(OSError), open(f"/proc/{pid}/stat", "rb", buffering=0) as file:
                name, _, rest = file.read(200).decode().partition("(")[2].rpartition(") ")
                if rest.split()[1:2] == [str(parent)] and rest[0] != "Z" and name != "lvs-agent":
                    pids[name] = int(pid)
        return pids

    def await_start(self, number: int) -> None:
        wanted = {"lvs-vrrp", "lvs-checker", *(["lvs-peers"] if self.mode != "plain" else [])}
        self.expect(lambda: wanted <= set(self.list_children(number)), START_LIMIT, f"d{number} does not start")

    def await_election(self, number: int) -> None:
        """Until its instances have left INIT, in which an operator's request is refused. No client sees that of a backup."""

        def has_begun() -> bool:
            status = unix.ask({"command": "status"}, f"{self.directors[number].folder}/sock", START_LIMIT)["status"]
            states = {each["state"] for each in (status.get("vrrp") or {}).get("instances", {}).values()}
            return bool(states) and "INIT" not in states

        self.expect(has_begun, START_LIMIT, f"d{number} stays in INIT")

    def has_address(self, number: int) -> bool:
        return f" {VIP}\n" in self.directors[number].read("/proc/thread-self/net/fib_trie")

    def has_ipv6_address(self, number: int) -> bool:
        return _pack(VIP6).hex() in self.directors[number].read("/proc/thread-self/net/if_inet6")

    def _count_servers(self, number: int) -> int:
        """Those with a weight, in the kernel's table."""
        lines = self.directors[number].read("/proc/thread-self/net/ip_vs").splitlines()[3:]
        return sum(words[0] == "->" and words[3] != "0" for words in map(str.split, lines))

    def has_route(self, number: int) -> bool:
        destination = socket.inet_aton(ROUTE.partition("/")[0])[::-1].hex().upper()
        return f"eth0\t{destination}\t" in self.directors[number].read("/proc/thread-self/net/route")

    def _connect(self, source: str) -> socket.socket:
        """From a port that no director remembers."""
        self._port = max(1024, (self._port + 1) % 65536)
        with self.segment.client:
            return socket.create_connection((VIP6 if source == SOURCE6 else VIP, 80), 2.0, (source, self._port))

    def ask_all(self) -> set[str]:
        """The servers that answer the clients on new connections; empty unless every client is answered."""
        names = set()
        try:
            for source in self.sources:
                with self._connect(source) as connection:
                    names.add(_request(connection))
        except OSError:
            return set()
        return names

    def expect_service(self) -> None:
        self.expect(self.ask_all, SERVICE_LIMIT, "clients are not answered while the fault lasts")
        self.note("all clients are served")

    def hold_connections(self) -> None:
        """Open one for each client, where the manual says that connections are kept, and close the oldest."""
        if self.mode == "plain":
            return
        for connection in self.held[: -2 * len(self.sources)]:
            self.held.remove(connection)
            connection.close()
        for source in self.sources:
            self.expect(lambda source=source: self._hold(source), SERVICE_LIMIT, f"{source} is not answered")

    def _hold(self, source: str) -> bool:
        with suppress(OSError):
            connection = self._connect(source)
            _request(connection)
            self.held.append(connection)
            return True
        return False

    def expect_held_connections(self) -> None:
        broken = {}
        for connection in self.held:
            connection.settimeout(SERVICE_LIMIT * SLOWER if not broken else 1)
            try:
                _request(connection)
            except OSError as error:
                broken[connection.getsockname()] = str(error)
        assert not broken, f"{len(broken)} of {len(self.held)} connections broke: {broken}"

    def _count_unknown_connections(self, number: int) -> int:
        table = self.directors[number].read("/proc/thread-self/net/ip_vs_conn") if self.held else ""
        ends = (connection.getsockname()[:2] for connection in self.held)
        return sum(f"TCP {_format_as_ip_vs(host)} {port:04X} " not in table for host, port in ends)

    def diagnose(self, since: float) -> str:
        """What is wrong with a site that has had no fault since that time; empty if nothing is."""
        # Any other master sends an advert while the preferred one sends three.
        adverts = [(each.director, each.priority) for each in self.observer.list_adverts(since)[-3:]]
        if adverts != [PREFERRED] * 3:
            return f"the last adverts on the wire: {adverts}"
        serving = set(self.directors) if self.mode == "active_active" else {1}
        answers = self.observer.list_pings(since)[-1].answers
        if any(len(each) != 1 for each in answers) or {each[0] for each in answers} != serving:
            return f"the clients' pings are answered by {answers}"
        for number in self.directors:
            if self.has_address(number) != (number in serving):
                return f"d{number} {'lacks' if number in serving else 'has'} the address"
            if self.has_route(number) != (number == 1):
                return f"d{number} {'lacks' if number == 1 else 'has'} the route"
            if self.ipv6 and self.has_ipv6_address(number) != (number == 1):
                return f"d{number} {'lacks' if number == 1 else 'has'} the IPv6 address"
            if self._count_servers(number) != len(SERVERS + SERVERS6 * self.ipv6):
                return f"servers are missing in the table of d{number}"
            if unknown := self._count_unknown_connections(number):
                return f"d{number} does not know {unknown} of {len(self.held)} connections"
        return "" if self.ask_all() else "a client is not answered"

    def expect_recovery(self) -> float:
        """The seconds that it took, with the three adverts that prove it."""
        for number in self.directors:
            self.await_start(number)
        since = time.monotonic()
        took = wait(lambda: not self.diagnose(since), RECOVERY_LIMIT, POLL_INTERVAL)
        assert took is not None, self.diagnose(since)
        return took

    def expect_single_answers(self, since: float) -> None:
        double = self.observer.find_double_answers(max(since, self.split_until))
        assert not double, f"answered twice: {[(round(ping.at - since, 1), ping.answers) for ping in double]}"

    def describe(self, since: float) -> str:
        """For the reader of a failure: the wire since that time, and each director's problems and log."""
        adverts = (f"{one.at - since:.1f}:d{one.director}/{one.priority}" for one in self.observer.list_adverts(since))
        lines = [f"adverts: {' '.join(adverts)}", "pings:"]
        previous = None
        for ping in self.observer.list_pings(since):
            if ping.answers != previous:
                lines.append(f"{ping.at - since:.1f} {' '.join(''.join(map(str, one)) or '-' for one in ping.answers)}")
            previous = ping.answers
        for director in self.directors.values():
            try:
                problems = unix.ask({"command": "status"}, f"{director.folder}/sock")["status"]["problems"]
            except OSError as error:
                problems = error
            lines += [f"--- {director.name}: {problems}", director.log()[-8000:]]
        return "\n".join(lines)

    def close(self) -> None:
        self.observer.close()
        for connection in self.held:
            connection.close()
        for number, director in list(self.directors.items()):
            self.cut_power(number)
            Path(director.file).unlink()
        for host in (*self.servers, self.segment.client):
            host.close()
        os.system("ip link del br0")


def _spare_futile_programs() -> None:
    """A guest has no table `inet` and no iptables on nftables, and each start of a program to find that out is dear."""
    refusal = 'case "$1" in *"table inet"*) exit 1; esac\n'
    Path("/run/front/nft").write_text(NFT.replace("\n", f"\n{refusal}", 1))
    for program in ("iptables", "ip6tables"):
        with suppress(FileExistsError):
            Path(f"/run/front/{program}-restore").symlink_to(f"/usr/sbin/{program}-legacy-restore")


def _pack(address: str) -> bytes:
    return socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)


def _format_as_ip_vs(address: str) -> str:
    """As in /proc/net/ip_vs_conn."""
    return _pack(address).hex(":", 2) if ":" in address else _pack(address).hex().upper()


def _request(connection: socket.socket) -> str:
    """The name of the server that answers."""
    connection.sendall(_REQUEST)
    answer = connection.recv(4096)
    if not answer.startswith(b"HTTP/"):
        raise ConnectionError("closed by the server")
    return answer.rpartition(b"\n")[2].decode()
