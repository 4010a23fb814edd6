# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of an incident in a real browser without a network: no complaint, and usable on a phone, on paper, by keys."""

from __future__ import annotations

import html
import json
import re
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[2] / "unit"))

from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import page, report
from incident.journals import BEGIN, SERVICE, Host
from test_drill_browser import browse, list_page_errors

from lvs_agent.control import events

INSPECT_SCRIPT = """
const inside = frame.contentDocument, root = inside.documentElement;
const shown = [...inside.querySelectorAll('body *')].filter(one => one.getClientRects().length);
const outside = shown.filter(one => !one.closest('figure') && one.getBoundingClientRect().right > frame.clientWidth + 1);
const keys = [...inside.querySelectorAll('a, [tabindex]')].filter(one => one.getClientRects().length);
const reached = keys.filter(one => {
  one.focus();
  return inside.activeElement === one && frame.contentWindow.getComputedStyle(one).outlineStyle !== 'none';
});
const places = keys.filter(one => one.hash).map(one => one.hash);
told.textContent = JSON.stringify({
  width: root.scrollWidth, outside: outside.map(one => one.outerHTML.slice(0, 200)), keys: keys.length,
  reached: reached.length, figures: keys.filter(one => one.tagName == 'FIGURE').length,
  dead: places.filter(one => !inside.querySelector(one)),
  fetched: frame.contentWindow.performance.getEntriesByType('resource').map(one => one.name),
  pictures: [...inside.querySelectorAll('svg')].map(one => one.getBoundingClientRect().width),
});
"""
"""What a page of this width shows, looked at from a page around it."""


@pytest.fixture(scope="module")
def text():
    """The page of 100,000 events, with long names and long lines."""
    answers = {}
    for name in ("director-with-a-long-name-1.example.com", "d2"):
        host = Host()
        for number in range(25_000):
            server = f"192.0.2.{number % 250}:{number % 1000}"
            host.log(number / 50, events.SERVER_DOWN, server, SERVICE)
            state = ("BACKUP", "MASTER", "down timer expired") if number % 2 else ("MASTER", "FAULT", "x" * 300)
            host.log(number / 50 + 0.01, events.VRRP_STATE, f"VI_{number % 500}", *state)
        answers[name] = host.answer()
    return page.page(report.report(answers, {"d3": "No route to host"}, BEGIN, BEGIN + 600))


def inspect_page(folder: Path, text: str, width: int) -> dict:
    """The result of INSPECT_SCRIPT for the page. Nothing is complained of, and nothing is fetched."""
    around = folder / "around.html"
    around.write_text(
        f'<!DOCTYPE html><pre id="told"></pre><iframe id="frame" style="border:0" width="{width}" height="900"'
        f' srcdoc="{html.escape(text)}"></iframe><script>frame.onload = () => {{{INSPECT_SCRIPT}}}</script>'
    )
    done = browse(around, "--dump-dom", f"--window-size={width + 50},1000")
    assert list_page_errors(done.stderr) == []
    match = re.search(r'<pre id="told">(.*?)</pre>', done.stdout, re.DOTALL)
    assert match
    seen = json.loads(html.unescape(match[1]))
    assert seen["fetched"] == []
    return seen


def test_on_a_phone_and_by_keyboard(text, tmp_path) -> None:
    seen = inspect_page(tmp_path, text, 400)
    assert (seen["width"], seen["outside"]) == (400, [])
    assert seen["reached"] == seen["keys"] > seen["figures"] >= 1  # pictures scroll by themselves, by keys too
    assert seen["dead"] == []


def test_on_paper(text, tmp_path) -> None:
    seen = inspect_page(tmp_path, text.replace("@media print", "@media all"), 680)
    assert (seen["width"], seen["outside"]) == (680, [])
    assert all(width <= 680 for width in seen["pictures"])
    assert seen["keys"] == seen["figures"], "links to places of the page are of no use on paper"
