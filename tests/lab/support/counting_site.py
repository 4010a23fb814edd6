# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a group of counted_databases.py through its events, and counts the rows that each route to it loses.

The routes are in use at the same time: `services` on two linked directors with ip_vs, `track` on the databases' hosts,
HAProxy, and the database's own client, which writes to the true primary. With COUNT_LAST_RELEASE=1 in the environment,
the last release serves two more VIPs, which are measured but not judged.

Long because each event is one method, and they all work on the same hosts and clients.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from counted_databases import MISHAPS
from mortal_agents import Agents, Guest, Installation
from netns import SLOWER, Host, becomes, bridge, plug, wait
from numbered_rows import Row, Writer
from previous_release import checkout
from shipped_databases import PASSWORD
from speaker import ROOT

if TYPE_CHECKING:
    from counted_databases import Operated

JUDGED = ("services", "track")
OWN, HAPROXY, HAPROXY_ADDRESS = "own client", "HAProxy", "10.0.0.8"
FIRST_ADDRESS = 20
"""The last byte of the first address of the judged routes."""
DOWNTIME, LOCK_TIME = 3, 5
"""Seconds for which a restart and a backup last."""
AGE, OUTAGE = 5, 20
"""Seconds of writes that an old copy lacks, and seconds for which a primary is away: more than primary_timeout."""
STEADY_ROWS = 30
"""An event is over when each client has written that many rows since. That is longer than any check needs to pass."""
LIMIT = 900
"""Seconds for one database on a quiet machine."""
HAPROXY_CONF = """defaults
 mode tcp
 timeout connect 4s
 timeout client 30m
 timeout server 30m
listen database
 bind {address}:{port}
 {check}
 default-server check inter 1s on-marked-down shutdown-sessions
"""


class Cell(NamedTuple):
    """One route in one event. missing: acknowledged rows that the primary lacks. pause: seconds without writes."""

    missing: int
    pause: float


