# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived.conf -> YAML -> the roles' files: each director keeps its meaning, or the difference is reported."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import cluster, read, strictly
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import compare
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from hypothesis import HealthCheck, assume, given, settings
from hypothesis import strategies as st

from lvs_agent.cli import main as cli
from lvs_agent.convert import conversion, director_files
from lvs_agent.convert.names import NO_RESOLVER

SERVICE = "virtual_server 192.0.2.80 80 {{\nlvs_sched wrr\nlvs_method DR\nprotocol TCP\n{}\n}}\n"
SERVER = "real_server 192.0.2.11 80 {{\n{}\nTCP_CHECK {{\n}}\n}}"
PLAIN = SERVICE.format(SERVER.format(""))
TOP = (
    "linkbeat_use_polling", "net_namespace amphora-haproxy", "static_ipaddress {\n192.0.2.HOST/24 dev eth0\n}",
    "global_defs {\nrouter_id lbHOST\nvrrp_garp_interval 0.00001\n}",
)  # fmt: skip
IN_ROUTER = (
    "state MASTER", "priority 10HOST", "nopreempt", "preempt_delay 30", "use_vmac", "advert_int 2",
    "track_script {\nalive\n}", "track_interface {\nethHOST weight -30\n}", "virtual_routes {\n10.0.0.0/8 dev eth0\n}",
    "unicast_src_ip 10.NET.0.HOST\nunicast_peer {\n10.NET.0.9\n}", 'notify_master "/bin/echo no HOST"',
    "authentication {\nauth_type PASS\nauth_pass 0123\n}",
)  # fmt: skip
IN_SERVER = ("weight HOST", "inhibit_on_failure", "alpha false", "PING_CHECK {\nbindto 192.0.2.HOST\n}")


def router(number: int, lines: str) -> str:
    head = f"vrrp_instance V{number} {{\ninterface eth0\nvirtual_router_id {number}\n"
    return f"{head}{lines.replace('NET', str(number))}\nvirtual_ipaddress {{\n192.0.2.8{number}/24\n}}\n}}\n"


@st.composite
def director_file(draw, host: int) -> str:
    def some(lines: tuple) -> str:
        return "\n".join(draw(st.lists(st.sampled_from(lines), unique=True, max_size=5)))

    numbers = [1, *draw(st.lists(st.sampled_from([2, 3]), unique=True))]
    servers = [
        SERVER.format(some(IN_SERVER)).replace(".11", f".1{number}") for number in draw(st.permutations(numbers))
    ]
    script = f'vrrp_script alive {{\nscript "/bin/true"\nweight {draw(st.sampled_from([0, 2, -20, 90]))}\n}}\n'
    routers = "".join(router(number, some(IN_ROUTER)) for number in draw(st.permutations(numbers)))
    return f"{some(TOP)}\n{script}{routers}{SERVICE.format(chr(10).join(servers))}".replace("HOST", str(host))


def written(result: conversion.Conversion, host: str, hosts: list) -> render.Rendering:
    """What the roles write for this host from the YAML text."""
    description = yaml.safe_load(re.sub(r"\{\{ lvs_check_secret_\d+ \}\}", "0123", result.yaml()))["lvs_cluster"]
    inventory = Inventory({"all": hosts, "directors": hosts}, lambda name: {"lvs_address": f"10.9.0.{name[-1]}"})
    return render.of_host(description, host, inventory, "lvs_cluster")


