# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status page with 10,000 checked servers, under clients that ask without a pause or are stuck: its limits, and what
the adverts feel. `-rP` prints the figures. LVS_LAB_KERNEL gives it a kernel with ip_vs.
"""

from __future__ import annotations

import json
import os
import signal
import socket
import struct
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from browser import Browser
from limit_trials import Row, trying
from netns import Host, becomes, bridge, plug, wait
from page_director import PageDirector, fetch, fetch_status

from lvs_agent.control import recent
from lvs_agent.monitoring import http_io, routes_io
from lvs_agent.monitoring.page import markup, services, view

pytestmark = pytest.mark.netns(limit=400, mem="1500M")
D1, ADVERT_INT, SECONDS, SO_TIMESTAMPNS = "192.0.2.1", 0.1, 10, 35
LONG_NAME = "n" * (markup.MAX_TEXT_LENGTH + 1)


@pytest.fixture(scope="module")
def director() -> Iterator[PageDirector]:
    """100 services of 100 servers. Half are up; nothing listens for the others."""
    bridge("lan")
    client, director = Host("client"), PageDirector("d1")
    plug(client, "eth0", "lan", "192.0.2.9/24")
    plug(director, "eth0", "lan", f"{D1}/24")
    director.web()
    text = f"global_defs {{\n@lvs_agent metrics {D1}\n@lvs_agent cluster {LONG_NAME}\n@lvs_agent ipvs_optional\n}}\n"
    text += f"vrrp_instance WEB {{\ninterface eth0\nvirtual_router_id 51\nversion 3\nadvert_int {ADVERT_INT}\n"
    text += "virtual_ipaddress {\n192.0.2.80/24\n}\n}\n"
    for number in range(100):
        text += f"virtual_server 192.0.2.80 {1000 + number} {{\nprotocol TCP\nlvs_sched rr\ndelay_loop 600\nwarmup 5\nalpha\n"
        check = "TCP_CHECK {\nretry 1\n}" if number % 2 else ""
        text += "".join(f"real_server 127.1.{number}.{n + 1} 81 {{\n{check}\n}}\n" for n in range(100)) + "}\n"
    director.conf.write_text(text)
    director.up()
    with client:
        is_checked = lambda: fetch(D1, "/?q=refused").text.count("<article>") == 50  # noqa: E731
        assert wait(is_checked, 90, 1), director.log()[-2000:]
        yield director
    director.close()
    client.close()


def measure_adverts(seconds: float) -> float:
    """The longest interval between two adverts, by the kernel's clock."""
    times = []
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, 112) as sock:
        sock.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        group = socket.inet_aton("224.0.0.18") + socket.inet_aton("192.0.2.9")
        sock.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
        sock.settimeout(30)
        while not times or times[-1] - times[0] < seconds:
            whole, nanoseconds = struct.unpack("ll", sock.recvmsg(100, 64)[1][0][2])
            times.append(whole + nanoseconds / 1e9)
    return max(later - earlier for earlier, later in zip(times, times[1:]))


def test_no_client_delays_an_advert(director) -> None:
    quiet, done = measure_adverts(SECONDS), threading.Event()
    answers = {path: [] for path in ("/", "/?q=127.1.7", "/status.json", "/master/WEB")}

    def ask(path: str) -> None:
        while not done.wait(0.02):
            begin = time.monotonic()
            answers[path].append((fetch(D1, path).status, time.monotonic() - begin))

    with trying(
        Row("metrics", "clients that wait for a response or read it, without probes"), 10, director.program.pid
    ):
        stuck = [socket.create_connection((D1, 9650)) for _one in range(10 * http_io.MAX_READERS)]
        for number, sock in enumerate(stuck):
            sock.sendall(b"GET /status.json HTTP/1.0\r\n\r\n" if number % 2 else b"GET /sta")
        becomes(lambda: fetch(D1, "/").status, 200, 20)
        threads = [threading.Thread(target=ask, args=(path,)) for path in answers]
        for thread in threads:
            thread.start()
        loaded = measure_adverts(SECONDS)
        done.set()
        for thread in threads:
            thread.join()
    for sock in stuck:
        sock.close()
    print(f"longest advert interval: {quiet * 1000:.1f} ms without clients, {loaded * 1000:.1f} ms with them")
    for path, got in answers.items():
        times = sorted(seconds for _status, seconds in got)
        print(f"{path}: {len(got)} answers, median {times[len(got) // 2]:.3f} s, longest {times[-1]:.3f} s")
        assert {status for status, _seconds in got} == {200}
    assert loaded < max(quiet, ADVERT_INT) + ADVERT_INT, "no advert is missed"


def test_the_limits_of_the_page(director) -> None:
    pid = director.program.pid
    with trying(Row("metrics", "services, servers and problems on the page"), 10, pid):
        page = fetch(D1, "/").text
        assert page.count("<article>") == services.MAX_SERVICES
        assert page.count('data-label="Server"') == services.MAX_SERVERS
        assert page.count(">critical<") == view.MAX_PROBLEMS
    with trying(Row("metrics", "a text on the page"), 1, pid):
        assert f">{LONG_NAME[:-1]}\u2026<" in page
    with trying(Row("metrics", "events of each process"), 10, pid):
        text = fetch(D1, "/status.json").text
        kinds = [each["event"] for each in json.loads(text)["events"]]
        assert "vrrp-state" in kinds
        assert len([kind for kind in kinds if not kind.startswith("vrrp")]) == recent.MAX_EVENTS
    print(f"the page has {len(page) // 1000} kB, status.json {len(text) // 1000} kB")
    with trying(Row("metrics", "age of the status on the page and in `/status.json`"), 1, pid):
        time.sleep(routes_io.MAX_REUSE + 0.1)
        assert fetch_status(D1)["time"] > json.loads(text)["time"]


@pytest.mark.usefixtures("director")
def test_a_browser_finds_one_server() -> None:
    folder = Path("/run/browser")
    folder.mkdir()
    browser = Browser(folder)
    try:
        browser.resize(1200, 1400)
        browser.call("Page.navigate", url=f"http://{D1}:9650/")
        becomes(lambda: "5,000 of 10,000 servers get clients" in browser.read("#verdict"), True, 30)
        loaded = "performance.getEntriesByType('navigation')[0].loadEventEnd"
        assert wait(lambda: browser.evaluate(loaded), 30) is not None
        browser.photograph(Path(os.environ["OUT"]) / "large.png")
        browser.evaluate("document.getElementById('filter').focus()")
        browser.call("Input.insertText", text="127.1.98.100")
        elapsed = wait(lambda: browser.read(".servers td.name") == "[127.1.98.100]:tcp:81", 20, 0.1)
        assert elapsed is not None
        print(f"loaded in {browser.evaluate(loaded) / 1000:.2f} s, filtered in {elapsed:.2f} s")
        assert browser.complaints == []
    finally:
        browser.close()


def test_a_probe_does_not_wait_for_a_stuck_process(director) -> None:
    pid = fetch_status(D1)["processes"]["vrrp"]["pid"]
    with trying(Row("metrics", "time for the VRRP process to answer a probe"), 1, director.program.pid):
        os.kill(pid, signal.SIGSTOP)
        assert fetch(D1, "/master/WEB") == (503, "the VRRP process does not respond\n")
    becomes(lambda: fetch(D1, "/master/WEB").status, 200, 20)
