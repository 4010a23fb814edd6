# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scripts that a play brings, and what was at their paths before."""

from __future__ import annotations

import os

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import original_state, scripts, validate

GOOD = b"#!/bin/sh\nexit 0\n"


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.setattr(original_state, "FOLDER", str(tmp_path / "state" / "before"))
    monkeypatch.setattr(scripts, "LIST", str(tmp_path / "state" / "scripts.json"))
    (tmp_path / "etc").mkdir()
    return tmp_path / "etc"


def script(path, data=GOOD, mode="0755"):
    options = {"dest": str(path), "owner": str(os.getuid()), "group": str(os.getgid()), "mode": mode}
    return scripts.Script.of(options, data)


def test_brought_once_and_put_back(folder):
    there = folder / "notify.sh"
    there.write_bytes(b"#!/bin/sh\nold\n")
    there.chmod(0o700)
    wanted = [script(there), script(folder / "own" / "check.sh", mode="0750")]
    assert not any(one.settled for one in wanted)
    scripts.write(wanted)
    assert all(one.settled for one in wanted)
    assert oct(os.stat(folder / "own" / "check.sh").st_mode)[-3:] == "750"
    scripts.write([script(there, b"#!/bin/sh\nnewer\n")])
    scripts.put_back()
    assert there.read_bytes() == b"#!/bin/sh\nold\n"
    assert oct(there.stat().st_mode)[-3:] == "700"
    assert [path.name for path in folder.iterdir()] == ["notify.sh"]
    assert not (folder.parent / "state").exists()
    scripts.put_back()


def test_a_changed_mode_or_content_is_not_settled(folder):
    one = script(folder / "check.sh")
    scripts.write([one])
    (folder / "check.sh").chmod(0o775)
    assert not one.settled
    (folder / "check.sh").chmod(0o755)
    (folder / "check.sh").write_bytes(b"#!/bin/sh\nexit 1\n")
    assert not one.settled


@pytest.mark.parametrize(("words", "error"), [({"owner": "no such user"}, KeyError), ({"mode": "rwx"}, ValueError)])
def test_what_cannot_be(folder, words, error):
    with pytest.raises(error):
        scripts.Script.of({"dest": str(folder / "x"), "owner": "0", "group": "0", "mode": "0755", **words}, GOOD)


def test_the_file_s_own_rules(folder):
    """A script without a #! line is not run; neither is one that others may change, with enable_script_security."""
    text = 'global_defs {\n enable_script_security\n script_user root\n}\nvrrp_script c {\n script "%s"\n}\n'
    good, bad = folder / "good.sh", folder / "bad.sh"
    scripts.write([script(good), script(bad, b"exit 0\n")])
    config = folder / "keepalived.conf"
    config.write_text(text % bad)
    (reason,) = validate.scripts_refused(str(config), [str(good), str(bad)])
    assert str(bad) in reason
    assert validate.scripts_refused(str(config), [str(good)]) == []


def test_only_a_script_that_ran_before_is_missed():
    worked = validate.list_runnable({"good": "/bin/true", "typo": "/bin/true", "never": "/no/such"})
    (reason,) = validate.scripts_lost(
        {"good": "/bin/sh", "typo": "/bin/ture", "never": "/no/such", "new": "/no"}, worked
    )
    assert reason.startswith("vrrp_script typo ran before, but /bin/ture cannot be run")


def test_a_notify_script_with_crlf_is_installed_as_in_earlier_versions(tmp_path):
    script, config = tmp_path / "notify.sh", tmp_path / "keepalived.conf"
    script.write_bytes(b"#!/bin/sh\r\n")
    script.chmod(0o755)
    instance = f"interface lo\nvirtual_router_id 1\nnotify {script}\nvirtual_ipaddress {{\n192.0.2.1\n}}"
    config.write_text(f"global_defs {{\nscript_user root\n}}\nvrrp_instance V {{\n{instance}\n}}\n")
    assert validate.scripts_refused(str(config), [str(script)]) == []
    _errors, warnings = validate.refusals(None, str(config), str(config), config.read_text(), "agent")
    assert "Windows line ends" in "".join(warnings)