@settings(max_examples=40, deadline=None, suppress_health_check=list(HealthCheck))
@given(st.integers(1, 3).flatmap(lambda count: st.tuples(*(director_file(host + 1) for host in range(count)))))
def test_each_director_keeps_its_meaning_or_the_difference_is_reported(texts: tuple) -> None:
    files = {f"d{number}": text for number, text in enumerate(texts, 1)}
    readings = {host: read(text, host) for host, text in files.items()}
    assume(not any(one.level == "error" for each in readings.values() for one in strictly(each.findings)))
    named = [(f"{host}.conf", text) for host, text in files.items()]
    result = conversion.convert(named, NO_RESOLVER, describe=True, node="d1")
    reported = " ".join(one.message for one in result.findings)
    for host, reading in readings.items():
        rendering = written(result, host, list(files))
        assert rendering.text is not None, rendering.errors
        for difference in compare.differences(reading.document, read(rendering.text, host).document):
            keyword = [step for step in difference.steps if step in compare.DERIVED]
            if keyword != ["router_id"] or difference.before is not None:  # its default is the host's name
                assert len(files) == 1, difference.render()
                assert keyword, difference.render()
                assert keyword[0] in reported or difference.before is None, difference.render()
                assert result.status == 1 or keyword == ["router_id"]
    between = cluster.check([cluster.Director(host, reading.served) for host, reading in readings.items()])
    assert len(files) == 1 or result.status == any(one.level == "error" for one in between), reported


@pytest.mark.parametrize(
    ("text", "named"),
    [
        (router(1, "state MASTER\npriority 150") + router(2, "priority 100"), "may have another master"),
        (router(1, IN_ROUTER[9]) + router(2, IN_ROUTER[9]), "unicast_src_ip is kept"),
        (TOP[2] + "\n" + PLAIN, "static_ipaddress is kept"),
        (router(1, "priority 101\npreempt_delay 30\ntrack_interface {\neth1 weight 2\n}"), "weight 2 would move"),
    ],
)
def test_one_file_does_not_make_up_the_values_of_another_director(text: str, named: str) -> None:
    text = text.replace("HOST", "1")
    result = conversion.convert([("keepalived.conf", text)], NO_RESOLVER, describe=True, node="d1")
    assert result.status == 1
    assert any(named in one.message for one in result.findings)
    own = read(written(result, "d1", ["d1", "d2"]).text, "d1").document
    assert not compare.differences(read(text, "d1").document, own, ignore=["router_id"])
    assert "there is no value for d2" in written(result, "d2", ["d1", "d2"]).errors[0]


@pytest.mark.parametrize("lines", ["@lb1 weight 2\n@lb2 weight 5", "@lb1 weight 2\n@^lb1 weight 5"])
def test_id_lines_become_values_of_directors(lines: str) -> None:
    result = conversion.convert([("x", SERVICE.format(SERVER.format(lines)))], NO_RESOLVER, describe=True)
    assert "@lb1" in result.findings[0].message
    for host, weight in (("lb1", 2), ("lb2", 5)):
        assert f"weight {weight}" in written(result, host, ["lb1", "lb2"]).text


def test_includes_are_followed_and_a_missing_one_is_named(tmp_path, capfd) -> None:
    main, part = tmp_path / "keepalived.conf", tmp_path / "web.part"
    main.write_text("linkbeat_use_polling\nnet_namespace amphora-haproxy\ninclude *.part\n" + router(1, ""))
    assert cli.main(["convert", "--to", "yaml", str(main)]) == 1
    assert "lacks its content" in capfd.readouterr().err
    part.write_text(PLAIN)
    for files in ([main], [main, part]):
        assert cli.main(["convert", "--to", "yaml", *map(str, files)]) == 0
        description = yaml.safe_load(capfd.readouterr().out)["lvs_cluster"]
        assert (description["linkbeat_use_polling"], description["net_namespace"]) == (True, "amphora-haproxy")
        assert len(description["virtual_servers"]) == 1


def test_files_with_nothing_in_common_are_parts_of_one() -> None:
    result = conversion.convert([("vrrp.conf", router(1, "")), ("lvs.conf", PLAIN)], NO_RESOLVER, describe=True)
    assert "by_director" not in result.yaml()
    assert set(result.description) == {"vrrp_instances", "virtual_servers"}


@pytest.mark.parametrize(
    "form", ["{}.conf", "/tmp/{}/keepalived.conf", "keepalived.conf.{}", "{}:/etc/keepalived.conf"]
)
def test_a_director_is_named_after_its_file(form: str) -> None:
    assert director_files.director_names([form.format("lb-a"), form.format("lb-b")]) == ["lb-a", "lb-b"]


