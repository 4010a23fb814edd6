# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Called `keepalived`, the agent is found, signalled and multiplied as the programs that drive keepalived do it."""

from __future__ import annotations

import ctypes
import json
import os
import select
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import facts_io
from ansible_collections.lvs.cluster.plugins.module_utils.host import other_tools
from keepalived_command import AGENT, install_command, is_gone
from netns import Host, becomes, bridge, plug, wait

from lvs_agent import KEEPALIVED_VERSION

pytestmark = pytest.mark.netns(limit=200)

IN_CLOSE_WRITE = 8
SCRIPT = 'vrrp_script ok {\n script "/bin/true"\n}\n'


def format_router(number: int, more: str = "") -> str:
    return (
        f"vrrp_instance V{number} {{\n interface eth0\n virtual_router_id {number}\n version 3\n advert_int 0.1\n"
        f" virtual_ipaddress {{\n  10.0.0.{number}\n }}\n {more}\n}}\n"
    )


class Router(Host):
    """A namespace with a directory, in which the files have the same names as in every other."""

    def __init__(self, name: str, number: int) -> None:
        super().__init__(name)
        plug(self, "eth0", "lan", f"10.0.0.{number}/24")
        self.directory = Path("/run", name)
        self.directory.mkdir()
        self.conf, self.pid_file, self.log = (self.directory / file for file in ("conf", "keepalived.pid", "log"))
        self.conf.write_text(format_router(100 + number))
        self.words = ("-f", str(self.conf), "-p", str(self.pid_file), f"--log-file={self.log}")

    def read_pid(self) -> int:
        return int(self.pid_file.read_text())

    def end(self) -> None:
        if self.pid_file.exists():
            pid = self.read_pid()
            os.kill(pid, signal.SIGTERM)
            assert wait(lambda: is_gone(pid), 20) is not None


@pytest.fixture(scope="module")
def command() -> str:
    return install_command()


@pytest.fixture(scope="module")
def routers() -> Iterator[list[Router]]:
    bridge("lan")
    made = [Router(name, number) for number, name in enumerate("abc", 1)]
    yield made
    for router in made:
        router.end()
        router.close()


@pytest.fixture(scope="module")
def master(command, routers) -> Router:
    router = routers[0]
    router.conf.write_text(SCRIPT + format_router(101, "track_script {\n ok\n }"))
    router.run("env", f"TMPDIR={router.directory}", command, *router.words)
    assert str(router.read_pid()) in router.run("pidof", "keepalived").split(), "at once after the return"
    assert wait(lambda: router.has("10.0.0.101"), 30) is not None, router.log.read_text()
    return router


def test_a_link_prints_keepalived_as_its_version(command) -> None:
    assert subprocess.run([command, "-v"], capture_output=True, text=True, check=True).stderr.startswith(
        KEEPALIVED_VERSION
    )


def test_it_is_found_by_name(master) -> None:
    pid = master.read_pid()
    assert int(master.run("pgrep", "-o", "-x", "keepalived")) == pid
    assert len(master.run("pgrep", "-x", "-P", str(pid), "keepalived").split()) >= 1
    assert Path(f"/proc/{pid}/cmdline").read_text().rstrip("\0").split("\0") == ["keepalived", *master.words]


def test_the_collection_does_not_take_it_for_keepalived(master) -> None:
    assert other_tools.running() == ["lvs-agent"]
    with master:  # /proc/self is the main thread, which this is
        assert facts_io.list_engines() == ["lvs-agent"]


def test_the_log_has_keepalived_lines(master) -> None:
    for line in ("VRRP_Script(ok) succeeded", "(V101) Entering BACKUP STATE", "(V101) Entering MASTER STATE"):
        assert wait(lambda line=line: line in master.log.read_text(), 10) is not None, master.log.read_text()


def test_a_refused_start_fails_and_leaves_the_pid_file(command, master) -> None:
    pid = master.read_pid()
    with pytest.raises(RuntimeError, match=rf"-> 2: .*serves here already \(process {pid}"):
        master.run(command, "-l", *master.words)
    assert master.read_pid() == pid


