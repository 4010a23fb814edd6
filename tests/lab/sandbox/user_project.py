# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's repository, pasted from the manual. As a program: user_project.py DIRECTORY EXAMPLE."""

from __future__ import annotations

import functools
import os
import subprocess
import sys
from pathlib import Path

import pages
import yaml
from long_form import write_out

ROOT = Path(__file__).parents[3]
MOLECULE = ("molecule", "test")
PLAYBOOK = ("ansible-playbook", "molecule/default/converge.yml")
"""The same without Molecule, which the tests' environment may lack."""


def read_blocks(place):
    return [yaml.safe_load(block.text) for block in pages.blocks(place) if block.language == "yaml"]


def make_group(**addresses):
    return {"hosts": {host: {"ansible_host": address} for host, address in addresses.items()}}


class Project:
    """example: readme, nat or haproxy. A test changes the attributes before it calls `run`."""

    def __init__(self, folder, example):
        self.folder = folder
        if example == "nat":
            self.inventory = {
                "directors": make_group(d1="192.0.2.1", d2="192.0.2.2"),
                "real_servers": make_group(r1="10.0.0.11", r2="10.0.0.12"),
            }
            self.variables = read_blocks("forwarding#nat")[0]
        else:
            page = {"readme": pages.README_CLUSTER, "haproxy": "floating-ip#set-it-up"}[example]
            self.inventory, self.variables = read_blocks(page)[:2]
        scenario, converge = read_blocks("testing#a-copy-of-the-cluster-with-molecule")[:2]
        self.settings = converge[0]["vars"]
        self.files = {
            "inventory.yml": self.inventory,
            "group_vars/all.yml": self.variables,
            "molecule/default/molecule.yml": scenario,
            "molecule/default/converge.yml": converge,
        }
        self.output = ""

    @functools.cached_property
    def cluster(self):
        """The configuration, which is in the long form from here on."""
        self.variables["lvs_cluster"] = write_out(self.variables["lvs_cluster"])
        return self.variables["lvs_cluster"]

    def write(self):
        for name, content in self.files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(yaml.safe_dump(content, sort_keys=False))

    def start(self, command=PLAYBOOK):
        self.write()
        environment = {
            **os.environ,
            "ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections",
            "ANSIBLE_HOME": str(self.folder / ".ansible"),
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "PYTHONPATH": "",
            "NO_COLOR": "1",
            "PYTHONUNBUFFERED": "1",
        }
        return subprocess.Popen(
            command,
            cwd=self.folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run(self, command=PLAYBOOK):
        """Return the exit status."""
        with self.start(command) as process:
            self.output = process.communicate()[0]
        print(self.output)
        return process.returncode


if __name__ == "__main__":
    Project(Path(sys.argv[1]), sys.argv[2]).write()