@pytest.mark.parametrize("form", ["{}.conf", "old/{}/keepalived.conf", "keepalived.conf.{}", "{}.keepalived.conf"])
@pytest.mark.parametrize("names", [["lb1.example.com", "lb2.example.com"], ["192.0.2.1", "192.0.2.2"]])
def test_a_director_keeps_the_dots_of_its_name(form: str, names: list[str]) -> None:
    assert director_files.director_names([form.format(name) for name in names]) == names


@pytest.mark.parametrize(("folder", "status"), [("", 0), ("{root}/d1/", 1), ("../d1/", 1)])
def test_one_included_file_for_several_directors_is_named(tmp_path, capfd, folder: str, status: int) -> None:
    for host in ("1", "2"):
        (tmp_path / f"d{host}").mkdir()
        (tmp_path / f"d{host}/web.part").write_text(SERVICE.format(SERVER.format(f"weight {host}")))
        text = f"{router(1, f'priority {host}0')}include {folder.format(root=tmp_path)}*.part\n"
        (tmp_path / f"d{host}/keepalived.conf").write_text(text)
    files = [str(tmp_path / host / "keepalived.conf") for host in ("d1", "d2")]
    assert cli.main(["convert", "--to", "yaml", *files]) == status
    assert (
        "web.part:1:1: warning[needs-an-answer]: this one file is read for d1, d2" in capfd.readouterr().err
    ) == bool(status)


def test_a_missing_include_says_where_to_put_the_file(tmp_path, capfd) -> None:
    (tmp_path / "d1.conf").write_text(f"{PLAIN}include {tmp_path}/absent/*.conf\n")
    assert cli.main(["convert", "--to", "yaml", str(tmp_path / "d1.conf")]) == 1
    assert "relative path" in capfd.readouterr().err


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ("0123", "4567", "auth-differs"),
        ("priority 90", "priority 100", "priority-equal"),
        ("router_id 1", "router_id 2", "vrid-differs"),
        ("192.0.2.81", "192.0.2.82", "addresses-differ"),
        ("priority 90", "priority 90\nadvert_int 2", "interval-differs"),
        ("priority 90", "priority 90\nunicast_peer {\n192.0.2.1\n}", "unicast-mixed"),
        ("vrrp_instance", f"{PLAIN}vrrp_instance", "service-missing"),
    ],
)
def test_an_error_between_the_directors_is_named(old: str, new: str, code: str) -> None:
    first, second = (router(1, f"priority {priority}\n{IN_ROUTER[-1]}") for priority in (100, 90))
    result = conversion.convert([("d1.conf", first), ("d2.conf", second.replace(old, new))], NO_RESOLVER, describe=True)
    shown = "\n".join(one.render() for one in result.findings if one.level == "warning")
    assert result.status == 1
    assert f"the roles will refuse this ({code})" in shown
    assert not re.search("0123|4567", shown)


def test_the_other_directors_of_id_lines_are_not_compared_with_the_named_ones() -> None:
    text = router(1, "@lb1 priority 100\n@^lb1 priority 90\n@lb2 nopreempt")
    assert not any(
        "refuse" in one.message for one in conversion.convert([("x", text)], NO_RESOLVER, describe=True).findings
    )


def test_a_global_setting_that_two_old_files_give_differently_is_named() -> None:
    script = "ipvsadm -A -t 192.0.2.80:80\nipvsadm -a -t 192.0.2.80:80 -r 192.0.2.11\nipvsadm --set {} 0 0\n"
    result = conversion.convert([("a", script.format(900)), ("b", script.format(60))], NO_RESOLVER)
    assert [one.file for one in result.findings if "lvs_timeouts differs" in one.message] == ["b"]


def test_routers_with_the_same_address_belong_to_different_directors() -> None:
    files = [("d1.conf", router(1, "")), ("d2.conf", router(2, "").replace(".82", ".81"))]
    result = conversion.convert(files, NO_RESOLVER, describe=True)
    assert result.directors == ("d1", "d2")
    assert "router-alone" in {one.code for one in result.findings}
