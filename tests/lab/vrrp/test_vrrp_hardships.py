# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to a director's interfaces and scripts, beside a keepalived that takes over; each as keepalived has it."""

from __future__ import annotations

import os
import re
import signal
import time
from pathlib import Path

import pytest
from netns import wait
from vrrp_pair import VIP, Pair, instance

from lvs_agent.control import unix

pytestmark = pytest.mark.netns(limit=300)

SOON = 1.5
"""Seconds within which a farewell has the backup take over; without one it waits 3 intervals more than 3 s."""
ROOT = "global_defs {\n script_user root\n}\n"


@pytest.fixture(scope="module")
def pair():
    pair = Pair()
    try:
        yield pair
    finally:
        pair.close()


@pytest.fixture(autouse=True)
def rest(pair):
    yield
    pair.end()


def slow(priority: int, lines: str = "", addresses: str = VIP) -> str:
    """An instance whose backup waits 3.6 s, unless it hears a farewell."""
    return instance(priority, lines, addresses=addresses).replace("advert_int 0.2", "advert_int 1")


def script(path: Path, text: str) -> Path:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


def test_a_renamed_interface_does_not_keep_the_address(pair) -> None:
    pair.play(slow(110), rival=slow(100))
    pair.moved(pair.ours, 15)
    pair.ours.batch("link set eth0 name lan0")
    try:
        assert pair.moved(pair.theirs) < SOON, "it says farewell, and removes the address by the interface's number"
    finally:
        pair.ours.batch("link set lan0 name eth0")


def test_release_finds_the_address_on_a_renamed_interface(pair) -> None:
    pair.play(slow(110))
    assert wait(lambda: pair.ours.has(VIP), 15) is not None
    pair.ours.kill()
    pair.program = None
    pair.ours.batch("link set eth0 name lan0")
    try:
        assert pair.ours.has(VIP)
        socket = ("--socket", f"{pair.folder(pair.ours)}/none.sock")
        pair.ours.run(*pair.agent, "release", *socket, f"{pair.folder(pair.ours)}/conf")
        assert not pair.ours.has(VIP)
    finally:
        pair.ours.batch("link set lan0 name eth0")


def find_vrrp_process(pair) -> int | None:
    return unix.ask({"command": "status"}, pair.socket[1], 30)["status"]["processes"]["vrrp"]["pid"]


def kill_until_a_pause(pair, seconds: int) -> None:
    """Kill the VRRP process whenever it starts, until the parent makes a pause of so many seconds."""
    logged, killed = len(pair.log()), set()

    def kill() -> bool:
        log = pair.log()[logged:]
        running = {first, *map(int, re.findall(r"vrrp child.*?(\d+)$", log, re.MULTILINE))} - killed
        for pid in running:
            os.kill(pid, signal.SIGKILL)
            killed.add(pid)
        return f"again in {seconds} s" in log

    first = find_vrrp_process(pair)
    assert wait(kill, 30, 0.002) is not None, pair.log()[-2000:]


def test_a_crashing_vrrp_process_leaves_its_address_only_to_another_master(pair) -> None:
    pair.play(instance(110))
    assert wait(lambda: pair.ours.has(VIP), 15) is not None
    kill_until_a_pause(pair, 4)
    assert pair.ours.has(VIP), "the last director keeps serving"
    pair.program.send_signal(signal.SIGSTOP)  # the pause lasts until the other one is master
    pair.start_rival(instance(100))
    try:
        assert wait(lambda: pair.theirs.has(VIP), 15) is not None
    finally:
        pair.program.send_signal(signal.SIGCONT)
    assert wait(lambda: "another director has taken over" in pair.log(), 15) is not None
    assert wait(lambda: "starts on" in pair.log().partition("has taken over")[2], 15) is not None, "it found no address"
    pair.moved(pair.ours, 15)


def test_a_stop_during_the_pause_of_the_vrrp_process_leaves_no_address(pair) -> None:
    pair.play(instance(110))
    assert wait(lambda: pair.ours.has(VIP), 15) is not None
    kill_until_a_pause(pair, 2)
    pair.end()
    assert not pair.ours.has(VIP)


def test_release_reads_no_file_while_the_vrrp_process_serves(pair) -> None:
    """It delays the next parent, for which that process waits only 10 s."""
    pair.play(instance(110))
    assert wait(lambda: pair.ours.has(VIP), 15) is not None
    pair.program.kill()
    pair.program.wait()
    try:
        conf = f"{pair.folder(pair.ours)}/conf"
        output = pair.ours.run("env", "PYTHONPROFILEIMPORTTIME=1", *pair.agent, "release", *pair.socket, conf)
        assert "serves on" in output
        assert not re.findall(r"pyroute2|module_utils.conf", output)
        assert pair.ours.has(VIP)
    finally:
        pair.ours.kill()
        pair.ours.run("ip", "addr", "del", f"{VIP}/32", "dev", "eth0", check=False)
        pair.program = None


