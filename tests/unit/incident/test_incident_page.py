# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page: what logs say stays text, it needs nothing outside, and many events make it neither slow nor large."""

from __future__ import annotations

import html.parser
import time

from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import drawing, page, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident.times import clock

from lvs_agent.control import events

from .journals import BEGIN, SERVICE, VIP, Host

EVIL = "</td><script>alert(1)</script><img src=x onerror=alert(1)>{{ 7 * 7 }}"


class Page(html.parser.HTMLParser):
    """The page's tags, whether they close, and the addresses that it refers to."""

    def __init__(self, text):
        super().__init__()
        self.tags, self.open, self.places, self.text = set(), [], [], ""
        self.feed(text)

    def handle_starttag(self, tag, attrs):
        self.tags.add(tag)
        self.places += [value for name, value in attrs if name in ("src", "href")]
        if tag not in ("meta", "br", "img", "path", "line", "rect"):
            self.open.append(tag)

    def handle_endtag(self, tag):
        if tag not in ("path", "line", "rect"):
            assert self.open.pop() == tag

    def handle_data(self, data):
        self.text += data


def render_page(hosts, missing=None):
    answers = {name: host.answer() for name, host in hosts.items()}
    return page.page(report.report(answers, missing or {}, BEGIN, BEGIN + 600))


def test_text_of_logs_stays_text():
    host = Host().log(100.0, events.CHECK, "HTTP_GET", "192.0.2.11:80", EVIL, "failed", EVIL)
    host.log(100.0, events.SERVER_DOWN, "192.0.2.11:80", EVIL)
    host.log(110.0, events.VRRP_STATE, "VI_1", "BACKUP", "FAULT", EVIL)
    host.say(120.0, EVIL, level=3)
    host.changes.append({"at": BEGIN + 50, "what": "confirmed", "reasons": [EVIL], "difference": [EVIL]})
    seen = Page(render_page({"d1": host, EVIL: Host()}, {"d<2>": EVIL}))
    assert seen.tags.isdisjoint({"script", "img"})
    assert all(place.startswith("#") for place in seen.places)
    assert seen.open == []
    assert EVIL in seen.text


def test_the_text_says_what_the_picture_shows():
    d1 = Host(priority=150).log(100.0, events.VRRP_STATE, "VI_1", "MASTER", "FAULT", "interface eth0 is down")
    d2 = Host().log(103.6, events.VRRP_STATE, "VI_1", "BACKUP", "MASTER", "down timer expired")
    for second in (110.0, 120.0):
        d2.log(second, events.SERVER_DOWN, "192.0.2.11:80", SERVICE)
        d2.log(second + 5, events.SERVER_UP, "192.0.2.11:80", SERVICE)
    incident = report.report({"d1": d1.answer(), "d2": d2.answer()}, {}, BEGIN, BEGIN + 600)
    near, whole = drawing.pictures(incident)
    assert near["sentences"] == [
        f"Master of {VIP}: d1 until {clock(BEGIN + 100)}; d2 from {clock(BEGIN + 103.6)}.",
        f"192.0.2.11:80 was down 2 times, first at {clock(BEGIN + 110)}.",
    ]
    text = Page(page.page(incident)).text
    for picture in (near, whole):
        assert all(sentence in text for sentence in picture["sentences"])
        shown = " ".join(picture["sentences"])
        assert all(word in shown for lane in picture["lanes"] for word in lane["label"].split() if word[0].isdigit())


def test_a_hundred_thousand_events():
    host = Host()
    for number in range(25_000):
        host.log(number / 50, events.SERVER_DOWN, f"192.0.2.{number % 250}:{number % 1000}", SERVICE)
        host.log(number / 50 + 0.01, events.VRRP_STATE, f"VI_{number % 500}", "BACKUP", "MASTER", "down timer expired")
    answers = dict.fromkeys(["d1", "d2"], host.answer())
    begin = time.process_time()
    incident = report.report(answers, {}, BEGIN, BEGIN + 600)
    text = page.page(incident)
    print(f"{time.process_time() - begin:.1f} s of processor time, {len(text.encode())} bytes")
    assert len(text.encode()) < 5e6
    assert incident["left_out"]["less important"] + sum(one.get("count", 1) for one in incident["events"]) == 100_000
    assert "less important ones" in text


def test_times_with_two_masters_that_overlap_are_shaded_once():
    """Many shades above one another would hide the rows."""
    odd = [{"begin": begin, "end": end, "hosts": ["d1", "d2"]} for begin, end in ((20, 30), (10, 40), (60, 70))]
    scale = drawing.Scale(0.0, 0.0, 100.0)
    bands = drawing._bands({"odd": odd}, scale)
    assert [(one["x"], round(one["x"] + one["w"], 2)) for one in bands] == [
        (scale(10), scale(40)),
        (scale(60), scale(70)),
    ]
