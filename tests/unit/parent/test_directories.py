# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Many agents on one host: their directories, and the agent that a command reaches, follow from their identities."""

from __future__ import annotations

import itertools
import json
import os
import shutil
import signal
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.paths import PID_FILE

from lvs_agent.cli import release
from lvs_agent.cli.operate import request_parser
from lvs_agent.control import agents, unix
from lvs_agent.parent import directories_io
from lvs_agent.parent.engines_io import EngineRunningError
from lvs_agent.parent.identity import Identity, name_directories
from lvs_agent.system import surroundings_io
from lvs_agent.system.process_start_io import start_time

HOST, RED, BLUE, NAMELESS = "4026531840", "4026532001", "4026532002", "4026532999"
EARLIER = Path(__file__).parents[2] / "vectors/state/format-1/d2"
PLAIN, A, B = Identity(HOST), Identity(HOST, "", "/a/keepalived.pid"), Identity(HOST, "", "/b/keepalived.pid")


class Machine:
    """A host in a temporary directory. Each of its agents is a process that does nothing but take its directories."""

    def __init__(self, root: Path, monkeypatch) -> None:
        self.run, self.state, self.unit = root / "run", root / "state", root / "lvs-agent.service"
        self.names = {HOST: "", RED: "red", BLUE: "blue", NAMELESS: None}
        self.namespace = HOST
        self.pids: dict[Identity, int] = {}
        monkeypatch.setattr(unix, "PATH", str(self.run / "control.sock"))
        monkeypatch.setattr(directories_io, "AGENT_STATE", str(self.state))
        monkeypatch.setattr(directories_io, "SERVICE_UNIT", str(self.unit))
        monkeypatch.setattr(surroundings_io, "read_namespace", lambda: self.namespace)
        monkeypatch.setattr(surroundings_io, "find_namespace_name", lambda: self.names[self.namespace])
        monkeypatch.setattr(surroundings_io, "list_namespaces", lambda: set(self.names))

    def start(self, identity: Identity, *, is_service: bool = False, then: Identity | None = None) -> list[Path]:
        """Its two directories; none if it is refused. then: its identity after `lvs-agent restart`."""
        reader, writer = os.pipe()
        pid = os.fork()
        if pid == 0:
            try:
                self.namespace = identity.namespace
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
                for each in filter(None, (identity, then)):
                    taken = directories_io.take_directories(each, "/k.conf", is_service=is_service)
                os.write(writer, json.dumps(taken[:2]).encode())
                signal.sigwait([signal.SIGTERM])
                directories_io.leave_run_directory(taken.run)
            except EngineRunningError:
                os.write(writer, b"[]")
            finally:
                os._exit(0)
        os.close(writer)
        paths = [Path(path) for path in json.loads(os.read(reader, 4096))]
        os.close(reader)
        if paths:
            if identity in self.pids:  # the test fails, and must leave no process
                self.stop(identity, signal.SIGKILL)
            self.pids[identity] = pid
        else:
            os.waitpid(pid, 0)
        return paths

    def stop(self, identity: Identity, number: int = signal.SIGTERM) -> None:
        pid = self.pids.pop(identity)
        os.kill(pid, number)
        os.waitpid(pid, 0)

    def reboot(self) -> None:
        for identity in list(self.pids):
            self.stop(identity, signal.SIGKILL)
        shutil.rmtree(self.run, ignore_errors=True)

    def leave_earlier_state(self, last: Identity | None) -> None:
        """The files of an earlier version. last: the agent that has run since the boot."""
        shutil.copytree(EARLIER / "var/lib/lvs-agent", self.state)
        if last is not None:
            shutil.copytree(EARLIER / "run/lvs-agent", self.run)
            (self.run / "lock").write_text("\0".join(last))

    def reach(self, namespace: str, *words: str) -> Path:
        """The run directory in which a command looks for its agent."""
        self.namespace = namespace
        return Path(os.path.realpath(request_parser("status", "").parse_args(words).socket)).parent


