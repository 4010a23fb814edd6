# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One-arm NAT and passive FTP as pasted, then both together and with IPv6: `make firewalls`.

All hosts are on one network. d1 runs the agent and d2 keepalived. The tests follow one another, once with
an nftables ruleset that drops by default on d1 and no firewall on d2, and once with firewalld and ufw.
"""

from __future__ import annotations

import json
import os
import subprocess
from collections import Counter
from contextlib import ExitStack
from types import SimpleNamespace

import pages
import plays
import pytest
import yaml
from cluster import Cluster
from firewalled import FIREWALLD_1, SETTLED, UFW, Firewall
from long_form import write_out
from netns import SLOWER, KeepOpen, becomes
from pages import shown, typed
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

RULESET = """\
flush ruleset
table inet filter {
  chain input {
    type filter hook input priority filter; policy drop;
    ct state invalid drop
    ct state established,related accept
    iif lo accept
    meta l4proto ipv6-icmp accept
    tcp dport 22 accept
  }
  chain forward {
    type filter hook forward priority filter; policy drop;
  }
}
"""
NFTABLES = Firewall(
    "bookworm",
    "",
    f"printf %s {plays.quoted(RULESET)} >/etc/nftables.conf; systemctl enable --now nftables",
    "systemctl reload nftables",
    f"{plays.STATE}\nnft list ruleset",
)
FIREWALLS = {"own": {"d1": NFTABLES}, "managed": {"d1": FIREWALLD_1, "d2": UFW, "r1": UFW}}
DIRECTORS, SERVERS = ("d1", "d2"), ("r1", "r2")
WEB = {4: "192.0.2.80", 6: "2001:db8::80"}
MASQUERADED, KEPT, IN_RANGE = 80, 81, 8080
DOWNLOADS = {82: False, 83: True}  # whether the port has snat_address
HELD = plays.ROOT / "tests/lab/support/held_connections.py"
HOSTS = Topology(
    hosts=tuple(
        HostSpec(name, (("lan", f"192.0.2.{plays.number_of(name)}/24"),), kernel="new") for name in DIRECTORS + SERVERS
    ),
    client=(("lan", "192.0.2.10/24"), ("lan", "2001:db8::10/64")),
)
INVENTORY = """\
directors:
  hosts:
    d1: {ansible_host: 192.0.2.1, lvs_address: [192.0.2.1, "2001:db8::1"]}
    d2: {ansible_host: 192.0.2.2, lvs_address: [192.0.2.2, "2001:db8::2"], director_engine: keepalived}
"""
REAL_SERVERS = """\
real_servers:
  hosts:
    r1: {ansible_host: 192.0.2.11, lvs_address: [192.0.2.11, "2001:db8::11"]}
    r2: {ansible_host: 192.0.2.12, lvs_address: [192.0.2.12, "2001:db8::12"]}
