# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The content of the status page: the verdict, the problems, then the parts and the latest events. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    CRITICAL,
    parse_status_row,
    split_status_rows,
)

from ..status_parts import read_directors, read_instances
from ..status_words import BAD, DOUBT, State, describe_serving, duration, judge_overall
from . import directors, services
from .markup import SIGNS, Html, badge, count, join, make_id, mark_code, note, section, tag

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import ProblemRow, PublicStatus

MAX_PROBLEMS, MAX_WORDS = 20, 8
"""The most problems on the page, and the most words of the filter."""


class View:
    """One public status, prepared once for all requests. `verdict` follows from the list of problems alone."""

    def __init__(self, status: PublicStatus) -> None:
        self.status = status
        critical = {one.subject for one in split_status_rows(status["problems"]) if one.severity == CRITICAL}
        checker = status.get("checker")
        self._services = services.read(checker, critical) if checker else []
        self.verdict = judge_overall({row["severity"] for row in status["problems"]})
        self._top = join([self._render_verdict(), *directors.render(status)])
        self._events = self._render_events()

    def render(self, query: str) -> tuple[Html, Html]:
        """The parts above and below the filter, which has this text."""
        sections: list[Html] = []
        if self._services:
            words = query.lower().replace(",", " ").split()[:MAX_WORDS]
            sections.append(section("services", "Services", *services.render(self._services, words)))
        elif "checker" in self.status["processes"] and not self.status.get("checker"):
            sections.append(directors.render_unknown("services", "Services", "checker"))
        return self._top, join([*sections, self._events])

    def _render_verdict(self) -> Html:
        problems = self.status["problems"]
        items = list(map(self._render_problem, problems[:MAX_PROBLEMS]))
        if len(problems) > MAX_PROBLEMS:
            items.append(tag("li", note(f"and {len(problems) - MAX_PROBLEMS:,} more")))
        heading = tag("h2", tag("i", SIGNS[self.verdict.kind], aria_hidden="true"), self.verdict.word, role="status")
        parts = [tag("header", heading, tag("p", self._summarize())), *([tag("ul", *items)] if items else [])]
        return tag("section", *parts, id="verdict", class_=self.verdict.kind)

    def _render_problem(self, row: ProblemRow) -> Html:
        """The link has no query, because the filter may hide the row."""
        state = State(row["severity"], BAD if row["severity"] == CRITICAL else DOUBT)
        shown = (
            *read_instances(self.status),
            *read_directors(self.status),
            *(one.status["name"] for one in self._services[: services.MAX_SERVICES]),
        )
        has_row = row["subject"] and row["subject"] in shown
        text = tag("a", row["text"], href=f"./#{make_id(row['subject'])}") if has_row else row["text"]
        remedy = tag("div", note(mark_code(parse_status_row(row).remedy)))
        return tag("li", badge(state), tag("span", text, remedy), data_key=make_id(f"{row['code']} {row['subject']}"))

    def _summarize(self) -> str:
        instances = read_instances(self.status)
        by_state: dict[str, list[str]] = {}
        for name, one in instances.items():
            by_state.setdefault(one["state"], []).append(name)
        parts = [
            f"{state} of {', '.join(names) if len(names) <= 3 else count(len(names), 'instance')}"
            for state, names in by_state.items()
        ]
        servers = [server.status for service in self._services for server in service.servers]
        if self._services:
            parts.append(describe_serving(servers, f" in {count(len(self._services), 'service')}"))
        return " \u00b7 ".join(parts)

    def _render_events(self) -> Html:
        now = self.status["time"]
        items = [
            tag(
                "li",
                tag("time", f"{duration(max(1, now - each['time']))} ago", data_at=f"{each['time']:.3f}"),
                tag("span", mark_code(each["text"]) if each["event"] == "segment-finding" else each["text"]),
            )
            for each in self.status["events"]
        ]
        content = (
            tag("ol", *items, tabindex=0, aria_label="Latest events") if items else tag("p", "None.", class_="more")
        )
        return section("events", "Latest events", content)
