# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A serving pair of directors whose description a test changes by variables, and what a client sees meanwhile."""

from __future__ import annotations

import contextlib
import json
import subprocess
import tempfile
from pathlib import Path

from director_plays import VIP, Load, Play, masters
from netns import SLOWER, wait

INVENTORY = Path(__file__).parents[1] / "demo" / "variable.yml"
SETTLED = 30  # s
RATE = 50  # requests a second
# Prints a line whenever the host gets or loses an address.
MONITOR = "ip -o monitor address & read -r _end; kill $!"


class Site:
    """variables: those of the last play that succeeded."""

    def __init__(self, cluster, **variables):
        self.cluster, self.variables = cluster, variables
        cluster.run(["sh", "-ec", "echo 14400000 >/proc/sys/net/ipv4/neigh/lan/base_reachable_time_ms"])

    def start(self, name="site", *arguments, **changes):
        variables = {"director_confirm_within": 30 * SLOWER, "ansible_timeout": 60, **self.variables, **changes}
        return Play(self.cluster, name, *arguments, inventory=INVENTORY, **variables)

    def change(self, **changes):
        """Play the site with these variables, which must succeed. Returns the output."""
        play = self.start(**changes)
        assert play.good, play.output + self.journals()
        self.variables.update(changes)
        return play.output

    def journals(self):
        """What the directors have logged last, without the lines of ssh and Ansible."""
        command = "journalctl -n 400 --no-pager | grep -vE 'sshd|ansible-|[sS]ession' | tail -n 60"
        return "".join(f"\n--- {name}\n{self.cluster.ssh(name, command, check=False).stdout}" for name in ("d1", "d2"))

    def read(self, path):
        """The content of a file on both directors."""
        return [self.cluster.ssh(name, f"cat {path}", check=False).stdout for name in ("d1", "d2")]

    def revision(self):
        """The one revision that both directors run, with nothing pending."""
        ids = {text.split()[0] for text in self.read("/var/lib/lvs-cluster/revision")}
        assert len(ids) == 1, ids
        assert self.read("/var/lib/lvs-cluster/unconfirmed/take-back") == ["", ""]
        return ids.pop()

    def prepared(self):
        """The real servers that have the virtual address."""
        return [name for name in ("r1", "r2") if f" {VIP}/" in self.cluster.ssh(name, "ip -o address").stdout]

    def serves(self):
        return self.cluster.run(["curl", "-s", "-m", str(SLOWER), f"http://{VIP}/"], check=False).returncode == 0

    def wait_for_state(self, name, state):
        """Wait until a guard on this director reports the state."""
        command = f"grep -qs '\"{state}\"' /run/lvs-cluster/change.json"
        loop = f"for i in $(seq {1500 * SLOWER}); do {command} && exit; sleep 0.2; done; exit 1"
        self.cluster.ssh(name, loop)

    @contextlib.contextmanager
    def undisturbed(self, *, lost=0):
        """Asserts that at most `lost` requests fail meanwhile, and that the backup never has the address."""
        assert wait(lambda: masters(self.cluster) == ["d1"] and self.serves(), SETTLED, 0.5) is not None
        ssh = ["ssh", "-F", f"{self.cluster.folder}/ssh_config", "d2", MONITOR]
        monitor = subprocess.Popen(ssh, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        with tempfile.TemporaryDirectory() as folder:
            load = Load(self.cluster, Path(folder, "load.json"), RATE)
            try:
                yield
            finally:
                figures, changes = load.stop(), monitor.communicate("\n")[0]
                print(json.dumps({name: figures[name] for name in ("asked", "failed", "slow", "longest", "pause")}))
        assert figures["asked"] > RATE
        assert sum(figures["failed"].values()) <= lost, f"{figures['failed']}{self.journals()}"
        assert f" {VIP}/" not in changes, changes + self.journals()
        assert masters(self.cluster) == ["d1"]
