# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks/site.yml costs on the demo's four hosts: a first play, an unchanged one, one with a changed weight.

    play_guests.py [CHECKOUT...]     this checkout unless others are named; `stock` plays stock_modules.yml

Each checkout gets new hosts, with systemd and sshd. The controller and the hosts share this machine's processors.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/lab/support"), str(ROOT / "tests/lab/hosts")]

from cluster import Cluster  # noqa: E402
from pages import changes  # noqa: E402


def play(cluster: Cluster, checkout: Path, weight: int) -> tuple[str, ...]:
    """One run: its time, the controller's processor time, and the hosts that changed."""
    playbook = "playbooks/site.yml"
    if checkout.name == "stock":
        checkout, playbook = ROOT, "tests/bench/stock_modules.yml"
    text = (ROOT / "tests/lab/demo/inventory.yml").read_text().replace("weight 1", "weight {{ weight }}")
    for name in ("r1", "r2"):
        text = text.replace(f"{name}:", f"{name}: {{lvs_address: {cluster.hosts[name].address}}}")
    (cluster.folder / "demo.yml").write_text(text)
    command = [str(ROOT / ".venv/bin/ansible-playbook"), playbook, "-T", "60"]
    command += ["-i", f"{cluster.folder}/root.ini", "-i", f"{cluster.folder}/demo.yml"]
    command += ["-e", json.dumps({"weight": weight, "director_confirm_within": 90, "ansible_pipelining": True})]
    environment = {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_COLLECTIONS_PATH": f"{checkout}/.ansible/collections"}
    began, before = time.monotonic(), sum(os.times()[2:4])
    done = subprocess.run(
        cluster.inside(command), cwd=checkout, env=environment, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise SystemExit(done.stdout[-3000:] + done.stderr[-2000:])
    changed = sum(count > 0 for count in changes(done.stdout).values())
    used = sum(os.times()[2:4]) - before
    return f"{time.monotonic() - began:.1f}", f"{used:.1f}", str(changed)


def main() -> None:
    """Each checkout in turn."""
    print("| playbook | play | duration, s | controller's processor time, s | changed hosts |\n" + "| --- " * 5 + "|")
    for checkout in [Path(word) for word in sys.argv[1:]] or [ROOT]:
        with tempfile.TemporaryDirectory() as folder:
            cluster = Cluster.up(Path(folder, "lab"))
            try:
                for name in ("r1", "r2"):
                    cluster.ssh(name, "systemctl start web")
                label = "site.yml" if checkout.resolve() == ROOT else str(checkout)
                for what, weight in (("first", 1), ("unchanged", 1), ("a changed weight", 2)):
                    cells = (label, what, *play(cluster, checkout.resolve(), weight))
                    print(f"| {' | '.join(cells)} |", flush=True)
            finally:
                cluster.down()


if __name__ == "__main__":
    main()
