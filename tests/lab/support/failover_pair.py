# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two directors with a real ip_vs that fail and return in turn, slow downloads through them, and new requests."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

from agent_cluster import LOAD, Load
from netns import Host, bridge, plug, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix
from lvs_agent.ipvs import sync
from lvs_agent.ipvs.stats import STATE_BACKUP, Daemon
from lvs_agent.ipvs.sync_interface_io import open_local_sender
from lvs_agent.ipvs.table import Forward

VIP, GATE = "10.0.0.100", "10.1.0.100"
FLUSH = 2.5
"""Seconds after which the kernel's master daemon has told the others of a connection."""
AGENT = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent")
HELD_PROGRAM = str(Path(__file__).parent / "held_connections.py")
LINK = """    @lvs_agent peer 10.0.0.{peer}
    @lvs_agent peer_key 0123456789abcdef0123456789abcdef
"""
CONF = """global_defs {{
    lvs_sync_daemon eth0 VI_1 id 7
{link}}}
track_file bonus {{
    file {folder}/bonus
    init_file 0
}}
vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    version 3
    advert_int {advert_int}
    track_file {{
        bonus
    }}
    virtual_ipaddress {{
        10.0.0.100/24
        10.1.0.100/24 dev eth1
    }}
}}
"""
SERVICE = """virtual_server 10.0.0.100 {port} {{
    lvs_sched rr
    lvs_method {method}
    protocol TCP
    delay_loop 1
    warmup 0
    real_server {subnet}.11 {port} {{
        TCP_CHECK {{
            connect_timeout 2
        }}
    }}
    real_server {subnet}.12 {port} {{
        TCP_CHECK {{
            connect_timeout 2
        }}
    }}
}}
"""


def is_listening(path: Path) -> bool:
    """Whether a Unix socket accepts connections. Its file appears before that."""
    with socket.socket(socket.AF_UNIX) as probe:
        return probe.connect_ex(str(path)) == 0


class Director(Host):
    """A host that has just booted: its kernel knows no connection."""

    def __init__(self, name: str, last: int, priority: int) -> None:
        super().__init__(name)
        self.priority, self.last = priority, last
        plug(self, "eth0", "br0", f"10.0.0.{last}/24")
        plug(self, "eth1", "br1", f"10.1.0.{last}/24")
        # A boot keeps the MAC addresses. With new ones, a server's ARP cache could fail the checks for half a minute.
        self.batch(*(f"link set eth{number} address 02:00:00:00:0{number}:{last:02x}" for number in (0, 1)))
        self.sysctl(**{"net/ipv4/ip_forward": 1})
        self.folder, self.file = Path("/run") / name, f"/run/{name}.log"
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir()
        Path(self.file).unlink(missing_ok=True)

    def up(self, method: str, engine: str, advert_int: float, peer_wait: int | None, agent: tuple = AGENT) -> None:
        subnet = "10.1.0" if method == "NAT" else "10.0.0"
        link = LINK.format(peer=3 - self.last) if engine == "agent" else ""
        link += f"    @lvs_agent peer_wait {peer_wait}\n" if link and peer_wait else ""
        services = "".join(SERVICE.format(port=port, method=method, subnet=subnet) for port in (80, 8080))
        head = CONF.format(link=link, priority=self.priority, folder=self.folder, advert_int=advert_int)
        self.start_engine(engine, head + services, agent)

    def start_engine(self, engine: str, text: str, agent: tuple = AGENT) -> None:
        (self.folder / "conf").write_text(text)
        words = (*agent, "run", "-n", "-l", "-D")
        words += ("--socket", f"{self.folder}/control.sock")
        if engine == "keepalived":
            pids = [f"{self.folder}/{name}.pid" for name in ("pid", "vrrp", "checkers")]
            words = ("keepalived", "-n", "-l", "-D", "-p", pids[0], "-r", pids[1], "-c", pids[2])
        self.program = self.start(*words, "-f", f"{self.folder}/conf", log=self.file)

    def cut(self) -> None:
        """Cut the power, so that no last advert is sent."""
        self.batch("link set eth0 down", "link set eth1 down")
        for pid in self.list_pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        self.close()

    def list_pids(self) -> list:
        """Some processes of this host have a session of their own."""
        pids = []
        for entry in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (entry / "ns/net").stat().st_ino == os.fstat(self.fd).st_ino:
                    pids.append(int(entry.name))
        return pids

    def connect_switches(self, *, connected: bool) -> None:
        """The carrier stays up."""
        lines = ""
        for cable, switch in zip(self.cables, ("br0", "br1")):
            lines += f"link set {cable} master {switch}\n" if connected else f"link set {cable} nomaster\n"
        subprocess.run(["ip", "-batch", "-"], input=lines, text=True, check=True)

    def has_partition_filter(self) -> bool:
        """The agent uses nftables if the kernel has the family inet, and otherwise iptables."""
        rules = self.run("iptables-legacy", "-t", "mangle", "-S") + self.run("nft", "list", "tables", check=False)
        return "-j LVS-AGENT-PARTITION" in rules or "lvs_agent_partition" in rules

    def status(self) -> dict:
        return unix.ask({"command": "status"}, f"{self.folder}/control.sock", 30)["status"]

    def log(self) -> str:
        path = Path(self.file)
        return path.read_text(errors="replace") if path.exists() else ""


