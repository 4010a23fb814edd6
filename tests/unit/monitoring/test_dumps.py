# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What exporters read of keepalived: its dumps and its metrics, of the agent's status, by the exporters' own rules."""

from __future__ import annotations

import json
import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.monitoring import exporter_metrics
from lvs_agent.monitoring.dumps import as_json
from lvs_agent.monitoring.dumps import vrrp as dumps
from lvs_agent.monitoring.dumps.files_io import Dumps

CONF = """global_defs {
    router_id lb1
}
vrrp_script look {
    script "/usr/bin/test -e /etc/passwd"
    interval 2
}
vrrp_instance VI_1 {
    interface eth0
    virtual_router_id 51
    priority 150
    garp_master_delay 7
    virtual_ipaddress {
        10.0.0.80/24
        10.0.0.81 dev eth2 label eth2:1
    }
    virtual_ipaddress_excluded {
        10.0.1.5/24
    }
}
vrrp_instance VI_2 {
    interface eth1
    virtual_router_id 52
    virtual_ipaddress {
        10.1.0.80/24
    }
}
"""


def instance(vrid: int, state: str, interface: str, **counters: int) -> dict:
    return {
        "state": state, "since": 1797564206.5, "faults": [], "interface": interface, "virtual_router_id": vrid,
        "version": 2, "priority": 150, "effective_priority": 150, "advert_int": 1.0, "source": "10.0.0.2",
        "master_priority": 100, "counters": counters, "discards": {"ttl": 3, "truncated": 1, "trailing": 1},
    }  # fmt: skip


STATUS = {
    "vrrp": {
        "instances": {
            "VI_2": instance(52, "BACKUP", "eth1", advert_received=9, pri_zero_received=1),
            "VI_1": instance(51, "MASTER", "eth0", advert_sent=4, became_master=1),
        },
        "groups": {"G1": {"state": "MASTER", "members": ["VI_1", "VI_2"]}},
        "tracking": {"script look": {"verdict": "up"}, "interface eth0": {"verdict": "up"}},
    }
}


def dump(signal, status, document, folder):
    Dumps(lambda then: then(json.dumps(status)), lambda: document, dict, str(folder / "status")).write(signal)


@pytest.fixture
def document():
    reading = read(CONF, "k.conf")
    assert not reading.errors
    return reading.document


def test_the_data_as_exporters_parse_it(document) -> None:
    """Sections begin with one blank, their values stand behind three and ' = ', addresses behind five."""
    sections: dict = {}
    for line in dumps.data(document, STATUS).splitlines():
        if section := re.match(r" (VRRP Instance|VRRP Script) = (.+)", line):
            sections[section[2]] = current = {"vips": []}
        elif value := re.match(r"   (\S.*?) = (.*)", line):
            current[value[1]] = value[2]
        elif address := re.match(r"     (\S+) dev (\S+)", line):
            current["vips"].append((address[1], address[2]))
    assert list(sections)[:2] == ["VI_1", "VI_2"]
    assert {key: sections["VI_1"][key] for key in ("State", "Interface", "Gratuitous ARP delay", "Virtual Router ID")} == {
        "State": "MASTER", "Interface": "eth0", "Gratuitous ARP delay": "7", "Virtual Router ID": "51",
    }  # fmt: skip
    assert sections["VI_1"]["vips"] == [("10.0.0.80/24", "eth0"), ("10.0.0.81", "eth2"), ("10.0.1.5/24", "eth0")]
    assert (sections["look"]["Status"], sections["look"]["State"]) == ("GOOD", "idle")


def test_statistics(document) -> None:
    text = dumps.stats(document, STATUS, {})
    assert text.startswith(
        "VRRP Instance: VI_1\n  Advertisements:\n    Received: 0\n    Sent: 4\n  Became master: 1\n  Released master: 0\n"
        "  Packet Errors:\n    Length: 2\n    TTL: 3\n    Invalid Type: 0\n    Advertisement Interval: 0\n"
        "    Address List: 0\n  Authentication Errors:\n    Invalid Type: 0\n    Type Mismatch: 0\n    Failure: 0\n"
        "  Priority Zero:\n    Received: 0\n    Sent: 0\nVRRP Instance: VI_2\n"
    )
    cleared = dumps.stats(document, STATUS, dumps.counts(STATUS))
    assert set(re.findall(r": (\d+)$", cleared, re.MULTILINE)) == {"0"}
    more = dumps.counts(STATUS)
    more["VI_1"]["advert_sent"] = 99  # the VRRP process began anew since
    assert "    Sent: 4\n" in dumps.stats(document, STATUS, more)


