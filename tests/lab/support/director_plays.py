# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lab hosts under load while plays change their directors: the output of a play, failed requests, and what was
served.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import signal
import subprocess
from pathlib import Path

from topology import HostSpec, Topology

from testrun.oldest_ansible import build_playbook_command

ROOT = Path(__file__).parents[3]
KEEPALIVED_PACKAGE = ROOT / ".cache" / "deb" / "keepalived.deb"
"""Downloaded by `tools/setup deb`."""
INVENTORY = Path(__file__).parents[1] / "demo" / "inventory.yml"
LOAD = Path(__file__).parents[1] / "hosts" / "load"
VIP = "192.168.140.140"
RECAP = re.compile(r"^(\w+)\s+: ok=\d+\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)

# Everything a play may leave behind on a host, but for what the running system itself writes there, and for the name of
# its routing protocol, which keepalived 2.3 writes below /etc/iproute2.
STATE = r"""
ip -o address | sed 's/ *valid_lft.*//'; ip -o link | sed 's/ qdisc.*//'; grep -oE '^(ip_vs|ipip)[a-z_]*' /proc/modules | sort
sysctl -a -r '^net\.(ipv4|ipv6)\.(conf|ip_forward)'
find /etc /usr/local /var/lib -path /var/lib/systemd -prune -o -path /etc/iproute2 -prune -o -printf '%p %y %m %l\n' | sort
find /etc /usr/local -path /etc/iproute2 -prune -o -type f -print0 | sort -z | xargs -0 sha256sum
systemctl list-unit-files --no-legend 'lvs*' 'keepalived*'
"""

DIRECTORS = Topology(
    hosts=(
        HostSpec("d1", (("lan", "192.168.140.141/24"), ("back", "10.9.0.1/24"))),
        HostSpec("d2", (("lan", "192.168.140.143/24"), ("back", "10.9.0.2/24"))),
        HostSpec("r1", (("lan", "192.168.140.137/24"),)),
        HostSpec("r2", (("lan", "192.168.140.139/24"),)),
    ),
    client=(("lan", "192.168.140.10/24"),),
)
"""The demo's hosts; the directors have one more network, on which nothing should happen."""

# Writes to stdout how long the file was another one than at the start, as seconds; ends when its input does.
OTHERWISE = """
import hashlib, select, sys, time
def digest():
    with open('/etc/keepalived/keepalived.conf', 'rb') as file:
        return hashlib.sha256(file.read()).hexdigest()
good, since, longest = digest(), None, 0.0
while not select.select([sys.stdin], [], [], 0.1)[0]:
    now = time.monotonic()
    if digest() == good:
        since = None
    else:
        since = since or now
        longest = max(longest, now - since)
print(longest, digest() == good)
"""


class Play:
    """One run of a playbook; started, then waited for by whatever asks for its result."""

    def __init__(self, cluster, name, *arguments, inventory=INVENTORY, root=ROOT, oldest_ansible=False, **variables):
        """root: the checkout that is played from. oldest_ansible: the test needs the mark needs_oldest_ansible."""
        command = [*build_playbook_command(oldest=oldest_ansible), str(root / f"playbooks/{name}.yml"), "--diff"]
        command += ["-i", str(cluster.folder / "inventory.ini"), "-i", str(inventory), *arguments]
        environment = dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_FORCE_COLOR="0")
        environment["ANSIBLE_COLLECTIONS_PATH"] = f"{root}/.ansible/collections"
        self.process = subprocess.Popen(
            cluster.inside([*command, "-e", json.dumps(variables)]),
            cwd=root, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, start_new_session=True,
        )  # fmt: skip
        self._output = None

    @property
    def output(self):
        if self._output is None:
            self._output = self.process.communicate()[0]
        return self._output

    @property
    def good(self):
        return bool(self.output) and self.process.returncode == 0

    @property
    def changes(self):
        return {host: int(changed) for host, changed, *_ in RECAP.findall(self.output)}

    def kill(self):
        """SIGKILL for the play and all that it started on this machine."""
        os.killpg(self.process.pid, signal.SIGKILL)
        self._output = self.process.communicate()[0]

    def interrupt(self):
        """Ctrl-C."""
        os.killpg(self.process.pid, signal.SIGINT)
        self._output = self.process.communicate()[0]


