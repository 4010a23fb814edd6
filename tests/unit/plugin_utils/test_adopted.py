# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What hosts were found to be, as an inventory that describes the same cluster."""

from __future__ import annotations

import jinja2
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.host import other_tools
from ansible_collections.lvs.cluster.plugins.plugin_utils import adopt

TABLE = """-A -t 10.9.0.80:80 -s wrr -p 3600
-a -t 10.9.0.80:80 -r 10.9.0.11:80 -g -w 10
-a -t 10.9.0.80:80 -r 10.9.0.12:80 -g -w 20
"""
LDIRECTORD = """quiescent=yes
virtual=10.9.0.80:80
\treal=web1:80 gate 10
\treal=10.9.0.12:http gate 20
\tscheduler=wrr
\tpersistent=3600
\tservice=http
\trequest="index.html"
\treceive="{{ up }}"
"""
KEEPALIVED = """! as it was written: {{ not a variable }}

vrrp_instance V { interface eth0
  virtual_router_id 9
  authentication {
    auth_type PASS
    auth_pass 1111
  }
  virtual_ipaddress { 10.9.0.80/24 }
}
virtual_server 10.9.0.80 80 {
  lvs_sched wrr
  lvs_method DR
  protocol TCP
  persistence_timeout 3600
  real_server 10.9.0.11 80 { weight 10 }
  real_server 10.9.0.12 80 { weight 20 }
}
"""


class Loader(yaml.SafeLoader):
    """As Ansible reads it."""


Loader.add_constructor("!unsafe", lambda loader, node: loader.construct_scalar(node))


def view(own: str, *held, **fields):
    """A host with this address of its own and further ones as (link, address, length)."""
    addresses = [["lo", "127.0.0.1", 8], ["eth0", own, 24], ["eth0", "fe80::1", 64], *map(list, held)]
    names = {"hosts": {"web1": ["2001:db8::1", "10.9.0.11"]}, "ports": {"http": {"tcp": 80}}}
    empty = {"node": "n" + own[-1], "files": {}, "running": [], "table": "", "boot": [], "sysctls": {}, "names": names}
    return {**empty, "addresses": addresses, **fields}


SERVERS = {
    "r1": view("10.9.0.11", ("lo", "10.9.0.80", 32), boot=[{"path": "/etc/rc.local", "line": 3, "address": "10.9.0.80"}]),
    "r2": view("10.9.0.12", ("lo", "10.9.0.80", 32), ("lo", "10.9.0.99", 32), sysctls={"net.ipv4.conf.all.arp_ignore": "1"}),
    "other": view("10.9.0.50"),
}  # fmt: skip


def run_adopt(**directors):
    result = adopt.adopt(
        {**directors, **SERVERS}, lambda host: {"ansible_host": f"{host}.example", "ansible_password": "x"}
    )
    read = {path: yaml.load(text, Loader) for path, text in result.files.items()}
    return result, read


def test_a_table_alone() -> None:
    result, files = run_adopt(
        d1=view("10.9.0.1", table=TABLE), d2=view("10.9.0.2", ("eth0", "10.9.0.80", 24), table=TABLE)
    )
    assert (result.directors, result.real_servers) == (["d2", "d1"], ["r1", "r2"])
    groups = files["inventory.yml"]["all"]["children"]
    assert groups["directors"]["hosts"]["d2"] == {"ansible_host": "d2.example", "lvs_address": ["10.9.0.2"]}
    assert groups["real_servers"]["hosts"]["r1"] == {"ansible_host": "r1.example", "lvs_address": ["10.9.0.11"]}
    (service,) = files["group_vars/all.yml"]["lvs_cluster"]["virtual_servers"]
    assert (service["persistence_timeout"], [one["weight"] for one in service["real_servers"]]) == (3600, [10, 20])
    assert result.tables == {"d2": [], "d1": []}
    text = "\n".join(result.findings)
    assert "r1: /etc/rc.local:3 has 10.9.0.80, which is on lo" in text
    assert "r1: arp_ignore is 0" in text
    assert "r2: 10.9.0.99 on lo belongs to no service" in text
    assert "r2: arp_ignore" not in text


def test_a_table_that_is_another_one() -> None:
    result, _files = run_adopt(
        d1=view("10.9.0.1", table=TABLE.replace("-w 20", "-w 7"), files={"/etc/ha.d/ldirectord.cf": LDIRECTORD})
    )
    (change,) = result.tables["d1"]
    assert "10.9.0.12:80" in change


