# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`announce` of a description: its mistakes with their places, what follows for the agent, and BIRD's file."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.bird_io import MARK, hidden, is_free
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, bird_config, check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.derive import CONSISTENT_HASHING, derive

from .inventories import SERVICE, inventory

ROUTERS = [{"address": "192.0.2.1", "as": 65000}, {"address": "2001:db8::1", "as": 65000, "bfd": True}]
ANNOUNCE = {"as": 65010, "hold_time": 6, "routers": ROUTERS}


def text(description=ANNOUNCE, addresses=("192.0.2.11",)):
    settings, findings = announce.read(description, "announce")
    assert settings is not None, findings
    return bird_config.render(settings, 9651, addresses)


@pytest.mark.parametrize(
    ("description", "place", "message"),
    [
        ("yes", "announce", "announce is a mapping"),
        ({"as": 65010}, "announce.routers", "announce has no routers"),
        ({**ANNOUNCE, "as": 0}, "announce.as", "0 does not belong here"),
        ({**ANNOUNCE, "as": True}, "announce.as", "True does not belong here"),
        ({**ANNOUNCE, "hold_time": 2}, "announce.hold_time", "2 does not belong here"),
        ({**ANNOUNCE, "router": []}, "announce.router", "'router' is not a valid key here"),
        ({**ANNOUNCE, "routers": [{"as": 1}]}, "announce.routers[0]", "address is missing"),
        ({**ANNOUNCE, "routers": ["192.0.2.1"]}, "announce.routers[0]", "a router is a mapping"),
        (
            {**ANNOUNCE, "routers": [{"address": "r1", "as": 1}]},
            "announce.routers[0].address",
            "'r1' does not belong here",
        ),
        (
            {**ANNOUNCE, "routers": ROUTERS[:1] * 2},
            "announce.routers[1].address",
            "the router 192.0.2.1 is listed twice",
        ),
        (
            {**ANNOUNCE, "password": 'x"; include "/etc/passwd'},
            "announce.password",
            "the password does not belong here",
        ),
        ({**ANNOUNCE, "password": "x\ny"}, "announce.password", "the password does not belong here"),
        ({**ANNOUNCE, "bfd": "yes"}, "announce.bfd", "'yes' does not belong here"),
    ],
)
def test_a_mistake_has_its_place_and_the_way_to_mend_it(description, place, message) -> None:
    settings, findings = announce.read(description, "announce")
    assert settings is None
    assert [(one.path, one.message) for one in findings] == [(place, message)]
    assert findings[0].help


def test_all_mistakes_at_once() -> None:
    routers = [{}, {"address": "fe80::1%eth0", "as": 1}, {"address": 5, "as": "1.5", 7: 1}]
    _settings, findings = announce.read({"routers": routers, "password": True}, "announce")
    assert [one.path.removeprefix("announce") for one in findings] == [
        ".routers[1].address", ".routers[2].address", ".routers[2].as", ".routers[2].7", ".password",
        "", ".routers[0]", ".routers[0]",
    ]  # fmt: skip


def test_a_router_has_its_own_settings_or_the_common_ones() -> None:
    routers = ({"address": "2001:DB8::1", "as": "1", "hold_time": 9}, {"address": "192.0.2.1", "as": 2, "bfd": False})
    settings, _findings = announce.read({"as": "3", "password": 12, "bfd": True, "routers": routers}, "announce")
    assert settings == (3, (("2001:db8::1", 1, 9, True, "12"), ("192.0.2.1", 2, 3, False, "12")))


def test_the_file() -> None:
    config = text()
    assert config.startswith(MARK)
    assert "router id 192.0.2.11;" in config
    assert config.count("hold time 6;") == 2
    assert config.count("bfd on;") == config.count("protocol bfd {") == 1
    assert "neighbor 2001:db8::1 as 65000;" in config
    assert config.count("import none;") == 2  # nothing that a router says changes the host


def test_a_password_is_text() -> None:
    config = text({**ANNOUNCE, "password": "a $b {c} # 'd' \\"})
    assert config.count("password \"a $b {c} # 'd' \\\";") == 2
    assert "$b" not in hidden(config)


