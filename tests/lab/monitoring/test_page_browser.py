# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status page in chromium, of two directors that forward real traffic. The tests run in order, on one cluster.

For the pictures, of which `failing-1200.png` can renew docs/_static/status-page.png:

    tests/lab/uml/uml-run -t 900 -m 1500M -o FOLDER -- \\
        $PWD/.venv/bin/python -m pytest -q tests/lab/monitoring/test_page_browser.py
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
from browser import Browser
from netns import Host, KeepOpen, Poller, becomes, bridge, plug, wait
from page_director import PageDirector, fetch, fetch_status

pytestmark = pytest.mark.uml(limit=600, mem="1500M")
D1, D2, VIP, OPERATOR = "192.0.2.1", "192.0.2.2", "192.0.2.80", "192.0.2.9"
SERVERS = ("192.0.2.11", "192.0.2.12", "192.0.2.13")
SECRETS = ("vrrpPw77", "peerKey" + "k3" * 14, "ftpSecret99", "urlToken55", "scriptArg44")
HOSTILE = "<img src=x onerror=alert(1)>"
NAME = "</td><script>alert(2)</script>"
ECHO = f"""
import socket
with socket.create_server(("", 21)) as listener:
    for _one in range(10000):
        with listener.accept()[0] as client, client.makefile("rb") as lines:
            client.sendall(b"220 hello\\r\\n")
            lines.readline()
            client.sendall(b"331 go on\\r\\n")
            client.sendall(b"530 {HOSTILE}\\x1b[2J " + lines.readline())
"""


def write_file(director: PageDirector, other: str, priority: int, more: str = "", tracked: str = "") -> None:
    servers = "".join(
        f"real_server {each} 80 {{\nsnmp_name r{each[-1]}\nweight {weight}\n"
        "HTTP_GET {\nurl {\npath /health\n}\nconnect_timeout 10\n}\n}\n"
        for each, weight in zip(SERVERS, (2, 1, 1))
    )
    director.conf.write_text(f"""global_defs {{
script_user root
@lvs_agent cluster shop
@lvs_agent metrics 0.0.0.0
@lvs_agent metrics_allow 192.0.2.0/28
@lvs_agent peer {other}
@lvs_agent peer_key {SECRETS[1]}
}}
{more}
vrrp_instance WEB {{
interface eth0
virtual_router_id 51
priority {priority}
advert_int 2
authentication {{\nauth_type PASS\nauth_pass {SECRETS[0]}\n}}
virtual_ipaddress {{\n{VIP}/24\n}}
track_interface {{\nuplink\n}}
{tracked}
}}
virtual_server {VIP} 80 {{
snmp_name www\nprotocol TCP\nlvs_sched wrr\nlvs_method DR\ndelay_loop 2\nretry 1\ndelay_before_retry 1
{servers}}}
""")


@pytest.fixture(scope="module")
def lab() -> Iterator[SimpleNamespace]:
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_wrr", "dummy"], check=True)
    bridge("lan")
    # Otherwise the bridge's address follows its ports.
    subprocess.run(["ip", "link", "set", "lan", "address", "02:00:00:00:00:09"], check=True)
    client, real, d1, d2 = Host("client"), Host("real"), PageDirector("d1"), PageDirector("d2")
    plug(client, "eth0", "lan", "192.0.2.8/24")
    for address in (OPERATOR, "192.0.2.99"):  # the browser and the probes run in the guest's own namespace
        subprocess.run(["ip", "addr", "add", f"{address}/24", "dev", "lan"], check=True)
    plug(real, "eth0", "lan", *(f"{each}/24" for each in SERVERS))
    real.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
    real.batch(f"addr add {VIP}/32 dev lo")
    webs = {each: real.web(each) for each in (VIP, *SERVERS)}
    for director, address, other, priority in ((d1, D1, D2, 200), (d2, D2, D1, 100)):
        plug(director, "eth0", "lan", f"{address}/24")
        director.batch("link add uplink type dummy", "link set uplink up")
        write_file(director, other, priority)
        director.up()
        assert wait(lambda: fetch(D1, "/master/WEB").status == 200, 30, 0.5), director.log()
    assert wait(lambda: fetch(D2, "/master/WEB").text == "BACKUP\n", 30, 0.5), d2.log()
    folder = Path("/run/browser")
    folder.mkdir()
    browser = Browser(folder)  # last, because its start takes the guest's only processor
    yield SimpleNamespace(client=client, real=real, d1=d1, d2=d2, webs=webs, browser=browser)
    browser.close()
    for host in (d1, d2, real, client):
        host.close()