"""
VSFTPD = (
    "listen=YES\nanonymous_enable=YES\nftp_username=nobody\nanon_root=/srv/ftp\nsecure_chroot_dir=/srv/empty\n"
    "seccomp_sandbox=NO\nisolate=NO\nisolate_network=NO\n"
)
ONE_ARM = "forwarding#one-arm-nat"
FTP = "services#passive-ftp"
(SITE,) = typed(ONE_ARM, "lvs.cluster.site")


def prepare_host(cluster, name, firewall):
    network = f"#!/bin/sh\nip address add 2001:db8::{plays.number_of(name)}/64 dev eth0 nodad\n"
    cluster.ssh(
        name,
        f"printf %s {plays.quoted(network)} >/usr/local/sbin/lab-net; chmod 755 /usr/local/sbin/lab-net; "
        f"printf %s {plays.quoted(plays.NET_UNIT)} >/etc/systemd/system/lab-net.service; systemctl enable --now lab-net",
    )
    if name in SERVERS:
        subprocess.run(
            ["scp", "-F", f"{cluster.folder}/ssh_config", "/usr/sbin/vsftpd", HELD, f"{name}:/srv"], check=True
        )
        cluster.ssh(
            name,
            f"mkdir /srv/ftp /srv/empty ~nobody; printf {name} >/srv/ftp/README; "
            f"printf %s {plays.quoted(VSFTPD + shown(FTP, 'pasv_min_port'))} >/srv/vsftpd.conf; "
            f"systemd-run /srv/vsftpd /srv/vsftpd.conf; systemd-run /usr/local/sbin/web {name} :: 80 {IN_RANGE}; "
            f"systemd-run python3 /srv/{HELD.name} serve 0.0.0.0 82",
        )
    if firewall and firewall.archive:
        cluster.unpack(name, plays.ROOT / ".cache" / firewall.archive / "tree.tar")
    if firewall:
        cluster.ssh(name, f"ldconfig; {firewall.enable}")


def read_states(site, names):
    """Firewalls rewrite their own files, so there the rules count. Elsewhere every file does."""
    bare = f"{plays.STATE}\nnft list ruleset; cat /proc/sys/net/ipv4/vs/conntrack 2>/dev/null | grep 1 || :"
    commands = {name: site.firewalls[name].list_rules if name in site.firewalls else bare for name in names}
    return {name: site.cluster.ssh(name, command).stdout.splitlines() for name, command in commands.items()}


@pytest.fixture(scope="module", params=FIREWALLS)
def site(request, tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("arm") / "lab", HOSTS)
    try:
        lab = SimpleNamespace(cluster=cluster, firewalls=FIREWALLS[request.param])
        for name in cluster.hosts:
            prepare_host(cluster, name, lab.firewalls.get(name))
        lab.user = pages.installed(cluster, tmp_path_factory.mktemp("user"), INVENTORY)
        lab.before = read_states(lab, cluster.hosts)
        yield lab
    finally:
        cluster.down()


def play(site, description, inventory=INVENTORY + REAL_SERVERS):
    (site.user.folder / "inventory.yml").write_text(inventory)
    (site.user.folder / "group_vars/all.yml").write_text(description + "lvs_open_ports: true\n")
    output = site.user.type(SITE)
    print(output)
    assert "the cluster serves" in output
    return output


def describe_both():
    """The services of both pages, snat_address as its page adds it, and the same and a range in IPv6."""
    arm, ftp = (write_out(yaml.safe_load(shown(page, "lvs_cluster:"))["lvs_cluster"]) for page in (ONE_ARM, FTP))
    (web,), kept = arm["virtual_servers"], yaml.safe_load(shown(ONE_ARM, "snat_address"))
    for word in ("HTTP_GET", "inhibit_on_failure", "redispatch"):  # downloads and FTP do not suit them
        del web[word]
    web.update(real_servers="real_servers:80", lvs_sched="wrr", delay_loop=5, TCP_CHECK={"connect_timeout": 3})
    web6 = {**web, "address": WEB[6]}
    ranged = {**web6, "ports": ["8000-9000"], "real_servers": "real_servers", "TCP_CHECK": {"connect_port": IN_RANGE}}
    del ranged["port"]
    downloads = [
        {**web, "port": port, "real_servers": "r2:82", **(kept if is_kept else {})}
        for port, is_kept in DOWNLOADS.items()
    ]
    router6 = {"name": "V6", "interface": "eth0", "virtual_router_id": 61, "virtual_ipaddress": ["fe80::80", WEB[6]]}
    routers = [{**one, "advert_int": 2} for one in (*arm["vrrp_instances"], *ftp["vrrp_instances"], router6)]
    services = [web, web6, {**web, "port": KEPT, **kept}, {**web6, "port": KEPT, "snat_address": WEB[6]}, ranged]
    return {
        "global_defs": {"lvs_sync_daemon": f"eth0 {routers[0]['name']}"},
        "vrrp_instances": routers,
        "virtual_servers": [*services, *downloads, *ftp["virtual_servers"]],
    }


def ask(site, url):
    """Who answers four requests; nobody if one is lost."""
    done = site.cluster.run(
        ["sh", "-c", f"for i in 1 2 3 4; do curl -gsf -m 5 '{url}' || exit; echo; done"], check=False
    )
    return set() if done.returncode else set(done.stdout.split())


def ask_ftp(site):
    (command,) = typed(FTP, "curl")
    return ask(site, command.split()[1])


def wait_for_all(site):
    urls = [f"http://{host}:{port}/" for host in (WEB[4], f"[{WEB[6]}]") for port in (MASQUERADED, KEPT)]
    urls.append(f"http://[{WEB[6]}]:{IN_RANGE}/")
    becomes(lambda: [url for url in urls if ask(site, url) != set(SERVERS)], [], SETTLED)
    becomes(lambda: len(ask_ftp(site)), 1, SETTLED)


def list_tables(site):
    listings = [site.cluster.ssh(name, "nft list tables").stdout.split() for name in DIRECTORS]
    return [sorted({"lvs_ports", "lvs_snat"} & set(words)) for words in listings]


def test_one_arm_serves_from_hosts_that_no_play_knows(site):
    play(site, shown(ONE_ARM, "lvs_cluster:"), INVENTORY)
    reachable = {name for name in SERVERS if name not in site.firewalls}
    becomes(lambda: ask(site, f"http://{WEB[4]}/"), reachable, SETTLED)
    assert read_states(site, SERVERS) == {name: site.before[name] for name in SERVERS}


def test_passive_ftp_stays_on_one_server(site):
    play(site, shown(FTP, "lvs_cluster:") + f"lvs_accept_regressions: [{WEB[4]}, 192.0.2.21]\n")
    becomes(lambda: len(ask_ftp(site)), 1, SETTLED)
    assert list_tables(site) == [["lvs_ports"]] * 2


def test_a_rollback_restores_the_rules(site):
    site.user.type(SITE.replace("site", "rollback"))
    assert list_tables(site) == [["lvs_snat"]] * 2
    becomes(lambda: "r2" in ask(site, f"http://{WEB[4]}/"), True, SETTLED)


def test_both_serve_together_in_both_families(site):
    play(site, yaml.safe_dump({"lvs_cluster": describe_both()}))
    wait_for_all(site)


def test_a_second_play_changes_nothing(site):
    output = site.user.type(SITE)
    assert set(pages.changes(output).values()) == {0}, output


def test_missing_rules_are_reported(site):
    service = "lvs-firewall@director"
    site.cluster.ssh("d1", f"systemctl stop {service}; nft 'flush table inet lvs_snat; delete table inet lvs_ports'")
    assert (ask(site, f"http://{WEB[4]}/"), ask_ftp(site)) == (set(), set())
    verdict = site.user.type(SITE.replace("site", "verify"), check=False)
    doctor = site.cluster.ssh("d1", "lvs-agent doctor", check=False)
    status = " ".join(site.cluster.ssh("d1", "lvs-agent status", check=False).stdout.split())
    site.cluster.ssh("d1", f"systemctl start {service}")
    assert ("DOES NOT SERVE" in verdict, doctor.returncode) == (True, 2), verdict
    assert ("no rule in lvs_snat" in status, "no rule sets the mark" in status) == (True, True), status
    for text in (verdict, doctor.stdout):
        assert ("error[snat-missing]" in text, "error[mark-not-set]" in text) == (True, True), text
    wait_for_all(site)


def test_a_reload_of_the_firewall_keeps_the_rules(site):
    for name in DIRECTORS:
        site.cluster.ssh(name, site.firewalls[name].reload if name in site.firewalls else "nft flush ruleset")
    becomes(lambda: list_tables(site), [["lvs_ports", "lvs_snat"]] * 2, SETTLED)
    wait_for_all(site)


def test_a_failover_keeps_the_connections_that_the_page_says(site, tmp_path):
    cluster = site.cluster
    client = SimpleNamespace(fd=os.open(cluster.namespace, os.O_RDONLY))
    places = [(address, port) for address in WEB.values() for port in (MASQUERADED, KEPT)]
    held = {
        place: [KeepOpen(client, *place, every=2, timeout=SETTLED * SLOWER) for _n in range(20)] for place in places
    }
    files = {port: tmp_path / str(port) for port in DOWNLOADS}
    commands = [["python3", str(HELD), "5", WEB[4], str(port), str(file)] for port, file in files.items()]
    downloads = [subprocess.Popen(cluster.inside(command)) for command in commands]

    def count_synchronised():
        lines = cluster.ssh("d2", "ipvsadm -Lnc").stdout.splitlines()
        return sum("ESTABLISHED" in line and line.split()[4].endswith((f":{KEPT}", ":83")) for line in lines)

    def read_outcome(place):
        ends = (one.dead or ("open" if one.count > counts[one] + 1 else "waiting") for one in held[place])
        return dict(Counter(end.partition("(")[0] for end in ends))

    try:
        becomes(count_synchronised, 45, SETTLED)
        with ExitStack() as pause:  # after a request that is under way, the server would send first
            for one in (one for each in held.values() for one in each):
                pause.enter_context(one.idle)
            cluster.ssh("d1", "sync")
            cluster.kill("d1")
        counts = {one: one.count for each in held.values() for one in each}
        expected = [{"open" if port == KEPT else "ConnectionResetError": 20} for _address, port in places]
        becomes(lambda: list(map(read_outcome, places)), expected, SETTLED)
        becomes(
            lambda: [json.loads(file.read_text())["broken"] for file in files.values()], [{"silent": 5}] * 2, SETTLED
        )
    finally:
        for process in downloads:
            process.kill()
            process.wait()
        for one in (one for each in held.values() for one in each):
            one._stopping.set()
        os.close(client.fd)
    wait_for_all(site)


def test_a_reboot_keeps_the_rules(site):
    site.cluster.boot("d1")
    becomes(lambda: [WEB[4] in site.cluster.ssh(name, "ip a").stdout for name in DIRECTORS], [True, False], SETTLED)
    wait_for_all(site)


def test_absent_leaves_the_hosts_as_they_were(site):
    site.user.type(f"{SITE} -e director_state=absent -e real_server_state=absent")
    now = read_states(site, site.cluster.hosts)
    assert {name: set(lines) ^ set(site.before[name]) for name, lines in now.items()} == {name: set() for name in now}
