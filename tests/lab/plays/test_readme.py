# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the README's first screen, as they stand, in a fresh clone on a fresh Debian 12 and 13."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pages
import pytest

README = "README#install-run-and-test"
ENTER = """set -e; root=$1; mount --bind "$root" "$root"; cd "$root"
mount -t proc proc proc; mount --rbind /dev dev; mount --rbind /sys sys
mkdir -p old; pivot_root . old; umount -l /old; cd /srv/checkout; exec bash -ec "$2"
"""
MIRROR_SETTINGS = ("/etc/resolv.conf", "/etc/hosts", "/etc/ssl/certs/ca-certificates.crt")


@pytest.fixture(scope="module", params=["bookworm", "trixie"])
def root(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("debian") / "root"
    dump = ["apt-config", "dump", "--format", '%f "%v";%n', "Acquire::http", "Acquire::https"]
    proxies = folder.with_name("apt.conf")
    proxies.write_bytes(subprocess.run(dump, capture_output=True, check=True).stdout)
    build = ["mmdebstrap", "--quiet", "--variant=minbase", "--include=ca-certificates", f"--aptopt={proxies}"]
    subprocess.run(["unshare", "--mount", "--propagation", "private", *build, request.param, folder], check=True)
    for path in MIRROR_SETTINGS:
        shutil.copy(path, folder / path[1:])
    add_python(folder)
    subprocess.run(["git", "clone", "-q", pages.ROOT, folder / "srv" / "checkout"], check=True)
    run(folder, "apt-get -q update; apt-get -q -y install --no-install-recommends make")
    yield folder
    shutil.rmtree(folder)


def add_python(root):
    """The README requires a newer Python than Debian's. Copy this test's, and link it where pyenv would have it."""
    shutil.copytree(sys.base_prefix, root / sys.base_prefix[1:], symlinks=True, dirs_exist_ok=True)
    versions = root / "root/.pyenv/versions"
    versions.mkdir(parents=True, exist_ok=True)
    (versions / f"3.{sys.version_info.minor}").symlink_to(sys.base_prefix)


def run(root, commands):
    """Run commands in the clone; what they print."""
    environment = {name: value for name, value in os.environ.items() if name.lower().endswith(("_proxy", "pip_cert"))}
    environment.update(HOME="/root", PATH="/usr/sbin:/usr/bin", LANG="C.UTF-8")
    private = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--propagation", "private"]
    done = subprocess.run(
        [*private, "sh", "-c", ENTER, "sh", root, commands],
        env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout
    return done.stdout


def packages(root):
    return set(re.findall(r"^Package: (\S+)", Path(root, "var/lib/dpkg/status").read_text(), re.MULTILINE))


def services(root):
    """What starts at boot, except the units of systemd itself, which may be installed as a dependency."""
    listed = root / "var/lib/dpkg/info/systemd.list"
    own = {Path(line).name for line in listed.read_text().splitlines()} if listed.exists() else set()
    links = [*root.glob("etc/systemd/system/*.wants/*"), *root.glob("etc/rc[2-5].d/S*")]
    return sorted(link for link in links if link.readlink().name not in own)


def test_the_demo_from_nothing(root):
    (command,) = [line for line in pages.commands(README) if line.startswith("make demo")]
    before, enabled, begin = packages(root), services(root), time.monotonic()
    output = run(root, command)
    print(f"{output}\n{time.monotonic() - begin:.0f} s, {len(packages(root) - before)} packages")
    assert output.startswith("setup: packages: installing with apt")
    assert before <= packages(root)
    assert services(root) == enabled


def test_ctrl_c_during_the_install_leaves_no_policy_and_no_service(root):
    enabled = services(root)
    interrupt = """set -m; env --default-signal=INT tools/setup packages & job=$!
    until [ -e /usr/sbin/policy-rc.d ]; do kill -0 $job; sleep 0.1; done
    kill -INT -- -$job; wait $job || echo "status $?"
    """
    assert "status 130" in run(root, interrupt)
    assert "keepalived" in packages(root)
    assert not (root / "usr/sbin/policy-rc.d").exists()
    assert services(root) == enabled


def test_the_tests_install_no_server_and_enable_no_service(root):
    before, enabled = packages(root), services(root)
    run(root, "tools/setup packages servers")
    assert before | {"keepalived"} <= packages(root)
    assert not {"exim4-base", "nginx", "postgresql-common", "haproxy"} & packages(root)
    assert (root / "var/cache/lvs-lab/servers/tree/usr/sbin/exim4").exists()
    assert services(root) == enabled
    assert not (root / "usr/sbin/policy-rc.d").exists()


def test_the_install_gives_the_collection_and_the_agent(root):
    (block,) = [block.text for block in pages.blocks(README) if "ansible-galaxy" in block.text]
    run(root, "apt-get -q -y install --no-install-recommends python3-venv")
    run(root, "rm -rf .ansible")  # the demo's link to the checkout
    use = "lvs-agent explain unknown-keyword; ansible-playbook --syntax-check -i localhost, lvs.cluster.site"
    output = run(root, f"{block}{use}; cd /; {use}")
    assert "will not be picked up" not in output
    assert "Wrong:" in output
    assert output.count("playbook: ") == 2


def test_make_test_passes(root):
    """With no program but Python and those that `tools/setup` brings."""
    (command,) = [line for line in pages.commands(README) if line.startswith("make test")]
    begin = time.monotonic()
    output = run(root, command)
    print(f"{output}\n{time.monotonic() - begin:.0f} s")
    assert re.fullmatch(r"\d+ passed, 0 failed, 0 skipped", output.splitlines()[-1])
