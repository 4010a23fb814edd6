# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's archive: what is in it, and that nothing but the sources decides its bytes."""

from __future__ import annotations

import hashlib
import importlib.metadata
import io
import os
import shutil
import subprocess
import sys
import zipfile

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive as agent_archive


@pytest.fixture(scope="module")
def archive():
    return agent_archive.build()


@pytest.fixture
def copy(tmp_path):
    """The parts of the collection that the archive is made of, to be changed."""
    for folder in ("agent/lvs_agent", "plugins/module_utils", "plugins/plugin_utils/cluster"):
        shutil.copytree(agent_archive.ROOT / folder, tmp_path / folder, ignore=shutil.ignore_patterns("__pycache__"))
    for wheel in agent_archive.WHEELS:
        shutil.copy(agent_archive.ROOT / "agent" / wheel, tmp_path / "agent")
    return tmp_path


def test_equal_sources_give_equal_bytes_whatever_their_dates(archive, copy):
    for path in copy.rglob("*.py"):
        os.utime(path, (1, 1))
    assert agent_archive.build(copy) == archive


def test_another_source_is_another_version(archive, copy):
    with open(copy / "agent/lvs_agent/__init__.py", "a", encoding="utf-8") as file:
        file.write("# changed\n")
    assert agent_archive.build(copy).digest != archive.digest


def test_the_digest_is_that_of_the_bytes(archive):
    assert hashlib.sha256(archive.data).hexdigest().startswith(archive.digest)


def test_nothing_is_compressed_dated_or_compiled(archive):
    infos = zipfile.ZipFile(io.BytesIO(archive.data)).infolist()
    assert {info.compress_type for info in infos} == {zipfile.ZIP_STORED}
    assert {info.date_time for info in infos} == {(1980, 1, 1, 0, 0, 0)}
    names = [info.filename for info in infos]
    assert names == sorted(names)
    assert not [name for name in names if name.endswith(".pyc")]
    assert {"ansible_collections/", "lvs_agent/", "pyroute2/", "pyroute2/LICENSE.GPL-2.0-or-later"} <= set(names)


def test_it_runs_without_site_packages(archive, tmp_path):
    (tmp_path / "lvs-agent.zip").write_bytes(archive.data)
    done = subprocess.run(
        [sys.executable, "-ISB", str(tmp_path / "lvs-agent.zip"), "--version"],
        capture_output=True, text=True, check=False, env={}, cwd="/",
    )  # fmt: skip
    assert (done.returncode, done.stdout.split()[:1]) == (0, ["lvs-agent"]), done.stderr


IMPORT_ALL = """
import importlib, sys, zipfile
sys.path.insert(0, sys.argv[1])
for name in zipfile.ZipFile(sys.argv[1]).namelist():
    if name.startswith(("lvs_agent/", "dns/rdtypes/", "dns/update")) and name.endswith(".py") and "yaml" not in name:
        importlib.import_module(name[:-3].replace("/", ".").removesuffix(".__init__"))
import pyroute2.netlink.rtnl.ifinfmsg
assert "pyroute2.iproute" not in sys.modules, "the agent needs only the classes of messages"
"""


def test_nothing_that_the_agent_imports_is_left_out_of_a_library(archive, tmp_path):
    """dnspython imports the module for a record's type, or for an update, only when a response has one."""
    (tmp_path / "lvs-agent.zip").write_bytes(archive.data)
    words = [sys.executable, "-ISBc", IMPORT_ALL, str(tmp_path / "lvs-agent.zip")]
    done = subprocess.run(words, capture_output=True, text=True, check=False, env={}, cwd="/")
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("part", ["lvs_agent", *agent_archive.WHEELS])
def test_a_collection_that_is_not_whole_is_said(copy, part):
    shutil.rmtree(copy / "agent" / part) if part == "lvs_agent" else (copy / "agent" / part).unlink()
    with pytest.raises(agent_archive.ArchiveError, match="is incomplete"):
        agent_archive.build(copy)


BUILD_WITH_ANOTHER = """
import sys, types
sys.path.insert(0, sys.argv[1])
sys.modules["pyroute2"] = types.ModuleType("pyroute2")  # another release, or none
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive as agent_archive
print(agent_archive.build().digest)
"""


def test_what_the_controller_has_installed_changes_nothing(archive, tmp_path):
    """Two controllers with different releases of pyroute2 would replace each other's agent at every run."""
    words = [sys.executable, "-S", "-c", BUILD_WITH_ANOTHER, os.environ["ANSIBLE_COLLECTIONS_PATH"]]
    done = subprocess.run(words, capture_output=True, text=True, check=False, cwd=tmp_path)
    assert done.stdout == f"{archive.digest}\n", done.stderr


def test_the_library_is_the_one_that_the_tests_run_with(archive):
    assert importlib.metadata.version("pyroute2") == agent_archive.WHEELS[0].split("-")[1]


def test_the_archive_and_the_python_package_have_every_wheel():
    wheels = {wheel.name for wheel in agent_archive.ROOT.glob("agent/*.whl")}
    assert set(agent_archive.WHEELS) == wheels
    project = (agent_archive.ROOT / "pyproject.toml").read_text()
    for name in {wheel.partition("-")[0] for wheel in wheels} - {"hpack", "hyperframe"}:  # h2 requires these
        assert f'"{name}>=' in project


def test_the_agent_of_a_checkout_finds_every_library():
    path = subprocess.check_output([sys.executable, agent_archive.ROOT / "conftest.py", "--agent-path"], text=True)
    packages = ", ".join(wheel.partition("-")[0].replace("dnspython", "dns") for wheel in agent_archive.WHEELS)
    subprocess.run([sys.executable, "-c", f"import {packages}"], env={"PYTHONPATH": path.strip()}, check=True)