@pytest.fixture
def machine(tmp_path_factory, monkeypatch):
    made = Machine(tmp_path_factory.mktemp("m").resolve(), monkeypatch)
    yield made
    made.reboot()


def test_the_order_of_starts_decides_nothing(machine) -> None:
    identities = [PLAIN, A, B, Identity(HOST, "../blue"), Identity(RED), A._replace(namespace=RED), Identity(NAMELESS)]
    forward = {identity: machine.start(identity) for identity in identities}
    machine.reboot()
    assert {identity: machine.start(identity) for identity in reversed(identities)} == forward
    assert forward.pop(PLAIN) == [machine.run, machine.state]
    assert len(set(itertools.chain(*forward.values()))) == 2 * len(forward)
    assert {(run.parent, state.parent) for run, state in forward.values()} == {(machine.run, machine.state / "agents")}


@pytest.mark.parametrize(
    ("first", "second"),
    [(PLAIN, PLAIN), (A, A), (Identity(RED), Identity(RED)), (PLAIN, Identity(HOST, "", PID_FILE))],
)
def test_an_identity_runs_once(machine, first: Identity, second: Identity) -> None:
    directories = machine.start(first)
    assert machine.start(second) == []
    machine.stop(first, signal.SIGKILL)
    assert machine.start(second) == directories


@pytest.mark.parametrize(("name", "pid_file"), [("red", ""), (None, ""), (None, "/a.pid")])
def test_stored_state_outlasts_the_number_of_a_namespace(name: str | None, pid_file: str) -> None:
    before, after = (name_directories(Identity(inode, "", pid_file), name, "/k.conf") for inode in (RED, BLUE))
    assert before.state == after.state


def test_a_long_identity_leaves_room_for_the_socket() -> None:
    names = name_directories(Identity(RED, "ü" * 200), "n" * 200, "/k.conf")
    assert len(os.fsencode(f"/run/lvs-agent/{names.run}/control.sock")) < 108


def test_the_service_is_the_main_agent_whatever_its_options(machine) -> None:
    assert machine.start(A, is_service=True) == [machine.run, machine.state]
    assert machine.start(A) == machine.start(PLAIN) == []


@pytest.mark.parametrize("identity", [A, Identity(HOST, "blue"), Identity(RED)])
def test_the_service_is_refused_while_its_identity_runs_outside_the_unit(machine, identity: Identity) -> None:
    machine.start(identity)
    assert machine.start(identity, is_service=True) == []
    machine.stop(identity, signal.SIGKILL)
    assert machine.start(identity, is_service=True) == [machine.run, machine.state]


def test_release_leaves_the_addresses_of_another_agent_with_that_file(machine, monkeypatch) -> None:
    machine.start(B)
    run = machine.start(A)[0]
    monkeypatch.setattr(release.engines, "refuse_keepalived", lambda _roles: None)
    assert not release._find_reason_to_keep(unix.PATH, "/k.conf"), "neither runs VRRP"
    vrrp = [machine.pids[A], start_time(machine.pids[A]), {}]
    (run / "succession.json").write_text(json.dumps({"children": {"vrrp": vrrp}}))
    assert "nothing is removed" in release._find_reason_to_keep(unix.PATH, "/k.conf")
    assert not release._find_reason_to_keep(unix.PATH, "/other.conf")
    machine.namespace = RED
    assert not release._find_reason_to_keep(unix.PATH, "/k.conf")


def test_a_restart_with_another_identity_finds_its_children(machine) -> None:
    directories = machine.start(A)
    machine.stop(A)
    assert machine.start(A, then=A._replace(instance="new")) == directories


@pytest.mark.parametrize("identity", [PLAIN, A, Identity(HOST, "blue"), Identity(RED)])
@pytest.mark.parametrize("has_rebooted", [False, True])
def test_the_state_of_an_earlier_single_agent_stays(machine, identity: Identity, has_rebooted: bool) -> None:
    machine.leave_earlier_state(None if has_rebooted else identity)
    run, state = machine.start(identity)
    assert state == machine.state
    assert has_rebooted or (run / "succession.json").exists()
    machine.reboot()
    assert machine.start(B)[1] != machine.state
    assert machine.start(identity)[1] == machine.state


