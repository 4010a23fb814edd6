# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operator reads on the status page in chromium, and what pausing, scrolling, filtering and Back do.

The agent's renderer serves a status that the test sets. test_page_browser.py has real directors.
"""

from __future__ import annotations

import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest
from browser import Browser
from netns import becomes

sys.path.insert(0, str(Path(__file__).parents[2] / "unit" / "monitoring"))

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from test_status_page import make_status, server, service, vrrp

from lvs_agent.monitoring.page import frame_io
from lvs_agent.monitoring.page.view import View
from lvs_agent.plan.track_checks import TrackCheck, UnitCondition
from lvs_agent.tracker_process.verdicts import Result, Verdicts

pytestmark = pytest.mark.netns(limit=300)
DOWN = {"text": "refused", "ok": False, "alive": False, "weight": None, "reasons": ["down"]}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        query = parse_qs(urlsplit(self.path).query).get("q", [""])[0]
        body = frame_io.respond(View(self.server.status), query, 0.0).body
        self.send_response(200)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments):
        pass


class Tab(Browser):
    """The browser, and the listener whose page it shows."""

    def __init__(self, folder):
        super().__init__(folder)
        self.listener = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.listener.serve_forever, daemon=True).start()
        self.resize(1200)

    def open(self, status):
        self.listener.status = status
        self.evaluate("window.isOld = true")
        self.call("Page.navigate", url=f"http://127.0.0.1:{self.listener.server_port}/")
        becomes(lambda: self.evaluate("!window.isOld && document.readyState"), "complete", 30)

    def filter(self, text):
        self.evaluate("document.getElementById('filter').focus(); document.getElementById('filter').select()")
        self.call("Input.insertText", text=text)

    def await_servers(self, names):
        becomes(lambda: self.read(".servers td.name"), names, 20)


@pytest.fixture(scope="module")
def tab(tmp_path_factory):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    tab = Tab(tmp_path_factory.mktemp("browser"))
    yield tab
    tab.close()
    tab.listener.shutdown()
    tab.listener.server_close()
    assert tab.complaints == []


def test_a_backup_shows_its_present_reason(tab):
    why = "192.0.2.2 has priority 100, and this one 150 with nopreempt"
    tab.open(make_status(vrrp=vrrp(state="BACKUP", reason="check service fails", why=why)))
    assert why in tab.read("#vrrp")
    assert "fails" not in tab.read("#vrrp")


def test_a_failure_is_shown_without_an_old_success(tab):
    resting, failing = UnitCondition("page"), UnitCondition("haproxy.service")
    verdicts = Verdicts({})
    verdicts.configure({"web": TrackCheck((resting, failing), 1.0, 1, 1, False, None)}, 0.0)
    verdicts.record("web", resting, Result("HTTP status code 200", success=True), 1.0)
    verdicts.record("web", failing, Result("inactive", success=False), 2.0)
    assert "200" in verdicts.describe("web")
    verdicts.record("web", failing, Result("inactive", success=False), 20.0)
    routers = vrrp()
    routers["instances"]["WEB"]["tracked"][0].update(state="down", failing=True, last=verdicts.describe("web"))
    tab.open(make_status(vrrp=routers))
    assert "(haproxy.service: inactive)" in tab.read("#verdict")
    assert "200" not in tab.read("main")


def test_the_problems_stay_during_a_pause(tab):
    tab.open(make_status(service(server(), server("r2", **DOWN))))
    tab.evaluate("document.getElementById('pause').click()")
    tab.await_texts("#stale", "Paused")
    assert "r2 is down" in tab.read("#verdict")


def test_a_failing_server_is_counted_apart(tab):
    tab.open(make_status(service(server("r1"), server("r2", "timed out", ok=False), server("r3"))))
    for place, where in (("#verdict header", " in 1 service"), ("article header", "")):
        assert f"2 of 3 servers get clients{where}, besides 1 that is failing" in tab.read(place)


@pytest.mark.parametrize(("services", "servers", "watched"), [(30, 3, "s19-1."), (1, 90, "s0-60.")])
def test_a_server_that_fails_stays_in_view(tab, services, servers, watched):
    def make(failed):
        names = [[f"s{pool}-{one}." for one in range(servers)] for pool in range(services)]
        pools = [[server(name, **(DOWN if name == failed else {})) for name in pool] for pool in names]
        return make_status(*(service(*pool, name=f"v{number}.") for number, pool in enumerate(pools)))

    cell = f"[...document.querySelectorAll('.servers td.name')].find(each => each.textContent == '{watched}')"
    tab.open(make(""))
    tab.evaluate(f"{cell}.scrollIntoView({{block: 'center'}})")
    before = tab.evaluate(f"{cell}.getBoundingClientRect().top")
    tab.listener.status = make(watched)
    tab.await_texts("#verdict", f"{watched} is down")
    assert tab.evaluate(f"{cell}.getBoundingClientRect().top") == pytest.approx(before, abs=50)
    tab.evaluate("scrollTo(0, 0)")
    becomes(lambda: tab.read(".servers td.name").split()[0], watched, 20)


def test_the_filter_and_the_rows_agree_after_back_and_forward(tab):
    tab.open(make_status(service(server("r1"), server("r2", **DOWN))))
    tab.evaluate("document.querySelector('#verdict a').click()")
    tab.await_texts(":target h3", "web")
    tab.filter("r1")
    tab.await_servers("r1")
    for step, text, names in (("back", "", "r2 r1"), ("forward", "r1", "r1")):
        tab.evaluate(f"history.{step}()")
        tab.await_servers(names)
        assert tab.evaluate("document.getElementById('filter').value") == text


def test_the_filter_finds_a_state_as_it_is_shown_and_a_whole_port(tab):
    web, other = "[10.0.0.1]:tcp:80", "[10.0.0.2]:tcp:8003"
    tab.open(make_status(service(server(web), server(other, weight=0))))
    for text, names in (("up, idle", other), (":80", web), ("10.0.0.2:80", ""), (":8003", other)):
        tab.filter(text)
        tab.await_servers(names)


def test_the_words(tab):
    reason = Cause(CauseKind.INTERFACE_DOWN, "eth0").describe_end()
    status = make_status(
        service(server(weight=200, configured_weight=2)),
        vrrp=vrrp(effective_priority=254, priority=190),
        reported=[make_finding("process-died", "vrrp", "the vrrp child died once")],
    )
    status["events"] = [{"time": 2.0, "event": "vrrp-state", "text": f"(WEB) FAULT -> BACKUP: {reason}"}]
    tab.open(status)
    assert tab.read("#events span").endswith("interface eth0 is up")
    assert tab.read("td[data-label=Priority], td[data-label=Weight]") == "254, raised from 190 200, raised from 2"
    assert tab.read("#verdict code") == "journalctl -u lvs-agent"
    assert "`" not in tab.read("main")
