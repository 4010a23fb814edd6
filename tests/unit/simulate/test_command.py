# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent simulate`: from a file and events to figures; mistakes with place, reason and mend."""

from __future__ import annotations

import json
from pathlib import Path

import pages
import pytest

from lvs_agent.cli import main as cli

WEB = """\
virtual_server 192.0.2.1 80 {
 lvs_sched mh
 lvs_method DR
 protocol TCP
 sorry_server 10.0.0.99 80
 real_server 10.0.0.1 80 {
  TCP_CHECK {
  }
 }
 real_server 10.0.0.2 80 {
  TCP_CHECK {
  }
 }
 real_server 10.0.0.3 80 {
 }
}
"""
SIX = """\
virtual_server 2001:db8::1 53 {
 lvs_sched lblc
 lvs_method DR
 protocol UDP
 persistence_timeout 50
 real_server 2001:db8::11 53 {
  uthreshold 10
 }
 real_server 2001:db8::12 53 {
 }
}
"""


@pytest.fixture
def simulate(tmp_path, capsys):
    path = tmp_path / "k.conf"

    def run(text: str, *arguments: str, status: int = 0):
        path.write_text(text)
        assert cli.main(["simulate", str(path), "--clients", "2000", *arguments]) == status
        return capsys.readouterr()

    return run


def rows(output) -> dict:
    return {row["virtual_server"]: row for row in json.loads(output.out)}


def test_the_manual_s_example_prints_what_it_shows(tmp_path, monkeypatch, capsys):
    command, _, shown = pages.blocks("testing#simulate-a-change")[0].text.partition("\n")
    servers = "".join(
        f"real_server 192.0.2.{11 + n} 443 {{\nweight {w}\nTCP_CHECK {{\n}}\n}}\n" for n, w in enumerate((1, 1, 1, 2))
    )
    monkeypatch.chdir(tmp_path)
    Path("keepalived.conf").write_text(
        f"virtual_server 192.0.2.80 443 {{\nlvs_sched mh\nlvs_method DR\nprotocol TCP\n{servers}}}\n"
    )
    assert cli.main(command.split()[2:]) == 0
    assert capsys.readouterr().out == shown


def test_a_drained_server_gives_its_share_to_the_others(simulate):
    (row,) = rows(simulate(WEB, "--json", "--event", "drain=10.0.0.3")).values()
    assert (row["scheduler"], row["events"], row["notes"]) == ("mh", ["drain=10.0.0.3"], [])
    mh = row["schedulers"]["mh"]
    assert mh["moved"] == mh["before"]["10.0.0.3:80"] == pytest.approx(667, abs=60)
    assert (mh["avoidable"], mh["refused"]) == (0, 0)  # the agent lets others take them, as with mh-fallback
    assert set(mh["after"]) == {"10.0.0.1:80", "10.0.0.2:80"}
    assert list(row["schedulers"]) == ["mh", "sh", "dh", "rr", "wrr", "lc", "wlc", "sed", "nq"]


def test_a_weight_of_nothing_refuses_clients_without_fallback(simulate):
    (row,) = rows(simulate(WEB, "--json", "--event", "weight=10.0.0.3,0")).values()
    assert row["schedulers"]["mh"]["refused"] > 500
    (row,) = rows(
        simulate(WEB.replace("mh\n", "mh\n mh-fallback\n"), "--json", "--event", "weight=10.0.0.3,0")
    ).values()
    assert row["schedulers"]["mh"]["refused"] == 0


def test_events_happen_in_turn(simulate):
    events = [f"--event={each}" for each in ("fail=10.0.0.1", "fail=10.0.0.2", "weight=10.0.0.3,0")]
    (row,) = rows(simulate(WEB, "--json", *events)).values()
    assert row["schedulers"]["rr"]["after"] == {"10.0.0.99:80": 2000}
    assert row["notes"] == ["the quorum is lost: all clients go to the sorry server"]
    (row,) = rows(simulate(WEB, "--json", *events[:2], "--event", "add=10.0.0.4,2")).values()
    assert row["schedulers"]["wlc"]["after"] == pytest.approx({"10.0.0.3:80": 667, "10.0.0.4:80": 1333}, abs=1)


def test_what_has_no_check_does_not_leave(simulate):
    (row,) = rows(simulate(WEB, "--json", "--event", "fail=10.0.0.3")).values()
    assert row["schedulers"]["mh"]["moved"] == 0
    assert "10.0.0.3:80 has no check" in row["notes"][0]


def test_only_virtual_servers_with_the_server_are_told_of(simulate):
    by_service = rows(simulate(WEB + SIX, "--json", "--event", "drain=[2001:db8::12]:53"))
    assert list(by_service) == ["[2001:db8::1]:udp:53"]
    assert [note.split(":")[0] for note in by_service["[2001:db8::1]:udp:53"]["notes"]] == [
        "persistence_timeout",
        "uthreshold",
    ]
    assert len(rows(simulate(WEB + SIX, "--json"))) == 2
    assert list(rows(simulate(WEB + SIX, "--json", "--virtual-server", "192.0.2.1"))) == ["[192.0.2.1]:tcp:80"]


GROUP = """\
virtual_server_group G {
 192.0.2.5 80
 192.0.2.5 443
}
virtual_server group G {
 lvs_sched sh
 lvs_method DR
 protocol TCP
 real_server 10.0.0.1 0 {
 }
 real_server 10.0.0.2 0 {
 }
}
virtual_server fwmark 7 {
 lvs_sched dh
 lvs_method NAT
 real_server 10.0.0.1 3128 {
 }
 real_server 10.0.0.2 3128 {
 }
}
"""