@pytest.mark.parametrize(("name", "number"), [("data", signal.SIGUSR1), ("json", signal.SIGRTMIN + 2)])
def test_a_dump_is_closed_under_its_name(master, name: str, number: int) -> None:
    libc = ctypes.CDLL(None)
    events = libc.inotify_init()
    libc.inotify_add_watch(events, bytes(master.directory), IN_CLOSE_WRITE)
    os.kill(master.read_pid(), number)
    seen = b""
    while f"\0keepalived.{name}\0".encode() not in seen:
        assert select.select([events], [], [], 20)[0], seen
        seen += os.read(events, 65536)
    os.close(events)
    assert "V101" in (master.directory / f"keepalived.{name}").read_text()


def test_a_signal_tolerates_what_a_start_does_and_the_command_does_not(master) -> None:
    master.conf.write_text(master.conf.read_text() + format_router(111, "garp_interval 0.1"))
    with pytest.raises(RuntimeError, match=r"(?s)-> 2: .*garp_interval"):
        master.run(*AGENT, "reload")
    os.kill(master.read_pid(), signal.SIGHUP)
    assert wait(lambda: master.has("10.0.0.111"), 20) is not None, master.log.read_text()


def test_a_restart_keeps_name_and_addresses(master) -> None:
    master.run(*AGENT, "restart")
    assert int(master.run("pgrep", "-o", "-x", "keepalived")) == master.read_pid()
    assert "MASTER: resumed" in master.log.read_text()


def test_a_start_waits_for_the_one_whose_pid_file_was_removed(command, master) -> None:
    pid = master.read_pid()
    master.pid_file.unlink()
    starting = master.start(command, "-l", *master.words, log=f"{master.log}.2")
    forks = ("pgrep", "--count", "--full", "--", f"/keepalived -l -f {master.conf}")
    assert wait(lambda: int(master.run(*forks, check=False)) > 1, 30) is not None
    os.kill(pid, signal.SIGTERM)
    assert starting.wait(60) == 0
    assert master.read_pid() != pid


def test_many_with_one_file_name_serve_and_leave_no_directory(command, master, routers) -> None:
    for router in routers[1:]:
        router.run(command, *router.words)
    for number, router in enumerate(routers, 101):
        becomes(lambda router=router, number=number: router.has(f"10.0.0.{number}"), True, 30)
        assert json.loads(router.run(*AGENT, "status", "--json"))["pid"] == router.read_pid()
    outside = subprocess.run([*AGENT, "status"], capture_output=True, text=True, check=False)
    assert (outside.returncode, outside.stderr.count("--agent ")) == (3, 3)
    for router in routers:
        router.end()
    assert os.listdir("/run/lvs-agent") == ["directories.lock"]


def test_the_page_outlasts_the_library_of_its_python(routers) -> None:
    """The agent's Python has a library of links, which is then removed as by an upgrade of the distribution."""
    router, library = routers[1], Path(os.__file__).parent
    home = router.directory / "python"
    links = home / library.relative_to(sys.base_prefix)
    links.parent.mkdir(parents=True)
    links.symlink_to(library)
    router.conf.write_text("global_defs {\n @lvs_agent metrics 127.0.0.1 9650\n}\n" + format_router(102))
    router.start("env", f"PYTHONHOME={home}", *AGENT, "run", "-n", *router.words, log=str(router.log))
    assert wait(lambda: router.has("10.0.0.102"), 30) is not None, router.log.read_text()
    links.unlink()
    for path in ("/", "/status.json", "/metrics"):
        router.run("curl", "--fail", "--silent", "--show-error", f"http://127.0.0.1:9650{path}")
    assert "python-replaced" in router.run(*AGENT, "doctor", "--json", check=False)


def test_a_reload_starts_the_helper_for_the_first_script(command, routers) -> None:
    router = routers[2]
    router.run(command, *router.words)
    assert wait(lambda: router.has("10.0.0.103"), 30) is not None, router.log.read_text()
    vrrp = json.loads(router.run(*AGENT, "status", "--json"))["processes"]["vrrp"]["pid"]
    helpers = Path(f"/proc/{vrrp}/task/{vrrp}/children")
    assert helpers.read_text() == ""
    router.conf.write_text(format_router(103, f'notify_stop "/usr/bin/touch {router.directory}/stopped" root'))
    os.kill(router.read_pid(), signal.SIGHUP)
    assert wait(helpers.read_text, 20) is not None
    router.end()
    assert (router.directory / "stopped").exists()
