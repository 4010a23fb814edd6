# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what the response to a request for / says about a site whose user has named no page. Pure.

A working site may have no page there: HAProxy then gives 503, and an API 404. So a response is a fault only if the site
is known to have the page, from this host's earlier responses or from those of a linked host.

A host asks itself from 127.0.0.1, and its partners from another address. An allow-list can treat these differently, so
its responses are never compared: status 403, and a connection that is closed without a response.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from ..checks.outcome import MISDIRECTED, NOT_FOUND, Outcome
from ..failure_kind import FailureKind


class Judgement(NamedTuple):
    """What follows from one response."""

    outcome: Outcome | None
    """The outcome that counts. None: the response says nothing."""
    had_page: bool
    """For the next judgement."""
    asks_partners: bool = False


def judge_response(own: Outcome, partners: Mapping[str, Outcome], *, has_passed: bool, had_page: bool) -> Judgement:
    """Judge this host's response.

    partners: the last outcome of each partner that is being asked, by its label.
    has_passed: this host or a partner has ever given a good response. had_page: this host has given the page itself.
    """
    if own.status == MISDIRECTED:
        return Judgement(Outcome(True, "not served without the site's name") if has_passed else None, had_page)
    if not own.ok:
        may_be_allow_list = own.kind is FailureKind.BAD_RESPONSE and not own.status
        return Judgement(own if has_passed else None, had_page, asks_partners=not (has_passed or may_be_allow_list))
    if own.status != NOT_FOUND:
        return Judgement(own, had_page=True)
    return _judge_lost_page(own, partners) if had_page else Judgement(own, had_page=False)


def _judge_lost_page(own: Outcome, partners: Mapping[str, Outcome]) -> Judgement:
    """The page is gone from this host. That is a fault while a partner has it, and a new release when none has.

    The page is then forgotten, or the VIP would later move to a new host that shows its web server's welcome page.
    """
    for label, outcome in partners.items():
        if outcome.ok:
            lost = own._replace(ok=False, text=f"{own.text}, but {label} has the page")
            return Judgement(lost, had_page=True, asks_partners=True)
    is_gone_everywhere = any(outcome.status == NOT_FOUND for outcome in partners.values())
    return Judgement(own, had_page=not is_gone_everywhere, asks_partners=not is_gone_everywhere)
