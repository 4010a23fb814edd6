# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A vrrp_track_check moves the address to a keepalived and back, and trouble of the agent's own processes does not."""

from __future__ import annotations

import json
import os
import signal
import sys
import time

import pytest
from dated_certificates import HOUR, SITE, Authority
from netns import wait
from vrrp_pair import VIP, Pair, instance

pytestmark = pytest.mark.netns(limit=180)

HTTP = "HTTP_GET {\nconnect_port 8080\nurl {\npath /\n}\n}"
TRACK = "@lvs_agent track_check {\n@lvs_agent web\n@lvs_agent }"
SILENT = "import socket, time; s = socket.create_server(('127.0.0.1', 8080)); time.sleep(600)"
VIRTUAL = """global_defs {
 @lvs_agent ipvs_optional
}
virtual_server 10.0.0.100 80 {
 protocol TCP
 delay_loop 0.2
 real_server 127.0.0.1 8080 {
  TCP_CHECK {
   retry 0
  }
 }
}
"""


def config(conditions):
    lines = f"vrrp_track_check web {{\ninterval 0.1\nfall 2\n{conditions}\n}}".splitlines()
    return "".join(f"@lvs_agent {line}\n" for line in lines) + instance(110, TRACK)


@pytest.fixture
def pair():
    pair = Pair()
    yield pair
    pair.end()
    pair.close()


def serve(pair, address="127.0.0.1"):
    return pair.ours.start(sys.executable, "-m", "http.server", "-b", address, "-d", "/run", "8080", log="/dev/null")


def status(pair):
    return json.loads(pair.ours.run(*pair.agent, "status", "--json", *pair.socket))


def tracked(pair):
    (only,) = pair.status()["instances"]["VI_1"]["tracked"]
    return only


def test_a_dead_service_is_a_fault_and_with_a_weight_a_lower_priority(pair):
    pair.play(config(HTTP), rival=instance(100))
    pair.moved(pair.theirs)
    assert " -> MASTER" not in pair.log()
    server = serve(pair)
    pair.moved(pair.ours)
    pair.ours.stop(server)
    pair.moved(pair.theirs)
    failure = "HTTP_GET: Connection refused (asked 127.0.0.1:8080)"
    assert (tracked(pair)["fault"], tracked(pair)["last"]) == (True, failure)

    pair.play(config(f"weight -20\n{HTTP}"))
    assert wait(lambda: pair.status()["instances"]["VI_1"]["state"] == "BACKUP", 10) is not None
    text = " ".join(pair.ours.run(*pair.agent, "status", *pair.socket, check=False).split())
    assert f"VI_1: the tracked check web is down ({failure})" in text
    serve(pair)
    pair.moved(pair.ours)


@pytest.mark.parametrize("address", [VIP, "10.0.0.1"])
def test_a_service_that_is_bound_to_one_address_gets_the_vip_and_is_asked_there(pair, address):
    pair.ours.sysctl(**{"net/ipv4/ip_nonlocal_bind": 1})
    pair.play(config(f"yield_on_failure\n{HTTP}"), rival=instance(100))
    pair.moved(pair.theirs)
    server = serve(pair, address)
    pair.moved(pair.ours)
    assert wait(lambda: tracked(pair)["last"].endswith("HTTP status code 200"), 10) is not None
    pair.ours.stop(server)
    pair.moved(pair.theirs)


