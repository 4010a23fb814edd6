# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the status page and the probe say about a status, and what they leave out."""

from __future__ import annotations

import json
import logging
from html.parser import HTMLParser

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_status_rows, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature

from lvs_agent.control import events, recent
from lvs_agent.monitoring import mastership_probe, problems, public_status
from lvs_agent.monitoring.page import frame_io, services
from lvs_agent.monitoring.page.view import View

HOSTILE = "\"'></title></script><img src=x onerror=alert(1)>\x1b\u202e\udcff"


def server(name="[192.0.2.1]:tcp:80", text="connected", ok=True, **changes):
    check = {"check": "TCP_CHECK", "has_run": True, "ok": ok, "text": text, "age": 1.0, "took": 0.001}
    if not ok:
        check["kind"] = "refused"
    plain = {"alive": True, "held": False, "slow_start": False, "configured_weight": 1, "weight": 1, "reasons": []}
    return {"name": name, **plain, "checks": [check], **changes}


def service(*servers, name="web", **changes):
    return {"name": name, "quorum_up": True, "sorry_server": None, "servers": list(servers), **changes}


def vrrp(name="WEB", word="x", **changes):
    tracked = {"kind": "script", "name": word, "state": "up", "last": word, "output": "", "priority_change": 0}
    one = {
        **dict.fromkeys(("priority", "effective_priority", "master_priority", "virtual_router_id", "since_seconds"), 9),
        **dict.fromkeys(("reason", "why", "interface", "master"), word),
        "state": "MASTER",
        "standby": False,
        "virtual_ipaddress": ["192.0.2.80"],
        "virtual_ipaddress_excluded": [],
        "tracked": [{**tracked, "failing": False, "fault": False, "unchecked": False}],
        **changes,
    }
    return {"instances": {name: one}, "groups": {"G": {"state": one["state"], "members": [name]}}, "mastership": {}}


def make_status(*listed, reported=(), drains=(), word="x", refusal=(), **parts):
    status = {
        **dict.fromkeys(("version", "host", "cluster"), word),
        "time": 9.0,
        "config": {"file": word, "revision": word, "loaded_at": 1.0, "last_refusal": list(refusal)},
        "vrrp": vrrp(),
        "checker": {"kernel": "ok", "drains": list(drains), "services": list(listed or [service(server())])},
        "events": [{"time": 2.0, "event": "drain", "text": word}],
        **parts,
    }
    names = [name for name in ("vrrp", "checker", "peers") if name in status]
    status["processes"] = {name: {"pid": 1, "ready": True, "deaths": 0, "silent": not status[name]} for name in names}
    return {**status, "problems": [list_status_rows([each])[0] for each in problems.collect(status, reported)]}


class Page(HTMLParser):
    """The names of the elements and attributes, and the text."""

    def __init__(self, status, query="") -> None:
        super().__init__()
        self.names, self.text = [], ""
        self.feed(frame_io.respond(View(status), query, 0.0).body.decode())

    def handle_starttag(self, tag, attrs) -> None:
        self.names += [tag, *dict(attrs)]

    def handle_data(self, data) -> None:
        self.text += data


DOWN = server("down-one", "refused", ok=False, alive=False, weight=None, reasons=["down"])
DRAINED = server(weight=0, drained=True, reasons=["drained"])
WAITING = server(weight=0, reasons=["waits"])
SORRY = {"name": "sorry", "in": True}


@pytest.mark.parametrize(
    ("status", "kind", "text"),
    [
        (make_status(), "good", "MASTER of WEB \u00b7 1 of 1 server gets clients"),
        (make_status(vrrp=vrrp(state="BACKUP")), "good", "the master is x"),
        (make_status(vrrp=vrrp(state="BACKUP", master="")), "doubt", "has heard no master"),
        (make_status(vrrp=vrrp(state="FAULT", faults=["interface eth0"])), "bad", "WEB is in FAULT"),
        (make_status(vrrp=None), "bad", "Unknown: the VRRP process"),
        (make_status(checker=None), "bad", "Unknown: the checker process"),
        (make_status(peers=None), "bad", "Unknown: the peers process"),
        (make_status(service(server(), DOWN)), "doubt", "web: down-one is down"),
        (make_status(service(server(), server(alive=False, reasons=["down"]))), "doubt", "is down, rising"),
        (make_status(service(server(ok=False))), "doubt", "failed its last check"),
        (make_status(service(server(), server(ok=False))), "doubt", "192.0.2.1 is failing: connected"),
        (make_status(service(server(checks=[{"check": "X", "has_run": False}]), suspended=True)), "good", "unchecked"),
        (
            make_status(service(server(checks=[{"check": "X", "has_run": False}]))),
            "doubt",
            "the checks have not run yet",
        ),
        (make_status(service(DRAINED, server("b")), drains=[{"server": "192.0.2.1"}]), "doubt", "192.0.2.1 is drained"),
        (make_status(service(server(weight=0))), "bad", "0 of 1 server gets clients"),
        (make_status(service(server(ok=False, held=True, reasons=["kept"]))), "bad", "it fails open"),
        (make_status(service()), "bad", "web: no server takes connections"),
        (make_status(service(DOWN, sorry_server=SORRY)), "bad", "the sorry server serves"),
        (make_status(service(server(weight=5, runtime_weight=5))), "good", "weight set at run time; the file has 1"),
        (make_status(service(server(weight=2, runtime_weight=5))), "good", "2 of 5"),
        (make_status(service(server(), server(weight=None, backup=True, reasons=["waits"]))), "good", "up, waits"),
        (make_status(service(DOWN, server(backup=True), backup_pool={"in": True})), "doubt", "backup servers serve"),
        (make_status(service(WAITING, server(backup=True), backup_pool={"in": True})), "doubt", "up, waits"),
        (
            make_status(reported=[make_finding("snat-missing", "web", "x")]),
            "bad",
            "gets clients, with a critical problem",
        ),
        (make_status(reported=[make_finding("new", "", "something new")]), "doubt", "something new"),
    ],
)
def test_the_verdict(status, kind, text) -> None:
    assert View(status).verdict.kind == kind
    assert text in Page(status).text
    severities = [row["severity"] for row in status["problems"]]
    assert severities[:1] == {"good": [], "doubt": ["warning"], "bad": ["critical"]}[kind], "the status has one list"


