# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Linked hosts with a floating IP and `finish_timeout`, their application, and its clients."""

from __future__ import annotations

import contextlib
import shutil
import socket
import subprocess
import threading

from netns import SLOWER, Host, becomes, wait
from vrrp_segment import VIP, Director

VIP6, PORT, LARGE = "fd00::100", 8080, 200_000
FIREWALL = """add table inet host
add chain inet host input { type filter hook input priority 0; policy drop; }
add rule inet host input ct state established,related accept
add rule inet host input ct state invalid drop
add rule inet host input tcp dport { 8080, 9651 } tcp flags syn accept
add rule inet host input meta l4proto { 112, ipv6-icmp } accept
add chain inet host forward { type filter hook forward priority 0; policy drop; }"""
"""Stricter than firewalld's and ufw's."""


def write_file(director, numbers, *, timeout=60, lines="nopreempt", yields=False, blocks="", more=()):
    own = int(director.name[1:])
    peers = "".join(f"@lvs_agent peer 10.0.0.{number}\n" for number in numbers if number != own)
    excluded = "".join(f"{address}/24\n" for address in more)
    return (
        f"global_defs {{\n{peers}@lvs_agent peer_key {'k' * 40}\n@lvs_agent peer_probe false\n}}\n"
        f"{blocks}vrrp_track_file health {{\nfile {director.folder}/health\n}}\n"
        f"vrrp_instance VI_1 {{\ninterface eth0\nvirtual_router_id 51\nversion 3\nadvert_int 0.5\npriority {210 - 10 * own}\n"
        f"{lines}\n@lvs_agent finish_timeout {timeout}\ntrack_file {{\nhealth weight {-100 if yields else 0}\n}}\n"
        f"virtual_ipaddress {{\n{VIP}/24\n}}\nvirtual_ipaddress_excluded {{\n{VIP6}/64 preferred_lft 0\n{excluded}}}\n}}\n"
    )


class Site(contextlib.ExitStack):
    """Hosts whose application responds to each byte with the host's number."""

    def __init__(self, hosts):
        super().__init__()
        self.hosts, self.directors = hosts, [hosts.d1, hosts.d2]
        hosts.client.batch("addr add fd00::9/64 dev eth0 nodad")

    def add_director(self):
        director = Director(3)
        self.callback(director.close)
        self.callback(lambda: print(f"--- d3\n{director.log()[-4000:]}"))
        self.directors.append(director)

    def start(self, *, without_nft=(), counted=(), **options):
        """d1 becomes master. counted: the programs of which each run adds a line to the file `runs`."""
        self.options, self.counted = options, counted
        for number, director in enumerate(self.directors, 1):
            director.batch(f"addr add fd00::{number}/64 dev eth0 nodad", "link set lo up")
            director.run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=1")
            for path in director.folder.iterdir():  # a standby or a record of the test before this one
                path.unlink()
            (director.folder / "health").write_text("0")
            self.listen(director, number)
            director.pristine = describe_kernel(director)
            self.serve(director, has_nft=director not in without_nft)
            becomes(lambda: (self.list_masters(), self.hosts.d1.status()["returning"]), (["d1"], {}), 15)
        self.await_link()
        return self.directors

    def serve(self, director, *, has_nft=True):
        scripts = {
            name: f'echo {name} >>{director.folder}/runs; exec {shutil.which(name)} "$@"' for name in self.counted
        }
        if not has_nft:
            scripts["nft"] = "echo broken >&2; exit 1"
        for name, script in scripts.items():
            (director.folder / name).write_text(f"#!/bin/sh\n{script}\n")
            (director.folder / name).chmod(0o755)
        wrapper = ["env", f"PATH={director.folder}:/usr/sbin:/usr/bin"] if scripts else []
        (director.folder / "log").write_text("")
        director.serve(write_file(director, range(1, len(self.directors) + 1), **self.options), *wrapper)

    def await_link(self):
        def is_linked(director):
            status = director.ask()
            return (
                all(peer["answers"] for peer in status["peers"]["directors"].values())
                and not status["vrrp"]["returning"]
            )

        assert wait(lambda: all(map(is_linked, self.directors)), 20) is not None
        for backup in self.directors:
            if backup.name not in self.list_masters() and self.options.get("timeout") != 0:
                assert wait(lambda backup=backup: is_ready_for_move(backup), 10) is not None

    def list_masters(self):
        return [director.name for director in self.directors if f" {VIP}/24 " in director.run("ip", "-4", "address")]

    def connect(self, address=VIP, host=None, source_port=0, port=PORT):
        with host or self.hosts.client:
            client = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
        self.callback(client.close)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        client.bind(("", source_port))
        client.settimeout(5 * SLOWER)
        client.connect((address, port))
        assert ask(client).isdigit()
        return client

    def connect_both(self):
        return [self.connect(VIP), self.connect(VIP6)]

    def listen(self, host, number, port=PORT):
        with host:
            listener = socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)
        self.callback(listener.close)
        self.callback(listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=accept_clients, args=(listener, b"%d" % number), daemon=True).start()

    def attach(self, host, name, network):
        """Return a host behind this one, with the addresses 172.`network`.0.2 and fd`network`::2."""
        behind = Host(name)
        self.callback(behind.close)
        host.sysctl(**{"net/ipv4/ip_forward": 1, "net/ipv6/conf/all/forwarding": 1})
        host.batch(f"link add inner up type veth peer name eth0 netns {behind.name}")
        for number, (end, device) in enumerate(((host, "inner"), (behind, "eth0")), 1):
            addresses = (f"172.{network}.0.{number}/24", f"fd{network}::{number}/64 nodad", f"fe80::{number}/64 nodad")
            end.batch(*(f"addr add {address} dev {device}" for address in addresses), f"link set {device} up")
        behind.batch(f"route add default via 172.{network}.0.1", f"route add ::/0 via fd{network}::1")
        return behind


