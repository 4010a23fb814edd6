# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian's Postfix, OpenVPN and dnsmasq with their own units on two lab hosts, and a client that watches one of them."""

from __future__ import annotations

import itertools
import os
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from director_plays import ROOT
from existing_pair import VIP, write

PACKAGES = ROOT / ".cache/onehost/tree.tar"
CLIENT, BEAT_PORT = "10.7.0.10", 4999
PAUSE, TIMEOUT, BEAT = 0.15, 0.15, 0.05
"""Seconds between two requests, which OpenVPN limits to ten a second; until one is given up; between two beats."""
FILES = {
    "/etc/postfix/main.cf": "compatibility_level = 3.6\nmyhostname = mail.example\ninet_protocols = ipv4\n"
    "alias_maps =\nsmtpd_peername_lookup = no\n",
    "/etc/openvpn/server/vpn.conf": f"local {VIP}\ndev tun\nserver 10.8.0.0 255.255.255.0\ntopology subnet\ndh none\n"
    "cert /etc/openvpn/pem\nkey /etc/openvpn/pem\nca /etc/openvpn/pem\nverb 3\n",
    "/etc/dnsmasq.d/lab.conf": "port=0\ndhcp-range=10.7.0.150,10.7.0.199\ndhcp-authoritative\nno-ping\n",
    "/etc/systemd/system/beat.service": "[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/usr/local/bin/beat\n"
    "[Install]\nWantedBy=sysinit.target\n",
    "/usr/local/bin/beat": f"""#!/usr/bin/python3 -IS
import socket, time
path, out = open("/etc/beat").read(), socket.socket(type=socket.SOCK_DGRAM)
while True:
    time.sleep({BEAT})
    try:
        if open(f"/sys/fs/cgroup/system.slice/{{path}}/cgroup.procs").read():
            out.sendto(socket.gethostname().encode(), ("{CLIENT}", {BEAT_PORT}))
    except OSError:
        pass
""",
}
CONFIGURE = """set -e; ldconfig; groupadd -r postdrop; useradd -rU postfix; useradd -r dnsmasq
cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf; touch /etc/postfix/dynamicmaps.cf
install -d -o postfix /var/lib/postfix; chgrp postdrop /usr/sbin/postqueue /usr/sbin/postdrop
chmod g+s /usr/sbin/postqueue /usr/sbin/postdrop; postfix check
echo 'Defaults !mailerpath' >/etc/sudoers.d/no-mail  # or sudo mails each of its warnings
echo tun >/etc/modules-load.d/tun.conf; modprobe tun; systemd-tmpfiles --create openvpn.conf
systemctl daemon-reload; systemctl enable beat
"""
"""What the packages' own scripts would do."""


def ask_mail():
    with socket.create_connection((VIP, 25), TIMEOUT) as connection:
        connection.settimeout(5)
        return connection.recv(100).startswith(b"220")


def ask_vpn():
    """The first packet of a handshake. A connected socket takes a response only from the VIP."""
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.settimeout(TIMEOUT)
        udp.connect((VIP, 1194))
        udp.send(b"\x38" + os.urandom(8) + bytes(5))
        return udp.recv(100)[0] == 0x40


def ask_dhcp():
    """A DHCPDISCOVER, as from a relay that has the VIP as its server."""
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.settimeout(TIMEOUT)
        udp.bind((CLIENT, 67))
        head = b"\1\1\6\1" + os.urandom(4) + bytes(16) + socket.inet_aton(CLIENT) + b"\2\0\0\0\0\1"
        udp.sendto(head.ljust(236, b"\0") + b"\x63\x82\x53\x63\x35\1\1\xff".ljust(64, b"\0"), (VIP, 67))
        return udp.recv(1500)[16:19] == bytes((10, 7, 0))


class Service(NamedTuple):
    unit: str
    group: str
    """The control group of its processes."""
    ask: Callable[[], bool]


SERVICES = {
    "postfix": Service("postfix", "system-postfix.slice/postfix@-.service", ask_mail),
    "openvpn": Service("openvpn-server@vpn", r"system-openvpn\x2dserver.slice/openvpn-server@vpn.service", ask_vpn),
    "dnsmasq": Service("dnsmasq", "dnsmasq.service", ask_dhcp),
}


def install(cluster):
    pem = cluster.folder.parent / "pem"
    request = ["openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
    made = subprocess.run([*request, "-subj", "/CN=a", "-keyout", "-"], check=True, capture_output=True, text=True)
    pem.write_text(made.stdout)
    for name in cluster.hosts:
        cluster.unpack(name, PACKAGES)
        write(cluster, name, {**FILES, "/etc/openvpn/pem": made.stdout})
        cluster.ssh(name, CONFIGURE)


def connect_vpn(cluster):
    """Return the log of a real client, which ends when its tunnel is up."""
    folder, pem = cluster.folder.parent / "client", cluster.folder.parent / "pem"
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "xf", PACKAGES, "-C", folder, "./usr/sbin/openvpn", "./usr/lib"], check=True)
    program = f"env LD_LIBRARY_PATH={folder}/usr/lib/x86_64-linux-gnu timeout 60 {folder}/usr/sbin/openvpn"
    options = f"--client --dev tun --remote {VIP} --nobind --ca {pem} --cert {pem} --key {pem}"
    script = "(/bin/ping -c 1 -w 30 10.8.0.1 >&2; kill $PPID) &"  # OpenVPN passes no packet while it waits for this
    command = f"{program} {options} --script-security 2 --route-up '/bin/sh -c \"{script}\"'"
    done = cluster.run(["sh", "-c", command], check=False)
    return done.stdout + done.stderr


class Watch:
    """Counts the seconds without service, and those in which both hosts have processes of it."""

    def __init__(self, cluster, service):
        self._cluster, self._service, self._has_ended = cluster, service, False
        self._answers, self._beats = [], []
        self._threads = [threading.Thread(target=work, daemon=True) for work in (self._ask, self._listen)]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_error):
        self._has_ended = True
        for thread in self._threads:
            thread.join()

    def _ask(self):
        self._cluster.enter()
        while not self._has_ended:
            began = time.monotonic()
            try:
                self._answers.append((began, self._service.ask()))
            except OSError:
                self._answers.append((began, False))
            time.sleep(max(0.0, began + PAUSE - time.monotonic()))

    def _listen(self):
        self._cluster.enter()
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.bind((CLIENT, BEAT_PORT))
            udp.settimeout(TIMEOUT)
            while not self._has_ended:
                try:
                    host = udp.recv(100).decode()
                except TimeoutError:
                    continue
                self._beats.append((time.monotonic(), host))

    def is_served_by(self, host):
        """Whether the last two seconds had only responses, and processes only on this host."""
        recent = self._answers[-12:]
        if len(recent) < 12 or not all(is_served for _began, is_served in recent):
            return False
        return {name for at, name in self._beats if at > recent[0][0]} == {host}

    @property
    def unserved(self):
        """One lost datagram, or one slow response of a busy guest, is no outage."""
        runs = (list(run) for _key, run in itertools.groupby(self._answers, lambda answer: answer[1]))
        return sum(run[-1][0] - run[0][0] + PAUSE for run in runs if len(run) > 1 and not run[0][1])

    @property
    def twice(self):
        """A host has processes between two of its beats that are less than half a second apart."""
        d1, d2 = (
            [
                pair
                for pair in itertools.pairwise(at for at, name in self._beats if name == host)
                if pair[1] - pair[0] < 0.5
            ]
            for host in ("d1", "d2")
        )
        return sum(max(0.0, min(one[1], other[1]) - max(one[0], other[0])) for one in d1 for other in d2)
