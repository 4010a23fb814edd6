# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard's trial of changed checks, from the archive that a director with keepalived gets."""

from __future__ import annotations

import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import install_io, trial_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive

pytestmark = pytest.mark.netns

TCP = "TCP_CHECK {\n}"
FILE = "/run/trial.conf"


def http(*paths):
    return "HTTP_GET {\n" + "".join(f"url {{\npath {path}\nstatus_code 200\n}}\n" for path in paths) + "}"


CASES = {
    # by the port of the service: the server's port, the old check, the new check, words of the result
    1: (80, TCP, http("/"), ""),
    2: (80, TCP, http("/missing"), "404"),
    3: (80, TCP, http("/", "/missing"), "404"),
    4: (80, TCP, http("/fails-once"), ""),
    5: (80, http("/unchanged"), http("/unchanged"), ""),
    6: (81, TCP, http("/"), ""),  # it was dead before
    7: (80, TCP, "TCP_CHECK {\nconnect_port 81\n}", "refused"),
    8: (80, TCP, "MISC_CHECK {\nmisc_path /bin/false\n}", "MISC_CHECK"),
    9: (80, TCP, "TCP_CHECK {\nbindto 192.0.2.1\n}", ""),  # only the master has that address
    10: (80, TCP, "@lvs_agent TCP_CHECK {\n@lvs_agent connect_port 81\n@lvs_agent }", ""),  # keepalived skips it
}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        is_good = self.path == "/" or (self.path == "/fails-once" and self.path in self.server.paths)
        self.server.paths.append(self.path)
        self.send_response(200 if is_good else 404)
        self.end_headers()


def make_revision(column):
    text = "".join(
        f"virtual_server 192.0.2.1 {port} {{\nprotocol TCP\nlvs_method NAT\ndelay_loop 600\nretry 9\n"
        f"delay_before_retry 600\nreal_server 127.0.0.1 {case[0]} {{\n{case[column]}\n}}\n}}\n"
        for port, case in CASES.items()
    )
    return Revision("", FILE, "keepalived", {FILE: install_io.make_file(text.encode())})


def test_only_checks_that_the_change_breaks_are_reported(tmp_path):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    (tmp_path / "code").write_bytes(archive.build().compress())
    with ThreadingHTTPServer(("127.0.0.1", 80), Handler) as server:
        server.paths = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        result = trial_io.Trial(str(tmp_path / "code"), make_revision(1), make_revision(2)).finish(60)
        server.shutdown()
    assert result.warning.startswith("1 of the new checks were not judged")
    assert {key.port for key in result.failing} == {port for port, case in CASES.items() if case[3]}
    for key, servers in result.failing.items():
        assert CASES[key.port][3] in servers["127.0.0.1:80"]
    assert "/unchanged" not in server.paths


@pytest.mark.parametrize("name", ["missing", "."])
def test_a_trial_that_cannot_run_gives_a_warning(tmp_path, name):
    result = trial_io.Trial(str(tmp_path / name), make_revision(1), make_revision(2)).finish(60)
    assert result.failing == {}
    assert "could not be tried" in result.warning