def test_json_has_whole_numbers_and_no_password(document) -> None:
    first, second = json.loads(as_json.as_json(document, STATUS, {}))
    assert (first["data"]["iname"], first["data"]["state"], first["data"]["garp_delay"]) == ("VI_1", 2, 7)
    assert first["data"]["vips"] == [
        "10.0.0.80/24 dev eth0 scope global set",
        "10.0.0.81 dev eth2 scope global label eth2:1 set",
    ]
    assert first["data"]["evips"] == ["10.0.1.5/24 dev eth0 scope global set"]
    assert (second["data"]["master_priority"], second["data"]["vipset"]) == (100, False)
    assert all(isinstance(number, int) for one in (first, second) for number in one["stats"].values())
    assert isinstance(first["data"]["adver_int"], int)


def test_the_second_layout_of_json() -> None:
    config = read(CONF.replace("router_id lb1", "json_version 2"), "k.conf").document
    assert [one["data"]["iname"] for one in json.loads(as_json.as_json(config, STATUS, {}))["vrrp"]] == [
        "VI_1",
        "VI_2",
    ]


@pytest.mark.parametrize(
    ("line", "printed"),
    [
        ("10.0.0.80/24", "10.0.0.80/24 dev eth0 scope global set"),
        ("10.0.0.80/32", "10.0.0.80 dev eth0 scope global set"),
        ("10.0.0.80/24 brd +", "10.0.0.80/24 brd 10.0.0.255 dev eth0 scope global set"),
        ("10.0.0.80 scope link label eth0:1 no_track", "10.0.0.80 dev eth0 scope link label eth0:1 no_track set"),
        ("10.0.0.80 peer 10.0.0.9", "10.0.0.80 dev eth0 scope global peer 10.0.0.9/32 set"),
        ("10.0.0.80 dev eth1 use_vmac", "10.0.0.80 dev vrrp1.51@eth1 use_vmac scope global set"),
        ("fd00::80", "fd00::80 dev eth0 scope global deprecated set"),
        ("fd00::80/64", "fd00::80/64 dev eth0 scope global preferred_lft forever set"),
        ("fd00::80/64 preferred_lft 60", "fd00::80/64 dev eth0 scope global preferred_lft 60 set"),
    ],
)
def test_addresses_are_printed_as_by_keepalived(line: str, printed: str) -> None:
    text = f"vrrp_instance V {{\n interface eth0\n virtual_router_id 51\n virtual_ipaddress {{\n {line}\n }}\n}}\n"
    (running,) = dumps.instances(
        read(text, "k.conf").document, {"vrrp": {"instances": {"V": instance(51, "MASTER", "eth0")}}}
    )
    assert running.addresses(excluded=False) == [printed]


def test_the_exporters_metrics(document) -> None:
    lines = exporter_metrics.render(document, STATUS).splitlines()
    assert "keepalived_up 1" in lines
    labels = 'iname="VI_1",intf="eth0",vrid="51"'
    assert f'keepalived_vrrp_state{{{labels},ip_address="10.0.0.80/24"}} 2' in lines
    assert f'keepalived_vrrp_excluded_state{{{labels},ip_address="10.0.1.5/24"}} 2' in lines
    assert f"keepalived_advertisements_sent_total{{{labels}}} 4" in lines
    assert 'keepalived_script_status{name="look"} 1' in lines
    assert 'keepalived_script_state{name="look"} 0' in lines
    # the interface is the address's own
    assert 'keepalived_vrrp_state{iname="VI_1",intf="eth2",vrid="51",ip_address="10.0.0.81"} 2' in lines
    assert len([line for line in lines if line.startswith("# TYPE")]) == 20


def test_without_a_vrrp_process(document) -> None:
    assert dumps.stats(document, {"vrrp": None}, {}) == ""
    assert as_json.as_json(document, {"vrrp": None}, {}) == "[]\n"
    assert "keepalived_up 1" in exporter_metrics.render(document, {"vrrp": None})


@pytest.mark.parametrize(
    ("signal", "word", "usual"),
    [
        ("DATA", "state_dump_file", "keepalived.data"),
        ("STATS", "stats_dump_file", "keepalived.stats"),
        ("JSON", "json_dump_file", "keepalived.json"),
    ],
)
def test_a_dump_goes_to_the_file_that_is_named(tmp_path, monkeypatch, signal: str, word: str, usual: str) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    for line, name in (("", usual), (f"{word} {tmp_path}/named", "named")):
        document = read(CONF.replace("router_id lb1", line), "k.conf").document
        dump(signal, STATUS, document, tmp_path)
        assert "VI_1" in (tmp_path / name).read_text()
        (tmp_path / name).unlink()


@pytest.mark.parametrize(
    ("signal", "vrrp"), [("DATA", None), ("STATS", None), ("JSON", None), ("JSON", {"instances": {}})]
)
def test_without_virtual_routers_their_files_are_not_written(tmp_path, monkeypatch, document, signal, vrrp) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    dump(signal, {"vrrp": vrrp}, document, tmp_path)
    assert not {"keepalived.data", "keepalived.stats", "keepalived.json"} & {path.name for path in tmp_path.iterdir()}