@pytest.mark.parametrize("has_rebooted", [False, True])
def test_a_new_agent_does_not_get_the_state_of_the_earlier_service(machine, has_rebooted: bool) -> None:
    machine.leave_earlier_state(None if has_rebooted else PLAIN)
    machine.unit.touch()
    assert not {machine.run, machine.state} & set(machine.start(A))


def test_other_files_in_the_state_directory_are_no_earlier_state(machine) -> None:
    machine.state.mkdir()
    (machine.state / "standby-0a1b2c3d.json").write_text('{"VI_1": 1}')
    assert machine.start(A)[1] != machine.state


def test_an_earlier_second_agent_keeps_its_directory(machine) -> None:
    (machine.run / "keepalived").mkdir(parents=True)
    (machine.run / "keepalived/lock").write_text("\0".join(B))
    assert machine.run / "keepalived" not in machine.start(A)
    assert machine.start(B) == [machine.run / "keepalived"] * 2


def test_a_run_directory_stays_only_while_it_is_of_use(machine) -> None:
    stopped, kept, killed = (machine.start(identity)[0] for identity in (A, B, Identity(RED)))
    (kept / "succession.json").touch()
    machine.stop(Identity(RED), signal.SIGKILL)
    machine.stop(A)
    machine.stop(B)
    assert [path.exists() for path in (stopped, kept, killed)] == [False, True, True]
    del machine.names[RED]
    machine.start(PLAIN)
    assert [path.exists() for path in (kept, killed)] == [True, False]


def test_the_default_socket_leads_to_an_agent_that_runs_alone(machine) -> None:
    first = machine.start(A)[0]
    assert Path(unix.PATH).resolve().parent == first
    second = machine.start(B)[0]
    assert not os.path.lexists(unix.PATH)
    machine.stop(A)
    assert Path(unix.PATH).resolve().parent == second
    machine.start(PLAIN)
    machine.stop(PLAIN)
    assert machine.reach(HOST) == machine.run, "a command for the stopped main agent must not reach another"


def test_the_default_socket_is_found_through_another_mount(machine) -> None:
    name = machine.start(A)[0].name
    elsewhere = machine.run.rename(machine.run.with_name("mounted"))
    assert (elsewhere / "control.sock").resolve().parent == elsewhere / name


def test_a_command_reaches_the_agent_of_its_namespace_or_name(machine, capsys) -> None:
    red = machine.start(Identity(RED, "", "/red.pid"))[0]
    assert machine.reach(HOST) == machine.reach(RED) == red
    assert not machine.reach(BLUE).exists()
    first, second = machine.start(A)[0], machine.start(B._replace(instance="web"))[0]
    assert machine.reach(HOST) == machine.run  # nothing listens there
    assert machine.reach(RED) == machine.reach(HOST, "--agent", "red") == red
    assert machine.reach(HOST, "--agent", A.pid_file) == machine.reach(RED, "--agent", first.name) == first
    assert machine.reach(HOST, "--agent", "web") == second
    for word, reason in (("green", "no running agent matches"), ("/k.conf", "several agents match")):
        with pytest.raises(SystemExit, match="3"):
            machine.reach(HOST, "--agent", word)
        message = capsys.readouterr().err
        assert reason in message
        assert f"--agent {first.name}  (/k.conf, pid file {A.pid_file})" in message


def test_a_starting_agent_claims_only_the_children_that_may_be_its_own(machine) -> None:
    machine.start(PLAIN)
    first = machine.start(A)[0]
    assert agents.guess_own_sockets("/k.conf", A.pid_file) == [str(first / "control.sock")]
    assert agents.guess_own_sockets("/k.conf", B.pid_file) == []