def fill(word):
    director = {"answers": False, "trouble": word, "host": word, "page": word}
    here = {"host": word, "page": "", "state": "BACKUP", "master_of": [], "can_take_over": False, "obstacle": word}
    share = {"directors": {word: 1.0}, "drained": False, "agreed": True, "share": 1.0, "trouble": word}
    status = make_status(
        service(server(word, word), name=word, sorry_server={"name": word, "in": False}),
        word=word,
        vrrp=vrrp(word, word, state="BACKUP"),
        peers={"here": here, "directors": {word: director}, "shares": {word: share}},
    )
    status["checker"]["announced"] = {"withdrawn": False, "addresses": {word: word}, "routers": {word: word}}
    return Page(status, word)


def test_text_stays_text() -> None:
    page = fill(HOSTILE)
    assert page.names == fill("harmless").names
    assert page.text.count("<img src=x onerror=alert(1)>\\x1b\\u202e\\xff") > 15


def test_a_large_pool_shows_its_faults_and_the_filter_finds_the_rest() -> None:
    pools = [service(*(server(f"s{n}-{m}.") for m in range(10)), name=f"v{n}.") for n in range(100)]
    pools[-1]["servers"].append(DOWN)
    page = Page(make_status(*pools))
    assert page.names.count("article") == services.MAX_SERVICES
    assert page.text.index("down-one") < page.text.index("s0-0.")
    assert page.text.count("TCP_CHECK") == services.MAX_SERVERS
    assert "50 more services, none with a fault" in page.text
    assert Page(make_status(*pools), "S98-9 up").text.count("TCP_CHECK") == 1


@pytest.mark.parametrize(
    ("query", "found"),
    [("web1", 1), ("10.1.0.1", 1), ("10.1.0.1:80", 1), ("WEB25", 1), ("eb25", 7), ("down", 0), ("download", 255)],
)
def test_the_filter_prefers_a_whole_name(query, found) -> None:
    servers = [server(f"[10.1.0.{number}]:tcp:80", label=f"web{number}") for number in range(1, 256)]
    assert Page(make_status(service(*servers, label="download")), query).text.count("TCP_CHECK") == found


@pytest.mark.parametrize("idle", [DRAINED, server(weight=0, reasons=["broken-path"])])
def test_a_server_that_is_up_without_clients_is_not_counted(idle) -> None:
    text = Page(make_status(service(idle, server("b"), server("c")))).text
    assert text.count("2 of 3 servers get clients") == 2


@pytest.mark.parametrize(
    ("status", "name", "is_master"),
    [
        (make_status(), "WEB", True),
        (make_status(), "G", True),
        (make_status(checker=None), "WEB", True),
        (make_status(), "web", False),
        (make_status(vrrp=None), "WEB", False),
        *((make_status(vrrp=vrrp(state=state)), "WEB", False) for state in ("INIT", "BACKUP", "FAULT")),
        (make_status(vrrp=vrrp(refused_addresses={"192.0.2.80": "nonsense"})), "G", False),
        (make_status(vrrp=vrrp(refused_addresses={"192.0.2.99": "an excluded address"})), "G", True),
        (make_status(reported=[make_finding("vrrp-kernel-differs", "WEB", "the kernel refuses a route")]), "G", True),
    ],
)
def test_the_probe(status, name, is_master) -> None:
    assert (mastership_probe.judge(status, name)[0] is mastership_probe.Verdict.MASTER) is is_master


@pytest.mark.parametrize(
    ("name", "members", "verdict"),
    [
        (None, "AB", 1),
        (None, "A", 2),
        ("2001:DB8:0::1/64", "", 0),
        ("192.0.2.2", "", 1),
        ("fe80::1", "", 2),
        ("C", "", 2),
    ],
)
def test_a_vip_names_its_instance_and_separate_ones_need_a_name(name, members, verdict) -> None:
    instances = {
        "A": {"state": "MASTER", "virtual_ipaddress": ["fe80::1", "2001:db8::1"], "virtual_ipaddress_excluded": []},
        "B": {"state": "BACKUP", "virtual_ipaddress": ["fe80::1"], "virtual_ipaddress_excluded": ["192.0.2.2"]},
    }
    status = {"vrrp": {"instances": instances, "groups": {"G": {"members": list(members)}}}}
    assert mastership_probe.judge(status, name)[0] == verdict


