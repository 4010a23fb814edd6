# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command that asks the agent, against a running one, for each example of the manual and each file of the ledger."""

from __future__ import annotations

import contextlib
import gc
import io
import json
import os
import re
import signal
import sys
import traceback
from pathlib import Path

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from netns import bridge, plug
from plain_directors import Segment

from lvs_agent.cli.main import main
from lvs_agent.monitoring import metrics
from lvs_agent.system.signal_numbers import SIGNALS

sys.path += [str(pages.ROOT / "tests"), str(pages.ROOT / "tests" / "unit")]

from parity.rows import ROWS
from plugin_utils.inventories import inventory_of_pages

pytestmark = pytest.mark.netns(limit=1500)
PRIVATE = ("unshare", "-m", "sh", "-c", 'mount -t tmpfs tmp /tmp && mount -t tmpfs var /var && exec "$@"', "sh")
"""Keeps what the files make the agent write from this machine."""
DUMPS = ("DATA", "STATS", "JSON")


def list_examples() -> dict[str, str]:
    """The manual's descriptions as the first director's file, and its own keepalived.conf blocks."""
    files = {}
    for path in sorted([pages.ROOT / "README.md", *pages.SITE.rglob("*.md")]):
        for number, block in enumerate(pages.blocks(path)):
            if block.language == "yaml" and re.search(r"^lvs_cluster:", block.text, re.MULTILINE):
                text = block.text.replace("{{ vault_auth_pass }}", "secret").replace("{{ vault_peer_key }}", "k" * 32)
                inventory = inventory_of_pages(yaml.safe_load(text)["lvs_cluster"])
                files[f"{path.stem}-{number}"] = check.check_all(inventory).texts["d1"]
            elif re.search(r"^(vrrp_instance|virtual_server) .*\{$", block.text, re.MULTILINE):
                files[f"{path.stem}-{number}"] = block.text
    return files


def list_ledger() -> dict[str, str]:
    rows = {row.conf: row for row in ROWS.values()}.values()
    for name, text in {name: text for row in rows for name, text in row.files.items()}.items():
        path = Path("/run", name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755 if text.startswith("#!") else 0o644)
    return {row.name: row.conf for row in rows}


def call(director, *words: str) -> tuple[int, str]:
    """A command's exit status and output. It runs in this process, because there are thousands."""
    output = io.StringIO()
    with director, contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
        code = main([*words, "--socket", director.socket])
    gc.enable()  # commands turn it off, because their own process ends soon
    return code, output.getvalue()


def serve(director, text: str) -> bool:
    """Let the agent serve a file, by a start if a reload refuses it; False if a start refuses it too."""
    director.conf.write_text(text, errors="surrogateescape")
    if director.programs:
        if call(director, "reload")[0] == 0:
            director.expect(director.is_ready, 30)
            return True
        director.stop(director.program, limit=60)
    director.launch(text, PRIVATE)
    director.expect(lambda: director.program.poll() is not None or director.is_ready(), 30)
    if director.program.poll() is None:
        return True
    director.programs.remove(director.program)
    assert director.program.returncode == 2, director.log()[-2000:]
    return False


def change_drain(director, *words: str) -> None:
    """This director is alone. If its file has a peer, the command exits with 1 until the director is master."""
    status = director.status()
    instances = (status.get("vrrp") or {}).get("instances", {})
    is_backup = any(instance["state"] != "MASTER" for instance in instances.values())
    code, output = call(director, *words)
    if status.get("peers") and is_backup and "the link does not reach the master" in output:
        assert code == 1
    else:
        assert code == 0, output


def ask_everything(director) -> None:
    code, text = call(director, "status", "--json")
    status = json.loads(text)
    assert code == 0
    assert not {row["code"] for row in status["problems"]} & {"status-incomplete", "process-died"}
    code, screen = call(director, "status", "--verbose")
    assert code == 0
    vrrp, checker = status.get("vrrp") or {}, status.get("checker") or {}
    names = [*vrrp.get("instances", ()), *vrrp.get("groups", ()), *(one["name"] for one in checker.get("services", ()))]
    assert [name for name in names if name.isprintable() and name not in screen] == []
    assert "lvs_agent_problems{" in metrics.render(status)
    assert call(director, "diff", str(director.conf))[0] in (0, 1, 2, 3)  # 3: this kernel has no ip_vs
    assert call(director, "segment", "--for", "0.01")[0] in (0, 1, 2, 3)
    assert call(director, "drain")[0] == (0 if checker else 2)
    for server in [server for service in checker.get("services", ()) for server in service["servers"]][:1]:
        address = server["name"][1:].partition("]")[0]
        change_drain(director, "drain", address, "--floor", "0")
        assert "Drained" in call(director, "status")[1]
        change_drain(director, "undrain", address)
    assert call(director, "takeover", "--end")[0] == (0 if vrrp.get("instances") else 2)
    assert call(director, "announce")[0] == (0 if "announced" in checker else 2)
    for name in DUMPS:
        os.kill(status["pid"], SIGNALS[name])
    assert director.status()["pid"] == status["pid"]


@pytest.mark.parametrize(("source", "least"), [(list_examples, 7), (list_ledger, 100)], ids=["manual", "ledger"])
def test_no_command_fails(source, least) -> None:
    segment, failures, served = Segment(), {}, 0
    bridge("br1")
    director = segment.add()
    plug(director, "eth1", "br1", "10.1.0.1/24")
    director.batch("addr add 10.0.0.1/24 dev eth0", "addr add 192.0.2.1/24 dev eth0")
    try:
        for name, text in source().items():
            logged = len(director.log())
            try:
                if serve(director, text):
                    served += 1
                    ask_everything(director)
                assert "bug in" not in director.log()[logged:]
            except Exception:
                failures[name] = traceback.format_exc()[-1200:] + director.log()[logged:][-600:]
                director.kill(signal.SIGKILL)
                director.programs.clear()
    finally:
        segment.close()
        os.system("ip link del br1")
    print(f"{served} files served")
    assert not failures, "\n".join(f"=== {name}\n{text}" for name, text in failures.items())
    assert served >= least
