# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other files than ldirectord's, all of a site together, and what comes out."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.cli import main as cli
from lvs_agent.convert import conversion, heartbeat, yaml_text
from lvs_agent.convert.names import NO_RESOLVER
from lvs_agent.convert.source import RefusedError, Source

HA_CF = """keepalive 1
deadtime 7   # seconds
auto_failback on
mcast eth1 225.0.0.7 694 1 0
node lb1 LB2
ping 10.0.0.254
respawn hacluster /usr/lib/heartbeat/ipfail
"""
HARESOURCES = "lb1 10.0.0.80/24/eth1:1 IPaddr::10.0.0.81/24/10.0.0.255 nginx::site\n"
SAVED = """-A -t 10.0.0.80:80 -s wrr -p 3600 -M 255.255.255.0
-a -t 10.0.0.80:80 -r 10.0.0.2:80 -g -w 10
-a -t 10.0.0.80:80 -r 10.0.0.3:80 -g -w 20
-A -f 7 -s sh -b sh-port
-a -f 7 -r 10.0.0.2:0 -i -w 1 --tun-type gue --tun-port 6080 --tun-nocsum
"""
LVS_CF = """primary = 10.0.0.11
backup = 10.0.0.12
backup_active = 1
deadtime = 6
network = nat
nat_router = 192.168.1.1 eth1:1
nat_nmask = 255.255.255.0
virtual web {
     active = 1
     address = 10.0.0.80 eth0:1
     vip_nmask = 255.255.255.0
     port = 80
     send = "GET / HTTP/1.0\\r\\n\\r\\n"
     expect = "HTTP"
     scheduler = rr
     server one {
         address = 192.168.1.2
         active = 1
         weight = 0x3
     }
     server two {
         address = 192.168.1.3
     }
}
"""


def convert(*texts: str, node: str = ""):
    result = conversion.convert([(f"file{at}", text) for at, text in enumerate(texts)], NO_RESOLVER)
    assert result.description is not None, [finding.render() for finding in result.findings]
    reading = read(result.conf(node), "made.conf")
    assert not reading.errors, result.conf(node)
    return result, reading.document


def test_init_scripts_become_units_in_their_order() -> None:
    _result, document = convert(HA_CF, "lb1 10.0.0.80/24/eth1 opendkim Delay::3 /etc/init.d/postfix /opt/own\n")
    (router,) = document.vrrp_instances
    assert router.run == ("opendkim", "postfix")
    assert router.notify_master.argv[-1] == "/etc/ha.d/resource.d/Delay 3 start; /opt/own start"


def test_a_pair_of_heartbeat() -> None:
    result, first = convert(HA_CF, HARESOURCES)
    assert result.nodes() == ("lb1", "lb2")
    (router,) = first.vrrp_instances
    assert (router.interface, router.priority, router.advert_int, router.nopreempt) == ("eth1", 110, 2.0, None)
    assert [(each.address, each.prefixlen, each.dev, each.label) for each in router.virtual_ipaddress] == [
        ("10.0.0.80", 24, "eth1", "eth1:1"), ("10.0.0.81", 24, None, None),
    ]  # fmt: skip
    assert router.notify_master.argv == ("/bin/sh", "-c", "/etc/init.d/nginx site start")
    assert [script.name for script in first.vrrp_scripts] == [track.name for track in router.track_script]
    _result, second = convert(HA_CF, HARESOURCES, node="lb2")
    assert second.vrrp_instances[0].priority == 100
    assert first.vrrp_scripts[0].weight.weight < second.vrrp_instances[0].priority - router.priority


@pytest.mark.parametrize(
    ("text", "failback"),
    [
        ("auto_failback off\n", False),
        ("nice_failback on\n", True),
        ("nice_failback off\n", True),
        ("auto_failback on\nnice_failback on\n", False),
        ("auto_failback on\nnice_failback on\nauto_failback on\n", True),
    ],
)
def test_what_heartbeat_makes_of_nice_failback(text: str, failback: bool) -> None:
    assert heartbeat.read_cluster(Source("ha.cf", text, [])).failback is failback


