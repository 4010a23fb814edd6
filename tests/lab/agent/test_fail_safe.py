# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stuck processes, a restart with a changed file, and hosts that lack room, descriptors, pidfds or hashes."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import engine_state
from plain_directors import SERVICE, VIP, Segment, instance

pytestmark = pytest.mark.netns(limit=300)
LINK = "global_defs {\n @lvs_agent peer 10.9.0.2\n @lvs_agent peer_key " + "k" * 40 + "\n}\n"


@pytest.fixture
def segment():
    segment = Segment()
    yield segment
    segment.close()


def service(*checks: str) -> str:
    """A virtual server with a real server for each check."""
    servers = (f"real_server 10.9.0.50 {1000 + n} {{\n {check}\n }}\n" for n, check in enumerate(checks))
    return f"virtual_server {VIP} 80 {{\n delay_loop 1\n lvs_method NAT\n protocol TCP\n {''.join(servers)} }}\n"


def servers(director) -> list[dict]:
    return director.status()["checker"]["services"][0]["servers"]


def test_a_stuck_vrrp_process_is_replaced_and_one_director_has_the_address(segment) -> None:
    master, backup = segment.add(), segment.add()
    backup.launch(instance(100))
    master.up(instance(150))
    master.expect(lambda: backup.is_ready() and segment.holders() == [master])
    os.kill(master.pid("vrrp"), signal.SIGSTOP)
    master.expect(lambda: "vrrp child does not respond (stopped" in master.log(), 3)
    master.expect(lambda: master.is_ready() and segment.holders() == [master])
    assert "process-died" in master.problems()


def test_every_other_stuck_child_is_replaced(segment) -> None:
    director = segment.add()
    director.up(LINK + instance(150) + SERVICE)
    stuck = {name: director.pid(name) for name in ("checker", "peers")}
    for pid in stuck.values():
        os.kill(pid, signal.SIGSTOP)
    director.expect(lambda: not any(os.path.exists(f"/proc/{pid}") for pid in stuck.values()))
    director.expect(director.is_ready)
    assert director.status()["processes"]["vrrp"]["deaths"] == 0


def test_a_stuck_helper_is_replaced_and_loses_no_notification(segment) -> None:
    director = segment.add()
    healthy, notified = director.folder / "healthy", director.folder / "notified"
    healthy.touch()
    script = f'vrrp_script s {{\n script "/usr/bin/test -e {healthy}"\n user root\n}}\n'
    lines = f'track_script {{\n s\n }}\n notify_backup "/usr/bin/touch {notified}" root'
    director.up(script + instance(150, lines))
    director.expect(lambda: director.has(VIP) and notified.exists())
    notified.unlink()
    vrrp = director.pid("vrrp")
    (helper,) = Path(f"/proc/{vrrp}/task/{vrrp}/children").read_text().split()
    other = segment.add()
    other.up(instance(100))
    os.kill(int(helper), signal.SIGSTOP)
    assert director.ask("standby", names=[], seconds=60)["ok"]
    director.expect(notified.exists)
    healthy.unlink()
    director.expect(lambda: "vrrp-fault" in director.problems())


def test_a_restart_with_a_changed_file_moves_nothing(segment) -> None:
    master, backup = segment.add(), segment.add()
    master.up(instance(150, "nopreempt"))
    master.expect(lambda: master.has(VIP))
    backup.up(instance(100, "nopreempt"))
    changes = master.folder / "changes"
    master.start("ip", "monitor", "address", log=str(changes))
    for delay in (6, 7):
        before = master.pid("vrrp")
        master.conf.write_text(instance(150, f"nopreempt\n garp_master_delay {delay}"))
        assert master.run(*master.command("restart")) == "restarting\n"
        assert master.is_ready(), "the command has not waited for the new program"
        assert master.pid("vrrp") != before
    assert master.status()["vrrp"]["instances"]["A"]["state"] == "MASTER"
    assert f"inet {VIP}" not in "".join(line for line in changes.read_text().splitlines() if "Deleted" in line)
    assert "-> MASTER" not in backup.log()


@pytest.mark.parametrize("number", [signal.SIGHUP, signal.SIGUSR1], ids=["reload", "dump"])
def test_signals_during_a_restart_do_not_end_the_agent(segment, number) -> None:
    director = segment.add()
    director.up(instance(150), ("env", f"TMPDIR={director.folder}"))
    director.expect(lambda: director.has(VIP))
    before = director.pid("vrrp")
    assert director.ask("restart")["ok"]

    def has_restarted() -> bool:
        assert director.program.poll() is None
        director.program.send_signal(number)
        return director.is_ready() and director.pid("vrrp") != before

    director.expect(has_restarted)
    assert "MASTER ->" not in director.log()
    assert director.stop(director.program) == 0