def test_files_are_read_with_the_names_of_the_director_and_stay_text() -> None:
    _result, files = run_adopt(d1=view("10.9.0.1", table=TABLE, files={"/etc/ha.d/ldirectord.cf": LDIRECTORD}))
    (service,) = files["group_vars/all.yml"]["lvs_cluster"]["virtual_servers"]
    assert [one["address"] for one in service["real_servers"]] == ["10.9.0.11", "10.9.0.12"]
    text = service["real_servers"][0]["checks"][0]["HTTP_GET"]["urls"][0]["regex"]
    assert jinja2.Template(text).render() == "{{ up }}"


def test_heartbeats_address_gets_the_interface_of_its_network() -> None:
    cluster = {"/etc/ha.d/ha.cf": "keepalive 1\nbcast eth1\nnode n1\n", "/etc/ha.d/haresources": "n1 10.9.0.80\n"}
    result, files = run_adopt(
        d1=view("10.9.0.1", files=cluster, addresses=[["eth1", "10.0.0.1", 30], ["ens3", "10.9.0.1", 25]])
    )
    (router,) = files["group_vars/all.yml"]["lvs_cluster"]["vrrp_instances"]
    assert (router["interface"], router["virtual_ipaddress"]) == ("ens3", ["10.9.0.80/25 dev ens3"])
    assert not [one for one in result.findings if "becomes" in one or "set interface" in one]


def test_heartbeats_nodes_are_hosts_of_the_inventory() -> None:
    cluster = {"/etc/ha.d/ha.cf": "keepalive 1\nbcast eth0\nnode n1 n2\n", "/etc/ha.d/haresources": "n2 10.9.0.80/24\n"}
    result, files = run_adopt(
        d1=view("10.9.0.1", files=cluster),
        d2=view(
            "10.9.0.2",
            files={**cluster, "/etc/ha.d/ha.cf": "node n2\n"},
            addresses=[["eth0", "10.9.0.80", 24], ["eth0", "10.9.0.2", 24]],
        ),
    )
    assert files["group_vars/all.yml"]["lvs_cluster"]["vrrp_instances"][0]["directors"] == ["d2", "d1"]
    directors = files["inventory.yml"]["all"]["children"]["directors"]["hosts"]
    assert [(host, one["lvs_address"]) for host, one in directors.items()] == [
        ("d2", ["10.9.0.2"]),
        ("d1", ["10.9.0.1"]),
    ]
    assert any("ha.cf is not the same on d1 and d2" in line for line in result.findings)


def test_keepalived_keeps_its_file() -> None:
    file = {"/etc/keepalived/keepalived.conf": KEEPALIVED}
    result, files = run_adopt(
        d1=view("10.9.0.1", files=file, running=["keepalived"], table=TABLE), d2=view("10.9.0.2", files=file)
    )
    assert files["host_vars/d1.yml"] == {"director_config": KEEPALIVED}
    assert files["group_vars/all.yml"] == {"director_engine": "keepalived"}
    assert result.tables == {"d1": []}
    assert (result.directors, result.real_servers) == (["d1"], ["r1", "r2"])
    assert any("has passwords" in line for line in result.findings)


def test_what_cannot_be_adopted() -> None:
    with pytest.raises(ValueError, match="no host has an IPVS table"):
        run_adopt()
    with pytest.raises(ValueError, match="does not recognize"):
        run_adopt(d1=view("10.9.0.1", files={"/etc/ha.d/ldirectord.cf": LDIRECTORD + "hello\n"}))


def test_what_puts_an_address_there_at_boot(tmp_path) -> None:
    script = tmp_path / "lvs_real.sh"
    script.write_text("#!/bin/sh\n# 10.9.0.8\nVIP=10.9.0.8\nifconfig lo:0 $VIP\nroute add -host 10.9.0.80 dev lo:0\n")
    (tmp_path / "link").symlink_to(script)
    (tmp_path / "folder").mkdir()
    lines = other_tools.at_boot(["10.9.0.8"], [f"{tmp_path}/*"])
    assert [(line["line"], line["address"]) for line in lines] == [(3, "10.9.0.8")]
    assert other_tools.parse_addresses("1: lo    inet 127.0.0.1/8 scope host lo\\ x\n1: lo    inet 10.9.0.8/32 brd 10.9.0.8 scope global lo:0\n") == [
        ("lo", "127.0.0.1", 8), ("lo", "10.9.0.8", 32),
    ]  # fmt: skip


def test_names_of_a_yaml_inventory_are_written_as_text():
    class Tagged(str):
        """Ansible notes where a value comes from."""

        __slots__ = ()

    views = {Tagged("d1"): view("10.9.0.1", ("eth0", "10.9.0.80", 32), table=TABLE)}
    files = adopt.adopt(views, lambda _host: {"ansible_host": Tagged("10.9.0.1")}).files
    assert (
        yaml.safe_load(files["inventory.yml"])["all"]["children"]["directors"]["hosts"]["d1"]["ansible_host"]
        == "10.9.0.1"
    )