class Site:
    """The test's own namespace is the client."""

    def __init__(self, stack: contextlib.ExitStack, kind: type[Operated]) -> None:
        self.stack = stack
        self.faults: list[str] = []
        self.table: dict[str, dict[str, Cell]] = {}
        self.agents: dict[str, Agents] = {}
        self.writers: dict[str, list[Writer]] = {}
        self.event = "start"
        self._counted: set[int] = set()
        self._excused_until = 0.0
        bridge("br0")
        stack.callback(subprocess.run, ["ip", "link", "del", "br0"], check=True)
        # A bridge would otherwise take the lowest MAC address of its ports.
        client = "ip link set br0 address 02:00:00:00:00:09; ip address add 10.0.0.9/24 dev br0"
        subprocess.run(["sh", "-ec", client], check=True)
        self.guest = Guest()
        self.guest.power_on(stack, LIMIT)
        hosts = {self._add_host(f"db{n}", f"10.0.0.1{n}"): f"10.0.0.1{n}" for n in range(1, kind.size + 1)}
        folder = stack.enter_context(tempfile.TemporaryDirectory(dir="/run", ignore_cleanup_errors=True))
        self.group = group = kind(hosts, Path(folder))
        stack.callback(self._close)
        group.create()
        group.await_replicas()
        self.guest.await_boot()
        self._install("", ROOT, FIRST_ADDRESS)
        if os.environ.get("COUNT_LAST_RELEASE"):
            self._install(", last release", self.last_release, FIRST_ADDRESS + 20)
        self._start_haproxy()
        self._add_writers(OWN, lambda: group.addresses[group.primary])
        self._boot(1)  # a check may pass on all hosts, and then the first to start would get the floating IP
        self._boot()
        self._await_writes()
        self._count_missing()
        assert self.faults == []
        if group.lacks_grant:
            self._await_problem("does not let the check ask")
        else:
            becomes(lambda: [problem for route in JUDGED for problem in self.agents[route].list_problems()], [], 15)

    def _add_host(self, name: str, address: str) -> Host:
        host = self.stack.enter_context(contextlib.closing(Host(name)))
        plug(host, "eth0", "br0", f"{address}/24")
        host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        return host

    @functools.cached_property
    def last_release(self) -> Path:
        return checkout(Path(tempfile.mkdtemp(dir=os.environ["OUT"])))

    def _render(self, root: Path, number: int) -> tuple[dict[str, Installation], dict[str, Installation]]:
        """Return both routes of the checkout `root`. number: the last byte of the first of their addresses."""
        path = subprocess.check_output([sys.executable, root / "conftest.py", "--agent-path"], text=True).strip()
        subprocess.run([sys.executable, "-m", "compileall", "-q", root / "agent", root / "plugins"], check=True)
        servers = {host.name: address for host, address in self.group.addresses.items()}

        def render(description: dict, **groups: dict[str, str]) -> dict[str, Installation]:
            program = ["env", f"PYTHONPATH={path}", sys.executable, Path(__file__).with_name("render_short_form.py")]
            files = json.loads(subprocess.check_output(program, input=json.dumps([description, groups]), text=True))
            # Two versions on one host need a port each for their peer links.
            for file in files.values() if number != FIRST_ADDRESS else ():
                file[0] = re.sub(r"(?m) peer \S+$", r"\g<0> 9652", file[0])
            return {name: Installation(groups["directors"][name], *file, path) for name, file in files.items()}

        vip, floating_ip = _name_vips(number)
        directors = {f"d{last}": f"10.0.0.{last}" for last in (number + 1, number + 2)}
        service = {**self.group.short_form, "real_servers": "real_servers"}
        balanced = render({"vip": vip, "services": [service]}, directors=directors, real_servers=servers)
        return balanced, render({"vip": floating_ip, "track": self.group.short_form}, directors=servers)

    def _install(self, suffix: str, root: Path, number: int) -> None:
        (vip, floating_ip), (balanced, tracked) = _name_vips(number), self._render(root, number)
        for host in self.group.hosts:
            host.batch(f"address add {vip}/32 dev lo")
        self.agents[f"services{suffix}"] = self.guest.Agents(vip, balanced)
        self.agents[f"track{suffix}"] = Agents(floating_ip, tracked, {host.name: host for host in self.group.hosts})
        self._add_writers(f"services{suffix}", lambda: vip)
        self._add_writers(f"track{suffix}", lambda: floating_ip)

    def _start_haproxy(self) -> None:
        """The first server that passes gets the clients. The pages on the ports from 9200 stand for a script in xinetd."""
        group, proxy = self.group, self._add_host("haproxy", HAPROXY_ADDRESS)
        text = HAPROXY_CONF.format(address=HAPROXY_ADDRESS, port=group.session.port, check=group.haproxy_check)
        for port, (host, address) in enumerate(group.addresses.items(), 9200):
            text += f" server {host.name} {address}:{group.session.port}{'' if host is group.first else ' backup'}"
            if "127.0.0.1" in group.haproxy_check:
                text += f" port {port}"
                with proxy:
                    page = self.stack.enter_context(_make_page(port, lambda host=host: group.is_writable(host)))
                threading.Thread(target=page.serve_forever, daemon=True).start()
                self.stack.callback(page.shutdown)
            text += "\n"
        (group.folder / "haproxy.cfg").write_text(text)
        proxy.start("haproxy", "-db", "-f", f"{group.folder}/haproxy.cfg", log=f"{group.folder}/haproxy.log")
        self._add_writers(HAPROXY, lambda: HAPROXY_ADDRESS)

    def _add_writers(self, route: str, locate) -> None:
        """One that keeps its connection, and one that connects for each row."""
        start = (len(self.writers) + 1) * 1_000_000
        self.writers[route] = [
            Writer(self.group.session, locate, range(start + odd, start + 1_000_000, 2), keeps=not odd)
            for odd in (0, 1)
        ]

    def _close(self) -> None:
        for writers in self.writers.values():
            for writer in writers:
                writer.stopping.set()
        if self.faults or self.event != "end" or len(self.agents) > len(JUDGED):
            self.group.print_logs()
            for agents in self.agents.values():
                print(*(line for line in agents.read_output().splitlines() if " DEBUG " not in line), sep="\n")
        for host in self.group.programs:
            self.group.kill(host)

    def _with_all_agents(self, action) -> list:
        with ThreadPoolExecutor(len(self.agents)) as threads:
            return list(threads.map(action, self.agents.values()))

    def _boot(self, count: int | None = None) -> None:
        """count: only the first hosts of each floating IP."""
        self._with_all_agents(lambda agents: agents.boot(count if isinstance(agents, Agents) else None))
        becomes(lambda: [route for route, agents in self.agents.items() if not agents.are_up()], [], 60)

    def _await_writes(self, routes=None, limit: float = 15) -> None:
        """Wait until the clients write steadily. Note a fault if those of a judged route do not, or at two servers."""
        routes, begin = routes or self.writers, time.monotonic()

        def is_steady(route: str) -> bool:
            return all(len(writer.list_since(begin)) >= STEADY_ROWS for writer in self.writers[route])

        wait(lambda: all(map(is_steady, routes)), limit, 0.2)
        for route in JUDGED:
            if not is_steady(route):
                self._note_fault(route, f"no steady writes: {[writer.last_error for writer in self.writers[route]]}")
            elif wait(lambda route=route: len(self._list_servers(route)) == 1, 1) is None:
                self._note_fault(route, f"{self._list_servers(route)} take writes at the same time")

    def _list_servers(self, route: str) -> set[str]:
        return {row.server for writer in self.writers[route] for row in writer.rows[-1:]}

    def _note_fault(self, route: str, text: str) -> None:
        self.faults.append(f"{self.event}, {route}: {text}")

    def run(self, event: str) -> None:
        """Cause an event, and add its line to the table."""
        self.event = event
        if event in ("crash", "switchover", "restart", "upgrade", *MISHAPS):
            self.group.await_replicas()
        needs_first = self.group.are_equal and event in ("crash", "backup", "standby", "restart", "broken pair")
        for _attempt in range(3):  # clients may return to the other server while the first one catches up
            if needs_first and not self._is_gathered():
                self._gather()
                self._await_writes()
        print(time.strftime("%T"), event)
        begin = time.monotonic()
        getattr(self, "_cause_" + event.replace(" ", "_"))()
        self._await_writes()
        end = time.monotonic()
        self.table[event] = {
            route: Cell(len(rows), max(writer.measure_pause(begin, end) for writer in self.writers[route]))
            for route, rows in self._count_missing().items()
        }
        if event == "switchover":
            self.group.open_all()

    def _count_missing(self) -> dict[str, list[Row]]:
        """Return the rows of each route that have gone missing since the last call."""
        rows = {route: [row for writer in writers for row in writer.rows] for route, writers in self.writers.items()}
        known = self.group.list_rows() | self._counted
        missing = {route: [row for row in rows[route] if row.number not in known] for route in rows}
        self._counted.update(row.number for route in missing for row in missing[route])
        for route in JUDGED:
            if avoidable := [row for row in missing[route] if row.sent_at > self._excused_until]:
                servers = sorted({row.server for row in avoidable})
                self._note_fault(route, f"{self.group.primary.name} lacks {len(avoidable)} rows that went to {servers}")
        return missing

    def _is_gathered(self) -> bool:
        return all(self._list_servers(route) == {self.group.first.name} for route in self.writers)

    def _gather(self) -> None:
        """Bring the clients of all routes to the first of equal servers, so that the next event hits them all."""
        self.group.switch_over()
        wait(self._is_gathered, 10)
        self.group.open_all()

    def _cause_crash(self) -> None:
        """Replication is asynchronous, so any client can lose its last rows before the crash."""
        self.group.kill(self.group.primary)
        self._excused_until = time.monotonic()
        self.group.promote()

    def _cause_return(self) -> None:
        self.group.start(self.group.first)

    def _cause_power_cut(self) -> None:
        self._with_all_agents(lambda agents: agents.cut_power())
        self._boot()

    def _cause_rollback(self) -> None:
        """The last release starts with nothing but this version's disk, and then this version with what that has left."""
        for root in (self.last_release, ROOT):
            for route, installations in zip(JUDGED, self._render(root, FIRST_ADDRESS)):
                self.agents[route].install(installations)
            self._cause_power_cut()
            self._await_writes()

    def _cause_rebuild(self) -> None:
        host = self.group.first
        if self.group.is_pair:
            self.group.ask(host, "set global read_only = on")
            wait(lambda: not any(host.name in self._list_servers(route) for route in self.writers), 10)
        self.group.rebuild(host)
        self.group.await_replicas()

    def _cause_switchover(self) -> None:
        if self.group.are_equal:
            self._gather()
            return
        self.group.switch_over()
        if self.group.overlap:
            self._excused_until = time.monotonic() + self.group.overlap * SLOWER
        self.group.await_replicas()

    def _cause_backup(self) -> None:
        with self.group.lock():
            time.sleep(LOCK_TIME)
            if self.group.gives_way:
                self._await_writes(JUDGED, 5)

    def _cause_standby(self) -> None:
        """Where only one host may have the floating IP, the command fails, and must leave it there."""

        def stand_by(agents: Agents) -> None:
            for name in agents.list_masters():
                print(name, agents.command(name, "standby", "--for", "forever"))
                standing_by.append((agents, name))

        standing_by: list[tuple[Agents, str]] = []
        self._with_all_agents(stand_by)
        self._await_writes()
        for agents, name in standing_by:
            agents.command(name, "standby", "--end")

    def _cause_restart(self) -> None:
        self.group.restart_primary(DOWNTIME)

    def _cause_old_backup(self) -> None:
        host = self.group.list_others(self.group.primary)[0]
        self.group.stop(host)
        time.sleep(AGE)
        self.group.revive(host)
        self._await_writes()
        self.group.rebuild(host)

    def _cause_idle_promotion(self) -> None:
        """A replica that gets nothing is promoted beside the working primary."""
        host = self.group.list_others(self.group.primary)[0]
        self.group.break_replication(host)
        self._await_problem("does not keep up")
        self.group.detach(host)
        self._await_writes()
        self.group.rebuild(host)

    def _cause_empty_primary(self) -> None:
        host = self.group.primary
        self.group.kill(host)
        self._excused_until = time.monotonic()
        shutil.rmtree(self.group.folder / host.name)
        time.sleep(OUTAGE)
        self.group.start_empty(host)
        self._await_problem("has lost writes")
        self._promote_replica()
        self._await_writes()
        self.group.rebuild(host)

    def _cause_partition(self) -> None:
        """The primary's host keeps its carrier, so it stays master of the floating IP."""
        host = self.group.primary
        subprocess.run(["ip", "link", "set", host.cables[0], "nomaster"], check=True)
        self._excused_until = time.monotonic()
        time.sleep(AGE)
        self._promote_replica()
        self._await_writes()
        subprocess.run(["ip", "link", "set", host.cables[0], "master", "br0"], check=True)
        self._await_problem("accepts writes too")
        self.group.rebuild(host)

    def _cause_upgrade(self) -> None:
        """The standby is stopped with the primary, and the clients must not wait until it is rebuilt."""
        (standby,) = self.group.list_others(self.group.primary)
        self.group.stop(self.group.primary)
        self.group.stop(standby)
        self.group.upgrade(self.group.primary)
        self._await_writes()
        shutil.rmtree(self.group.folder / standby.name)
        self.group.join(standby)
        self.group.await_replicas()

    def _cause_broken_pair(self) -> None:
        """The other half cannot log in, and then the primary restarts. Rows on that half would reach this one later."""
        host = self.group.primary = self.group.first
        (other,) = self.group.list_others(host)
        begin = time.monotonic()
        self.group.break_replication(other)
        self._await_problem("does not keep up")
        self.group.stop(host)
        time.sleep(DOWNTIME)
        self.group.start(host)
        self._await_writes()
        for route in JUDGED:
            if any(row.server == other.name for writer in self.writers[route] for row in writer.list_since(begin)):
                self._note_fault(route, f"{other.name} takes writes without the earlier ones")
        self.group.mend_replication(other)

    def _promote_replica(self) -> None:
        (replica,) = self.group.list_others(self.group.primary)
        self.group.detach(replica)
        self.group.primary = replica

    def _await_problem(self, words: str) -> None:
        for route in JUDGED:
            if wait(lambda route=route: words in str(self.agents[route].list_problems()), 30, 1) is None:
                self._note_fault(route, f"status does not say {words!r}")


