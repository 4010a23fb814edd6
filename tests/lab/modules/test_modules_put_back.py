# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kernel module that was there before us is there after us, also when one of ours had needed it."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import connection_table, connection_table_io, linux_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.director import kernel
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import (
    Record,
    list_needed_settings,
    plan,
    with_owner,
)

pytestmark = pytest.mark.uml(limit=60)


def run(words, text):
    if shutil.which(words[0]) is None:  # udevadm, in a guest
        return 127, "", "not found"
    done = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout, done.stderr


def loaded():
    names = [line.split()[0] for line in Path("/proc/modules").read_text().splitlines()]
    return sorted(name for name in names if name.startswith("ip_vs"))


@pytest.mark.parametrize("before", [["ip_vs"], []])
def test_ip_vs_stays_where_it_was_loaded_by_hand(tmp_path, before):
    subprocess.run(["modprobe", "-a", *before, "dummy"], check=True)
    record = Record()
    for want, there in ((kernel(["ip_vs", "ip_vs_rr"], {}), ["ip_vs", "ip_vs_rr"]), (None, before)):
        changed = with_owner(record, "director", want)
        planned = plan(record, changed, linux_io.read_facts(run, list_needed_settings(record, changed)))
        linux_io.carry_out(run, planned, str(tmp_path / "record"))
        record = planned.after
        assert loaded() == there
    subprocess.run(["modprobe", "-r", *before, "dummy"], check=True)


@pytest.mark.parametrize(
    ("own_option", "is_loaded", "buckets", "next_buckets"),
    [("", False, 65536, 65536), ("", True, 4096, 65536), ("options ip_vs conn_tab_bits=14\n", False, 16384, 16384)],
)
def test_the_table_is_sized_when_the_module_is_loaded(tmp_path, own_option, is_loaded, buckets, next_buckets):
    def apply(record, want):
        changed = with_owner(record, "director", want)
        planned = plan(record, changed, linux_io.read_facts(run, list_needed_settings(record, changed)))
        linux_io.carry_out(run, planned, str(tmp_path / "record"))
        return planned.after

    own_file = Path("/etc/modprobe.d/ipvs.conf")
    own_file.parent.mkdir(exist_ok=True)
    own_file.write_text(own_option)
    if is_loaded:
        subprocess.run(["modprobe", "ip_vs"], check=True)
    choice = connection_table.choose(None, ["ip_vs"], connection_table_io.read_facts())  # the guest has 512 MB
    record = apply(Record(), kernel(["ip_vs"], {}, choice.bits))
    assert f"size={buckets})" in Path("/proc/net/ip_vs").read_text()
    assert bool(choice.warnings) is bool(connection_table.find_pending(connection_table_io.read_facts())) is is_loaded
    subprocess.run("rmmod ip_vs && modprobe ip_vs", shell=True, check=True)  # as a boot does
    assert f"size={next_buckets})" in Path("/proc/net/ip_vs").read_text()
    assert connection_table.find_pending(connection_table_io.read_facts()) is None
    apply(record, None)
    assert not Path(connection_table.FILE).exists()
    assert own_file.read_text() == own_option
    own_file.unlink()
    subprocess.run(["modprobe", "-r", "ip_vs"], check=True)