def photograph(browser: Browser, name: str) -> None:
    """At both widths, at which nothing may be cut off."""
    for width in (400, 1200):
        browser.resize(width, 300)
        browser.resize(width, browser.evaluate("document.documentElement.scrollHeight"))
        outside = f"each.getBoundingClientRect().right > {width}"
        assert browser.evaluate(f"[...document.querySelectorAll('body *')].filter(each => {outside}).length") == 0
        browser.photograph(Path(os.environ["OUT"]) / f"{name}-{width}.png")


@contextlib.contextmanager
def stopped(pid: int) -> Iterator[None]:
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        with contextlib.suppress(ProcessLookupError):  # the watchdog has replaced it
            os.kill(pid, signal.SIGCONT)


def test_a_server_fails_under_traffic(lab) -> None:
    browser = lab.browser
    browser.call("Page.navigate", url=f"http://{D1}:9650/")
    browser.await_texts("#verdict", "No problems", "MASTER of WEB", "3 of 3 servers get clients")
    browser.await_texts("#directors", "d1 this host", f"BACKUP d2 {D2} can take over")
    browser.await_texts("#vrrp", "uplink")
    clients = [*(KeepOpen(lab.client, VIP, every=2) for _one in range(8)), Poller(lab.client, VIP, every=0.1)]
    assert wait(lambda: sum(map(int, browser.read("td[data-label=Active]").split())) >= 8, 20, 1) is not None
    assert wait(lambda: "0" not in browser.read("td[data-label='Conn/s']").split(), 20, 1) is not None
    photograph(browser, "healthy")
    lab.real.batch(f"addr del {SERVERS[1]}/24 dev eth0")
    browser.await_texts("#verdict", "r2 is down")
    lab.real.batch(f"addr add {SERVERS[1]}/24 dev eth0")
    browser.await_texts("#services", "DR wrr", "3 of 3 servers get clients", "2 transitions", "last failure")
    lab.real.stop(lab.webs[SERVERS[2]], signal.SIGKILL)
    browser.await_texts("#verdict", "Needs attention", "r3 is down", "2 of 3 servers get clients")
    browser.await_texts(".servers tr:first-child", "down for", "r3", SERVERS[2], "refused")
    browser.await_texts("#events", f"www/r3: [{SERVERS[2]}]:tcp:80 of [{VIP}]:tcp:80 is down")
    photograph(browser, "failing")
    for each in clients:
        each.stop()
    assert browser.complaints == []


def test_the_keyboard_filters_and_keeps_its_place(lab) -> None:
    browser = lab.browser
    for focused in ("pause", "r3 is down", "d2", "filter"):
        browser.press("Tab", 9)
        assert focused in browser.evaluate("document.activeElement.id || document.activeElement.textContent")
    browser.call("Input.insertText", text="refused")
    becomes(lambda: browser.read(".servers td.name"), f"r3 [{SERVERS[2]}]:tcp:80", 20)
    browser.press("Tab", 9)
    before = browser.read("#updated")
    becomes(lambda: browser.read("#updated") == before, False, 20)
    assert browser.evaluate("document.activeElement.textContent") == f"www [{VIP}]:tcp:80"
    browser.evaluate("document.getElementById('pause').focus()")
    browser.press("Enter", 13, "\r")
    browser.await_texts("#stale", "Paused")
    browser.press("Enter", 13, "\r")
    browser.await_texts("#verdict", "Needs attention")
    lab.webs[SERVERS[2]] = lab.real.web(SERVERS[2])