class Lab:
    def __init__(self, advert_int: float = 0.3, table_bits: int = 15, peer_wait: int | None = 600) -> None:
        self.advert_int, self.peer_wait = advert_int, peer_wait
        # both directors share one hash table of connections, and each packet searches it
        subprocess.run(["modprobe", "ip_vs", f"conn_tab_bits={table_bits}"], check=True)
        subprocess.run(["modprobe", "-a", "ip_vs_rr", "ipip"], check=True)
        for name in ("br0", "br1"):
            bridge(name)
        self.client = Host("client")
        plug(self.client, "eth0", "br0", "10.0.0.9/24")
        self.servers = [Host("r1"), Host("r2")]
        for last, server in enumerate(self.servers, 11):
            plug(server, "eth0", "br0", f"10.0.0.{last}/24")
            plug(server, "eth1", "br1", f"10.1.0.{last}/24")
            server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
            server.sysctl(**{f"net/ipv4/conf/{name}/rp_filter": 0 for name in ("all", "eth0", "eth1")})
            server.start(str(LOAD), "serve", server.name, "0.0.0.0", "8080", log=f"/run/{server.name}.log")
            server.start(sys.executable, HELD_PROGRAM, "serve", "0.0.0.0", "80", log=f"/run/{server.name}.log")
        self.directors: dict = {}
        self.method, self.engine, self.agent = "DR", "agent", AGENT

    def boot(self, name: str) -> Director:
        last, priority = {"d1": (1, 150), "d2": (2, 100)}[name]
        self.directors[name] = director = Director(name, last, priority)
        director.up(self.method, self.engine, self.advert_int, self.peer_wait, self.agent)
        return director

    def cut(self, name: str) -> None:
        self.directors.pop(name).cut()

    @contextlib.contextmanager
    def pair(self, method: str, engine: str):
        """Boot both directors; d1 is the master. Afterwards their logs are printed and their power is cut."""
        self.prepare(method, engine)
        try:
            d1 = self.boot("d1")
            assert wait(lambda: d1.has(VIP) and len(d1.real_servers()) == 4, 60) is not None
            d2 = self.boot("d2")
            assert wait(
                lambda: len(d2.real_servers()) == 4 and "backup" in d2.run("ipvsadm", "-l", "--daemon"), 60, 0.2
            )
            yield d1, d2
        finally:
            self.client.kill()
            for name in list(self.directors):
                print(f"--- {name}\n{self.directors[name].log()[-9000:]}")
                self.cut(name)

    def prepare(self, method: str, engine: str) -> None:
        self.method, self.engine = method, engine
        for server in self.servers:
            server.run("ip", "addr", "del", f"{VIP}/32", "dev", "lo", check=False)
            server.run("ip", "addr", "del", f"{VIP}/32", "dev", "tunl0", check=False)
            server.run("ip", "route", "del", "10.0.0.9", check=False)
            if method == "NAT":
                server.batch(f"route add 10.0.0.9/32 via {GATE}")
            elif method == "TUN":
                server.batch("link set tunl0 up", f"addr add {VIP}/32 dev tunl0")
                server.sysctl(**{"net/ipv4/conf/tunl0/rp_filter": 0})
            else:
                server.batch(f"addr add {VIP}/32 dev lo")

    def close(self) -> None:
        for host in (self.client, *self.servers, *self.directors.values()):
            host.close()


def established(director) -> int:
    """The connections to the port of the downloads, as the schedulers count them."""
    rows = director.run("ipvsadm", "-Ln", "-t", f"{VIP}:80").splitlines()[3:]
    return sum(int(row.split()[4]) for row in rows)


