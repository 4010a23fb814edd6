# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The NAT gateway of docs/routers.md as pasted, beside keepalived with conntrackd's own script. The tests follow one another."""

import contextlib
import hashlib
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest
import routed_flows
import yaml
from cluster import Cluster
from director_plays import KEEPALIVED_PACKAGE
from existing_pair import write
from netns import becomes
from pages import blocks, changes, installed
from recipe_hosts import play_with_reboots, read_status
from router_pair import NONE_BROKEN, Flows
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

PAGE, VIP, SERVER = "routers#a-nat-gateway", "192.0.2.80", "192.0.2.30"
PLAY = "ansible-playbook -i inventory.yml lvs.cluster."
OTHER = {"d1": "d2", "d2": "d1"}
PACKAGES = KEEPALIVED_PACKAGE.parent / "conntrackd"
NETWORKS = {"lan": "10.1.0", "wan": "192.0.2", "guests": "10.2.0"}
ROUTERS = Topology(
    hosts=tuple(
        HostSpec(f"d{last}", tuple((name, f"{net}.{last}/24") for name, net in NETWORKS.items()), kernel="new")
        for last in (1, 2)
    ),
    client=(("lan", "10.1.0.10/24"),),
)
SCRIPT = "/etc/conntrackd/primary-backup.sh"
GROUP = f"""global_defs {{\n script_user root\n}}
vrrp_sync_group G {{
 group {{\n V0\n V1\n V2\n }}
 notify_master "{SCRIPT} primary"
 notify_backup "{SCRIPT} backup"
 notify_fault "{SCRIPT} fault"
}}
"""
INSTANCE = """vrrp_instance V{number} {{
 state BACKUP\n nopreempt\n interface eth{number}\n virtual_router_id 5{number}\n priority {priority}
 virtual_ipaddress {{\n {vip}/24\n }}
}}
"""
CONNTRACKD = """Sync {{
 Mode FTFW {{\n }}
 UDP {{\n IPv4_address 10.1.0.{own}\n IPv4_Destination_Address 10.1.0.{other}\n Port 3780\n Interface eth0\n Checksum on\n }}
}}
General {{
 Systemd on\n LockFile /var/lock/conntrack.lock\n UNIX {{\n Path /var/run/conntrackd.ctl\n }}
 Filter From Userspace {{\n Address Ignore {{\n IPv4_address 127.0.0.1\n IPv4_address 10.1.0.1\n IPv4_address 10.1.0.2\n }}\n }}
}}
"""


@contextlib.contextmanager
def joined_host(cluster, bridge, address, command):
    """Run a command in a namespace of its own on one of the lab's networks. Yields how to enter that."""
    script = 'echo; read -r _; exec "$@"'
    words = cluster.inside(["unshare", "--net", "sh", "-c", script, "sh", *command])
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as host:
        try:
            host.stdout.readline()
            cable = f"ip link add {bridge}-host type veth peer name eth0 netns {host.pid}"
            cluster.run(["sh", "-ec", f"{cable}; ip link set {bridge}-host master {bridge} up"])
            enter = ["nsenter", "--net", "--target", str(host.pid)]
            setup = f"ip link set eth0 up; ethtool -K eth0 tx off tso off gso off; ip address add {address}/24 dev eth0"
            subprocess.run([*enter, "sh", "-ec", setup], check=True, capture_output=True)
            host.stdin.close()
            yield enter
        finally:
            host.kill()


