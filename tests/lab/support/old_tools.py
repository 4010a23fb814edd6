# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lab hosts that Debian's heartbeat and ldirectord, or lines of ipvsadm, have made an LVS cluster, as handbooks do it."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
from pathlib import Path

import plays
from netns import wait

ROOT = Path(__file__).parents[3]
TREE = ROOT / ".cache" / "ldirectord" / "tree.tar"
LOAD = Path(__file__).parents[1] / "hosts" / "load"
RATE = 100
READY = 90  # s, of a slow machine

HA_CF = """\
keepalive 1
deadtime 20
warntime 10
initdead 40
auto_failback off
ucast eth0 10.9.0.1
ucast eth0 10.9.0.2
node d1
node d2
ping 10.9.0.10
respawn hacluster /usr/libexec/heartbeat/ipfail
"""
HARESOURCES = "d1 10.9.0.81/24/eth0 10.9.1.254/24/eth1 ldirectord::ldirectord.cf\n"
LDIRECTORD = """\
checktimeout=10
checkinterval=2
autoreload=no
logfile="local0"
quiescent=yes

virtual=10.9.0.81:80
\tfallback=127.0.0.1:80
\treal=10.9.1.11:80 masq
\treal=10.9.1.12:80 masq
\tservice=http
\trequest="index.html"
\treceive="r[12]"
\tscheduler=rr
\tprotocol=tcp
\tchecktype=negotiate
"""
ACCOUNTS = """
groupadd -r haclient; useradd -r -M -g haclient -d /var/lib/heartbeat hacluster; systemd-tmpfiles --create heartbeat.conf
chown -R hacluster:haclient /var/lib/heartbeat; ldconfig; mkdir -p /run/resource-agents
printf 'auth 1\\n1 sha1 lab\\n' >/etc/ha.d/authkeys; chmod 600 /etc/ha.d/authkeys; systemctl daemon-reload
"""


def write(cluster, name, path, text, mode="644"):
    cluster.ssh(name, f"mkdir -p {Path(path).parent}; printf '%s' {plays.quoted(text)} >{path}; chmod {mode} {path}")


def install(cluster, *names):
    """The programs, with what Debian's packages set up for them."""
    for name in names:
        cluster.unpack(name, TREE)
        cluster.ssh(name, ACCOUNTS)


def quick_servers(cluster):
    """Web servers that keep up with RATE while a play works on their hosts; the usual one starts a thread for each."""
    unit = "[Service]\nNice=-15\nExecStart=/usr/local/sbin/load serve %H 0.0.0.0 80\n"
    for name in plays.SERVERS:
        write(cluster, name, "/usr/local/sbin/load", LOAD.read_text(), "755")
        write(cluster, name, "/etc/systemd/system/lab-web.service", unit)
        cluster.ssh(name, "systemctl daemon-reload; systemctl restart lab-web")


def heartbeat_pair(cluster):
    """heartbeat with ipfail on both, which starts ldirectord by NAT where it puts the addresses."""
    install(cluster, "d1", "d2")
    quick_servers(cluster)
    for name in ("r1", "r2"):
        cluster.ssh(name, "ip route replace default via 10.9.1.254")
    for name in ("d1", "d2"):
        write(cluster, name, "/etc/ha.d/ha.cf", HA_CF)
        write(cluster, name, "/etc/ha.d/haresources", HARESOURCES)
        write(cluster, name, "/etc/ha.d/ldirectord.cf", LDIRECTORD)
        cluster.ssh(name, "sysctl -qw net.ipv4.ip_forward=1; systemctl start lab-web; systemctl enable --now heartbeat")


# As a handbook has it for CentOS; the label is what `ifconfig lo:0` makes.
LO_SCRIPT = """\
#!/bin/sh
VIP=10.9.0.80
echo 1 >/proc/sys/net/ipv4/conf/lo/arp_ignore
echo 2 >/proc/sys/net/ipv4/conf/lo/arp_announce
echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore
echo 2 >/proc/sys/net/ipv4/conf/all/arp_announce
ip address add $VIP/32 broadcast $VIP dev lo label lo:0
"""
TABLE = """\
-A -t 10.9.0.80:80 -s wrr -p 3600
-a -t 10.9.0.80:80 -r 10.9.0.11:80 -g -w 10
-a -t 10.9.0.80:80 -r 10.9.0.12:80 -g -w 20
"""


def direct_routing(cluster):
    """One director with a table of ipvsadm, and real servers with a script for lo:0."""
    quick_servers(cluster)
    for name in ("r1", "r2"):
        write(cluster, name, "/etc/rc.local", LO_SCRIPT, "755")
        cluster.ssh(name, "/etc/rc.local")
    write(cluster, "d1", "/etc/ipvsadm.rules", TABLE)
    cluster.ssh("d1", "update-rc.d -f ipvsadm remove; update-rc.d ipvsadm defaults")  # as Debian's package leaves it
    cluster.ssh(
        "d1", "modprobe ip_vs; ipvsadm -R </etc/ipvsadm.rules; ip address add 10.9.0.80/24 dev eth0 label eth0:0"
    )


ALONE = """\
checktimeout=10
checkinterval=2
virtual=10.9.0.80:80
\treal=10.9.0.11:80 gate 10
\treal=10.9.0.12:80 gate 20
\tscheduler=wrr
\tpersistent=3600
\tprotocol=tcp
\tchecktype=connect
"""


def ldirectord_alone(cluster):
    """The same table as `direct_routing` makes, by ldirectord as a service of its own."""
    install(cluster, "d1")
    direct_routing(cluster)
    write(cluster, "d1", "/etc/ha.d/ldirectord.cf", ALONE)
    cluster.ssh("d1", "rm /etc/ipvsadm.rules; ipvsadm -C; mkdir -p /var/lock/subsys; systemctl enable --now ldirectord")


def table(cluster, name="d1"):
    return cluster.ssh(name, "ipvsadm -S -n").stdout


class Asked:
    """RATE requests a second from the client to an address, between `with` and its end; then `figures`."""

    def __init__(self, cluster, address, file):
        self.cluster, self.address, self.file, self.figures = cluster, address, file, {}

    def __enter__(self):
        command = [sys.executable, "-SE", str(LOAD), str(RATE), self.address, "80", str(self.file)]
        self.program = subprocess.Popen(self.cluster.inside(command))
        assert wait(self.file.exists, READY, 0.1) is not None
        return self

    def __exit__(self, *_error):
        self.program.send_signal(signal.SIGTERM)
        self.program.wait()
        self.figures = json.loads(self.file.read_text())
        self.figures.pop("pauses")


GET_DR = ["curl", "-s", "-m", "2", "http://10.9.0.80/"]


def served(cluster):
    """Who answers four requests to the address of the pair; clients of NAT come from a far network."""
    cluster.run(["ip", "route", "replace", "10.9.0.81/32", "dev", "lan", "src", plays.FAR[4]])
    return {cluster.run(["curl", "-s", "-m", "2", "http://10.9.0.81/"], check=False).stdout for _turn in range(4)}