def test_no_secret_is_public() -> None:
    check = "@lvs_agent FTP_CHECK {\n@lvs_agent passwd hunter2-hunter3\n@lvs_agent }"
    text = f"virtual_server 192.0.2.80 21 {{\nprotocol TCP\nreal_server 192.0.2.1 21 {{\n{check}\n}}\n}}\n"
    secrets = public_status.find_secrets(conf.read(text, "a.conf").document)
    assert secrets == {"hunter2-hunter3"}
    routers = vrrp(state="FAULT", faults=["script x"])
    routers["instances"]["WEB"]["tracked"][0].update(last="exit status 1", output="hunter4")
    routers["tracking"] = {"check c": {"last": "/?key=hunter5: HTTP status code 500"}}
    routers["acquisitions"] = {"WEB": {"last": "acquire exited with status 1", "output": "hunter9"}}
    answers = ("530 xhunter2-hunter3x", "530 cut off: hunter2-hun", "/a?hunter6: HTTP status code 200")
    refusal = [each.render() for each in conf.read("@lvs_agent hunter7\n", "a.conf").findings]
    kept = make_finding("new", "", "something new")
    status = make_status(
        service(*(server(text=each) for each in answers)), vrrp=routers, refusal=refusal, reported=[kept]
    )
    logged = [recent.Entry(2.0, event, answers[0]) for event in ("check", "tracked", "not-served")]
    logged.append(recent.Entry(0.5, "check", "of an earlier file: hunter8"))
    public_status.make_public(status, logged, secrets, known_since=1.0)
    assert "hunter" not in json.dumps(status)
    assert [each["code"] for each in status["problems"]] == ["vrrp-fault", "reload-refused", "new"]
    for rest in ("script x (exit status 1)", "a.conf:1:", "/a?********: HTTP status code 200", "530 x********x"):
        assert rest in Page(status).text


def test_a_header_masks_no_address() -> None:
    url = "url {\npath /health\n@lvs_agent header X-Probe 1\n@lvs_agent username health\n}"
    text = (
        f"virtual_server 192.0.2.80 80 {{\nprotocol TCP\nreal_server 192.0.2.1 80 {{\nSSL_GET {{\n{url}\n}}\n}}\n}}\n"
    )
    mask = public_status.make_mask(public_status.find_secrets(conf.read(text, "a.conf").document))
    line = "SSL_GET of [192.0.2.1]:tcp:80 failed: /health: HTTP status code 500"
    assert mask(line) == line


def test_a_storm_of_events_keeps_those_of_other_processes(caplog, monkeypatch) -> None:
    caplog.set_level(logging.INFO)
    monkeypatch.setattr(logging.getLogger(), "handlers", [])
    history, kept = recent.History(), recent.keep_events()
    history.add("vrrp", [recent.Entry(1.0, "vrrp-state", "failover")])
    history.add("vrrp", [])  # a new process
    for number in range(100):
        logging.getLogger("checker").info(events.SERVER_DOWN, number, "web")
        logging.getLogger("checker").info(events.CHECK, "TCP_CHECK", number, "web", "succeeded", "connected")
        logging.getLogger("checker").info("no event")
        history.add("checker", kept.entries)
    expected = [f"{number} of web is down" for number in range(99, 99 - recent.MAX_EVENTS, -1)]
    assert [each.text for each in history.list_latest()] == [*expected, "failover"]


def test_a_stalled_server_gets_no_clients() -> None:
    stalled = server(ok=False, reasons=["stalled"])
    assert "2 of 3 servers get clients in" in Page(make_status(service(stalled, server("b"), server("c")))).text


def test_an_election_and_a_missing_weight_are_said_in_plain_words():
    routers = vrrp(reason="down timer expired", why="no director preempts its priority 9")
    text = Page(make_status(service(server(weight=None)), vrrp=routers)).text
    assert "no director preempts its priority 9" in text
    assert "down timer expired" not in text
    assert "none (set to 1)" in text


def test_an_event_of_the_page_names_no_user_and_no_reason(caplog, monkeypatch):
    caplog.set_level(logging.INFO)
    monkeypatch.setattr(logging.getLogger(), "handlers", [])
    kept = recent.keep_events()
    logging.getLogger("checker").info(events.DRAIN.add_signature(Signature("alice", "100% secret")), "r1", "drained")
    assert [each.text for each in kept.entries] == ["r1: drained, as asked"]


def test_the_verdict_counts_the_services_before_the_failing_servers():
    status = make_status(service(server("r1"), server("r2", "timed out", ok=False), server("r3")))
    assert b"get clients in 1 service, besides 1 that is failing" in frame_io.respond(View(status), "", 0.0).body