@pytest.mark.parametrize(
    ("files", "says"),
    [
        (["crm yes\nnode a\n"], "Pacemaker"),
        (["Node a\ndeadtime 3\n"], "has no directive 'Node'"),
        ([HA_CF, "lisa 10.0.0.1\n"], "not a node in ha.cf"),
        (["IP Virtual Server version 1.2.1 (size=4096)\n"], "a listing"),
        (["vrrp_instance VI_1 {\n}\n"], "keepalived.conf already"),
        (["hello\n"], "is not recognized"),
        (["\n"], "the file is empty"),
        (
            ["---\nlvs_cluster:\n  virtual_servers:\n    - address: 192.0.2.80\n"],
            "a cluster configuration in YAML already",
        ),
        (["-A -t 10.0.0.1:80 -s rr\n-a -t 10.0.0.1:80 -r web1:80 -g\n"], "cannot be resolved"),
        ([LVS_CF.replace("port = 80", "port=80")], "does not recognize 'port=80'"),
    ],
)
def test_what_is_refused(files: list, says: str) -> None:
    result = conversion.convert([("x", text) for text in files], NO_RESOLVER)
    assert result.status == conversion.EXIT_REFUSED
    assert says in result.findings[-1].message


@pytest.mark.parametrize("before", ["", "ipvsadm "])
def test_a_saved_table(before: str) -> None:
    _result, document = convert("".join(before + line + "\n" for line in SAVED.splitlines()))
    web, marked = document.virtual_servers
    assert (web.lvs_sched, web.persistence_timeout, web.persistence_granularity) == ("wrr", 3600, "255.255.255.0")
    assert [(real.address, real.weight, len(real.checks)) for real in web.real_servers] == [
        ("10.0.0.2", 10, 1), ("10.0.0.3", 20, 1),
    ]  # fmt: skip
    assert (marked.fwmark, marked.sh_port, marked.lvs_method.tunnel_port) == (7, True, 6080)
    assert not marked.real_servers[0].checks


def test_words_that_old_ipvsadm_wrote_without_dashes() -> None:
    _result, document = convert(
        "-A -u 10.0.0.1:5060 -s rr -p 60 pe sip ops\n-a -u 10.0.0.1:5060 -r 10.0.0.2:5060 -m -w 1\n"
    )
    assert (document.virtual_servers[0].persistence_engine, document.virtual_servers[0].ops) == ("sip", True)


def test_piranha() -> None:
    result, document = convert(LVS_CF)
    (router,), (service,) = document.vrrp_instances, document.virtual_servers
    assert [(each.address, each.prefixlen) for each in router.virtual_ipaddress] == [
        ("10.0.0.80", 24),
        ("192.168.1.1", 24),
    ]
    assert (router.advert_int, result.nodes()) == (1.0, ("10.0.0.11", "10.0.0.12"))
    (server,) = service.real_servers
    assert (server.address, server.port, server.weight) == ("192.168.1.2", 80, 3)
    assert server.checks[0].urls[0].status_code == ((100, 599),)
    assert any("server two is off" in finding.message for finding in result.findings)


@pytest.mark.parametrize("texts", [(HA_CF, HARESOURCES, SAVED), (LVS_CF,)])
def test_the_yaml_says_the_same(texts: tuple) -> None:
    result, _document = convert(*texts)
    assert yaml.safe_load(result.yaml()) == {"lvs_cluster": result.description}


@pytest.mark.parametrize(
    "value",
    ["yes", "NULL", "1.5", "007", "a: b", "# x", "- x", "", " x", "10.0.0.1 80", "2001:db8::1", "é", "{a}", "1e3", "0x10",
     "12:30:45", "2026-12-18", "~", "*x", "a #b", ["a, b", "c"], {"x": []}, [[1, 2]], {"a": {"b": {}}}, [{"a": 1, "b": [2]}]],
)  # fmt: skip
def test_yaml_reads_back(value: object) -> None:
    assert yaml.safe_load(yaml_text.write({"key": value})) == {"key": value}


def test_the_command(tmp_path, capfd) -> None:
    table, cluster = tmp_path / "saved", tmp_path / "ha.cf"
    table.write_text(SAVED)
    cluster.write_text("crm yes\n")
    assert cli.main(["convert", str(table)]) == 1
    printed = capfd.readouterr()
    assert printed.out.startswith("virtual_server 10.0.0.80 80 {")
    assert "saved:1:1: warning[needs-an-answer]" in printed.err
    assert cli.main(["convert", "--to", "yaml", str(table)]) == 1
    assert capfd.readouterr().out.startswith("lvs_cluster:\n")
    assert cli.main(["convert", str(cluster)]) == 2
    assert cli.main(["convert", str(tmp_path / "none")]) == 3
    assert cli.main(["convert", "--node", "x", str(table)]) == 2


def test_resources_belong_to_a_node() -> None:
    with pytest.raises(RefusedError):
        heartbeat.read_groups(Source("haresources", "lb1 \\\n", []), ["lb2"])
