# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipe of docs/clouds.md with two agents. `aws` is a stand-in that calls a mock API on the loopback
interface of each director; no namespace here has a route out.
"""

from __future__ import annotations

import contextlib
import http.server
import os
import signal
import threading
import time
from pathlib import Path

import pytest
import yaml
from long_form import write_out
from netns import SLOWER, wait
from pages import blocks
from recipes import render_file
from vrrp_segment import cable, segment

pytestmark = pytest.mark.netns(limit=120)

PAGE = yaml.safe_load(blocks("clouds#a-floating-ip-on-aws")[0].text)
(INSTANCE,) = write_out({**PAGE["lvs_cluster"], "vip": "10.7.0.100/24"})["vrrp_instances"]
AWS = """#!/bin/sh
id -un >>{folder}/users
echo $$ >{folder}/pid
exec curl -fsS http://127.0.0.1:8080/"$2/$5" -w '%{{stderr}}token=GEHEIM77'
"""


class Api(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        provider, caller = self.server.provider, self.server.caller
        _empty, action, argument = self.path.split("/")
        provider.calls.append((caller, action))
        if caller in provider.hanging:
            provider.closing.wait(30 * SLOWER)
        if caller in provider.denied or provider.closing.is_set():
            with contextlib.suppress(OSError):
                self.send_error(403)
            return
        if action == "assign-private-ip-addresses":
            provider.target = argument
        self.send_response(200)
        self.end_headers()
        self.wfile.write(caller.encode() if provider.target == caller else b"None")

    def log_message(self, *_arguments):
        pass


class Provider:
    def __init__(self, hosts):
        self.hosts, self.target, self.calls = hosts, "", []
        self.denied, self.hanging, self.closing, self.servers = set(), set(), threading.Event(), []
        for director in (hosts.d1, hosts.d2):
            assert "default" not in director.run("ip", "route")
            with director:
                server = http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Api)
            server.provider, server.caller = self, director.name
            threading.Thread(target=server.serve_forever, args=(0.1,), daemon=True).start()
            self.servers.append(server)

    def start(self, director, **options):
        """Run the page's instance, with short times."""
        folder = director.folder
        (folder / "users").write_text("")
        (folder / "pid").write_text("")
        script = PAGE["director_scripts"][0]["content"].replace("{{ cloud_id }}", director.name)
        (folder / "vip.sh").write_text(script)
        (folder / "aws").write_text(AWS.format(folder=folder))
        for name in ("users", "pid", "vip.sh", "aws"):
            (folder / name).chmod(0o666 if name in ("users", "pid") else 0o755)
        instance = {**INSTANCE, "name": "web", "advert_int": 0.2, **options}
        cluster = {"global_defs": {"script_user": "nobody"}, "vrrp_instances": [instance]}
        text = render_file(cluster, director.name).replace("10.7.0.", "10.0.0.").replace("/etc/keepalived", str(folder))
        director.serve(text, "env", f"PATH={folder}:{os.environ['PATH']}")

    def await_service(self, name):
        assert wait(lambda: (self.hosts.holders(), self.target) == ([name], name), 15) is not None, self.calls
        assert wait(lambda: read(getattr(self.hosts, name))["state"] == "acquired", 5) is not None

    def close(self):
        self.closing.set()
        for server in self.servers:
            server.shutdown()
            server.server_close()


def read(director):
    return director.status()["acquisitions"]["web"]


def list_problems(director):
    return [(each["code"], each["severity"]) for each in director.ask()["problems"] if "acquire" in each["code"]]


@pytest.fixture
def provider():
    with segment() as hosts, contextlib.closing(Provider(hosts)) as provider:
        yield provider


def test_the_provider_follows_the_master_also_after_a_split_brain_and_a_new_process(provider):
    d1, d2 = provider.hosts.d1, provider.hosts.d2
    provider.start(d1)
    provider.await_service("d1")
    provider.start(d2)
    assert wait(lambda: d2.status()["instances"]["web"]["heard_from"], 5) is not None
    assert {caller for caller, _action in provider.calls} == {"d1"}
    assert set((d1.folder / "users").read_text().split()) == {"nobody"}

    cable(d2, "nomaster")
    assert wait(lambda: provider.target == "d2", 5) is not None
    cable(d2, "master", "br0")
    provider.await_service("d1")

    child = d1.status()["process"]["pid"]
    os.kill(child, signal.SIGKILL)
    assert wait(lambda: d1.child() not in (None, child), 10) is not None
    assert wait(lambda: [read(each)["state"] for each in (d1, d2)].count("acquired") == 1, 10) is not None
    assert provider.hosts.holders() == [provider.target]


def test_a_master_without_permission_reports_it_and_yields(provider):
    d1, d2 = provider.hosts.d1, provider.hosts.d2
    provider.denied.add("d1")
    provider.start(d1, acquire_attempts=2)
    assert wait(lambda: list_problems(d1) == [("acquire-failed", "critical")], 10) is not None
    text = " ".join(d1.run(*d1.agent("status"), check=False).split())
    assert "acquire exited with status 22, verify exited with status 2" in d1.problems()
    assert ("error: 403" in text, "GEHEIM77" in text) == (True, True)
    assert "GEHEIM77" not in d1.log() + d1.problems()
    start = time.monotonic()
    provider.start(d2)
    provider.await_service("d2")
    print(f"served after {time.monotonic() - start:.1f} s")
    assert list_problems(d1) == [("acquire-yielded", "warning")]

    child = d1.status()["process"]["pid"]
    os.kill(child, signal.SIGKILL)
    assert wait(lambda: d1.child() not in (None, child), 10) is not None
    assert wait(lambda: list_problems(d1) == [("acquire-yielded", "warning")], 5) is not None
    provider.denied.clear()
    d1.run(*d1.agent("takeover"))
    provider.await_service("d1")
    assert list_problems(d1) == []


def test_a_hanging_command_ends_with_the_mastership(provider):
    d1, d2 = provider.hosts.d1, provider.hosts.d2
    provider.hanging.add("d1")
    provider.start(d1, acquire_timeout=600)
    assert wait(lambda: provider.calls, 10) is not None
    command = Path("/proc", (d1.folder / "pid").read_text().strip(), "cmdline")
    provider.start(d2)
    d1.run(*d1.agent("standby"))
    provider.await_service("d2")
    assert wait(lambda: read(d1)["state"] == "idle", 5) is not None
    assert not command.exists() or not command.read_text()
    assert list_problems(d1) == []


def test_a_command_that_cannot_be_run_is_shown_on_a_backup_and_fails_on_a_master(provider):
    d1, d2 = provider.hosts.d1, provider.hosts.d2
    provider.start(d2)
    provider.await_service("d2")
    provider.start(d1, acquire=["/etc/keepalived/missing.sh"])
    assert wait(lambda: "web: acquire /run/d1/missing.sh" in d1.problems(), 5) is not None
    d2.down()
    assert wait(lambda: "acquire could not be started, verify exited with status 1" in d1.problems(), 10) is not None
    assert provider.hosts.holders() == ["d1"]