def test_a_failover(lab) -> None:
    browser = lab.browser
    browser.call("Page.navigate", url=f"http://{D2}:9650/")
    browser.await_texts("#vrrp", "BACKUP", f"the master is {D1}")
    assert [fetch(each, "/master/WEB") for each in (D1, D2)] == [(200, "MASTER\n"), (503, "BACKUP\n")]
    lab.d1.batch("link set uplink down")
    browser.await_texts("#verdict", "MASTER of WEB")
    browser.await_texts("#events", "(WEB) BACKUP -> MASTER")
    assert [fetch(each, "/master/WEB") for each in (D1, D2)] == [(503, "FAULT\n"), (200, "MASTER\n")]
    photograph(browser, "took-over")
    browser.call("Page.navigate", url=f"http://{D1}:9650/")
    browser.await_texts("#verdict", "Critical", "WEB is in FAULT: interface uplink")
    photograph(browser, "fault")
    lab.d1.batch("link set uplink up")
    browser.await_texts("#verdict", "No problems", "MASTER of WEB")
    assert browser.complaints == []


def test_backup_servers_and_a_weight_at_run_time(lab) -> None:
    browser = lab.browser
    check = "@lvs_agent TCP_CHECK {\n@lvs_agent connect_timeout 10\n@lvs_agent }"
    more = f"""virtual_server 192.0.2.81 80 {{\nprotocol TCP\nlvs_sched wrr\nlvs_method DR\ndelay_loop 2\ndelay_before_retry 1
real_server {SERVERS[2]} 80 {{\n{check}\n}}
@lvs_agent backup_real_server {SERVERS[1]} 80 {{\n{check}\n@lvs_agent }}\n}}
"""
    write_file(lab.d1, D2, 200, more)
    lab.d1.run(*lab.d1.agent("reload"))
    lab.d1.run(*lab.d1.agent("weight", "r1", "7"))
    browser.await_texts("#services", "up, waits up for", "]:tcp:80 backup server", "at run time; the file has 2 7 ")
    lab.real.stop(lab.webs[SERVERS[2]], signal.SIGKILL)
    browser.await_texts("#verdict", "Needs attention", "the backup servers serve")
    browser.await_texts("#services", f"[{SERVERS[1]}]:tcp:80 backup server 1 ")
    browser.await_texts("#events", "take over")
    photograph(browser, "backup")
    lab.webs[SERVERS[2]] = lab.real.web(SERVERS[2])
    lab.d1.run(*lab.d1.agent("weight", SERVERS[0], "--reset"))
    assert browser.complaints == []


def test_history_and_drains_survive_a_rename_a_restart_and_a_dead_checker(lab) -> None:
    director = lab.d1

    def read_status():
        return json.loads(director.run(*director.agent("status", "--json")))

    def read_server():
        checker = read_status().get("checker")
        server = checker["services"][0]["servers"][1] if checker else {}
        return [server.get(key) for key in ("label", "transitions", "drained", "weight")]

    write_file(director, D2, 200)
    director.run(*director.agent("reload"))
    lab.browser.await_texts("#services", "3 of 3 servers get clients")
    lab.browser.call("Page.navigate", url="about:blank")  # the page would log each request that the restart refuses
    director.run(*director.agent("drain", "r2"))
    before = read_status()["checker"]
    director.conf.write_text(director.conf.read_text().replace("snmp_name r", "snmp_name web"))
    director.run(*director.agent("reload"))
    becomes(read_server, ["web2", 2, True, 0], 20)
    assert read_status()["checker"]["counters"]["changes"] == before["counters"]["changes"]
    os.kill(read_status()["processes"]["checker"]["pid"], signal.SIGKILL)
    becomes(lambda: read_status()["processes"]["checker"]["deaths"], 1, 20)
    becomes(read_server, ["web2", 2, True, 0], 20)
    director.run(*director.agent("restart"))
    becomes(read_server, ["web2", 2, True, 0], 20)
    since = [each["services"][0]["servers"][1]["since_seconds"] for each in (before, read_status()["checker"])]
    assert since[0] < since[1]
    director.run(*director.agent("undrain", "www/web2"))
    assert read_server() == ["web2", 2, None, 1]
    assert f"web2: {SERVERS[1]}: serves again" in director.log()


def write_more_services(director: PageDirector, expected: int = 200) -> None:
    """`shop` fails open. `download` has web1 to web12, without checks."""
    check = f"HTTP_GET {{\nurl {{\npath /health\nstatus_code {expected}\n}}\nconnect_timeout 10\n}}"
    checked = "".join(f"real_server {each} 80 {{\nsnmp_name s{each[-1]}\n{check}\n}}\n" for each in SERVERS[:2])
    many = "".join(f"real_server 10.1.0.{number} 80 {{\nsnmp_name web{number}\n}}\n" for number in range(1, 13))
    settings = "protocol TCP\nlvs_sched wrr\nlvs_method DR\ndelay_loop 2\ndelay_before_retry 1"
    more = f"""virtual_server 192.0.2.81 80 {{\nsnmp_name download\n{settings}\n{many}}}
virtual_server 192.0.2.82 80 {{\nsnmp_name shop\n{settings}\n@lvs_agent fail_open\n{checked}}}
"""
    write_file(director, D2, 200, more)
    director.run(*director.agent("reload"))