def test_two_masters_that_discard_the_adverts_of_each_other_say_so(segment) -> None:
    one, other = segment.add(), segment.add()
    other.launch(instance(100).replace("version 3", "version 2").replace("advert_int 0.3", "advert_int 1"))
    one.up(instance(150))
    one.expect(lambda: other.is_ready() and one.problems() == other.problems() == {"vrrp-adverts-discarded"})
    one.expect(lambda: one.status()["problems"][0]["severity"] == "critical")
    assert "10.9.0.2" in one.status()["problems"][0]["text"]
    other.conf.write_text(instance(100))
    assert other.ask("reload")["ok"]
    one.expect(lambda: not one.problems() and not other.problems(), 15)


def test_an_emptied_file_is_a_problem(segment) -> None:
    director = segment.add()
    director.up(LINK + instance(150))
    peers = director.pid("peers")
    director.conf.write_text("")
    answer = director.ask("reload")
    assert answer["ok"]
    assert "this director serves nothing" in "".join(answer["findings"])
    assert director.problems() == {"nothing-configured"}
    director.expect(lambda: not os.path.exists(f"/proc/{peers}"))
    assert "peer_key" not in director.log()
    findings = json.loads(director.run("sh", "-c", '"$@" || :', "sh", *director.command("doctor", "--json")))
    assert {one["code"] for one in findings} & {"nothing-configured", "no-engine"} == {"nothing-configured"}
    director.conf.write_text(instance(150))
    assert director.ask("reload")["ok"]
    director.expect(lambda: not director.problems())


def test_a_backup_reports_that_the_master_has_other_addresses(segment) -> None:
    master, backup = segment.add(), segment.add()
    master.launch(instance(150, address=f"10.9.0.101/32\n {VIP}"))
    backup.up(instance(100))
    backup.expect(lambda: backup.problems() == {"vrrp-addresses-differ"})
    assert "10.9.0.1 has 10.9.0.101, 10.9.0.100" in backup.status()["problems"][0]["text"]
    backup.conf.write_text(instance(100, address=f"{VIP}/32\n 10.9.0.101"))
    assert backup.ask("reload")["ok"]
    backup.expect(lambda: not backup.problems())


def test_release_lets_the_sync_daemon_of_another_engine_use_multicast(segment) -> None:
    def list_leftovers() -> list[bool]:
        entries, tables = director.run("ip", "neigh", "show", "nud", "permanent"), director.run("nft", "list", "tables")
        return ["224.0.0.81" in entries, "lvs_agent_sync" in tables]

    director, _partner = segment.add(), segment.add()
    settings = LINK.replace("}", " lvs_sync_daemon eth0\n @lvs_agent ipvs_optional\n}")
    director.up(settings + instance(150) + SERVICE)
    director.expect(lambda: list_leftovers() == [True, True])
    pids = [director.program.pid, *(one["pid"] for one in director.status()["processes"].values() if one["pid"])]
    for number in (signal.SIGSTOP, signal.SIGKILL):
        for pid in pids:
            os.kill(pid, number)
    director.expect(lambda: not any(os.path.exists(f"/proc/{pid}/cwd") for pid in pids))
    assert list_leftovers() == [True, True]
    assert "nothing of it is left" in director.run(*director.command("release", str(director.conf)))
    assert list_leftovers() == [False, False]


def test_release_removes_the_rules_of_a_shared_address(segment) -> None:
    director = segment.add()
    director.up(LINK + instance(150, "@lvs_agent active_active"))
    director.expect(lambda: director.run("nft", "list", "tables").count("lvs_agent_share") == 2)
    children = [director.pid(name) for name in ("vrrp", "peers")]
    director.stop(director.program, signal.SIGKILL)
    director.expect(lambda: not any(os.path.exists(f"/proc/{pid}/cwd") for pid in children))
    assert "nothing of it is left" in director.run(*director.command("release", str(director.conf)))
    assert not director.has(VIP)
    assert "lvs_agent_share" not in director.run("nft", "list", "tables")


def test_it_serves_with_a_full_run_and_says_so(segment) -> None:
    director = segment.add()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4k", "full", director.state], check=True)
    (director.state / "filler").write_bytes(bytes(4096))
    director.up(instance(150))
    director.expect(lambda: director.has(VIP))
    assert director.problems() == {"state-not-saved"}
    assert "serves here already" in director.run(*director.command("run", "-nl", "-f", str(director.conf)), check=False)
    refusal = director.run(*director.command("restart"), check=False)
    assert "No space left" in refusal
    assert "the running configuration stays" not in refusal, "the file was reloaded"
    (director.state / "filler").unlink()
    subprocess.run(["mount", "-o", "remount,size=1m", director.state], check=True)
    director.expect(lambda: not director.problems())


def test_it_serves_detached_with_a_read_only_run(segment) -> None:
    director = segment.add()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "ro", "fixed", director.state], check=True)
    director.conf.write_text(instance(150))
    pid_file = director.folder / "pid"
    director.run(*director.command("run", "-f", str(director.conf), "-p", str(pid_file)))
    try:
        director.expect(lambda: director.has(VIP))
    finally:
        if pid_file.exists():
            os.kill(int(pid_file.read_text()), signal.SIGTERM)
    director.expect(lambda: not director.has(VIP) and not pid_file.exists())


