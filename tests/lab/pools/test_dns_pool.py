# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real servers from a real DNS server (dnsmasq), with real ip_vs and a client. With -s it prints the counts."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
from pathlib import Path

import dns.flags
import dns.message
import dns.query
import pytest
from checker_directors import Ours
from netns import Host, KeepOpen, Poller, becomes, bridge, plug, wait

from lvs_agent.control import unix
from lvs_agent.dns_pool.lookup_io import look_up
from lvs_agent.dns_pool.records import FailedTarget, Query, Record, Response

pytestmark = pytest.mark.uml(limit=500, mem="512M")

VIP, PORT, SETTLED = "192.0.2.80", 5353, 60
FEW = ["10.1.0.100", "10.1.0.150"]
MANY = [f"10.1.0.{number}" for number in range(1, 201)]
ZONE = (
    "host-record=a.lab.test,10.1.0.1,fd01::1",
    "host-record=b.lab.test,10.1.0.2",
    "cname=alias.lab.test,a.lab.test",
    "srv-host=_web._tcp.lab.test,a.lab.test,8080,10,5",
    "srv-host=_web._tcp.lab.test,b.lab.test,80,20,0",
    "srv-host=_part._tcp.lab.test,alias.lab.test,80,0,1",
    "srv-host=_part._tcp.lab.test,gone.lab.test,80,0,1",
    "srv-host=_none._tcp.lab.test",
)


class Site:
    """A director with dnsmasq, a client, and one host that has all addresses of 10.1.0.0/24."""

    def __init__(self):
        subprocess.run(["modprobe", "-a", "ip_vs_wrr", "ip_vs_mh"], check=True)
        self.director, self.client, self.servers = Ours("director"), Host("client"), Host("servers")
        for switch in ("front", "back"):
            bridge(switch)
        plug(self.director, "e0", "front", f"{VIP}/24")
        plug(self.director, "e1", "back", "10.2.0.1/24")
        plug(self.client, "e0", "front", "192.0.2.10/24")
        plug(self.servers, "e0", "back", "10.2.0.2/24")
        self.director.batch("route add 10.1.0.0/24 via 10.2.0.2")
        self.director.run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        self.servers.batch("route add local 10.1.0.0/24 dev lo", "route add default via 10.2.0.1")
        self.servers.web("0.0.0.0", 80, 8080)
        self.hosts, self.dnsmasq = self.director.folder / "hosts", None

    def publish(self, addresses):
        new = self.hosts.with_suffix(".new")
        new.write_text("".join(f"{address} web.lab.test\n" for address in addresses))
        new.replace(self.hosts)
        if self.dnsmasq is not None:
            self.dnsmasq.send_signal(signal.SIGHUP)
            return
        options = ["keep-in-foreground", "conf-file=/dev/null", "no-resolv", "no-hosts", "pid-file=", "user=root"]
        options += ["local=/lab.test/", "listen-address=127.0.0.1", "bind-interfaces", f"port={PORT}", "log-facility=-"]
        options += [f"addn-hosts={self.hosts}", *ZONE]
        self.dnsmasq = self.director.start("dnsmasq", *(f"--{each}" for each in options), log="/run/dnsmasq.log")
        assert wait(lambda: self.look_up("a.lab.test", "A").records, SETTLED) is not None

    def kill_dns(self):
        self.director.stop(self.dnsmasq, signal.SIGKILL)
        self.dnsmasq = None

    def look_up(self, name, record_type, version=4, port=PORT):
        with self.director:
            return look_up(Query(name, record_type, version, (("127.0.0.1", port),)), 3.0)

    def is_truncated(self):
        query = dns.message.make_query("web.lab.test", "A", use_edns=0, payload=1232)
        with self.director:
            return bool(dns.query.udp(query, "127.0.0.1", 10, PORT).flags & dns.flags.TC)

    def load(self, name, scheduler, drain_timeout=300):
        pool = [f"dns_pool {name} {{", "network 10.1.0.0/24", f"nameserver 127.0.0.1 {PORT}", "interval 1"]
        pool += [f"drain_timeout {drain_timeout}", "hold_time 2", "TCP_CHECK {", "connect_timeout 20", "}", "}"]
        lines = [f"virtual_server {VIP} 80 {{", "protocol TCP", "lvs_method NAT", f"lvs_sched {scheduler}"]
        lines += ["mh-port"] * (scheduler == "mh") + ["delay_loop 10"]
        self.director.load("\n".join([*lines, *(f"@lvs_agent {line}" for line in pool), "}\n"]))

    def ask(self, command):
        return unix.ask({"command": command}, f"{self.director.folder}/control.sock", SETTLED)

    def read_weights(self):
        """Return them by server, in the order in which the kernel got the servers."""
        return dict(reversed([row for table in self.director.ipvs().values() for row in table.items()]))

    def list_serving(self):
        return [server.partition(":")[0] for server, weight in self.read_weights().items() if weight]

    def list_problems(self):
        with contextlib.suppress(OSError, KeyError, ValueError):
            return [row["code"] for row in self.ask("status")["status"]["problems"] if row["code"].startswith("dns")]
        return None

    def list_processes(self, parent):
        return [
            int(entry.name) for entry in Path("/proc").glob("[0-9]*") if f"PPid:\t{parent}\n" in _read(entry / "status")
        ]


def _read(path):
    try:
        return path.read_text()
    except OSError:
        return ""