def test_the_filter_prefers_a_whole_name(lab) -> None:
    write_more_services(lab.d1)
    for query, names in (("web1", "web1 [10.1.0.1]:tcp:80"), ("10.1.0.1", "web1 [10.1.0.1]:tcp:80"), ("down", "")):
        lab.browser.call("Page.navigate", url=f"http://{D1}:9650/?q={query}")
        lab.browser.await_texts("#verdict", "in 3 services")
        becomes(lambda: lab.browser.read(".servers td.name"), names, 20)


def test_a_drained_server_does_not_count(lab) -> None:
    lab.browser.call("Page.navigate", url=f"http://{D1}:9650/")
    lab.d1.run(*lab.d1.agent("drain", "web7"))
    lab.browser.await_texts("#verdict", "16 of 17 servers get clients")
    lab.browser.await_texts("#services", "11 of 12 servers get clients")
    lab.d1.run(*lab.d1.agent("undrain", "web7"))
    lab.browser.await_texts("#verdict", "17 of 17 servers get clients")


def test_the_focus_stays_when_another_service_fails_open(lab) -> None:
    browser = lab.browser
    write_more_services(lab.d1)
    browser.call("Page.navigate", url=f"http://{D1}:9650/")
    browser.await_texts("article:first-of-type", "download")
    browser.evaluate("document.querySelector('article h3 a').focus()")
    assert browser.evaluate("document.activeElement.textContent").startswith("download")
    write_more_services(lab.d1, expected=204)
    browser.await_texts("article:first-of-type", "shop", "2 of 2 servers get clients, 2 of them down", "down, kept")
    assert browser.evaluate("document.activeElement.textContent").startswith("download")
    browser.await_texts("#events", "is down, and kept in service")
    assert not re.search(r"shop/s\d: \S+ of \S+ is up", browser.read("#events"))


def test_on_a_phone_a_problem_has_its_cause_and_leads_to_its_row(lab) -> None:
    browser = lab.browser
    browser.call("Page.navigate", url=f"http://{D1}:9650/?q=web1")
    browser.await_texts("#verdict a", "shop", "/health: HTTP status code 200, expected 204")
    browser.resize(400, 700)
    browser.evaluate("[...document.querySelectorAll('#verdict a')].find(a => a.text.includes('shop')).click()")
    browser.await_texts(":target h3", "shop")
    assert 0 <= browser.evaluate("document.querySelector(':target').getBoundingClientRect().top") < 700
    photograph(browser, "fails-open")


def test_a_last_failure_outlasts_a_reload(lab) -> None:
    write_more_services(lab.d1)
    lab.browser.await_texts("#services", "shop [192.0.2.82]:tcp:80 \u2714")
    reloads = fetch_status(D1)["config"]["reloads"]["accepted"]
    lab.d1.run(*lab.d1.agent("reload"))
    becomes(lambda: fetch_status(D1)["config"]["reloads"]["accepted"], reloads + 1, 20)
    lab.browser.call("Page.navigate", url=f"http://{D1}:9650/?q=s1")
    lab.browser.await_texts(".servers td.text", "ago: HTTP_GET /health: HTTP status code 200, expected 204")
    write_file(lab.d1, D2, 200)
    lab.d1.run(*lab.d1.agent("reload"))


def test_servers_without_the_vip_leave_an_event(lab) -> None:
    lab.browser.call("Page.navigate", url=f"http://{D1}:9650/")
    lab.real.batch(f"addr del {VIP}/32 dev lo")
    try:
        assert wait(lambda: "is not served" in lab.browser.read("#events"), 60, 2) is not None
    finally:
        lab.real.batch(f"addr add {VIP}/32 dev lo")
    lab.browser.await_texts("#events", "is served again")