@pytest.mark.parametrize("master", ["resigned", "resigned and returned"])
def test_after_a_failed_check_it_listens_only_if_a_master_may_be_there(pair, master):
    def read(key):
        return pair.status()["instances"]["VI_1"][key]

    def expect_advert(counter):
        before = read("counters").get(counter, 0)
        return lambda: wait(lambda: read("counters").get(counter, 0) > before, 20, 0.3) is not None

    slow, rival = "advert_int 2\nnopreempt", instance(100).replace("advert_int 0.2", "advert_int 2")
    pair.play(config(HTTP).replace("advert_int 0.2", slow), rival=rival)
    pair.moved(pair.theirs, 20)
    has_heard = expect_advert("pri_zero_received")
    pair.theirs.stop(pair.rival)
    pair.rival = None
    assert has_heard()
    if master == "resigned and returned":
        has_heard = expect_advert("advert_received")
        pair.start_rival(rival)
        assert has_heard()
    logged = len(pair.log())
    serve(pair)
    assert wait(lambda: "FAULT -> BACKUP" in pair.log()[logged:], 20) is not None
    if master == "resigned":
        began = time.time()
        pair.moved(pair.ours)
        assert read("since") - began < 4  # Skew_Time is 1.1 s, Active_Down_Interval 7.1 s
    else:
        assert all(expect_advert("advert_received")() for _advert in range(2))
        assert "-> MASTER" not in pair.log()[logged:]


def test_a_service_that_hangs_fails_at_the_timeout_and_until_then_the_adverts_go_on(pair):
    pair.ours.start(sys.executable, "-c", SILENT, log="/dev/null")
    assert wait(lambda: ":8080" in pair.ours.run("ss", "-ltn"), 10) is not None
    pair.play(instance(110), rival=instance(100))
    pair.moved(pair.ours)
    pair.play(config(f"timeout 3\n{HTTP}"))
    assert pair.moved(pair.theirs) > 1  # the rival takes over after 0.7 s without an advert


def test_a_reload_a_restart_and_a_killed_tracker_change_no_state(pair):
    server = serve(pair)
    pair.play(config(f"rise 3\n{HTTP}"), rival=instance(100))
    pair.moved(pair.ours)
    for state in ("up", "down"):
        assert wait(lambda: tracked(pair)["state"] == state, 10) is not None  # noqa: B023
        before = len(pair.log())
        pair.play(config(f"rise 2\ntimeout {len(state)}\n{HTTP}"))
        first = status(pair)["processes"]["tracker"]["pid"]
        os.kill(first, signal.SIGKILL)
        assert wait(lambda: status(pair)["processes"]["tracker"]["pid"] not in (first, None), 10) is not None  # noqa: B023
        assert " -> " not in pair.log()[before:]
        pair.ours.run(*pair.agent, "restart", *pair.socket)
        assert wait(lambda: "(VI_1) INIT -> " in pair.log()[before:], 20) is not None  # noqa: B023
        assert wait(lambda: tracked(pair)["last"], 10) is not None
        assert (tracked(pair)["state"], pair.ours.has(VIP)) == (state, state == "up")
        assert ("-> FAULT" if state == "up" else "-> MASTER") not in pair.log()[before:]
        if state == "up":
            pair.ours.stop(server)


def test_the_address_follows_the_quorum_of_a_virtual_server(pair):
    server = serve(pair)
    path = pair.folder(pair.ours) / "conf"
    path.write_text(config("quorum_of 10.0.0.100 80") + VIRTUAL)
    command = (*pair.agent, "run", "-n", "-l", "-f", str(path), *pair.socket)
    pair.program = pair.ours.start(*command, log=f"{pair.folder(pair.ours)}/log")
    pair.moved(pair.ours, 20)
    pair.ours.stop(server)
    assert wait(lambda: not pair.ours.has(VIP), 10) is not None
    assert tracked(pair)["last"] == "virtual_server 10.0.0.100 80: no quorum"
    serve(pair)
    pair.moved(pair.ours)


