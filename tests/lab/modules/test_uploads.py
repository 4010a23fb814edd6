# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Uploads through every encapsulation of ip_vs to a server that the module real_server has prepared, with ICMP dropped.

The guest itself is the real server, because modules and their devices belong to the first network namespace.
"""

from __future__ import annotations

import contextlib
import socket
import subprocess
import threading

import pytest
from netns import Host, bridge, plug, wait
from one_module import own_files, play

pytestmark = pytest.mark.uml(limit=240)

SIZE = 10_000_000
# The words of ipvsadm, the options of the module, and the last part of the server's address.
GUE = {"tunnel_type": "gue", "tunnel_port": 6080}
ENCAPSULATIONS = [
    ("", {}, 21),
    ("--tun-type gue --tun-port 6080", GUE, 21),
    ("--tun-type gue --tun-port 6080 --tun-remcsum", {**GUE, "tunnel_checksum": "remcsum"}, 21),
    ("--tun-type gre", {"tunnel_type": "gre"}, 21),
    ("--tun-type gre --tun-csum", {"tunnel_type": "gre", "tunnel_checksum": "csum"}, 31),
]
PREFIXES = ("10.9.0.", "fd09::")
CASES = [
    (f"{inner}{100 + 10 * index + at}", f"{outer}{own}", words, options)
    for index, (words, options, own) in enumerate(ENCAPSULATIONS)
    for at, outer in enumerate(PREFIXES)
    for inner in PREFIXES
]
SERVICES = [{"lvs_method": "TUN", "virtual_ipaddress": [vip], "address": own, **more} for vip, own, _, more in CASES]
STATE = "ip -br address; ip6tables-legacy -t mangle -S; iptables-legacy -t mangle -S; ls /etc/lvs-cluster || :"


def shell(command):
    return subprocess.run(["sh", "-ec", command], capture_output=True, text=True, check=True).stdout


def with_port(address):
    return f"[{address}]:80" if ":" in address else f"{address}:80"


def count_bytes(listener):
    with contextlib.suppress(OSError):
        while True:
            connection, _ = listener.accept()
            with connection:
                connection.settimeout(20)
                total = sum(len(part) for part in iter(lambda c=connection: c.recv(1 << 18), b""))
                connection.sendall(str(total).encode())


def upload(client, vip, size):
    """The number of bytes that the server has received, or the error."""
    with client:
        connection = socket.socket(socket.AF_INET6 if ":" in vip else socket.AF_INET)
    with connection:
        connection.settimeout(60 if size == SIZE else 10)
        try:
            connection.connect((vip, 80))
            connection.sendall(bytes(size))
            connection.shutdown(socket.SHUT_WR)
            return int(connection.recv(20))
        except (OSError, ValueError) as error:
            return repr(error)


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    own_files(tmp_path_factory.mktemp("files"))
    shell("modprobe -a bridge veth ip_vs ip_vs_rr")
    bridge("br0")
    shell(
        "; ".join(f"ip address add 10.9.0.{n}/24 dev br0; ip address add fd09::{n}/64 dev br0 nodad" for n in (21, 31))
    )
    shell("ip link set br0 address 02:00:00:00:00:21; echo 1 >/proc/sys/net/ipv4/conf/default/rp_filter")
    client, director = Host("client"), Host("d1")
    plug(client, "eth0", "br0", "10.9.0.10/24", "fd09::10/64 nodad")
    plug(director, "eth0", "br0", "10.9.0.1/24", "fd09::1/64 nodad")
    director.batch(*(f"address add {vip} dev eth0{' nodad preferred_lft 0' * (':' in vip)}" for vip, *_ in CASES))
    table = "".join(
        f"-A -t {with_port(vip)} -s rr\n-a -t {with_port(vip)} -r {with_port(own)} -i {words}\n"
        for vip, own, words, _ in CASES
    )
    director.run("sh", "-ec", f"echo '{table.strip()}' | ipvsadm -R")
    client.run(
        "sh",
        "-ec",
        "iptables-legacy -A INPUT -p icmp -j DROP; ip6tables-legacy -A INPUT -p icmpv6 --icmpv6-type 2 -j DROP",
    )
    for host in (client, director):  # merged segments would hide a segment that is too large
        host.run("ethtool", "-K", "eth0", "tso", "off", "gso", "off")
    with socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True) as listener:
        threading.Thread(target=count_bytes, args=(listener,), daemon=True).start()
        yield client


def test_every_encapsulation_takes_a_large_upload_and_is_removed_again(client):
    assert wait(lambda: "tentative" not in shell("ip -6 address"), 10) is not None
    before, guest = shell(STATE), contextlib.nullcontext()
    answer, shown = play(guest, clusters=[{"services": SERVICES}])
    assert answer["changed"], answer
    warnings = [line for line in shown.splitlines() if "[WARNING]" in line]
    assert [line for line in warnings if "Deprecation warnings" not in line] == []  # Ansible's own, about --tree
    assert {vip: upload(client, vip, SIZE) for vip, *_ in CASES} == {vip: SIZE for vip, *_ in CASES}
    assert not play(guest, clusters=[{"services": SERVICES}])[0]["changed"]

    own_devices = "ip -br link | grep -o '^lvs[0-9a-z]*' | xargs -n1 ip link del"
    shell(f"{own_devices}; ip fou del port 6080; rmmod ipip; ip link set gre0 down")
    shell("sh /etc/lvs-cluster/addresses-default")
    assert {vip: upload(client, vip, 5000) for vip, *_ in CASES} == {vip: 5000 for vip, *_ in CASES}

    assert play(guest, clusters=[])[0]["changed"]
    assert shell(STATE) == before