class Load:
    """Requests from the client at a steady rate."""

    def __init__(self, cluster, file, rate=100, address=VIP):
        self.file = file
        words = cluster.inside(["python3", str(LOAD), str(rate), address, "80", str(file)])
        self.process = subprocess.Popen(words, stdin=subprocess.DEVNULL)

    def stop(self):
        """Stop the load. Returns `asked`, `failed` by reason, `slow` and `longest`."""
        self.process.send_signal(signal.SIGTERM)
        self.process.wait(timeout=30)
        return json.loads(self.file.read_text())


class Otherwise:
    """Measures how long a director's file differed from its present content."""

    def __init__(self, cluster, name):
        program = base64.b64encode(OTHERWISE.encode()).decode()
        command = f"exec python3 -c \"import base64; exec(base64.b64decode('{program}'))\""
        self.process = subprocess.Popen(
            ["ssh", "-F", f"{cluster.folder}/ssh_config", name, command],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
        )  # fmt: skip

    def seconds(self):
        """The longest time, and whether the file is the old one again."""
        out = self.process.communicate()[0].split()
        return float(out[0]), out[1] == "True"


def serve(cluster, name, address="0.0.0.0"):
    """Start a server that keeps up with the load on one processor, and that comes back after a boot."""
    program = base64.b64encode(LOAD.read_bytes()).decode()
    unit = f"[Service]\\nExecStart=/usr/local/sbin/load serve {name} {address} 80\\nNice=-10\\n"
    unit += "[Install]\\nWantedBy=multi-user.target\\n"
    cluster.ssh(name, f"echo {program} | base64 -d >/usr/local/sbin/load; chmod 755 /usr/local/sbin/load")
    cluster.ssh(name, f"printf '{unit}' >/etc/systemd/system/load.service; systemctl enable --now load")


def without_keepalived(cluster, names, folder):
    """Take the package away, and have it in a repository of the host's own, of which it has no list as yet."""
    package = folder / "keepalived.deb"
    package.write_bytes(KEEPALIVED_PACKAGE.read_bytes())
    about = subprocess.run(["dpkg-deb", "--field", package], check=True, stdout=subprocess.PIPE, text=True).stdout
    digest = hashlib.sha256(package.read_bytes()).hexdigest()
    (folder / "Packages").write_text(
        f"{about.strip()}\nFilename: ./keepalived.deb\nSize: {package.stat().st_size}\nSHA256: {digest}\n"
    )
    for name in names:
        cluster.ssh(name, "dpkg --remove keepalived; rm -rf /etc/apt/sources.list* /srv/repo; mkdir -p /srv/repo")
        files = [str(folder / file) for file in ("keepalived.deb", "Packages")]
        subprocess.run(["scp", "-q", "-F", f"{cluster.folder}/ssh_config", *files, f"{name}:/srv/repo"], check=True)
        cluster.ssh(name, "echo 'deb [trusted=yes] file:/srv/repo ./' >/etc/apt/sources.list")


def masters(cluster):
    """The directors that have the virtual address, on whatever interface."""
    return [name for name in ("d1", "d2") if f" {VIP}/" in cluster.ssh(name, "ip -o -4 address").stdout]


def engine(cluster, name):
    """The engine that runs on a director."""
    command = "systemctl is-active lvs-agent keepalived; systemctl show -p Id --value keepalived"
    observed = tuple(cluster.ssh(name, command, check=False).stdout.split())
    engines = {
        ("active", "active", "lvs-agent.service"): "agent",
        ("active", "inactive", "keepalived.service"): "agent",  # as earlier versions set it up
        ("inactive", "active", "keepalived.service"): "keepalived",
    }
    return engines.get(observed, str(observed))


def table(cluster, name):
    """A director's table, without the weights' order of arrival."""
    return cluster.ssh(name, "ipvsadm -Sn").stdout
