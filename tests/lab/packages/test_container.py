# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two containers of the built image, confined as the Compose file says. The tests follow one another."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from pathlib import Path

import pytest
import yaml
from netns import Host, Poller, becomes, bridge, plug

pytestmark = pytest.mark.netns(limit=600)

ROOT = Path(__file__).parents[3]
STORE = ROOT / ".cache/container"
"""`tools/setup container` has put the base image there, and built the stage that needs the network."""
BUILDAH = ["buildah", "--root", STORE / "images", "--runroot", STORE / "run", "--storage-driver", "vfs"]
VIP, VIP6 = "10.7.0.100", "fd00:7::100"
CONF = """\
global_defs {
  @lvs_agent metrics 127.0.0.1 9100
}
vrrp_script works {
  script "/usr/bin/test ! -e /etc/keepalived/broken"
  interval 1
}
vrrp_instance FOUR {
  interface eth0
  virtual_router_id 51
  priority PRIORITY
  use_vmac
  virtual_ipaddress {
    10.7.0.100/24
  }
  virtual_routes {
    198.51.100.0/24 via 10.7.0.10 dev eth0
  }
  track_script {
    works
  }
  notify_master "/usr/bin/touch /var/lib/lvs-agent/notified"
}
vrrp_instance SIX {
  interface eth0
  virtual_router_id 52
  priority PRIORITY
  virtual_ipaddress {
    fd00:7::100/64
  }
}
"""
CONFINE = """
root=$1 files=$2; shift 2
mount --bind "$root" "$root"; mount -o remount,bind,ro "$root"
mount -t proc proc "$root/proc"; mount --bind "$root/proc/sys" "$root/proc/sys"; mount -o remount,bind,ro "$root/proc/sys"
mount -t sysfs -o ro sysfs "$root/sys"; mount --rbind /dev "$root/dev"; mount -t tmpfs run "$root/run"
mount --bind -o ro "$files/etc" "$root/etc/keepalived"; mount --bind "$files/state" "$root/var/lib/lvs-agent"
exec chroot "$root" "$@"
"""


def buildah(*words):
    return subprocess.run([*BUILDAH, *words], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


@pytest.fixture(scope="module")
def image():
    """The root directory and the settings of the image."""
    options = ["--isolation", "chroot", "--layers", "--format", "docker", "--pull-never", "--tag", "lvs-agent"]
    buildah("build", *options, "--build-arg", "BASE=localhost/base", ROOT)
    name = buildah("from", "--pull-never", "lvs-agent")
    root = Path(buildah("mount", name))
    (root / "etc/keepalived").mkdir(exist_ok=True)  # as an engine makes the mount points
    (root / "var/lib/lvs-agent").mkdir(exist_ok=True)
    yield root, json.loads(buildah("inspect", "--type", "image", "lvs-agent"))["Docker"]["config"]
    buildah("rm", name)


class Container:
    def __init__(self, image, directory, number):
        self.root, self.settings = image
        self.directory = directory
        self.host = Host(f"d{number}")
        plug(self.host, "eth0", "lan", f"10.7.0.{number}/24", f"fe80::{number}/64")
        for name in ("etc", "state"):
            (directory / name).mkdir()
        (directory / "etc/keepalived.conf").write_text(CONF.replace("PRIORITY", str(200 - 50 * number)))
        service = yaml.safe_load((ROOT / "packages/container/compose.yml").read_text())["services"]["lvs-agent"]
        assert (service["read_only"], service["cap_drop"], service["tmpfs"]) == (True, ["ALL"], ["/run"])
        capabilities = ",".join(["-all", *(f"+{name.lower()}" for name in service["cap_add"])])
        self.prefix = [
            "setpriv",
            f"--bounding-set={capabilities}",
            "--no-new-privs",
            "env",
            "-i",
            *self.settings["Env"],
        ]
        self.host.web()
        self.start()

    def start(self):
        command = [*self.prefix, *self.settings["Entrypoint"], *self.settings["Cmd"]]
        confine = ["unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", CONFINE, "sh"]
        self.process = self.host.start(*confine, self.root, self.directory, *command, log=self.directory / "log")

    @property
    def pid(self):
        """The pid outside of the container's first process."""
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text() or 0)

    def execute(self, command):
        words = ["nsenter", f"--target={self.pid}", "--mount", "--pid", "--net", "--root", "--wd=/", *self.prefix]
        return subprocess.run([*words, "sh", "-c", command], capture_output=True, text=True, check=False)

    def is_healthy(self):
        kind, command = self.settings["Healthcheck"]["Test"]
        assert kind == "CMD-SHELL"
        return self.execute(command).returncode == 0


@pytest.fixture(scope="module")
def pair(image, tmp_path_factory):
    bridge("lan")
    containers = [Container(image, tmp_path_factory.mktemp("container"), number) for number in (1, 2)]
    yield containers
    for container in containers:
        print((container.directory / "log").read_text())
        container.host.close()


@pytest.fixture(scope="module")
def client(pair):
    host = Host("client")
    plug(host, "eth0", "lan", "10.7.0.10/24")
    poller = Poller(host, VIP)
    yield poller
    poller.stop()
    host.close()


def wait_for_master(pair, client, name, addresses=(VIP, VIP6)):
    for address in addresses:
        becomes(lambda address=address: [each.host.name for each in pair if each.host.has(address)], [name], 20)
    becomes(lambda: client.log and client.log[-1][2], name)


def test_the_first_serves_and_both_are_healthy(pair, client):
    wait_for_master(pair, client, "d1")
    for container in pair:
        becomes(lambda container=container: container.execute("lvs-agent status --check").stdout[:6], "LVS OK")
        assert container.is_healthy()
    assert "198.51.100.0/24" in pair[0].host.run("ip", "route")
    becomes((pair[0].directory / "state/notified").exists, True)
    assert pair[0].execute("touch /etc/x || touch /tmp/x || echo 1 >/proc/sys/net/ipv4/ip_forward").returncode != 0


def test_dumps_and_the_page_work(pair, client):
    assert pair[0].execute("kill -$(keepalived --signum=DATA) 1").returncode == 0
    becomes(lambda: "State = MASTER" in pair[0].execute("cat /run/keepalived.data").stdout, True)
    assert "FOUR" in pair[0].host.run("curl", "-sf", "--noproxy", "*", "http://127.0.0.1:9100/")


def test_a_tracked_script_moves_the_vip_and_fails_the_health_check(pair, client):
    (pair[0].directory / "etc/broken").touch()
    wait_for_master(pair, client, "d2", [VIP])
    becomes(pair[0].is_healthy, False)
    (pair[0].directory / "etc/broken").unlink()
    wait_for_master(pair, client, "d1")


def test_a_stopped_container_hands_over(pair, client):
    os.kill(pair[0].pid, signal.SIGTERM)
    assert pair[0].process.wait(60) == 0
    wait_for_master(pair, client, "d2")
    pair[0].start()
    wait_for_master(pair, client, "d1")


def test_the_next_container_removes_the_vips_of_a_killed_one(pair, client):
    os.kill(pair[0].pid, signal.SIGKILL)
    pair[0].process.wait(60)
    becomes(lambda: pair[1].host.has(VIP), True, 20)
    (pair[0].directory / "etc/keepalived.conf").write_text(CONF.replace("PRIORITY", "50"))
    pair[0].start()
    wait_for_master(pair, client, "d2")