class Site:
    """The two routers, a server outside, and clients in both networks inside."""

    def __init__(self, user, guest):
        self.user, self.cluster = user, user.cluster
        self.cluster.run(["ip", "route", "add", "192.0.2.0/24", "via", "10.1.0.254"])
        subprocess.run([*guest, "ip", "route", "add", "default", "via", "10.2.0.254"], check=True)
        self._entries = (self.cluster.inside, lambda command: [*guest, *command])

    def on_both(self, command):
        return [self.cluster.ssh(host, command).stdout.strip() for host in OTHER]

    def list_masters(self):
        return [host for host in OTHER if self.cluster.is_on(host) and VIP in self.cluster.ssh(host, "ip a").stdout]

    def list_problems(self):
        return [row["code"] for host in OTHER for row in read_status(self.cluster, host)["problems"]]

    def await_agents(self):
        becomes(self.list_problems, [], 60)
        becomes(lambda: any(read_status(self.cluster, host)["vrrp"]["returning"] for host in OTHER), expected=False)

    def boot(self, host):
        self.cluster.boot(host)
        self.cluster.ssh(host, "systemctl is-system-running --wait", check=False)

    def measure(self, label, act, *, moves=True, address=SERVER):
        """Return the flows that an event breaks. act gets the master."""
        becomes(lambda: len(self.list_masters()), 1, 30)
        (master,) = self.list_masters()
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(contextlib.closing(Flows(enter, 5, [address]))) for enter in self._entries]
            time.sleep(1)  # a crash may take the connections of the last second
            act(master)
            if moves:
                becomes(self.list_masters, [OTHER[master]], 30)
            counts = [client.count_broken() for client in clients]
        broken = {kind: sum(count[kind] for count in counts) for kind in NONE_BROKEN}
        pause = max(client.longest_pause for client in clients)
        print(f"\n{label}: of 10 each, broken {broken}; longest pause {pause:.1f} s; load {os.getloadavg()[0]:.1f}")
        return broken


@pytest.fixture(scope="module")
def site():
    files = {block.caption: block.text for block in blocks(PAGE)}
    with tempfile.TemporaryDirectory(prefix="page") as name, contextlib.ExitStack() as stack:
        cluster = Cluster.up(Path(name, "lab"), ROUTERS, ttl=3600)
        stack.callback(cluster.down)
        user = installed(cluster, Path(name, "home"), files["inventory.yml"])
        (user.folder / "group_vars/all.yml").write_text(files["group_vars/all.yml"])
        for host in OTHER:
            write(cluster, host, {"/etc/nftables.conf": files["/etc/nftables.conf"], "/etc/apt/sources.list": ""})
            cluster.ssh(host, "rm -f /etc/apt/sources.list.d/*; systemctl enable --now nftables")
        stack.enter_context(joined_host(cluster, "wan", SERVER, [sys.executable, routed_flows.__file__, "serve"]))
        yield Site(user, stack.enter_context(joined_host(cluster, "guests", "10.2.0.10", ["sleep", "3600"])))


def offer_packages(cluster):
    """Give both hosts a repository with Debian's conntrackd."""
    index = ""
    for path in PACKAGES.glob("*.deb"):
        index += subprocess.run(["dpkg-deb", "--field", path], check=True, capture_output=True, text=True).stdout
        digest = hashlib.sha256(path.read_bytes()).hexdigest()
        index += f"Filename: ./{path.name}\nSize: {path.stat().st_size}\nSHA256: {digest}\n\n"
    for host in OTHER:
        subprocess.run(["scp", "-qr", "-F", f"{cluster.folder}/ssh_config", PACKAGES, f"{host}:/srv/debs"], check=True)
        write(
            cluster, host, {"/srv/debs/Packages": index, "/etc/apt/sources.list": "deb [trusted=yes] file:/srv/debs ./"}
        )


def test_hosts_that_cannot_get_conntrackd_are_refused(site):
    output = site.user.type(f"{PLAY}site", check=False)
    assert "conntrack_sync needs conntrackd" in output, output
    assert changes(output) == {"d1": 0, "d2": 0}
    assert site.on_both("test ! -e /etc/keepalived/keepalived.conf && cat /proc/sys/net/ipv4/ip_forward") == ["0", "0"]


def test_the_play_installs_conntrackd_and_leaves_the_ruleset_alone(site):
    offer_packages(site.cluster)
    rules = site.on_both("nft list table inet router")
    output = site.user.type(f"{PLAY}site")
    assert "the cluster holds its VIPs" in output
    assert site.on_both("nft list table inet router") == rules
    assert (
        site.on_both("systemctl is-enabled conntrackd; systemctl is-active conntrackd; :") == ["disabled\ninactive"] * 2
    )
    assert changes(site.user.type(f"{PLAY}site")) == {"d1": 0, "d2": 0}


def test_a_standby_and_reboots_break_nothing(site):
    site.await_agents()
    assert site.measure("agent, standby", lambda host: site.cluster.ssh(host, "lvs-agent standby")) == NONE_BROKEN
    site.on_both("lvs-agent standby --end || :")
    site.await_agents()

    def maintain(_master):
        play_with_reboots(site.user, f"{PLAY}maintain -e maintain_reboot=true")

    assert site.measure("agent, reboots", maintain, moves=False) == NONE_BROKEN


