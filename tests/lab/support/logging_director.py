# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director in namespaces with a journal, a boot and a clock of its own: its power can be cut, and it starts again."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import uuid
from collections.abc import Sequence
from pathlib import Path

from netns import Host, plug, wait
from speaker import ENVIRONMENT, ROOT

UP = 600
"""How long a host has been up when it is started, in seconds; its journal tells the time since then."""
# journald takes the machine's id, the boot's id and the time since the boot from these places.
BOOT = """
mount -t proc proc /proc; mount -t cgroup2 cgroup /sys/fs/cgroup
mount -t tmpfs tmpfs /run; mkdir -p /run/systemd/journal /run/dev; touch /run/systemd/journal/flushed
mount -t tmpfs tmpfs /run/dev; mkdir /run/dev/shm
for node in null zero urandom random full tty; do cp -a /dev/$node /run/dev/; done
ln -s /run/systemd/journal/dev-log /run/dev/log; mount --bind /run/dev /dev
mkdir -p {folder}/log/journal; mount --bind {folder}/log /var/log; mount --bind {folder}/etc /etc/keepalived
mount --bind {folder}/machine-id /etc/machine-id; mount --bind {folder}/boot-id /proc/sys/kernel/random/boot_id
export LD_PRELOAD={folder}/ahead.so
/lib/systemd/systemd-journald &
until [ -S /run/systemd/journal/dev-log ]; do sleep 0.1; done
{engine} &
echo $! >/run/engine.pid
wait
"""
# What systemd does for a service: its errors go to the journal, and it is told so.
SERVICE = """import os, sys
place = os.fstat(2)
os.environ["JOURNAL_STREAM"] = f"{place.st_dev}:{place.st_ino}"
os.execvp(sys.argv[1], sys.argv[1:])
"""


# Ansible's words for ssh end with the host and the command.
SSH = """#!/bin/sh
for word; do host=$command; command=$word; done
export LD_PRELOAD={folder}/$host/ahead.so
[ -d /proc/$(cat {folder}/$host/first) ] || exit 255  # as ssh does without a host
exec nsenter -t $(cat {folder}/$host/first) --mount --pid --time --net sh -c "$command"
"""


def playing(folder: Path, playbook: str, directors: Sequence[Director], **variables: object) -> subprocess.Popen[str]:
    """Start one of our playbooks on directors that were running at the last play."""
    ssh = folder / "ssh"
    ssh.write_text(SSH.format(folder=folder))
    ssh.chmod(0o755)
    for director in directors:
        if director.program.poll() is None:
            (director.folder / "first").write_text(director.first())
    hosts = {director.name: {"ansible_ssh_executable": str(ssh)} for director in directors}
    inventory = {"all": {"vars": {"ansible_python_interpreter": "/usr/bin/python3"}}, "directors": {"hosts": hosts}}
    (folder / "inventory.json").write_text(json.dumps(inventory))
    words = [sys.executable, "-m", "ansible", "playbook", str(ROOT / "playbooks" / playbook)]
    words += ["-i", str(folder / "inventory.json"), "-e", json.dumps(variables)]
    environment = {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_PIPELINING": "1", "ANSIBLE_HOME": str(folder)}
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.Popen(words, cwd=ROOT, env=environment, text=True, **pipes)


def play(folder: Path, playbook: str, directors: Sequence[Director], **variables: object) -> str:
    """Run a playbook to its end; return Ansible's output."""
    program = playing(folder, playbook, directors, **variables)
    output = program.communicate()[0]
    assert program.returncode == 0, output
    return output


class Director(Host):
    """`engine` is "agent" or "keepalived"; `conf` is its file."""

    def __init__(self, name: str, engine: str, folder: Path, address: str) -> None:
        super().__init__(name)
        self.folder, self.address = folder / name, address
        (self.folder / "etc").mkdir(parents=True)
        self.conf = self.folder / "etc" / "keepalived.conf"
        (self.folder / "machine-id").write_text(f"{uuid.uuid4().hex}\n")
        (self.folder / "service.py").write_text(SERVICE)
        for source, library in (("lab/support/clock_ahead.c", "ahead.so"), ("bench/no_ipvs.c", "no_ipvs.so")):
            words = ["cc", "-shared", "-fPIC", "-o", str(self.folder / library), str(ROOT / "tests" / source), "-ldl"]
            subprocess.run(words, check=True)
        python = f"env {ENVIRONMENT} {sys.executable}"
        self.engine = {
            "agent": f"systemd-cat -t lvs-agent python3 {self.folder}/service.py {python} -m lvs_agent run -n",
            "keepalived": f"env LD_PRELOAD='{self.folder}/no_ipvs.so {self.folder}/ahead.so' keepalived -n",
        }[engine]
        plug(self, "eth0", "br0", f"{address}/24")

    def boot(self, up: float = UP) -> None:
        """Start the host and its engine."""
        (self.folder / "boot-id").write_text(f"{uuid.uuid4()}\n")
        offset = int(float(Path("/proc/uptime").read_text().split()[0]) - up)
        words = ["unshare", "--time", f"--monotonic={-offset}", f"--boottime={-offset}", "--mount", "--pid", "--fork"]
        script = BOOT.format(folder=self.folder, engine=self.engine)
        words += ["--kill-child", "--propagation", "private", "sh", "-c", script]
        self.program = self.start(*words, log=f"{self.folder}/console")

    def inside(self, command: str) -> str:
        """Run a command on the host, by its clock."""
        words = ["nsenter", "-t", self.first(), "--mount", "--pid", "--time", "--net", "sh", "-c", command]
        environment = {**os.environ, "LD_PRELOAD": f"{self.folder}/ahead.so"}
        return subprocess.run(words, env=environment, capture_output=True, text=True, check=True).stdout

    def first(self) -> str:
        """The first process of the host, with which all others end."""
        (pid,) = Path(f"/proc/{self.program.pid}/task/{self.program.pid}/children").read_text().split()
        return pid

    def cut(self) -> None:
        """Cut the power: all programs and the addresses are gone at once."""
        first = self.first()
        self.program.kill()
        self.program.wait()
        assert wait(lambda: not Path(f"/proc/{first}").exists(), 20) is not None
        self.batch("addr flush dev eth0", f"addr add {self.address}/24 dev eth0")

    def until(self, text: str) -> None:
        """Wait until the host's journal has this text."""
        has_text = lambda: text in self.inside("journalctl -b -o cat")  # noqa: E731
        assert wait(has_text, 60, 0.5) is not None, self.inside("journalctl -b")