def test_groups_and_firewall_marks(simulate):
    group, mark = rows(simulate(GROUP, "--json", "--event", "drain=10.0.0.1")).values()
    assert group["schedulers"]["sh"]["after"] == {"10.0.0.2:80": 2000}
    assert mark["schedulers"]["dh"]["refused"] == pytest.approx(1000, abs=100)  # many addresses are asked for
    assert list(rows(simulate(GROUP, "--json", "--event", "drain=10.0.0.1:80"))) == [group["virtual_server"]]
    assert rows(simulate(GROUP, "--json", "--event", "add=10.0.0.3"))["FWM 7"]["schedulers"]["rr"]["after"] == {
        "10.0.0.1:3128": 666,
        "10.0.0.2:3128": 667,
        "10.0.0.3:3128": 667,
    }


def test_people_see_names(simulate):
    lines = simulate(WEB + SIX, "--servers", "r3=10.0.0.3", "r1=10.0.0.1", "--event", "drain=r3").out.splitlines()
    assert lines[0] == "[192.0.2.1]:tcp:80  mh  drain=r3"
    assert lines[1].split() == ["moved", "avoidable", "refused", "r1", "10.0.0.2:80", "r3"]
    assert lines[2].startswith("  mh *")
    assert lines[2].endswith("> 0%")
    assert "lblc is not simulated" in simulate(SIX).out


def test_clients_of_one_address_have_one_server(simulate):
    (row,) = rows(simulate(WEB, "--json", "--from", "198.51.100.7/32")).values()
    assert list(row["schedulers"]["mh"]["before"].values()) == [2000]
    (row,) = rows(simulate(WEB.replace("mh\n", "mh\n mh-port\n"), "--json", "--from", "198.51.100.7/32")).values()
    assert len(row["schedulers"]["mh"]["before"]) == 3


@pytest.mark.parametrize(
    ("arguments", "says"),
    [
        (["--event", "drain=r9"], "--event drain=r9: the server name r9 is unknown: add --servers r9=ADDRESS"),
        (["--event", "stop=10.0.0.1"], "--event stop=10.0.0.1: an event is drain=SERVER, fail=SERVER, add="),
        (["--event", "drain"], "--event drain: an event is"),
        (["--event", "drain=10.0.0.1,5"], "an event is"),
        (["--event", "weight=10.0.0.1"], "the weight is missing: weight=10.0.0.1,N with N from 0 to"),
        (["--event", "add=10.0.0.9,-1"], "the weight is missing"),
        (
            ["--event", "fail=10.0.0.1:99999"],
            "--event fail=10.0.0.1:99999: '10.0.0.1:99999': the port must be from 1 to 65535",
        ),
        (
            ["--event", "fail=10.0.0.8"],
            "no virtual_server of {file} has this server; there are 10.0.0.1:80, 10.0.0.2:80",
        ),
        (["--event", "add=10.0.0.1"], "every virtual_server of {file} has it, or is of the other address family"),
        (["--virtual-server", "192.0.2.1:81"], "--virtual-server 192.0.2.1:81: {file} has no such virtual_server"),
        (["--virtual-server", "web"], "--virtual-server web: {file} has no such virtual_server; write its name"),
        (["--servers", "r1"], "--servers r1: a name and an address are needed, as in r1=10.0.0.1"),
        (["--servers", "r1=10.0.0.1:80"], "a name and an address are needed"),
    ],
)
def test_mistakes(simulate, tmp_path, arguments, says):
    output = simulate(WEB, *arguments, status=2)
    assert output.out == ""
    assert says.format(file=tmp_path / "k.conf") in output.err


def test_files_that_cannot_be_used(simulate, capsys):
    assert "error[" in simulate("@lvs_agent virtual_servr 192.0.2.1 80\n", status=2).err
    assert cli.main(["simulate", "/nonexistent/file"]) == 3
    assert "/nonexistent/file: No such file" in capsys.readouterr().err
    assert simulate("").out.endswith("no virtual_server\n")


@pytest.mark.parametrize("service", ["shop", "shop [192.0.2.1]:tcp:80", "[192.0.2.1]:tcp:80"])
@pytest.mark.parametrize("server", ["r3", "r3:80", "shop/r3", "r3 [10.0.0.3]:tcp:80"])
def test_the_names_of_the_file(simulate, service, server) -> None:
    text = WEB.replace(" protocol", " snmp_name shop\n protocol").replace("3 80 {\n", "3 80 {\n snmp_name r3\n")
    lines = simulate(text + SIX, "--virtual-server", service, "--event", f"drain={server}").out.splitlines()
    assert lines[0] == f"shop [192.0.2.1]:tcp:80  mh  drain={server}"
    assert "r3" in lines[1].split()


@pytest.mark.parametrize(("scheduler", "weight", "count"), [("wlc", 19, 1), ("wlc", 1, 0), ("wrr", 19, 0)])
def test_a_canary_is_promised_no_share_by_a_scheduler_that_counts_connections(simulate, scheduler, weight, count):
    text = WEB.replace("lvs_sched mh", f"lvs_sched {scheduler}")
    assert simulate(text, "--event", f"weight=10.0.0.1,{weight}").out.count("lvs_sched wrr gives") == count