def _name_vips(number: int) -> tuple[str, str]:
    return f"10.0.0.{number}", f"10.0.0.{number + 10}"


def _make_page(port: int, is_up) -> ThreadingHTTPServer:
    class Page(BaseHTTPRequestHandler):
        def do_OPTIONS(self) -> None:
            with contextlib.suppress(OSError):
                self.send_response_only(200 if is_up() else 503)
                self.end_headers()

    return ThreadingHTTPServer(("127.0.0.1", port), Page)


def count_rows(kind: type[Operated], events: tuple[str, ...] = ()) -> list[str]:
    """Print a table of the missing rows and the seconds without writes. Return the faults of the judged routes."""
    with contextlib.ExitStack() as stack:
        site = Site(stack, kind)
        stack.callback(_print_table, site)
        for event in events or kind.events:
            site.run(event)
        output = "".join(site.agents[route].read_output() for route in JUDGED)
        assert not [part for part in PASSWORD.split() if part in output]
        site.event = "end"
    return site.faults


def _print_table(site: Site) -> None:
    print("| database | event |", " | ".join(site.writers), "|")
    for event, cells in site.table.items():
        figures = " | ".join(f"{cell.missing} / {cell.pause:.1f}" for cell in cells.values())
        print(f"| {type(site.group).__name__} | {event} | {figures} |")
    for fault in site.faults:
        print("fault:", fault)
