# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Molecule scenario of docs/testing.md as pasted, in this checkout: `make plays`."""

from __future__ import annotations

import os
import subprocess

import pytest
import yaml
from cluster import Cluster
from pages import ROOT, shown

pytestmark = pytest.mark.hosts


def molecule(namespace, text, folder):
    """Run lines of the page, behind a command that enters a network namespace."""
    environment = {
        **os.environ,
        "PATH": f"{ROOT}/.venv/bin:{os.environ['PATH']}",
        "LVS_LAB": str(folder / "lab"),
        "MOLECULE_EPHEMERAL_DIRECTORY": str(folder / "molecule"),
        "ANSIBLE_TIMEOUT": "60",
        "NO_COLOR": "1",
    }
    done = subprocess.run(
        [*namespace, "sh", "-ec", text], cwd=ROOT, env=environment,
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout
    return done.stdout


@pytest.mark.parametrize(
    ("line", "last"),
    [("molecule test", "Check that the virtual address is gone"), ("molecule test -s full", "Ask for the page")],
    ids=["default", "full"],
)
def test_a_scenario_passes(line, last, tmp_path_factory):
    assert last in molecule(["unshare", "--net"], line, tmp_path_factory.mktemp("m"))


def test_your_own_hosts_are_tested_and_left_without_a_cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("own")
    inventory = yaml.safe_load((ROOT / "extensions/molecule/full/inventory/hosts.yml").read_text())
    variables = inventory["all"]["vars"]
    del variables["full_web_unit"], variables["full_client"]  # the page does not ask for them
    (folder / "inventory.yml").write_text(yaml.safe_dump(inventory))
    cluster = Cluster.up(folder / "lab")
    try:
        for name in ("r1", "r2"):
            cluster.ssh(name, "systemctl start web")
        text = shown("testing#in-containers-or-on-spare-hosts", "export").replace("/path/to", str(folder))
        assert "Ask for the page" in molecule(cluster.inside([]), text, folder)
        for name in cluster.hosts:
            assert cluster.ssh(name, f"ip address show to {variables['vip']}").stdout == ""
    finally:
        cluster.down()