@pytest.fixture(scope="module")
def whole_site():
    site = Site()
    yield site
    for host in (site.director, site.client, site.servers):
        host.close()


@pytest.fixture
def site(whole_site):
    whole_site.publish(FEW)
    yield whole_site
    director = whole_site.director
    if director.daemon is not None:
        director.stop(director.daemon)
        director.daemon = None
        print(*Path(director.log).read_text().splitlines()[-8:], sep="\n")
        (director.folder / "dns-pools.json").unlink()


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        (("a.lab.test", "AAAA", 6), Response((Record("fd01::1"),))),
        (("alias.lab.test", "A"), Response((Record("10.1.0.1"),))),
        (("gone.lab.test", "A"), Response(error="NXDOMAIN")),
        (("b.lab.test", "AAAA", 6), Response(error="no AAAA records")),
        (("elsewhere.test", "A"), Response(error="REFUSED")),
        (("a.lab.test", "A", 4, PORT + 1), Response(error="timeout")),
        (("_none._tcp.lab.test", "SRV"), Response(error='the only target is "."')),
    ],
)
def test_a_lookup(site, query, expected):
    assert site.look_up(*query) == expected


def test_targets_are_looked_up_one_by_one(site):
    # The threads of a lookup start in the namespace of their creator.
    assert site.look_up("_part._tcp.lab.test", "SRV") == Response(
        (Record("10.1.0.1", 0, 1, 80, "alias.lab.test"),), (FailedTarget("gone.lab.test", 0, "NXDOMAIN"),)
    )


def test_srv_records_give_port_weight_pool_and_name(site):
    director = site.director
    site.load("_web._tcp.lab.test", "wrr")
    director.up()
    becomes(site.read_weights, {"10.1.0.1:8080": 5}, SETTLED)
    (service,) = director.status()["services"]
    assert [(row["name"], row.get("backup", False)) for row in service["servers"]] == [
        ("[10.1.0.1]:tcp:8080", False),
        ("[10.1.0.2]:tcp:80", True),
    ]
    assert "2 from DNS, SRV _web._tcp.lab.test" in director.agent("status")
    assert director.agent("diff", director.conf) == "nothing would change\n"
    children = site.list_processes(director.checker())
    os.kill(max(children), signal.SIGKILL)  # the helper for lookups is the younger one
    becomes(lambda: len(set(site.list_processes(director.checker())) - set(children)), 1, SETTLED)
    becomes(site.list_problems, [], SETTLED)
    assert site.read_weights() == {"10.1.0.1:8080": 5}


@pytest.mark.parametrize("scheduler", ["wrr", "mh"])
def test_a_pool_grows_shrinks_and_outlives_its_dns_server(site, scheduler):
    director = site.director
    site.load("web.lab.test", scheduler)
    director.up()
    becomes(lambda: sorted(site.list_serving()), FEW, SETTLED)
    poller = Poller(site.client, VIP, every=0.05, timeout=20)
    held = [KeepOpen(site.client, VIP, every=0.5) for _number in range(4)]

    site.publish(reversed(MANY))
    becomes(site.is_truncated, True, SETTLED)
    becomes(lambda: set(site.list_serving()), set(MANY), SETTLED)
    if scheduler == "mh":
        becomes(site.list_serving, MANY, SETTLED)
    held += [KeepOpen(site.client, VIP, every=0.5) for _number in range(20)]
    becomes(lambda: all(connection.count for connection in held), True, SETTLED)

    site.publish(FEW)
    becomes(lambda: sorted(site.list_serving()), FEW, SETTLED)
    becomes(lambda: len(site.read_weights()) < len(MANY), True, SETTLED)
    draining = director.status()["services"][0]["dns_pool"]["draining"]
    assert sum(bool(row["connections"]) for row in draining) >= 10

    site.kill_dns()
    becomes(site.list_problems, ["dns-failed"], SETTLED)
    checker = director.checker()
    director.agent("restart")
    assert director.checker() != checker
    becomes(site.list_problems, ["dns-failed"], SETTLED)
    counts = [connection.count for connection in held]
    becomes(lambda: all(each.dead or each.count > count for each, count in zip(held, counts)), True, SETTLED)

    cut = [connection.dead for connection in held if connection.stop().dead]
    lost = poller.stop().failed(0)
    longest = max(end - start for start, end, _body in poller.log)
    report = {"requests": len(poller.log), "lost": lost, "longest": round(longest, 2), "draining": len(draining)}
    report.update(connections=len(held), requests_on_them=sum(each.count for each in held), cut=len(cut))
    print(scheduler, json.dumps(report))
    assert (lost, cut) == (0, [])

    site.load("web.lab.test", scheduler, drain_timeout=1)
    assert site.ask("reload")["ok"]
    becomes(lambda: len(site.read_weights()), len(FEW), SETTLED)

    director.stop(director.daemon)  # as at a reboot, the kernel's table and the processes' records are gone
    assert not site.read_weights()
    for path in director.folder.iterdir():
        if path.name not in ("dns-pools.json", "keepalived.conf", "log", "hosts") and path.is_file():
            path.unlink()
    director.up()
    becomes(site.list_serving, FEW, SETTLED)
    poller = Poller(site.client, VIP, every=0.05, timeout=20)
    becomes(site.list_problems, ["dns-failed"], SETTLED)
    print(scheduler, "after a cold start without DNS:", len(poller.stop().log), "requests,", poller.failed(0), "lost")
    assert not poller.failed(0)
