# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serving directors whose description a test changes by variables, and what a client sees meanwhile."""

from __future__ import annotations

import contextlib
import json
import subprocess
import tempfile
from pathlib import Path

from director_plays import ROOT, VIP, Load, Play
from netns import SLOWER, wait

INVENTORY = Path(__file__).parents[1] / "demo" / "variable.yml"
SETTLED = 30  # s
RATE = 50  # requests a second
# Prints a line whenever the host gets or loses an address.
MONITOR = "ip -o monitor address & read -r _end; kill $!"


class Site:
    """variables: those of the last play that succeeded. root: the checkout that is played from."""

    def __init__(self, cluster, inventory=INVENTORY, address=VIP, **variables):
        self.cluster, self.inventory, self.address, self.variables = cluster, inventory, address, variables
        self.directors = [name for name in cluster.hosts if name.startswith("d")]
        self.root = ROOT
        for family in ("ipv4", "ipv6"):
            cluster.run(["sh", "-ec", f"echo 14400000 >/proc/sys/net/{family}/neigh/lan/base_reachable_time_ms"])

    def start(self, name="site", *arguments, **changes):
        variables = {"director_confirm_within": 30 * SLOWER, "ansible_timeout": 60, **self.variables, **changes}
        return Play(self.cluster, name, *arguments, inventory=self.inventory, root=self.root, **variables)

    def change(self, *, oldest_ansible=False, **changes):
        """Play the site with these variables, which must succeed. Returns the output."""
        play = self.start(oldest_ansible=oldest_ansible, **changes)
        assert play.good, play.output + self.journals()
        self.variables.update(changes)
        return play.output

    def journals(self):
        """What the directors have logged last, without the lines of ssh and Ansible."""
        command = "journalctl -n 400 --no-pager | grep -vE 'sshd|sudo|ansible-|[sS]ession' | tail -n 60"
        return "".join(f"\n--- {name}\n{text}" for name, text in zip(self.directors, self.run(command)))

    def run(self, command):
        """The output of a command on each director."""
        return [self.cluster.ssh(name, command, check=False).stdout for name in self.directors]

    def holders(self):
        """The directors that have the virtual address."""
        return [name for name, text in zip(self.directors, self.run("ip -o address")) if f" {self.address}/" in text]

    def read(self, path):
        """The content of a file on each director."""
        return self.run(f"cat {path}")

    def revision(self):
        """The one revision that all directors run, with nothing pending."""
        ids = {text.split()[0] for text in self.read("/var/lib/lvs-cluster/revision")}
        assert len(ids) == 1, ids
        assert not any(self.read("/var/lib/lvs-cluster/unconfirmed/take-back"))
        return ids.pop()

    def prepared(self):
        """The real servers that have the virtual address."""
        return [name for name in ("r1", "r2") if f" {VIP}/" in self.cluster.ssh(name, "ip -o address").stdout]

    def serves(self):
        url = f"http://[{self.address}]/" if ":" in self.address else f"http://{self.address}/"
        return self.cluster.run(["curl", "-gs", "-m", str(SLOWER), url], check=False).returncode == 0

    def wait_for_holder(self, name):
        """Wait until only this director has the address, and a client is served."""
        assert wait(lambda: self.holders() == [name] and self.serves(), SETTLED, 0.5) is not None, self.journals()

    def wait_for_state(self, name, state):
        """Wait until a guard on this director reports the state."""
        command = f"grep -qs '\"{state}\"' /run/lvs-cluster/change.json"
        loop = f"for i in $(seq {1500 * SLOWER}); do {command} && exit; sleep 0.2; done; exit 1"
        self.cluster.ssh(name, loop)

    @contextlib.contextmanager
    def undisturbed(self, *, lost=0, has_election=False):
        """Asserts that at most `lost` requests fail meanwhile, and that only d1 ever has the address.

        has_election: the engine gives the address up, so a backup can have it until it hears d1.
        """
        self.wait_for_holder("d1")
        ssh = ["ssh", "-F", f"{self.cluster.folder}/ssh_config"]
        monitors = [
            subprocess.Popen([*ssh, name, MONITOR], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            for name in self.directors[1:]
        ]
        with tempfile.TemporaryDirectory() as folder:
            load = Load(self.cluster, Path(folder, "load.json"), RATE, self.address)
            try:
                yield
            finally:
                figures, changes = load.stop(), "".join(monitor.communicate("\n")[0] for monitor in monitors)
                print(json.dumps({name: figures[name] for name in ("asked", "failed", "slow", "longest", "pause")}))
        assert figures["asked"] > RATE
        assert sum(figures["failed"].values()) <= lost, f"{figures['failed']}{self.journals()}"
        assert has_election or f" {self.address}/" not in changes, changes + self.journals()
        assert self.holders() == ["d1"]
