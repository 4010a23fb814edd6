# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts that root must not run: who can change a file, and what the preflight and the director's turn say."""

from __future__ import annotations

import os
import struct

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import validate
from ansible_collections.lvs.cluster.plugins.module_utils.health import present_file, scripts_io
from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import preflight

from .clusters import Cluster, router

pytestmark = pytest.mark.needs("root")
SECURE = "global_defs {\n enable_script_security\n script_user root\n}\n"
OTHER = 1234


@pytest.fixture
def script(tmp_path):
    path = tmp_path / "app" / "check"
    path.parent.mkdir()
    path.write_text("#!/bin/sh\n")
    path.chmod(0o755)
    return path


def notifying(command, settings=SECURE):
    return settings + router().replace("{", f"{{\n notify {command}", 1)


def check(text, present=""):
    cluster = Cluster(text)
    findings = scripts_io.check_root_scripts(cluster.expected, present_file.list_words(present))
    cluster.director("d2")["unsafe_scripts"] = [list(finding) for finding in findings]
    return [f"{one.host} {one.level}: {one.cause}" for one in preflight.check_cluster(cluster.survey(), {})]


def test_in_a_sticky_directory_only_what_belongs_to_root_is_safe(script):
    script.parent.chmod(0o1777)
    link = script.with_name("link")
    link.symlink_to(script.name)
    assert (insecure(str(script)), insecure(str(link))) == (None, None)
    os.lchown(link, OTHER, OTHER)
    assert insecure(str(link)) == f"{link} belongs to user {OTHER}"


def test_each_link_of_a_chain_counts(script, tmp_path):
    middle, first = script.with_name("middle"), tmp_path / "first"
    middle.symlink_to("/bin/true")
    first.symlink_to(middle)
    assert insecure(str(first)) is None
    os.chown(script.parent, OTHER, OTHER)
    assert insecure(str(first)) == f"{script.parent} belongs to user {OTHER}"


def test_a_circle_of_links_ends(tmp_path):
    (tmp_path / "link").symlink_to("link")
    assert "too many symbolic links" in insecure(str(tmp_path / "link"))


def test_an_access_control_list_can_let_another_user_write(script):
    script.chmod(0o775)
    assert insecure(str(script)) is None
    entries = ((1, 7, -1), (2, 7, OTHER), (4, 5, -1), (16, 7, -1), (32, 5, -1))  # owner, user, group, mask, others
    os.setxattr(script, "system.posix_acl_access", struct.pack("<I" + "HHi" * 5, 2, *sum(entries, ())))
    assert insecure(str(script)) == f"{script} is writable by its access control list"


@pytest.mark.parametrize("command", ["{}", '"{} x"', '"/bin/sh -e {}"', '"/usr/bin/env python3 {}"', "{} daemon root"])
def test_the_preflight_names_a_script_of_another_user(script, command):
    text = notifying(command.format(script))
    assert check(text) == []
    os.chown(script.parent, OTHER, OTHER)
    cause = f"root would run {script}, but {script.parent} belongs to user {OTHER}"
    assert check(text, present=notifying(script, "")) == [f"d2 error: {cause}"]
    assert check(text, present=text) == [f"d2 warning: {cause}"]


@pytest.mark.parametrize("command", ["{} daemon", '"/bin/cat {}"', "{}.missing"])
def test_what_root_does_not_run_is_no_fault(script, command):
    os.chown(script.parent, OTHER, OTHER)
    assert check(notifying(command.format(script))) == []


def test_a_script_of_the_default_user_does_not_become_root_s_unasked(script, monkeypatch):
    text, present = notifying(script), notifying(script, "")
    assert check(text, present) == []
    monkeypatch.setattr(scripts_io, "DEFAULT_USER", "daemon")
    assert check(text, present) == [f"d2 error: {script} runs as the user daemon now, and would run as root"]
    assert check(text, present=text) == []


def test_a_director_refuses_a_file_that_loses_a_script_unless_it_is_lost_already(script, tmp_path):
    present, staged = tmp_path / "present.conf", tmp_path / "staged.conf"
    (tmp_path / "included.conf").write_text(notifying(script, ""))
    present.write_text(f"include {tmp_path}/included.conf\n")
    staged.write_text(SECURE + present.read_text())

    def list_errors():
        return validate.refusals(None, str(staged), str(present), staged.read_text(), "agent")[0]

    assert list_errors() == []
    script.chmod(0o777)
    (error,) = list_errors()
    assert error.startswith(f"{script} is not run: enable_script_security: {script} is writable by all users\n  help: ")
    present.write_text(staged.read_text())
    assert list_errors() == []