def accept_clients(listener, number):
    def respond(connection):
        with connection, contextlib.suppress(OSError):
            while question := connection.recv(1):
                connection.sendall(number * (LARGE if question == b"L" else 1))

    with contextlib.suppress(OSError):
        while True:
            threading.Thread(target=respond, args=(listener.accept()[0],), daemon=True).start()


def ask(client):
    """Return the number of the host that responds, or the name of the error."""
    try:
        client.send(b"?")
        return client.recv(1).decode()
    except OSError as error:
        return type(error).__name__


def await_end(client, seconds):
    """Return the name of the error with which a client that only waits wakes up."""
    client.settimeout(seconds * SLOWER)
    try:
        return repr(client.recv(1))
    except OSError as error:
        return type(error).__name__


def read_moves(director):
    return director.ask()["peers"]["moves"]


def is_ready_for_move(backup):
    return bool(read_moves(backup)["obstacle"]) or "lvs_agent_moving" in backup.run("nft", "list", "tables")


def count_left(director):
    return sum(row["connections"] or 0 for row in read_moves(director)["finishing"].values())


def describe_kernel(director):
    """All that finishing may set."""
    commands = [["ip", "-br", "address", "show", "lo"], ["nft", "list", "tables", "netdev"]]
    for family in ("-4", "-6"):
        commands += [["ip", family, "rule"], ["sh", "-c", f"ip {family} route show table all | grep 112112 || true"]]
    return [director.run(*command) for command in commands]


def await_clean(*directors):
    for director in directors:
        wait(lambda director=director: describe_kernel(director) == director.pristine, 10)
        assert describe_kernel(director) == director.pristine


def count_lingering():
    processes = subprocess.run(["ps", "-eo", "state=,comm="], text=True, check=True, capture_output=True).stdout
    return sum(line.endswith(" lvs-finishing") and not line.startswith("Z") for line in processes.splitlines())


def stand_by(director, *words):
    director.run(*director.agent("standby", *words))


class Load:
    """Connections that ask without a pause, and are each replaced after a while. So some begin during every move."""

    def __init__(self, site):
        self.responses, self.errors, self._is_over = set(), [], threading.Event()
        self._threads = [
            threading.Thread(target=self._run, args=(site.hosts.client, address, questions), daemon=True)
            for address in (VIP, VIP6)
            for questions in (1, 5, 50)
        ]
        for thread in self._threads:
            thread.start()

    def _run(self, host, address, questions):
        with host:
            while not self._is_over.is_set():
                try:
                    with socket.create_connection((address, PORT), 5 * SLOWER) as client:
                        seen = {ask(client) for _question in range(questions) if not self._is_over.wait(0.01)}
                except OSError as error:
                    seen = {type(error).__name__}
                self.responses |= seen
                if len(seen) > 1 or not all(response.isdigit() for response in seen):
                    self.errors.append((address, seen))

    def stop(self):
        self._is_over.set()
        for thread in self._threads:
            thread.join()
