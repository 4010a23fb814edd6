# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole hosts: User Mode Linux guests with systemd and sshd on bridges of one private network namespace.

Nothing is added to this machine's own network: the bridges live in a namespace kept by a sleeping
program, and ssh (Ansible too) enters it through a ProxyCommand. Every host boots a copy-on-write
file over one image (see build-image) that it keeps: `kill` is a power cut, `boot` finds the disk
as the cut left it. Every host is a pid namespace of its own, and all end by themselves after the
cluster's time to live.

A cluster is a folder: cluster.json, ssh_config, the inventories for Ansible, and a folder for each
host with its disk and console.log. With inventory.ini Ansible logs in as ops and uses sudo, with
root.ini as root.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path

from kernels import qemu, user_mode_linux
from program import Program
from topology import DEMO, HostSpec, Topology, network

HERE = Path(__file__).resolve().parent
TTL = 3600  # s, after which a forgotten cluster ends by itself
TEST_TTL = 4 * 3600  # s: enough for the longest file of tests on a busy machine
PATH_LIMIT = 70  # characters of a cluster's folder: a Unix socket's path has 108, ssh adds 17 to a shared connection's
BOOT_LIMIT = 400  # s from power on to sshd's banner
LOGINS = {"inventory.ini": ("ansible_user=ops", "ansible_become=true"), "root.ini": ("ansible_user=root",)}
USERS = ("root", "ops")

AWAIT_BANNER = """
import socket, sys, time
for _attempt in range(20):  # starting this program for each attempt would take the processor from the booting hosts
    try:
        with socket.create_connection((sys.argv[1], 22), 0.2) as sshd:
            sshd.settimeout(20)  # each connection starts a process, and a slow host would never catch up with new ones
            sys.exit(0 if sshd.recv(9).startswith(b'SSH-2.0') else 1)
    except OSError:
        time.sleep(0.1)
sys.exit(1)
"""


class LabError(Exception):
    """The lab could not do what was asked; the text says what and where to look."""


