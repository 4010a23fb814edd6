#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which keys a running agent's status has, and its metrics' names, for a file with everything in it.

uml/uml-run -- status_keys.py FOLDER      print them for the agent of the checkout in FOLDER (tests/vectors/offered)
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

FILE = """
global_defs {
    router_id d1
}
bfd_instance peer {
    neighbor_ip 10.0.0.2
    source_ip 10.0.0.1
}
vrrp_script fine {
    script "/bin/true"
    interval 1
}
vrrp_sync_group G {
    group {
        V
    }
}
vrrp_instance V {
    interface eth9
    virtual_router_id 5
    priority 100
    advert_int 0.2
    virtual_ipaddress {
        10.0.0.100
    }
    track_script {
        fine
    }
}
virtual_server 10.0.0.100 80 {
    delay_loop 1
    lvs_sched wlc
    lvs_method DR
    protocol TCP
    sorry_server 10.0.0.9 80
    real_server 10.0.0.3 80 {
        weight 2
        TCP_CHECK {
            connect_timeout 1
        }
    }
}
"""
SETTLED = 120  # s


def keys(value: object, path: str = "") -> set[str]:
    """The paths of all keys below a status; of a list those of all that is in it."""
    if isinstance(value, dict):
        return {f"{path}/{key}" for key in value}.union(*(keys(each, f"{path}/{key}") for key, each in value.items()))
    if isinstance(value, list):
        return set().union(*(keys(each, f"{path}/*") for each in value))
    return set()


def running(root: Path) -> list[str]:
    """The status keys and metrics of that checkout's agent, once it is master, its check has failed and its server is
    drained.
    """
    from netns import wait

    collections = subprocess.run([sys.executable, "conftest.py"], cwd=root, check=True, capture_output=True, text=True)
    environment = {**os.environ, "PYTHONPATH": f"{root / 'agent'}:{collections.stdout.strip()}"}
    agent = [sys.executable, "-m", "lvs_agent"]
    subprocess.run(["ip", "link", "add", "eth9", "type", "dummy"], check=True)
    subprocess.run(["ip", "address", "add", "10.0.0.1/24", "dev", "eth9"], check=True)
    subprocess.run(["ip", "link", "set", "eth9", "up"], check=True)

    with tempfile.TemporaryDirectory() as folder:
        file, socket, log = Path(folder, "keepalived.conf"), f"{folder}/control.sock", Path(folder, "log")
        file.write_text(FILE)
        with open(log, "w") as out:
            process = subprocess.Popen(
                [*agent, "run", "-n", "-l", "-f", str(file), "--socket", socket],
                env=environment,
                stdout=out,
                stderr=out,
            )

        def ask(*words: str) -> str:
            command = [*agent, *words, "--socket", socket]
            return subprocess.run(command, env=environment, capture_output=True, text=True, check=False).stdout

        def status() -> dict:
            return json.loads(ask("status", "--json") or "{}")

        def settled() -> bool:
            now = status()
            services = (now.get("checker") or {}).get("services") or []
            master = (now.get("vrrp") or {}).get("instances", {}).get("V", {}).get("state") == "MASTER"
            return master and bool(services) and services[0]["sorry_server"]["in"]

        try:
            assert wait(settled, SETTLED, 1) is not None, log.read_text()
            ask("drain", "10.0.0.3")
            ask("takeover", "V", "--for", "60")
            return sorted(keys(status()))
        finally:
            process.terminate()
            process.wait(SETTLED)


if __name__ == "__main__":
    print(json.dumps(running(Path(sys.argv[1])), indent=1))
