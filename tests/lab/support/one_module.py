# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One module of the collection, run by Ansible on a namespace, and everything that it may touch there."""

from __future__ import annotations

import atexit
import functools
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

ROOT = Path(__file__).parents[3]
FOLDERS = ("/etc/systemd", "/etc/sysctl.d", "/etc/modules-load.d", "/etc/modprobe.d", "/var/lib")
LEFT_BY_THE_COLLECTION = (
    "lvs-cluster",
    "lvs-agent",
    "sysctl.d/zz-lvs-*",
    "modules-load.d/lvs-*",
    "modprobe.d/00-lvs-*",
    "systemd/system/lvs-*",
)


def own_files(folder):
    """Lay copies that can be written over /etc and /var/lib; `folder` is an empty one to keep them in.

    The copies lack what this collection may have left on the machine itself.
    """
    if Path("/run/systemd").is_dir():  # of this machine: the module is not to give it orders
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run/systemd"], check=True)
    for number, lower in enumerate(("/etc", "/var/lib")):
        layer = folder / str(number)
        layer.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", str(layer)], check=True)
        (layer / "up").mkdir()
        (layer / "work").mkdir()
        options = f"lowerdir={lower},upperdir={layer}/up,workdir={layer}/work"
        subprocess.run(["mount", "-t", "overlay", "overlay", "-o", options, lower], check=True)
        for path in [path for pattern in LEFT_BY_THE_COLLECTION for path in Path(lower).glob(pattern)]:
            shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()


@functools.cache
def start_ansible(environment):
    """adhoc_server.py with these variables, which Ansible reads when it is imported. It ends with this process."""
    command = [sys.executable, "-P", str(Path(__file__).with_name("adhoc_server.py"))]
    server = subprocess.Popen(command, env=dict(environment), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    atexit.register(server.communicate)
    return server


def play(host, module="real_server", check=False, **options):
    """One module on a host: its result, and all that Ansible wrote on the screen meanwhile. One call at a time."""
    environment = {name: value for name, value in os.environ.items() if name != "PYTEST_CURRENT_TEST"}
    environment["ANSIBLE_COLLECTIONS_PATH"] = str(ROOT / ".ansible/collections")
    environment["ANSIBLE_CONNECTION_PLUGINS"] = str(Path(__file__).parents[1] / "connections")
    server = start_ansible(frozenset(environment.items()))
    with tempfile.TemporaryDirectory() as results:
        words = ["-i", "localhost,", "localhost", "-c", "telling"]
        words += ["-e", f"ansible_python_interpreter={sys.executable}", "-m", f"lvs.cluster.{module}"]
        # -vvv: the diff stays in the result.
        words += ["-a", json.dumps(options)] if options else []
        words += ["--diff", "-vvv", "--tree", results, *(["--check"] if check else [])]
        streams = {name: f"{results}/{name}" for name in ("stdout", "stderr")}
        request = {"arguments": words, "namespace": f"/proc/{threading.get_native_id()}/ns/net", **streams}
        request["action"] = f"ansible_collections.lvs.cluster.plugins.action.{module}"
        with host:
            print(json.dumps(request), file=server.stdin, flush=True)
            if not server.stdout.readline():
                raise RuntimeError(f"adhoc_server.py has ended with status {server.wait()}")
        screen = "".join(Path(path).read_text() for path in streams.values())
        try:
            return json.loads(Path(results, "localhost").read_text()), screen
        except FileNotFoundError:
            raise RuntimeError(screen) from None


def state(host):
    """All that the module may touch: sysctls, addresses, links, files and folders."""
    snapshot = {"addresses": host.run("ip", "-o", "address"), "links": host.run("ip", "-o", "link")}
    with host:
        for path in Path("/proc/sys/net").rglob("*"):
            if path.is_file() and path.name not in ("flush", "stat_refresh"):
                try:
                    snapshot[str(path)] = path.read_bytes()
                except OSError:
                    continue
    for folder in FOLDERS:
        for path in Path(folder).rglob("*"):
            snapshot[str(path)] = (
                os.readlink(path) if path.is_symlink() else path.read_bytes() if path.is_file() else "/"
            )
    return snapshot