def image(release: str) -> Path:
    """The folder of a release's disk image; built when it is not there."""
    done = subprocess.run([str(HERE / "build-image"), release], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        raise LabError(f"the disk image of {release} could not be built (status {done.returncode})")
    return Path(done.stdout.strip())


def has_image(release: str) -> bool:
    """True if the disk image of a release has been built."""
    folder = subprocess.check_output([str(HERE / "build-image"), "--where", release], text=True).strip()
    return Path(folder, "complete").exists()


class Cluster:
    """A cluster in its folder; made by `Cluster.up`, found again by `Cluster(folder)`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder.resolve()
        try:
            state = json.loads((self.folder / "cluster.json").read_text())
        except FileNotFoundError:
            raise LabError(f"no lab in {self.folder}") from None
        self.keeper = Program(*state["keeper"])
        self._programs: dict[str, Program] = {}
        self.images = {release: Path(path) for release, path in state["images"].items()}
        self.ends: float = state["ends"]
        self.memory: str = state["memory"]
        self.tied: bool = state["tied"]
        self.hosts = {
            host["name"]: HostSpec(**{**host, "nets": tuple(map(tuple, host["nets"]))}) for host in state["hosts"]
        }

    @classmethod
    def up(cls, folder: Path, topology: Topology = DEMO, ttl: int = TEST_TTL, tied: bool = True) -> Cluster:
        """Make a cluster, boot all its hosts at once, wait for their sshd; ends again what it began on failure.

        A tied cluster ends with the calling thread, however that dies; any ends after `ttl` seconds.
        """
        if len(str(folder.resolve())) > PATH_LIMIT:
            raise LabError(f"{folder} is too long a path for ssh's sockets in it, the limit is {PATH_LIMIT}")
        images = {release: str(image(release)) for release in sorted({host.release for host in topology.hosts})}
        shutil.rmtree(folder, ignore_errors=True)
        (folder / ".keeper").mkdir(parents=True)
        command = [*tie(tied), "setsid", "env", "-C", str(folder / ".keeper"), "unshare", "--net", "sleep", str(ttl)]
        with open(folder / "keeper.log", "wb") as log:
            keeper = Program.start(command, log)
        own = os.readlink("/proc/self/ns/net")
        while os.readlink(f"/proc/{keeper.pid}/ns/net") == own:
            time.sleep(0.01)
        state = {
            "keeper": [keeper.pid, keeper.began, keeper.boot],
            "images": images,
            "ends": time.time() + ttl,
            "memory": topology.memory,
            "tied": tied,
            "hosts": [asdict(host) for host in topology.hosts],
        }
        (folder / "cluster.json").write_text(json.dumps(state, indent=1))
        cluster = cls(folder)
        cluster.keeper = keeper
        try:
            cluster.namespace.symlink_to(f"/proc/{keeper.pid}/ns/net")
            cluster.run(["sh", "-ec", "\n".join(network(topology))])
            cluster.write_ssh()
            cluster.boot(*cluster.hosts)
        except BaseException:
            cluster.down()
            raise
        return cluster

    @property
    def namespace(self) -> Path:
        """The network namespace, through a link in the keeper's working directory.

        /proc/PID/ns/net would lead into the network of whichever process gets the id after the cluster has ended.
        """
        return Path(f"/proc/{self.keeper.pid}/cwd/net-{self.keeper.boot}-{self.keeper.began}")

    def write_ssh(self) -> None:
        """ssh_config and inventories. Only this ssh_config knows the names NAME.lab.invalid: a command that
        lacks it fails, rather than sending packets to this machine's default gateway. It knows the addresses too,
        for inventories that have them."""
        lines: list[str] = []
        for name, host in self.hosts.items():
            proxy = f"nsenter --net={self.namespace} socat - TCP:{host.address}:%p"
            lines += [
                f"Host {name} {name}.lab.invalid {host.address}",
                f"  ProxyCommand {proxy}",
                f"  ControlPath {self.folder}/{name}/%r",
                f"  IdentityFile {self.images[host.release]}/id_lab",
            ]
        lines += ["Host *", "  User root", "  ControlMaster auto", "  ControlPersist 60", "  ConnectTimeout 60"]
        lines += [
            "  ServerAliveInterval 100",  # a command on a host that has ended must not wait for ever
            "  IdentitiesOnly yes",
            "  StrictHostKeyChecking no",
            "  UserKnownHostsFile /dev/null",
            "  LogLevel ERROR",
        ]
        (self.folder / "ssh_config").write_text("\n".join(lines) + "\n")
        for file, login in LOGINS.items():
            inventory = [f"{name} ansible_host={name}.lab.invalid" for name in self.hosts]
            inventory += ["[all:vars]", *login, "ansible_python_interpreter=/usr/bin/python3"]
            inventory += [f"ansible_ssh_args=-F {self.folder}/ssh_config"]
            (self.folder / file).write_text("\n".join(inventory) + "\n")

    def inside(self, command: Sequence[str]) -> list[str]:
        """The command line that runs `command` in the cluster's network namespace, as the client."""
        return ["nsenter", f"--net={self.namespace}", *command]

    def run(self, command: Sequence[str], check: bool = True) -> subprocess.CompletedProcess[str]:
        """Run a program as the client, with its output captured."""
        done = subprocess.run(
            self.inside(command), stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        if check and done.returncode:
            raise LabError(f"{' '.join(command)}: status {done.returncode}: {done.stdout}{done.stderr}")
        return done

    def ssh(self, name: str, command: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        """Run a shell command on a host as root, with its output captured; the connection is kept open."""
        done = subprocess.run(
            ["ssh", "-F", f"{self.folder}/ssh_config", name, command],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        if check and done.returncode:
            raise LabError(f"{name}: {command}: status {done.returncode}: {done.stdout}{done.stderr}")
        return done

    def unpack(self, name: str, archive: Path) -> None:
        """Unpack a tar archive of this machine at the root of a host."""
        with archive.open("rb") as file:
            command = ["ssh", "-F", f"{self.folder}/ssh_config", name, "tar x --keep-directory-symlink -C /"]
            subprocess.run(command, stdin=file, check=True)

    def enter(self) -> None:
        """Move the calling thread (and the programs that it starts) into the client's namespace."""
        import ctypes

        fd = os.open(self.namespace, os.O_RDONLY)
        try:
            if ctypes.CDLL(None, use_errno=True).setns(fd, 0x40000000):
                raise OSError(ctypes.get_errno(), "setns")
        finally:
            os.close(fd)

    def boot(self, *names: str) -> dict[str, float]:
        """Power on; returns when every sshd answers: seconds for each."""
        for name in names:
            self._power_on(self.require(name))
        return self._wait(names)

    def _power_on(self, host: HostSpec) -> None:
        folder = self.folder / host.name
        folder.mkdir(exist_ok=True)
        if self._program(host.name).runs():
            raise LabError(f"{host.name} is running already")
        image = self.images[host.release]
        left = str(max(1, int(self.ends - time.time())))
        command = [*tie(self.tied), *self.inside(["setsid", "timeout", "-s", "KILL", left]), *tie(True)]
        command += ["unshare", "--mount", "--pid", "--fork", "--kill-child=KILL", "--propagation", "private"]
        command += qemu(host, folder, image) if host.qemu else user_mode_linux(host, folder, image, self.memory)
        (folder / ".seated").unlink(missing_ok=True)
        with open(folder / "console.log", "ab") as log:
            started = Program.start(command, log)
        # Hosts take their processors in turn (uml-jail), so that those of one group, which work at once, get different ones.
        while not host.qemu and started.runs() and not (folder / ".seated").exists():
            time.sleep(0.01)
        (folder / "program").write_text(json.dumps([started.pid, started.began, started.boot]))
        self._programs[host.name] = started

    def _wait(self, names: Sequence[str]) -> dict[str, float]:
        start, left, took = time.monotonic(), list(names), {}
        while left:
            for name in list(left):
                if not self._program(name).runs():
                    raise LabError(f"{name} did not boot: see {self.folder}/{name}/console.log")
                banner = [sys.executable, "-SE", "-c", AWAIT_BANNER, self.hosts[name].address]
                if self.run(banner, check=False).returncode == 0:
                    took[name] = time.monotonic() - start
                    left.remove(name)
            if time.monotonic() - start > BOOT_LIMIT:
                raise LabError(f"no sshd after {BOOT_LIMIT} s on {' '.join(left)}: see console.log in {self.folder}")
            time.sleep(0.1)
        return took

    def require(self, name: str) -> HostSpec:
        """The host of that name, or an error that says which there are."""
        if name not in self.hosts:
            raise LabError(f"no host {name} here, but {' '.join(self.hosts)}")
        return self.hosts[name]

    def _program(self, name: str) -> Program:
        """The host's `timeout`, below which its kernel runs."""
        self.require(name)
        if name in self._programs:
            return self._programs[name]
        try:
            return Program(*json.loads((self.folder / name / "program").read_text()))
        except FileNotFoundError:
            return Program(0, 0)

    def is_on(self, name: str) -> bool:
        """Whether a host has power. One that reboots itself goes off, and needs `boot`."""
        return self._program(name).runs()

    def kill(self, name: str) -> None:
        """Cut a host's power; returns when it is gone."""
        self._program(name).kill()
        for user in USERS:
            if (self.folder / name / user).exists():
                self._forget(name, user)

    def _forget(self, name: str, user: str) -> None:
        """End a shared ssh connection to a host that is gone: the next boot is asked anew."""
        command = ["ssh", "-F", f"{self.folder}/ssh_config", "-O", "exit", "-l", user, name]
        subprocess.run(command, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)

    def down(self) -> None:
        """Cut every host's power, and forget the namespace; logs and disks stay in the folder."""
        for name in self.hosts:
            self.kill(name)
        self._end_proxies()
        self.keeper.kill()

    def _end_proxies(self) -> None:
        """End the shared ssh connections that have another ControlPath, such as Ansible's default one."""
        if not self.keeper.runs():
            return
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError, IndexError):  # it has ended meanwhile
                is_proxy = (process / "cmdline").read_bytes().startswith(b"socat\0-\0TCP:")
                if is_proxy and self.namespace.samefile(process / "ns" / "net"):
                    Program.of(int(process.name)).kill()


def tie(tied: bool) -> list[str]:
    """The words before a command that is to die with the thread that started it."""
    return ["setpriv", "--pdeathsig", "KILL"] if tied else []