def test_flushed_addresses_are_a_farewell(pair) -> None:
    pair.play(slow(110), rival=slow(100))
    pair.moved(pair.ours, 15)
    pair.ours.run("ip", "addr", "flush", "dev", "eth0")
    try:
        assert pair.moved(pair.theirs) < SOON
    finally:
        pair.ours.batch("addr add 10.0.0.1/24 dev eth0")
    pair.moved(pair.ours, 15)


def test_another_interface_that_its_addresses_need_is_a_fault(pair) -> None:
    both = f"{VIP}\n10.1.0.100/24 dev eth1"
    pair.play(slow(110, addresses=both), rival=slow(100, addresses=both))
    pair.moved(pair.ours, 15)
    pair.ours.batch("link set eth1 down")
    assert pair.moved(pair.theirs) < SOON
    assert pair.status()["instances"]["VI_1"]["faults"] == ["interface eth1"]
    pair.ours.batch("link set eth1 up")
    pair.moved(pair.ours, 15)


def test_what_a_reload_adds_to_a_master_is_no_fault(pair) -> None:
    pair.play(ROOT + instance(100))
    assert wait(lambda: pair.ours.has(VIP), 15) is not None
    before = pair.status()["instances"]["VI_1"]["counters"]["transitions"]
    more = "no_accept\n track_script {\n good\n }\n track_interface {\n eth1 weight 5\n }"
    added = ROOT + "vrrp_script good {\n script /bin/true\n}\n" + instance(100, more)
    for text in (added, ROOT + instance(100)):
        pair.play(text)
        time.sleep(1)  # the script has run
        assert pair.status()["instances"]["VI_1"]["counters"]["transitions"] == before


def test_an_address_that_the_kernel_refuses_is_said_once(pair) -> None:
    pair.ours.sysctl(**{"net/ipv6/conf/eth1/disable_ipv6": 1})
    try:
        pair.play(slow(110, "virtual_ipaddress_excluded {\n fd00::99/64 dev eth1\n }"))
        assert wait(lambda: pair.ours.has(VIP), 15) is not None
        time.sleep(4)  # it tries again after 0.5, 1, 2 and 4 s
        log_lines = pair.log().splitlines()
        assert len([line for line in log_lines if "the kernel refuses fd00::99" in line]) == 1
        assert not [line for line in log_lines if "setting them again" in line or "addresses are gone" in line]
    finally:
        pair.ours.sysctl(**{"net/ipv6/conf/eth1/disable_ipv6": 0})
    assert wait(lambda: pair.ours.has("fd00::99"), 20) is not None, "it is still asked for"


def test_notify_scripts_that_never_end_are_one_at_a_time_and_end_with_the_agent(pair) -> None:
    folder = pair.folder(pair.ours)
    never = script(folder / "never.sh", f'echo "$$ $3" >> {folder}/never; exec sleep 4321')
    pair.play(ROOT + instance(110, f"notify {never}"))
    assert wait(lambda: pair.ours.has(VIP), 15) is not None
    assert wait(lambda: (folder / "never").exists() and (folder / "never").read_text(), 10) is not None
    pids = [line.split()[0] for line in (folder / "never").read_text().splitlines()]
    assert len([pid for pid in pids if Path(f"/proc/{pid}").exists()]) == 1
    pair.ours.stop(pair.program, signal.SIGTERM, 20)
    pair.program = None
    calls = [line.split() for line in (folder / "never").read_text().splitlines()]
    assert [state for _pid, state in calls] == ["BACKUP", "MASTER", "STOP"]
    assert not [pid for pid, _state in calls if Path(f"/proc/{pid}").exists()]


SCRIPTS = {
    "true": True,
    "/bin/false": False,
    "[[ -f /tmp/x ]]": True,
    "{}/gone": True,
    "{}/modeless": True,
    "{}/bare": True,
    "</etc/passwd": True,
    "</etc/nothing": False,
}
"""Whether an instance that tracks it serves, with enable_script_security and script_user root."""


def test_scripts_that_cannot_be_run_are_left_out_and_others_found(pair) -> None:
    folder = pair.folder(pair.ours)
    script(folder / "modeless", "exit 1").chmod(0o644)
    (folder / "bare").write_text("exit 1\n")
    (folder / "bare").chmod(0o755)
    text = "global_defs {\n enable_script_security\n script_user root\n}\n"
    for number, command in enumerate(SCRIPTS, 1):
        text += f'vrrp_script s{number} {{\n script "{command.format(folder)}"\n interval 1\n}}\n'
        lines = f"track_script {{\n s{number}\n }}"
        text += instance(100, lines, name=f"VI_{number}", vrid=number, addresses=f"10.0.0.10{number}")
    pair.play(text)

    def served() -> list:
        return [pair.ours.has(f"10.0.0.10{number}") for number in range(1, len(SCRIPTS) + 1)]

    assert wait(lambda: served() == list(SCRIPTS.values()), 20) is not None, dict(zip(SCRIPTS, served()))
    pair.play(text.replace("script_user root", ""))  # and there is no user keepalived_script
    assert wait(lambda: all(served()), 20) is not None, "root runs none of them"
    assert wait(lambda: "enable_script_security forbids root" in pair.log(), 10) is not None
