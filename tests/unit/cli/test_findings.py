# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings are worth reading: at the right line, once, with a help that works, and the same verdict everywhere."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain, read
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs
from conf.examples import expand_placeholders
from conf.test_explain import OF_YAML

from lvs_agent.cli import main as cli
from lvs_agent.config.load import load

ROUTER = "vrrp_instance WEB {{\n    interface eth0\n    virtual_router_id 51\n"
ROUTER += "    virtual_ipaddress {{\n        192.0.2.80\n    }}\n{}\n}}\n"
SERVICE = (
    "virtual_server 192.0.2.80 80 {{\n    lvs_sched rr\n    lvs_method DR\n    protocol TCP\n    delay_loop 5\n{}\n}}\n"
)
SERVER = "    real_server 192.0.2.{} 80 {{\n        {}\n        TCP_CHECK {{\n        }}\n    }}\n"
WEB = SERVICE.format(SERVER.format(11, ""))
WEAK = ROUTER.format("state MASTER\npriority {}\ntrack_script {\na\n}")
WEAK = "vrrp_script a {\nscript /bin/true\nweight -30\n}\n" + WEAK


@pytest.fixture
def check(tmp_path, capfd):
    def run(*texts: str, options: tuple = ()) -> tuple:
        files = [tmp_path / f"d{number}.conf" for number in range(1, len(texts) + 1)]
        for file, text in zip(files, texts):
            file.write_bytes(text.encode(errors="surrogateescape"))
        status = cli.main(["check", *options, *map(str, files)])
        return status, "".join(capfd.readouterr())

    return run


@pytest.mark.parametrize(
    ("text", "status", "finding"),
    [
        ("global_defs {\n    router_id a\n    vrrp_no_swap\n}\n" + WEB, 0, "conf:3:5: warning[unsupported]"),
        (WEB + ROUTER.format("    linkbeat_use_polling"), 0, "conf:19:5: warning[unsupported]"),
        (ROUTER.format("priority 100") + WEB[:-2], 2, "'virtual_server 192.0.2.80 80' is not closed"),
        (("# comment\n" + WEB).replace("\n", "\r"), 2, "the lines end with CR only"),
        (
            SERVICE.format(SERVER.format(11, "weight 3") + SERVER.format(12, "")),
            0,
            "warning[useless-option]: rr ignores",
        ),
        (SERVICE.format("".join(SERVER.format(n, "lvs_id x") for n in range(11, 201))), 0, "(190 times)"),
    ],
)
def test_a_finding_is_given_once_at_its_place(check, text: str, status: int, finding: str) -> None:
    result, printed = check(text)
    assert (result, printed.count(finding)) == (status, 1), printed
    assert len(printed.splitlines()) < 10


def test_a_start_does_not_claim_that_keepalived_goes_on_without_a_value(check) -> None:
    status, printed = check(ROUTER.format("preempt_delay"), options=("--as-start",))
    assert status == 0
    assert "keepalived usually exits" in printed
    assert "as in keepalived" not in printed


@pytest.mark.parametrize(("backup", "warned"), [(190, False), (100, True)])
def test_a_weight_is_judged_by_the_real_priorities(check, backup: int, warned: bool) -> None:
    first, second = WEAK.replace("{}", "200"), WEAK.replace("{}", str(backup)).replace("MASTER", "BACKUP")
    printed = check(first, second, options=("--cluster",))[1]
    assert "weight-too-small" not in printed
    assert ("track-too-weak" in printed) == warned
    assert director_needs.check(first, "d1", "d1", "agent").warnings == []


def test_check_a_reload_and_the_roles_give_one_verdict(check, tmp_path) -> None:
    """On the wrong and the right example of every finding. Left out is what needs the director itself: includes, key
    files and the modules of schedulers."""
    running = tmp_path / "running.conf"
    running.write_text(WEB)
    served = load(str(running))
    explanations = [explain.explain(code) for code in sorted(set(explain.codes()) - OF_YAML - {"too-large"})]
    texts = [expand_placeholders(text) for one in explanations for text in (one.bad, one.good)]
    different = []
    for text in (one for one in texts if not re.search("^# director |include|~SEQ|file:|carousel", one, re.MULTILINE)):
        by_check = check(text)[0] == 2
        by_reload = load(str(tmp_path / "d1.conf")).at_reload(served).errors
        by_roles = bool(director_needs.check(text, "d1", "d1", "agent").errors)
        different += [] if by_check == by_reload == by_roles else [(text, by_check, by_reload, by_roles)]
    assert not different, "\n".join(map(repr, different))


@pytest.mark.parametrize(
    ("form", "wrong", "meant"),
    [
        (ROUTER.format("advert_int VALUE"), "2000ms", "2"),
        (ROUTER.format("preempt_delay VALUE"), "2min", "120"),
        (ROUTER.format("preempt_delay VALUE"), "1,5", "1.5"),
        (ROUTER.format("priority VALUE"), "100;", "100"),
        (ROUTER.format("state VALUE"), "SLAVE", "BACKUP"),
        (ROUTER.format("mcast_src_ip VALUE"), "192.0.2.1/24", "192.0.2.1"),
        (ROUTER.format("mcast_src_ip VALUE"), "192.000.002.001", "192.0.2.1"),
        (ROUTER.format("mcast_src_ip VALUE"), "192.0.2.1:112", "192.0.2.1"),
        (WEB.replace("192.0.2.80 80", "VALUE"), "192.0.2.80:80", "192.0.2.80 80"),
        (
            WEB.replace("192.0.2.11 80", "VALUE").replace("192.0.2.80", "2001:db8::80"),
            "[2001:db8::11]:80",
            "2001:db8::11 80",
        ),
        (WEB.replace("TCP_CHECK {", "TCP_CHECK {\nconnect_ip VALUE"), "[2001:db8::11]:80", "2001:db8::11"),
        (WEB.replace("TCP_CHECK {", "HTTP_GET {\nurl {\npath /\nstatus_code VALUE\n}"), "200,301", "200 301"),
        ("global_defs {\nsmtp_server VALUE\n}\n", "192.0.2.25:2525", "192.0.2.25 2525"),
        ("global_defs {\nsmtp_server VALUE\n}\n", "[2001:db8::25]:2525", "2001:db8::25 2525"),
    ],
)
def test_the_spelling_that_a_help_proposes_is_accepted_and_means_what_was_meant(
    form: str, wrong: str, meant: str
) -> None:
    helps = [one.help for one in read(form.replace("VALUE", wrong), "x").findings if one.help.startswith("write ")]
    proposed = helps[0][len("write ") :].partition(", ")[0]
    again, intended = read(form.replace("VALUE", proposed), "x"), read(form.replace("VALUE", meant), "x")
    assert (again.document, again.findings) == (intended.document, intended.findings)
    assert not [one for one in again.findings if one.tolerated or one.code == "extra-words"]