def add_idle_connections(director: Host, numbers: range) -> None:
    """Send them to the director's sync daemon, until it has all."""
    flags, wanted = sync.F_NOOUTPUT | Forward.DR, established(director) + len(numbers)
    records = (
        sync.Record(6, f"10.64.0.{n % 250}", 2000 + n // 250, VIP, 80, f"10.0.0.{11 + n % 2}", 80, flags, 1, 0, 900)
        for n in numbers
    )
    datagrams = list(sync.datagrams(7, records, 1400))

    def send() -> bool:
        with director:
            out, place = open_local_sender(Daemon(STATE_BACKUP, "eth0"))
        with out:
            for number, datagram in enumerate(datagrams, 1):
                out.sendto(datagram, place)
                if number % 16 == 0 or number == len(datagrams):
                    assert wait(lambda: not has_queued_datagrams(director), 10, 0.001) is not None
        return established(director) >= wanted

    assert wait(send, 120) is not None


def has_queued_datagrams(director: Host) -> bool:
    """Whether a UDP socket there has something to read."""
    rows = director.read("/proc/thread-self/net/udp").splitlines()[1:]
    return any(int(row.split()[4].partition(":")[2], 16) for row in rows)


def processor_time(director: Director) -> float:
    """The seconds that the peers process has used."""
    words = Path(f"/proc/{director.status()['processes']['peers']['pid']}/stat").read_text().rpartition(")")[2].split()
    return (int(words[11]) + int(words[12])) / os.sysconf("SC_CLK_TCK")


class Steps:
    """What happens to the downloads and to new requests, step by step."""

    def __init__(self, lab: Lab, held: int, rate: int) -> None:
        self.lab, self.rate, self.file = lab, rate, Path("/run/held.json")
        self.file.unlink(missing_ok=True)
        self.program = lab.client.start(
            sys.executable, HELD_PROGRAM, str(held), VIP, "80", str(self.file), log="/run/held.log"
        )
        assert wait(self.file.exists, 30) is not None, Path("/run/held.log").read_text()
        self.rows: list = []

    def held(self) -> dict:
        return json.loads(self.file.read_text())

    def begin(self) -> None:
        self.before, self.load = self.held()["open"], Load(self.lab.client, VIP, self.rate, 8080)

    def end(self, name: str) -> dict:
        time.sleep(1)
        figures, held = self.load.stop(), self.held()
        row = {
            "step": name,
            "kept": f"{held['open']}/{self.before}",
            "asked": figures["asked"],
            "failed": figures["failed"],
        }
        row.update(longest=round(figures["longest"], 3), pause=round(figures["pause"], 3))
        self.rows.append(row)
        print(json.dumps(row))
        return {**row, "lost": self.before - held["open"]}


@contextlib.contextmanager
def switch_measured(lab: Lab):
    """Print for how long the address did not answer. Kernels answer pings, so busy programs do not count."""
    log = Path("/run/ping.log")
    log.write_text("")
    ping = lab.client.start("chrt", "20", "ping", "-n", "-D", "-i", "0.01", VIP, log=str(log))
    yield
    lab.client.stop(ping, signal.SIGINT)
    answers = [(float(at), int(number)) for at, number in re.findall(r"\[([\d.]+)\] 64 .*seq=(\d+)", log.read_text())]
    steps = [(later[0] - one[0], later[1] - one[1] - 1) for one, later in zip(answers, answers[1:])]
    usual, lost = statistics.median(gap for gap, _lost in steps), sum(lost for _gap, lost in steps)
    print(f"switch: {len(answers)} pings answered, one every {usual * 1000:.0f} ms; {lost} lost")


def take_turns(lab: Lab, method: str, engine: str, held: int, rate: int, *, pings: bool = False) -> list:
    """The master is killed, returns and takes over, the other one is killed and returns, and so on: what it cost."""
    with lab.pair(method, engine) as booted:
        d1, d2 = booted
        steps, results = Steps(lab, held, rate), []
        assert wait(lambda: established(d2) >= held, 30, 0.5) is not None  # the sync daemon has told of all
        steps.begin()
        lab.cut("d1")
        assert wait(lambda: d2.has(VIP), 20) is not None
        results.append(steps.end("the master is killed"))
        steps.begin()
        d1 = lab.boot("d1")
        with switch_measured(lab) if pings else contextlib.nullcontext():
            assert wait(lambda: d1.has(VIP) and not d2.has(VIP), 60) is not None
        results.append(steps.end("it returns and takes over"))
        print(*(line for each in (d1, d2) for line in each.log().splitlines() if " -> " in line), sep="\n")
        time.sleep(FLUSH)
        steps.begin()
        lab.cut("d2")
        d2 = lab.boot("d2")
        assert wait(lambda: len(d2.real_servers()) == 4, 60) is not None
        assert engine != "agent" or wait(lambda: "are here" in d2.log(), 60, 0.2) is not None
        time.sleep(FLUSH)
        results.append(steps.end("the other one is killed and returns"))
        steps.begin()
        lab.cut("d1")
        assert wait(lambda: d2.has(VIP), 20) is not None
        results.append(steps.end("the master is killed again"))
        return results