def test_one_family_needs_no_other() -> None:
    assert "ipv6" not in text({"as": 1, "routers": ROUTERS[:1]})
    assert "ipv4" not in text({"as": 1, "routers": ROUTERS[1:]}, ["2001:db8::11"])


def test_what_follows_for_the_agent() -> None:
    config = derive({"announce": ANNOUNCE, "virtual_servers": [SERVICE]}, "d1", inventory(), "lvs_cluster").config
    assert "announce" not in config
    assert config["global_defs"]["announce_table"] == announce.TABLE
    assert CONSISTENT_HASHING.items() <= config["virtual_servers"][0].items()


@pytest.mark.parametrize(("engine", "errors"), [("agent", 0), ("keepalived", 2)])
def test_only_the_agent_announces(engine, errors) -> None:
    description = {"announce": ANNOUNCE, "virtual_servers": [SERVICE]}
    known = inventory(
        description,
        d1={"ansible_host": "192.0.2.1", "director_engine": engine, "lvs_cluster": description},
        d2={"ansible_host": "192.0.2.2", "director_engine": engine, "lvs_cluster": description},
    )
    result = check.check_all(known)
    assert ["announced-engine" in one for one in result.errors] == [True] * errors
    assert result.cluster_warnings == []


def test_a_scheduler_that_was_chosen_stays() -> None:
    services = [{**SERVICE, "lvs_sched": "sh"}]
    config = derive({"announce": ANNOUNCE, "virtual_servers": services}, "d1", inventory(), "lvs_cluster").config
    assert (config["virtual_servers"][0]["lvs_sched"], config["virtual_servers"][0].get("mh_port")) == ("sh", None)


@pytest.mark.parametrize(
    ("data", "free"), [(None, True), (MARK.encode() + b"\nrest", True), (b"router id 1.1.1.1;", False)]
)
def test_the_file_of_somebody_else_stays(data, free, monkeypatch) -> None:
    monkeypatch.setattr(shutil, "which", lambda _name: None)
    assert is_free(lambda _words: (1, "", ""), "/etc/bird/bird.conf", data) is free


@pytest.mark.parametrize(
    ("changed", "message", "help_text"),
    [
        ({"as": None}, "the value is missing", "an AS number"),
        ({"password": None}, "the value is missing", "printable"),
        ({"holdtime": 5}, "'holdtime' is not a valid key here", "did you mean 'hold_time'?"),
        ({"routers": ROUTERS[0]}, "a mapping does not belong here", "a list"),
        (
            {"routers": [{"adress": "192.0.2.2", "as": 1}]},
            "'adress' is not a valid key here",
            "did you mean 'address'?",
        ),
        ({"routers": [{"address": None, "as": 1}]}, "the value is missing", "the address of the router"),
        ({"routers": [{"address": "192.0.2.2/24", "as": 1}]}, "does not belong here", "write 192.0.2.2, without"),
        ({"routers": [{"address": "fe80::1%eth0", "as": 1}]}, "does not belong here", "not link-local"),
    ],
)
def test_the_remedy_fits_the_mistake(changed, message, help_text) -> None:
    first = announce.read({**ANNOUNCE, **changed}, "announce")[1][0]
    assert message in first.message
    assert help_text in first.help


@pytest.mark.parametrize(("routers", "warned"), [(ROUTERS, False), (ROUTERS[:1], False), (ROUTERS[1:], True)])
def test_a_service_needs_a_router_of_its_family(routers, warned) -> None:
    description = {"announce": {**ANNOUNCE, "routers": routers}, "virtual_servers": [SERVICE]}
    outcome = check.check_all(inventory(description))
    assert outcome.errors == []
    assert any("announced-family" in one and "no IPv4 router" in one for one in check.fold_warnings(outcome)) == warned


def test_a_last_resort_has_no_own_as_in_its_path_for_ibgp():
    written = text({**ANNOUNCE, "routers": [ROUTERS[0], {"address": "192.0.2.2", "as": 65010}]})
    names = [part.partition(";")[0] for part in written.split("export filter ")[1:]]
    external, internal = (written.partition(f"filter {name} {{")[2].partition("accept;")[0] for name in names)
    assert ("prepend(65010)" in external, "bgp_local_pref" in external) == (True, False)
    assert ("prepend" in internal, "bgp_local_pref = 50" in internal) == (False, True)
