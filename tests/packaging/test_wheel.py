# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Python package, built from the checkout and installed without it and without Ansible."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
CONF = """\
vrrp_instance VI_1 {
    interface eth0
    virtual_router_id 51
    use_vmac
    virtual_ipaddress {
        192.0.2.1/24
    }
    virtual_routes {
        198.51.100.0/24 via 192.0.2.254
    }
}
vrrp_instance VI_6 {
    interface eth0
    virtual_router_id 52
    virtual_ipaddress {
        fe80::1/64
        2001:db8::1/64
    }
}
virtual_server 192.0.2.1 80 {
    lvs_sched rr
    lvs_method DR
    protocol TCP
    real_server 192.0.2.11 80 {
        HTTP_GET {
            url {
                path /
            }
        }
    }
    real_server 192.0.2.12 80 {
        PING_CHECK {
        }
    }
}
"""
NOT_LINUX = """\
import ctypes.util, fcntl, os, select, signal, socket, sys, time
sys.platform = "darwin"
for module, prefixes in {
    socket: ("AF_NETLINK", "AF_PACKET", "NETLINK_", "PACKET_", "SO_BINDTO", "SO_MARK", "SO_PEERCRED", "SO_PRIORITY",
             "SO_PASSCRED", "SOCK_CLOEXEC", "SOCK_NONBLOCK", "TCP_QUICKACK", "TCP_USER", "TCP_CORK", "MSG_MORE",
             "MSG_ERRQUEUE", "IP_TRANSPARENT", "IP_FREEBIND"),
    select: ("epoll", "EPOLL"),
    os: ("sched_get", "sched_set", "sched_param", "pidfd_", "timerfd_", "eventfd", "memfd_", "pipe2", "setns", "unshare",
         "CLONE_", "O_PATH", "O_TMPFILE", "setres", "getres"),
    signal: ("SIGRTM", "SIGPWR", "pidfd_", "sigtimedwait", "sigwaitinfo"),
    time: ("CLOCK_BOOTTIME",),
    fcntl: ("F_SETPIPE", "F_GETPIPE"),
}.items():
    for name in [name for name in vars(module) if name.startswith(prefixes)]:
        delattr(module, name)
        if name in getattr(module, "__all__", ()):
            module.__all__.remove(name)
socket.AF_INET6 = 30
for name in ("inet_pton", "inet_ntop"):
    setattr(socket, name, lambda family, address, call=getattr(socket, name): call({2: 2, 30: 10}[family], address))
"""
"""Run at Python's start, this takes away what macOS lacks."""


@pytest.fixture(scope="module")
def environment(tmp_path_factory):
    """A virtual environment with the wheel, built from the source archive, and the libraries that it declares."""
    folder = tmp_path_factory.mktemp("package")

    def run(*words, cwd=folder):
        subprocess.run([sys.executable, "-m", *map(str, words)], cwd=cwd, check=True)

    run("hatchling", "build", "-t", "sdist", "-d", folder, cwd=ROOT)
    run("venv", "--without-pip", "venv")
    (archive,) = folder.glob("lvs_agent-*.tar.gz")
    run("pip", "wheel", "-q", "--no-index", "--no-deps", "--no-build-isolation", "--no-cache-dir", archive)
    (wheel,) = folder.glob("lvs_agent-*.whl")
    run("pip", "--python", "venv", "install", "-q", "--no-compile", "--no-index", "-f", ROOT / "agent", wheel)
    (folder / "keepalived.conf").write_text(CONF)
    (folder / "table").write_text("-A -t 192.0.2.1:80 -s rr\n-a -t 192.0.2.1:80 -r 192.0.2.11:80 -g -w 1\n")
    (folder / "not_linux").mkdir()
    (folder / "not_linux" / "sitecustomize.py").write_text(NOT_LINUX)
    return folder


@pytest.mark.parametrize("path", ["", "not_linux"])
@pytest.mark.parametrize(
    ("command", "output"),
    [
        ("check keepalived.conf", "keepalived.conf: "),
        ("fmt keepalived.conf", "    virtual_router_id 51"),
        ("explain unknown-keyword", "Wrong:"),
        ("dump keepalived.conf", '"virtual_router_id": 51'),
        ("convert table", "real_server 192.0.2.11 80"),
        ("convert --to short keepalived.conf", "type: http"),
        ("simulate keepalived.conf --event fail=192.0.2.11 --clients 100", "192.0.2.12"),
        ("completion bash --words check", "--as-start"),
    ],
)
def test_commands_work_on_a_laptop(environment, command, output, path):
    words = [environment / "venv" / "bin" / "lvs-agent", *command.split()]
    done = subprocess.run(words, cwd=environment, env={"PYTHONPATH": path}, capture_output=True, text=True, check=False)
    assert "Traceback" not in done.stderr
    assert done.returncode in ((0, 1) if command.startswith("convert") else (0,)), done.stderr
    assert output in done.stdout


def test_a_command_that_needs_linux_says_so(environment):
    words = [environment / "venv" / "bin" / "lvs-agent", "run", "--version"]
    done = subprocess.run(
        words, cwd=environment, env={"PYTHONPATH": "not_linux"}, capture_output=True, text=True, check=False
    )
    assert (done.returncode, done.stderr.partition(";")[0]) == (2, "lvs-agent: run needs Linux")


def test_ansible_in_the_same_environment_finds_no_part_of_a_collection(environment):
    (installed,) = environment.glob("venv/lib/*/site-packages")
    packages = {path.name for path in installed.iterdir() if path.suffix != ".dist-info"}
    assert packages == {"lvs_agent", "pyroute2", "jeepney", "voluptuous", "h2", "hpack", "hyperframe", "dns"}


def test_the_unit_runs_this_installation(environment):
    program = environment / "venv" / "bin" / "lvs-agent"
    unit = subprocess.check_output([program, "unit", "my 100%.conf"], cwd=environment, env={}, text=True)
    (start,) = (line for line in unit.splitlines() if line.startswith("ExecStart="))
    assert start.startswith(f"ExecStart={program} run -n ")
    assert start.endswith(f' -f "{environment}/my 100%%.conf"')