def test_checks_wait_for_a_descriptor(segment) -> None:
    director = segment.add()
    director.batch("neighbour add 10.9.0.50 lladdr 02:00:00:00:00:50 dev eth0")  # so that connections time out
    limited = ("prlimit", "--nofile=256:256", "setpriv", "--bounding-set=-sys_resource")
    director.up(service(*["TCP_CHECK {\n connect_timeout 1\n retry 0\n }"] * 700), limited)
    director.expect(lambda: any(not each["alive"] for each in servers(director)))
    assert director.ask("drain", server="10.9.0.50:1000", floor=0)["ok"]
    director.expect(lambda: not any(each["alive"] for each in servers(director)))
    assert director.status()["checker"]["counters"]["not_made"] == {}
    assert "open-files-limit" in director.problems()


RESTRICTED = """
import _blake2, hashlib, hmac, os, runpy, sys
def refuse(*arguments, **options):
    raise ValueError("disabled for FIPS")
vars(os).pop("pidfd_open", None)  # some builds of Python lack it anyway
hashlib.md5 = hashlib.blake2b = _blake2.blake2b = refuse
sys.argv = sys.argv[1:]
runpy.run_module("lvs_agent", run_name="__main__")
"""


def restricted(director, *words: str) -> list[str]:
    """The command on a Python without pidfd_open, MD5 and BLAKE2."""
    command = list(director.command(*words))
    command[3:4] = ["-c", RESTRICTED]
    return command


def test_scripts_run_without_pidfds_and_their_arguments_stay_secret(segment) -> None:
    director = segment.add()
    checks = (f'MISC_CHECK {{\n misc_path "/usr/bin/{name} --password=s3cret"\n }}' for name in ("true", "false"))
    director.conf.write_text(instance(150) + service(*checks))
    command = restricted(director, "run", "-nl", "-f", str(director.conf))
    program = director.start(*command, log=str(director.folder / "log"))
    director.expect(director.is_ready)
    director.expect(lambda: [each["checks"][0].get("ok") for each in servers(director)] == [True, False])
    assert "s3cret" not in json.dumps(director.status())
    assert director.stop(program) == 0
    assert "bug" not in director.log()


@pytest.mark.parametrize(
    ("check", "line"),
    [
        ("HTTP_GET {\n url {\n path /\n digest " + "0" * 32 + "\n }\n }", 9),
        ("@lvs_agent RADIUS_CHECK {\n@lvs_agent secret s\n@lvs_agent login l\n@lvs_agent passwd p\n@lvs_agent }", 6),
    ],
    ids=["digest", "radius"],
)
def test_what_needs_md5_says_so_at_its_line(segment, check, line) -> None:
    director = segment.add()
    director.conf.write_text(service(check))
    output = director.run(*restricted(director, "check", str(director.conf))[:-2], check=False)
    (finding,) = (each for each in output.splitlines() if "needs MD5" in each)
    assert finding.startswith(f"{director.conf}:{line}:")
    assert "bug" not in output


def test_servers_that_stay_in_only_for_their_retries_are_a_problem(segment) -> None:
    director = segment.add()
    healthy = director.folder / "healthy"
    check = 'MISC_CHECK {{\n misc_path "/usr/bin/test -e {}"\n user root\n retry 1000\n delay_before_retry 0.2\n }}'
    healthy.touch()
    director.up(instance(150) + service(check.format(healthy), check.format(healthy)))
    director.expect(lambda: all(server["checks"][0]["has_run"] for server in servers(director)), 30)
    healthy.unlink()
    director.expect(lambda: "checks-failing" in director.problems(), 30)
    assert all(server["alive"] for server in servers(director))
    assert "checks-pending" not in director.problems()
    healthy.touch()
    director.expect(lambda: "checks-failing" not in director.problems(), 30)


def test_the_verdict_learns_of_pending_checks_and_drains(segment) -> None:
    director = segment.add()
    late = "TCP_CHECK {\n warmup 1000000\n }"
    director.up(instance(150) + service(late, late))
    assert "checks-pending" in director.problems()
    assert director.ask("drain", server="10.9.0.50:1000")["ok"]
    assert engine_state.list_overrides(director.status()) == ["the drain of 10.9.0.50:1000"]
    assert [(server["weight"], "drained" in server) for server in servers(director)] == [(0, True), (1, False)]
    assert "server-drained" in director.problems()


def test_a_standby_survives_a_reboot_and_the_last_director_serves(segment) -> None:
    master, backup = segment.add(), segment.add()
    backup.launch(instance(100))
    master.up(instance(150))
    master.expect(lambda: backup.is_ready() and segment.holders() == [master])
    assert master.run(*master.command("standby", "--for", "forever")) == "A BACKUP\n"
    master.stop(master.program)
    for path in master.state.iterdir():
        path.unlink()
    master.up(instance(150))
    master.expect(lambda: master.status()["vrrp"]["instances"]["A"]["counters"].get("advert_received", 0) > 8)
    assert segment.holders() == [backup]
    assert "in-standby" in master.problems()
    assert "without a time limit" in master.run(*master.command("status"), check=False)
    backup.stop(backup.program)
    master.expect(lambda: master.has(VIP))
    assert master.ask("end")["ok"]
    assert "in-standby" not in master.problems()
