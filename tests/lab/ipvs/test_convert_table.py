# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A table that the kernel has, saved and converted, makes the same table: `lvs-agent convert --prove` in a guest."""

from __future__ import annotations

import os
import subprocess
import sys
import time

import pytest
from netns import Host
from speaker import ENVIRONMENT
from test_ipvs_kernel import ADDRESSES, EVERY_KIND

pytestmark = pytest.mark.uml(limit=200)

SERVICES, SERVERS = 100, 100
SAME = "the kernel's table already matches the converted configuration\n"


def agent(host, *words):
    """(status, what it printed, processor seconds, seconds) of `lvs-agent WORDS` in a host."""
    began, before = time.monotonic(), os.times()
    with host:
        done = subprocess.run(
            ["env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words], capture_output=True, text=True, check=False
        )
    after = os.times()
    used = after.children_user + after.children_system - before.children_user - before.children_system
    return done.returncode, done.stdout, used, time.monotonic() - began


@pytest.fixture
def host():
    subprocess.run(["modprobe", "-a", "ip_vs", "ipip"], check=True)
    host = Host("director")
    host.batch(*ADDRESSES)
    yield host
    host.close()


def saved_and_proven(host, table, folder):
    """The processor seconds and seconds of a proof that finds no difference but services without servers."""
    with host:
        subprocess.run(["ipvsadm", "-R"], input=table, text=True, check=True)
    status, text, *saving = agent(host, "ipvs", "save")
    assert status == 0
    file = folder / "saved"
    file.write_text(text)
    status, output, *took = agent(host, "convert", "--prove", str(file))
    services = [line[2:].partition(" -s ")[0] for line in table.splitlines() if line.startswith("-A")]
    empty = [service for service in services if f"-a{service} -r " not in table]
    assert status == bool(empty)
    stays = [line.partition(":")[0] for line in output.splitlines()]
    assert stays == ["stays, without servers"] * len(empty) or (output == SAME and not empty)
    host.run("ipvsadm", "-C")
    status, output, *_ = agent(host, "convert", "--prove", str(file))
    assert status == 1
    assert output != SAME
    return [one + other for one, other in zip(saving, took)]


def test_every_kind_of_entry(host, tmp_path):
    saved_and_proven(host, EVERY_KIND, tmp_path)


def test_ten_thousand_servers(host, tmp_path):
    lines = []
    for service in range(SERVICES):
        lines.append(f"-A -t 10.1.{service}.1:80 -s wlc -p 3600")
        lines += [f"-a -t 10.1.{service}.1:80 -r 10.2.{service}.{n + 1}:80 -g -w {n % 3 + 1}" for n in range(SERVERS)]
    used, took = saved_and_proven(host, "\n".join(lines) + "\n", tmp_path)
    print(f"{SERVICES * SERVERS} servers saved, converted and compared: {used:.1f} s of processor, {took:.1f} s")
