# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`acquire`, `verify` and `reset_connections` from the file to the plan, for both engines."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs

from lvs_agent.plan import runnable, vrrp
from lvs_agent.vrrp_process.resets import Resets

ACQUIRE, VERIFY, RESET = "@lvs_agent acquire /bin/true", "@lvs_agent verify /bin/true", "@lvs_agent reset_connections"


def write(*lines, settings="script_user root"):
    return (
        f"global_defs {{\n{settings}\n}}\nvrrp_instance V {{\ninterface eth0\nvirtual_router_id 1\n"
        + "".join(f"{line}\n" for line in lines)
        + "virtual_ipaddress {\n10.0.0.1\n}\n}\n"
    )


@pytest.mark.parametrize(
    ("lines", "code"),
    [
        ((VERIFY,), "verify-without-acquire"),
        (("@lvs_agent acquire_timeout 5",), "useless-option"),
        (("@lvs_agent acquire_attempts 5",), "useless-option"),
        ((ACQUIRE, "@lvs_agent verify_interval 5"), "useless-option"),
        ((ACQUIRE, "@lvs_agent active_active"), "shared-obstacle"),
        ((ACQUIRE, "@lvs_agent send_from_vip"), "send-before-acquire"),
        (("@lvs_agent send_from_vip", "@lvs_agent active_active"), "shared-obstacle"),
        ((RESET, "@lvs_agent active_active"), "shared-obstacle"),
        (('@lvs_agent acquire "/bin/true | /bin/cat"',), "script-without-shell"),
    ],
)
def test_mistakes_are_found(lines, code):
    assert code in [finding.code for finding in conf.read(write(*lines), "f").findings]


def test_a_command_runs_as_its_own_user_or_the_script_user():
    text = write(f"{ACQUIRE} nobody", VERIFY, settings="script_user daemon adm")
    commands = vrrp.plan(conf.read(text, "f").document).instances["V"].commands
    assert (commands.acquire, commands.verify) == (
        model.Script(("/bin/true",), "nobody"),
        model.Script(("/bin/true",), "daemon", "adm"),
    )


@pytest.mark.parametrize("keyword", ["acquire", "verify"])
def test_an_insecure_command_is_kept_as_one_that_fails(keyword, tmp_path):
    script = tmp_path / "script"
    script.write_text("#!/bin/sh\n")
    script.chmod(0o777)
    lines = (line.replace(f"{keyword} /bin/true", f"{keyword} {script}") for line in (ACQUIRE, VERIFY))
    document = conf.read(write(*lines, settings="script_user root\nenable_script_security"), "f").document
    kept, (reason,) = runnable.filter_runnable(document, Machine())
    assert reason.startswith(f"V: {keyword} {script}")
    assert getattr(vrrp.plan(kept).instances["V"].commands, keyword).argv == ()


@pytest.mark.parametrize(
    ("engine", "lines", "errors", "warnings"),
    [
        ("agent", (ACQUIRE, RESET), 0, 0),
        ("keepalived", (ACQUIRE,), 1, 0),
        ("keepalived", (ACQUIRE, "notify_master /bin/true"), 1, 0),
        ("keepalived", (ACQUIRE, "@^lvs_agent notify_master /bin/true"), 0, 0),
        ("keepalived", (RESET,), 0, 1),
        ("keepalived", ("@lvs_agent active_active",), 0, 1),
        ("agent", ("@lvs_agent active_active",), 0, 0),
    ],
)
def test_a_play_tells_what_keepalived_would_skip(engine, lines, errors, warnings):
    link = f"script_user root\n@lvs_agent peer 10.0.0.3\n@lvs_agent peer_key {'0123456789abcdef' * 4}"
    result = director_needs.check(write(*lines, settings=link), "f", "d1", engine)
    assert (len(result.errors), sum("agent-only" in text for text in result.warnings)) == (errors, warnings)


def test_a_failed_reset_is_a_problem_until_one_succeeds():
    plan, jobs = vrrp.plan(conf.read(write(RESET), "f").document).instances["V"], []
    resets = Resets({"V": SimpleNamespace(plan=plan, virtual=frozenset())}, jobs.append)
    resets.on_left_master("V")
    ident = jobs[0].ident
    assert resets.take_results([(ident, 1), ("other", 1)], {ident: "no tcp_diag"}) == [("other", 1)]
    assert [(problem.code, "no tcp_diag" in problem.cause) for problem in resets.list_problems()] == [
        ("reset-failed", True)
    ]
    resets.take_results([(ident, 0)], {})
    assert resets.list_problems() == []