def test_a_crash_and_the_return_break_nothing(site):
    site.await_agents()
    (first,) = site.list_masters()
    site.on_both("sync")
    assert site.measure("agent, crash", site.cluster.kill) == NONE_BROKEN

    def hand_back(master):
        site.boot(first)
        site.await_agents()
        site.cluster.ssh(master, "systemctl stop lvs-agent")

    assert site.measure("agent, return and stop", hand_back) == NONE_BROKEN
    site.cluster.ssh(OTHER[first], "systemctl start lvs-agent")


def crash_without_conntrackd(site, master):
    site.cluster.ssh(OTHER[master], "kill -STOP $(pgrep -o conntrackd)")
    site.cluster.kill(master)


def test_a_dead_conntrackd_delays_no_failover(site):
    site.await_agents()
    (first,) = site.list_masters()
    site.on_both("sync")
    assert site.measure("agent, dead conntrackd", lambda host: crash_without_conntrackd(site, host)) == NONE_BROKEN
    becomes(lambda: "conntrackd-down" in str(read_status(site.cluster, OTHER[first])["problems"]), expected=True)
    site.boot(first)
    site.await_agents()


def test_a_load_balancer_with_snat_address_keeps_its_downloads(site):
    path = site.user.folder / "group_vars/all.yml"
    variables = yaml.safe_load(path.read_text())
    service = {"vip": VIP, "real_servers": [SERVER], "snat": True, "snat_address": VIP}
    variables["lvs_cluster"]["services"] = [
        {**service, "type": "udp" if kind == "udp" else "tcp", "port": port}
        for kind, port in routed_flows.PORTS.items()
    ]
    path.write_text(yaml.safe_dump(variables))
    site.user.type(f"{PLAY}site")
    site.await_agents()

    def stand_by(master):
        site.cluster.ssh(master, "lvs-agent standby; lvs-agent standby --end")

    assert site.measure("agent, snat", stand_by, address=VIP) == NONE_BROKEN


def test_an_uninstall_leaves_only_the_package(site):
    site.user.type(f"{PLAY}site -e director_state=absent")
    assert site.on_both("pgrep conntrackd; nft list tables") == ["table inet router"] * 2


def test_the_figures_of_keepalived(site):
    """Only an ordinary failover is demanded of it."""
    for own, host in enumerate(OTHER, 1):
        vips = enumerate(("10.1.0.254", VIP, "10.2.0.254"))
        text = "".join(INSTANCE.format(number=number, vip=vip, priority=210 - 10 * own) for number, vip in vips)
        files = {
            "/etc/keepalived/keepalived.conf": GROUP + text,
            "/etc/conntrackd/conntrackd.conf": CONNTRACKD.format(own=own, other=3 - own),
            "/etc/sysctl.d/forward.conf": "net.ipv4.ip_forward=1\n",
        }
        write(site.cluster, host, files)
    site.on_both(
        "dpkg-deb -x /srv/debs/conntrackd.deb /srv/unpacked;"
        f" install /srv/unpacked/usr/share/doc/conntrackd/examples/sync/primary-backup.sh {SCRIPT};"
        " sysctl -q --system; systemctl enable --now conntrackd keepalived; sync"
    )

    def restart(master):
        site.cluster.ssh(master, "systemctl restart keepalived")

    def reboot(host):
        site.cluster.ssh(host, "systemctl reboot", check=False)
        becomes(lambda: site.cluster.is_on(host), expected=False, limit=60)
        site.cluster.kill(host)
        site.boot(host)
        time.sleep(5)  # nothing tells when its copy is complete

    site.measure("keepalived, standby", restart)
    site.measure("keepalived, reboots", lambda master: [reboot(host) for host in (OTHER[master], master)])
    (first,) = site.list_masters()
    site.measure("keepalived, crash", site.cluster.kill)
    site.measure("keepalived, return and stop", lambda master: (site.boot(first), time.sleep(5), restart(master)))
    site.measure("keepalived, dead conntrackd", lambda host: crash_without_conntrackd(site, host))
