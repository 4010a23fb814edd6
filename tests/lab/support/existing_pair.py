# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two lab hosts with a hand-written keepalived setup for one address: includes, scripts, a drop-in, options."""

from __future__ import annotations

import os
import shlex
import subprocess
from typing import TYPE_CHECKING

from director_plays import ROOT
from topology import HostSpec, Topology

if TYPE_CHECKING:
    from cluster import Cluster

VIP = "10.7.0.100"
PAIR = Topology(
    hosts=(HostSpec("d1", (("lan", "10.7.0.1/24"),)), HostSpec("d2", (("lan", "10.7.0.2/24"),))),
    client=(("lan", "10.7.0.10/24"),),
)
MAIN = "global_defs {\n  enable_script_security\n  script_user root\n}\ninclude /etc/keepalived/conf.d/*.conf\n"
INCLUDED = """vrrp_script stops_keepalived {
  script /etc/keepalived/check.sh
  interval 3
  timeout 10
}
vrrp_instance VI_1 {
  state BACKUP
  interface eth0
  virtual_router_id 51
  priority PRIORITY
  authentication {
    auth_type PASS
    auth_pass madeup12
  }
  virtual_ipaddress {
    10.7.0.100/24
  }
  track_script {
    stops_keepalived
  }
  notify /etc/keepalived/notify.sh
}
"""
FILES = {
    "/etc/keepalived/keepalived.conf": MAIN,
    "/etc/keepalived/conf.d/web.conf": INCLUDED,
    "/etc/keepalived/check.sh": "#!/bin/sh\npgrep -f 'sbin/[l]oad' >/dev/null || systemctl stop keepalived\n",
    "/etc/keepalived/notify.sh": '#!/bin/sh\necho "$3 $SITE_NAME" >/run/vip.state\n',
    "/etc/default/keepalived": 'DAEMON_ARGS="-D -S 0"\n',
    "/etc/systemd/system/keepalived.service.d/override.conf": "[Service]\nEnvironment=SITE_NAME=east\n",
}


def write(cluster: Cluster, name: str, files: dict[str, str]) -> None:
    """Write files on a host; those with #! can be run."""
    commands = [
        f"mkdir -p {os.path.dirname(path)}; printf %s {shlex.quote(text)} >{path}; "
        f"chmod {755 if text.startswith('#!') else 644} {path}"
        for path, text in files.items()
    ]
    cluster.ssh(name, "; ".join([*commands, "systemctl daemon-reload"]))


def holders(cluster: Cluster) -> list[str]:
    """The hosts that have the address."""
    return [
        name for name in cluster.hosts if f" {VIP}/" in cluster.ssh(name, "ip -o -4 address show scope global").stdout
    ]


def run(cluster: Cluster, folder: os.PathLike[str], command: str) -> subprocess.CompletedProcess[str]:
    """A shell command as an operator types it in this folder, in the lab's namespace; stdout has both streams."""
    settings = {"ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections", "ANSIBLE_PIPELINING": "1", "NO_COLOR": "1"}
    return subprocess.run(
        cluster.inside(["sh", "-ec", command]), cwd=folder, env={**os.environ, **settings, "ANSIBLE_TIMEOUT": "60"},
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    )  # fmt: skip
