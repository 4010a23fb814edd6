# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's places on a director."""

from __future__ import annotations

import gzip
import hashlib
import os
import shutil
import subprocess
import sys
import zipfile

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import install_io, layout, unpack_io


@pytest.mark.parametrize(
    ("names", "current", "previous", "gone"),
    [
        (["a", "current"], "a", None, []),
        (["a", "b", "current"], "b", "a", []),
        (["a", "b", "c", "current"], "c", "b", ["a"]),
        ([".new-x", "a", "current"], "a", "a", [".new-x"]),
    ],
)
def test_the_present_version_and_the_one_before_stay(names, current, previous, gone):
    assert layout.list_outdated(names, current, previous) == gone


def test_the_unit_runs_the_file_it_is_given_and_reloads_by_signal():
    lines = layout.unit("/etc/x.conf").splitlines()
    assert "ExecStart=/usr/local/sbin/lvs-agent run -n $DAEMON_ARGS $KEEPALIVED_OPTIONS -f /etc/x.conf" in lines
    assert "EnvironmentFile=-/etc/default/keepalived" in lines
    assert "ExecReload=/bin/kill -HUP $MAINPID" in lines
    assert "Type=notify" in lines
    assert "Conflicts=keepalived.service" in lines


def test_the_launcher_is_the_agent():
    lines = layout.launcher("/usr/bin/python3").splitlines()
    assert lines[0] == "#!/bin/sh"
    assert lines[-1] == 'exec "$python" -ISB -X utf8 /usr/local/lib/lvs-agent/current/start.py "$@"'


@pytest.mark.parametrize(
    ("path", "word"),
    [
        ("/etc/k.conf", "/etc/k.conf"),
        ("/etc/my files/k.conf", '"/etc/my files/k.conf"'),
        ("/etc/100%h.conf", '"/etc/100%%h.conf"'),
        ("/etc/$HOME.conf", '"/etc/$$HOME.conf"'),
        ('/etc/a"b\\c.conf', '"/etc/a\\"b\\\\c.conf"'),
        ("/etc/a;b.conf", '"/etc/a;b.conf"'),
    ],
)
def test_any_path_is_one_word_of_the_unit(path, word):
    lines = layout.unit(path).splitlines()
    assert next(line for line in lines if line.startswith("ExecStart=")).endswith(f" -f {word}")
    assert next(line for line in lines if line.startswith("ExecStopPost=")).endswith(f" release {word}")


@pytest.mark.parametrize(
    ("there", "chosen", "runs"),
    [
        (["python3.9", "python3"], "", "python3.9"),
        (["python3"], "", "python3"),  # an upgrade of the distribution took the other one away
        (["python3.9", "python3", "python3.12"], "python3.12", "python3.12"),
    ],
)
def test_the_launcher_finds_a_python(tmp_path, monkeypatch, there, chosen, runs):
    for name in there:
        (tmp_path / name).write_text(f"#!/bin/sh\necho {name} $1\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setattr(layout, "SYSTEM_PYTHON", str(tmp_path / "python3"))
    (tmp_path / "lvs-agent").write_text(layout.launcher(str(tmp_path / "python3.9")))
    environment = {"LVS_AGENT_PYTHON": str(tmp_path / chosen)} if chosen else {}
    done = subprocess.run(["/bin/sh", str(tmp_path / "lvs-agent")], env=environment, stdout=subprocess.PIPE, check=True)
    assert done.stdout.decode() == f"{runs} -ISB\n"


@pytest.mark.parametrize(
    ("system", "chosen"), [("True cpython-313", "system"), ("False cpython-36", "running"), ("", "running")]
)
def test_the_system_s_python_runs_the_agent_where_it_is_new_enough(tmp_path, monkeypatch, system, chosen):
    (tmp_path / "python3").write_text(f"#!/bin/sh\necho '{system}'\n")
    (tmp_path / "python3").chmod(0o755)
    monkeypatch.setattr(layout, "SYSTEM_PYTHON", str(tmp_path / "python3"))
    mine = install_io.Interpreter(sys.executable, sys.implementation.cache_tag)
    expected = {"system": (str(tmp_path / "python3"), "cpython-313"), "running": mine}[chosen]
    assert install_io.interpreter(sys.executable) == expected


def test_a_version_is_for_everyone_to_read_whatever_the_umask(tmp_path, monkeypatch):
    """Members of the file's socket_group run `lvs-agent status`."""
    top = tmp_path / "lib" / "lvs-agent"
    top.parent.mkdir()
    monkeypatch.setattr(layout, "TOP", str(top))
    monkeypatch.setattr(layout, "CURRENT", f"{top}/current")
    with zipfile.ZipFile(tmp_path / "a.zip", "w") as archive:
        archive.writestr("__main__.py", "print('it runs')\n")
        archive.writestr("lvs_agent/__init__.py", "")
    digest = hashlib.sha256((tmp_path / "a.zip").read_bytes()).hexdigest()[:16]
    (tmp_path / "a.gz").write_bytes(gzip.compress((tmp_path / "a.zip").read_bytes()))
    before = os.umask(0o027)
    try:
        unpack_io.unpack(str(tmp_path / "a.gz"), digest)
        install_io.switch(digest)
    finally:
        os.umask(before)
    assert install_io.read_installed_digest() == digest
    modes = {
        path.relative_to(top).name: path.stat().st_mode & 0o777 for path in (top, *top.rglob("*")) if path.is_dir()
    }
    assert set(modes.values()) == {0o755}, modes
    assert {path.stat().st_mode & 0o777 for path in top.rglob("*.py*") if path.is_file()} == {0o644}
    shutil.rmtree(top / digest / "__pycache__")
    assert install_io.read_installed_digest() is None, "another Python runs it"
