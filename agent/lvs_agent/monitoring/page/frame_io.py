# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole status page as an HTTP answer: the view, with the style and the script from the files beside this one."""

from __future__ import annotations

import base64
import hashlib
import pkgutil
from functools import cache
from typing import TYPE_CHECKING

from ..http_io import Response
from ..status_words import duration
from .markup import SIGNS, Html, escape, join, note, tag

if TYPE_CHECKING:
    from .view import View

_HEAD = Html(
    '<meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">'
    '<link rel="icon" href="data:,"><noscript><meta http-equiv="refresh" content="5"></noscript>'
)


@cache
def _read_asset(name: str) -> tuple[Html, str]:
    """A file of this package, and the source expression that allows it in a Content-Security-Policy."""
    data = pkgutil.get_data(__package__, name) or b""
    return Html(data.decode()), f"'sha256-{base64.b64encode(hashlib.sha256(data).digest()).decode()}'"


def read_assets() -> tuple[tuple[Html, str], tuple[Html, str]]:
    """The style and the script, each with its source expression."""
    return _read_asset("page.css"), _read_asset("refresh.js")


def respond(view: View, query: str, age: float) -> Response:
    """The page. query: the filter's text. age: seconds since the status was read."""
    (style, style_hash), (script, script_hash) = read_assets()
    status, config = view.status, view.status["config"]
    title = tag("title", f"{SIGNS[view.verdict.kind]} {status['host']}: {view.verdict.word}")
    name = tag("h1", status["host"], *([" ", note(status["cluster"])] if status["cluster"] else []))
    pause = tag("button", "Pause", id="pause", type="button", hidden="")
    top, bottom = view.render(query)
    revision = f", revision {config['revision']}" if config["revision"] else ""
    footer = tag(
        "footer",
        f"lvs-agent {status['version']} \u00b7 {config['file']}{revision},",
        f" loaded {duration(max(1, status['time'] - config['loaded_at']))} ago \u00b7 ",
        join([tag("a", "status.json", href="status.json"), " \u00b7 ", tag("a", "metrics", href="metrics")]),
        id="foot",
    )
    has_filter = "checker" in status["processes"]
    body = tag(
        "body",
        tag("p", id="stale", role="alert"),
        tag("header", name, tag("span", id="updated", class_="note"), pause, id="bar"),
        tag(
            "main",
            tag("div", top, id="top"),
            _render_filter(query) if has_filter else "",
            tag("div", bottom, id="bottom"),
        ),
        footer,
        tag("script", script),
        data_age=f"{age:.1f}",
    )
    page = tag("html", tag("head", _HEAD, title, tag("style", style)), body, lang="en")
    policy = (
        f"Content-Security-Policy: default-src 'none'; style-src {style_hash}; script-src {script_hash};"
        " connect-src 'self'; img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
    )
    return Response(200, f"<!doctype html>{page.text}\n".encode(), "text/html; charset=utf-8", (policy,))


def _render_filter(query: str) -> Html:
    field = Html(
        f'<input type="search" name="q" id="filter" value="{escape(query)}" aria-label="Filter the servers"'
        ' placeholder="Filter: name, address, state" autocomplete="off">'
    )
    return tag("form", field, role="search")
