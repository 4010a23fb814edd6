# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks/site.yml costs on the demo's four hosts: a first play, an unchanged one, one with a changed weight.

    play_guests.py [--no-probe] [--installs N] [--rounds N] [CHECKOUT...]

It takes this checkout unless others are named; `stock` plays stock_modules.yml. Each checkout gets hosts of its own, with
systemd and sshd, and the checkouts take turns at each play. The controller and the hosts share this machine's CPUs.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/lab/support"), str(ROOT / "tests/lab/hosts")]

from cluster import Cluster  # noqa: E402
from pages import changes  # noqa: E402


def play(cluster: Cluster, checkout: Path, weight: int, *, probe: bool) -> tuple[float, float, int]:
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
    command += ["-e", json.dumps({"lvs_probe": probe})]
    environment = {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_COLLECTIONS_PATH": f"{checkout}/.ansible/collections"}
    for name in cluster.hosts:  # or only a checkout that has waited longer than ControlPersist would pay for logins
        cluster.ssh(name, "true")
    began, before = time.monotonic(), sum(os.times()[2:4])
    done = subprocess.run(
        cluster.inside(command), cwd=checkout, env=environment, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise SystemExit(done.stdout[-3000:] + done.stderr[-2000:])
    changed = sum(count > 0 for count in changes(done.stdout).values())
    used = sum(os.times()[2:4]) - before
    return time.monotonic() - began, used, changed


def boot_hosts(stack: contextlib.ExitStack) -> Cluster:
    """Boot the demo's hosts, which end with `stack`."""
    cluster = Cluster.up(Path(stack.enter_context(tempfile.TemporaryDirectory()), "lab"))
    stack.callback(cluster.down)
    for name in ("r1", "r2"):
        cluster.ssh(name, "systemctl start web")
    return cluster


def main() -> None:
    """Print the medians of each play for each checkout."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkouts", nargs="*", type=Path, default=[ROOT])
    parser.add_argument("--no-probe", dest="probe", action="store_false", help="send no requests to the VIPs")
    parser.add_argument("--rounds", type=int, default=3, help="how often each play after the first is run")
    parser.add_argument("--installs", type=int, default=1, help="how often the first play is run, on new hosts")
    options = parser.parse_args()
    checkouts = [checkout.resolve() for checkout in options.checkouts]
    plays = {
        "first": [1] * options.installs,
        "unchanged": [1] * options.rounds,
        "a changed weight": range(2, 2 + options.rounds),
    }
    print("| playbook | play | duration, s | controller's CPU time, s | changed hosts |\n" + "| --- " * 5 + "|")
    with contextlib.ExitStack() as stack:
        for what, weights in plays.items():
            runs = {checkout: [] for checkout in checkouts}
            for number, weight in enumerate(weights):
                if what == "first":
                    stack.close()
                    clusters = {checkout: boot_hosts(stack) for checkout in checkouts}
                for checkout in checkouts[::-1] if number % 2 else checkouts:
                    runs[checkout].append(play(clusters[checkout], checkout, weight, probe=options.probe))
            for checkout, results in runs.items() if weights else ():
                duration, used, changed = map(statistics.median, zip(*results))
                label = "site.yml" if checkout == ROOT else checkout.name
                spread = f" ({min(results)[0]:.1f} to {max(results)[0]:.1f})" if len(results) > 1 else ""
                print(f"| {label} | {what} | {duration:.1f}{spread} | {used:.1f} | {changed:.0f} |", flush=True)


if __name__ == "__main__":
    main()
