# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/clouds.md. The providers' tools are shell functions, and PATH is empty."""

from __future__ import annotations

import re
import subprocess

import pages
import pytest
import yaml

PAGE = pages.read("clouds")
SCRIPT = yaml.safe_load(pages.blocks("clouds#a-floating-ip-on-aws")[0].text)["director_scripts"][0]["content"]
AWS = """
sleep() { echo own >holder; }
aws() {
  [ "$2" = describe-network-interfaces ] || return 0
  read -r holder <holder || return 255
  case $* in *"--network-interface-ids own"*) echo "$holder" ;; *) echo of-another-vpc ;; esac
}
"""
GCLOUD = """
gcloud() {
  case $* in
    *" list "*) read -r holder <holder && echo "$holder" ;;
    *" delete "*) echo delete; read -r holder <holder && [ -n "$holder" ] ;;
    *" create "*) echo create ;;
  esac
}
"""


def run(directory, text, *words):
    command = ["/bin/sh", "-c", text.replace("{{ cloud_id }}", "own"), "sh", *words]
    return subprocess.run(command, cwd=directory, env={"PATH": ""}, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(("holder", "status"), [("own\n", 0), ("None\n", 1), pytest.param("", 2, id="the API fails")])
def test_aws_verifies_only_its_own_interface(tmp_path, holder, status):
    (tmp_path / "holder").write_text(holder)
    assert run(tmp_path, AWS + SCRIPT, "verify").returncode == status


def test_aws_waits_for_the_move(tmp_path):
    (tmp_path / "holder").write_text("None\n")
    assert run(tmp_path, AWS + SCRIPT, "acquire").returncode == 0
    assert run(tmp_path, AWS + SCRIPT, "verify").returncode == 0


@pytest.mark.parametrize(
    ("holder", "changes"),
    [
        ("own\n", []),
        pytest.param("", [], id="the API fails"),
        ("other\n", ["delete", "create"]),
        ("\n", ["delete", "create"]),
    ],
)
def test_gcloud_replaces_only_a_route_that_is_known_to_be_wrong(tmp_path, holder, changes):
    (tmp_path / "holder").write_text(holder)
    assign, show = re.search(r"\| Google Cloud.*", PAGE)[0].split("`")[1::2]
    assert run(tmp_path, f"{GCLOUD}me=own; show() {{ {show}; }}; {assign}").stdout.split() == changes