def test_a_quorum_that_only_the_floor_keeps_makes_the_director_the_last_resort(pair):
    server = serve(pair)
    path = pair.folder(pair.ours) / "conf"
    service = VIRTUAL.replace(" protocol TCP", " protocol TCP\n @lvs_agent floor 50%")
    path.write_text(config("quorum_of 10.0.0.100 80") + service)
    command = (*pair.agent, "run", "-n", "-l", "-f", str(path), *pair.socket)
    pair.program = pair.ours.start(*command, log=f"{pair.folder(pair.ours)}/log")
    pair.start_rival(instance(100))
    assert wait(lambda: "TCP_CHECK" in pair.log() and "succeeded" in pair.log(), 20) is not None
    pair.moved(pair.ours, 20)
    pair.ours.stop(server)
    pair.moved(pair.theirs, 20)
    assert tracked(pair)["last"] == "virtual_server 10.0.0.100 80: has its quorum only because of floor"
    pair.theirs.stop(pair.rival)
    pair.rival = None
    pair.moved(pair.ours, 20)


def test_a_missing_script_is_listed_and_after_a_reload_its_output(pair):
    script = pair.folder(pair.ours) / "check"
    text = f"vrrp_script web {{\nscript {script}\nuser root\n}}\n" + instance(110, "track_script {\nweb\n}")
    pair.play(text)
    pair.moved(pair.ours)
    assert (tracked(pair)["state"], tracked(pair)["last"]) == ("left out", f"{script} does not exist")
    assert [each["code"] for each in status(pair)["problems"]] == ["tracked-unchecked"]
    assert "script web  left out" in pair.ours.run(*pair.agent, "status", *pair.socket)

    script.write_text("#!/bin/sh\necho all is well\n")
    script.chmod(0o755)
    pair.play(text)
    assert wait(lambda: tracked(pair)["output"] == "all is well", 10) is not None
    assert status(pair)["problems"] == []
    assert "exit status 0: all is well" in pair.ours.run(*pair.agent, "status", "-v", *pair.socket)


def test_a_check_that_cannot_be_made_is_a_problem_and_moves_no_vip(pair):
    source = ("10.0.9.9/32", "dev", "lo")
    pair.ours.run("ip", "address", "add", *source)
    serve(pair)
    pair.play(config("TCP_CHECK {\nconnect_port 8080\nbindto 10.0.9.9\n}"))
    pair.moved(pair.ours)
    pair.ours.run("ip", "address", "del", *source)
    assert wait(lambda: "cannot be made" in tracked(pair)["last"], 10) is not None
    assert [problem["code"] for problem in status(pair)["problems"]] == ["tracked-unchecked"]
    assert pair.ours.has(VIP)
    pair.ours.run("ip", "address", "add", *source)
    assert wait(lambda: status(pair)["problems"] == [], 10) is not None


@pytest.mark.needs("openssl")
def test_a_certificate_is_reported_before_it_expires_and_then_moves_the_address(pair, tmp_path):
    authority = Authority(tmp_path)

    def serve_certificate(left):
        words = ("-www", "-accept", "8443", "-key", str(authority.key), "-cert", str(authority.issue(12 * HOUR, left)))
        return pair.ours.start("openssl", "s_server", *words, log="/dev/null")

    def list_codes():
        return [row["code"] for row in status(pair)["problems"]]

    server = serve_certificate(HOUR)
    check = f"SSL_GET {{\nconnect_port 8443\nsni_name {SITE}\nenable_sni\nreject_expired\nurl {{\npath /\n}}\n}}"
    pair.play(config(check), rival=instance(100))
    pair.moved(pair.ours)
    assert wait(lambda: list_codes() == ["certificate-expiring"], 10) is not None
    (row,) = status(pair)["tracker"]["certificates"]
    assert row["expires_at"] == pytest.approx(time.time() + HOUR, abs=180)
    pair.ours.stop(server)
    server = serve_certificate(-1)
    pair.moved(pair.theirs)
    assert wait(lambda: list_codes()[:1] == ["certificate-expired"], 10) is not None
    assert "the certificate expired on" in tracked(pair)["last"]
    pair.ours.stop(server)
    serve_certificate(4 * HOUR)
    pair.moved(pair.ours)
    assert wait(lambda: not list_codes(), 10) is not None
