# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/howto/floating-address.md on whole hosts, with this machine's programs as their services."""

from __future__ import annotations

import json
import re
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from cluster import Cluster
from existing_pair import PAIR, holders, write
from netns import wait
from pages import blocks, installed
from recipe_clients import time_failover
from recipes import PAGE, description, render_file


@contextmanager
def paste_recipe(check):
    """A user of two new hosts, with the page's inventory and the description that has this check."""
    with tempfile.TemporaryDirectory(prefix="page") as name:
        cluster = Cluster.up(Path(name, "lab"), PAIR, ttl=3600)
        try:
            user = installed(cluster, Path(name, "home"), blocks(PAGE)[0].text)
            recipe = next(block for block in blocks(PAGE) if f"- name: {check}\n" in block.text)
            (user.folder / recipe.caption).write_text(recipe.text)
            yield user
        finally:
            cluster.down()


def copy_programs(cluster, programs, *paths):
    """Copy programs and other paths of this machine to all hosts, with the libraries that those lack."""
    linked = subprocess.run(["ldd", *programs], check=True, capture_output=True, text=True).stdout
    libraries = " ".join(set(re.findall(r"=> (/[^ ]+)", linked)))
    missing = cluster.ssh("d1", f"for f in {libraries}; do [ -e $f ] || echo $f; done").stdout.split()
    archive = cluster.folder.parent / "programs.tar"
    subprocess.run(["tar", "chPf", archive, *programs, *paths, *missing], check=True)
    for name in cluster.hosts:
        cluster.unpack(name, archive)


@contextmanager
def run_keepalived(cluster, check, command):
    """Run the recipe with keepalived and this shell command as its script; d1 has the address."""
    for name in cluster.hosts:
        text = render_file(description(check, "/root/check"), name)
        write(cluster, name, {"/etc/keepalived/keepalived.conf": text, "/root/check": f"#!/bin/sh\n{command}\n"})
        cluster.ssh(name, "systemctl start keepalived")
        assert wait(lambda: holders(cluster) == ["d1"], 30, 0.5) is not None
    log = "journalctl -u keepalived -o cat"
    assert wait(lambda: "VRRP_Script" in cluster.ssh("d2", log).stdout, 30, 0.5) is not None
    try:
        yield
    finally:
        for name in cluster.hosts:
            cluster.ssh(name, "systemctl stop keepalived; rm /etc/keepalived/keepalived.conf /root/check")


def time_on_hosts(cluster, ask, command, standby=None):
    """`time_failover` from the client's namespace, for this shell command on d1."""
    with ThreadPoolExecutor(1, initializer=cluster.enter) as client:
        return client.submit(time_failover, ask, lambda: cluster.ssh("d1", command), standby).result()


def read_status(cluster, name):
    return json.loads(cluster.ssh(name, "lvs-agent status --json").stdout)
