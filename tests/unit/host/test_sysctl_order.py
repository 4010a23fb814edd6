# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that take a cluster's sysctls away again are named."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import director, linux_io, sysctl_order
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Setting

WANT = {Setting(Kind.SYSCTL, "net.ipv4.ip_forward"): "1", Setting(Kind.SYSCTL, "net.ipv4.conf.all.rp_filter"): "0"}


@pytest.mark.parametrize(
    ("path", "text", "says"),
    [
        (
            "/etc/sysctl.d/60-netipv4_sysctl.conf",
            "net.ipv4.ip_forward = 0\n",
            "sets net.ipv4.ip_forward = 0, and this cluster needs 1",
        ),
        ("/etc/sysctl.conf", "# CIS 3.2.1\n-net/ipv4/ip_forward=0\n", "/etc/sysctl.conf sets net.ipv4.ip_forward = 0"),
        ("/etc/sysctl.d/zzz.conf", "net.ipv4.ip_forward=0", "so does the next boot"),
        ("/etc/sysctl.d/60-a.conf", "net.ipv4.ip_forward = 1\n#net.ipv4.ip_forward = 0\n; x = 1\nnonsense\n", ""),
        ("/usr/lib/sysctl.d/50-default.conf", "net.ipv4.conf.*.rp_filter = 2\n-net.ipv4.conf.all.rp_filter\n", ""),
        ("/etc/sysctl.d/zz-lvs-director.conf", "net.ipv4.ip_forward = 0\n", ""),
        # as Enterprise Linux 8 and Ubuntu 22.04 come
        ("/usr/lib/sysctl.d/50-default.conf", "net.ipv4.conf.all.rp_filter = 1\n", ""),
        ("/etc/sysctl.d/10-network-security.conf", "net.ipv4.conf.all.rp_filter=2\n", ""),
    ],
)
def test_a_file_that_sets_it_otherwise_is_named(path, text, says):
    warnings = sysctl_order.warnings(WANT, {path: text})
    assert len(warnings) == bool(says)
    assert says in "".join(warnings)


def test_ours_is_read_behind_those_of_hardening_guides():
    names = [
        "99-sysctl.conf",
        "60-netipv4_sysctl.conf",
        "99-zz-hardening.conf",
        director.SYSCTL_FILE.rpartition("/")[2],
    ]
    assert max(names) == names[-1]


def test_the_files_of_a_host(tmp_path, monkeypatch):
    first, second = tmp_path / "etc", tmp_path / "usr"
    for folder in (first, second):
        folder.mkdir()
        (folder / "60-a.conf").write_bytes(b"a.b = 1 # \xff\n")
    (second / "70-off.conf").write_text("a.b = 2\n")
    (first / "70-off.conf").symlink_to("/dev/null")
    (first / "README").write_text("a.b = 3\n")
    (first / "99-sysctl.conf").symlink_to("nowhere")
    monkeypatch.setattr(sysctl_order, "FOLDERS", (str(first), str(second), str(tmp_path / "none")))
    monkeypatch.setattr(sysctl_order, "LAST", str(tmp_path / "sysctl.conf"))
    assert [path for path, text in linux_io.sysctl_files().items() if text] == [f"{first}/60-a.conf"]
