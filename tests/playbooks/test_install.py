# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's command installs the collection for the user also in a checkout, whose ansible.cfg names another folder."""

from __future__ import annotations

import configparser
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pages
import pytest

ROOT = Path(__file__).parents[2]
GALAXY = "namespace: lvs\nname: cluster\nversion: 1.0.0\nreadme: README.md\nauthors: [lvs.cluster authors]\n"
GALAXY += "build_ignore: [.ansible]\n"


@pytest.mark.parametrize("page", ["README#install-run-and-test", pages.INSTALL])
def test_from_a_checkout(tmp_path, page):
    (command,) = re.findall(r"^ansible-galaxy collection install \./ .*", pages.read(page), re.MULTILINE)
    checkout, home = tmp_path / "checkout", tmp_path / "home"
    for folder in (checkout, home):
        folder.mkdir()
    shutil.copy(ROOT / "ansible.cfg", checkout)
    (checkout / "galaxy.yml").write_text(GALAXY)
    (checkout / "README.md").touch()
    link = checkout / ".ansible/collections/ansible_collections/lvs/cluster"  # as after `make demo`
    link.parent.mkdir(parents=True)
    link.symlink_to(checkout)
    environment = {"HOME": str(home), "PATH": f"{Path(sys.executable).parent}:{os.defpath}", "LC_ALL": "C.UTF-8"}
    done = subprocess.run(
        ["sh", "-c", command],
        cwd=checkout, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    installed = [path.relative_to(tmp_path).parent.as_posix() for path in home.rglob("MANIFEST.json")]
    assert (link / "galaxy.yml").exists()
    assert installed == ["home/.ansible/collections/ansible_collections/lvs/cluster"]


@pytest.mark.parametrize("page", ["README#install-run-and-test", pages.INSTALL])
def test_the_page_gives_a_supported_ansible_with_pipelining(page):
    text, settings = pages.read(page), configparser.ConfigParser()
    (oldest,) = re.findall(r'requires_ansible: ">=(\d+\.\d+)', (ROOT / "meta/runtime.yml").read_text())
    assert f"pip install 'ansible-core>={oldest},<2.23' " in text  # hosts may have Python 3.9
    settings.read_string(re.search(r"^# ansible.cfg\n([^`]*)", text, re.MULTILINE)[1])
    assert settings.getboolean("ssh_connection", "pipelining")
    assert not settings.getboolean("defaults", "display_skipped_hosts")