def test_who_may_ask(lab) -> None:
    for path in ("/", "/status.json", "/metrics", "/master/WEB"):
        assert fetch(D1, path, OPERATOR).status == 200
        assert fetch(D1, path, "192.0.2.99") == (403, "192.0.2.99 is not in metrics_allow\n")
    assert fetch(D1, "/master/web").status == 503


def test_secrets_stay_out_and_text_stays_text(lab) -> None:
    browser = lab.browser
    browser.call("Page.navigate", url=f"http://{D1}:9650/")
    lab.real.start(sys.executable, "-SEc", ECHO, log="/run/echo.log")
    more = f"""vrrp_script "{NAME}" {{\nscript "/bin/cat /{SECRETS[4]}"\ninterval 3\ntimeout 10\nweight -5\n}}
virtual_server {VIP} 21 {{\nprotocol TCP\nlvs_sched wrr\nlvs_method DR\ndelay_loop 2
real_server {SERVERS[0]} 21 {{
snmp_name "{NAME}"
@lvs_agent FTP_CHECK {{\n@lvs_agent login me\n@lvs_agent passwd {SECRETS[2]}\n@lvs_agent }}
}}
real_server {SERVERS[1]} 80 {{
HTTP_GET {{\nurl {{\npath /?token={SECRETS[3]}\nstatus_code 204\n}}\n}}
MISC_CHECK {{\nmisc_path "/bin/false {SECRETS[4]}"\n}}
}}\n}}
"""
    write_file(lab.d1, D2, 200, more, f'track_script {{\n"{NAME}"\n}}')
    lab.d1.run(*lab.d1.agent("reload"))
    browser.await_texts("#services", f"530 {HOSTILE}\\x1b[2J PASS ********", "/?********: HTTP status code 200")
    browser.await_texts("#verdict", NAME, "exit status 1", "every server is down")
    write_file(lab.d1, D2, 200, f"@lvs_agent {SECRETS[4]}\n")
    lab.d1.run(*lab.d1.agent("reload"), check=False)
    browser.await_texts("#verdict", "the last reload was refused")
    photograph(browser, "hostile")
    for_root = lab.d1.run(*lab.d1.agent("status", "--json"), check=False)
    assert all(secret in for_root for secret in SECRETS[3:]), "the listener has something to leave out"
    served = "".join(fetch(D1, path).text for path in ("/", "/status.json"))
    assert [secret for secret in SECRETS if secret in served] == []
    metrics = re.sub(r',output="/bin/cat: [^"]*"', "", fetch(D1, "/metrics").text)  # what a script prints is a label
    assert [line for line in metrics.splitlines() if any(secret in line for secret in SECRETS)] == []
    assert browser.evaluate("document.querySelectorAll('img, main script').length") == 0
    assert browser.complaints == []
    write_file(lab.d1, D2, 200)
    lab.d1.run(*lab.d1.agent("reload"))
    browser.await_texts("#verdict", "No problems")


def test_stuck_processes_are_not_green(lab) -> None:
    processes = fetch_status(D1)["processes"]
    with stopped(processes["vrrp"]["pid"]):
        assert fetch(D1, "/master/WEB") == (503, "the VRRP process does not respond\n")
    becomes(lambda: fetch(D1, "/master/WEB").status, 200, 20)
    with stopped(processes["checker"]["pid"]):
        assert fetch(D1, "/master/WEB").status == 200
        lab.browser.await_texts("#verdict", "the checker child")
    assert lab.browser.complaints == []


def test_a_page_without_its_agent_is_not_green(lab) -> None:
    browser = lab.browser
    with stopped(lab.d1.program.pid):
        browser.await_texts("#stale", "The present state is unknown")
    browser.await_texts("#verdict", "of WEB")
    lab.d1.kill()
    browser.await_texts("#stale", "The agent does not respond")
    assert browser.read("#verdict") == ""
    assert browser.evaluate("document.title") == "? d1: The agent does not respond"
    colours = "[...document.querySelectorAll('.badge.good, .badge.quiet')].map(each => getComputedStyle(each).color)"
    assert set(browser.evaluate(colours)) == {"rgb(69, 81, 94)"}
    photograph(browser, "gone")
    assert [each for each in browser.complaints if '"source": "network"' not in each] == []
    lab.d1.up()
    browser.await_texts("#verdict", "of WEB")
