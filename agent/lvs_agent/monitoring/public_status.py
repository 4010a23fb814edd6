# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status as the HTTP listener may show it: without secrets, and without text that may hold unknown ones. Pure.

Left out are the output of scripts, the query of a URL, the quoted text of a refused file, and who gave a command and
why. What a server answers to a check is shown with the configuration's secrets masked, because it may repeat a login.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from functools import cache
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.fields import Declared, keywords
from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import MASK, URL_QUERY
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import split_status_rows

from . import problems
from .status_parts import read_acquisitions, read_directors, read_instances, read_services, read_trackers

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import LastRun, PublicStatus, Status

    from ..control.recent import Entry

_PLACE_AND_CODE = re.compile(r".*?: (?:error|warning)\[[a-z0-9-]+\]")
_START_LENGTH = 8
"""Characters by which a secret is recognised, because a server's answer may be cut off amid it."""
_MIN_LENGTH = 4
"""A shorter secret is masked only as a whole word."""
_RELOAD_TIME = 5.0
"""Seconds allowed for a new file to reach the checker, and for the checker's status to reach the listener."""
_QUOTING = ("check", "tracked", "not-served")
"""The events that quote a server."""
_NEVER_QUOTED = (model.HttpUrl, model.GrpcCheck)
"""Their results have no text of the server. Masking a header's value such as `1` would only spoil addresses."""


def find_secrets(document: Declared) -> frozenset[str]:
    """The values of the secret keywords in a document that the result of a check may quote."""

    @cache
    def list_secret_fields(block: type) -> frozenset[str]:
        return frozenset(each.attribute for each in keywords(block) if each.secret)

    def walk(value: object, *, is_secret: bool) -> Iterator[str]:
        if isinstance(value, Declared) and not isinstance(value, _NEVER_QUOTED):
            block: type = value.__class__
            secret = list_secret_fields(block)
            for name, part in vars(value).items():
                yield from walk(part, is_secret=is_secret or name in secret)
        elif isinstance(value, tuple):
            for part in value:
                yield from walk(part, is_secret=is_secret)
        elif is_secret and isinstance(value, str) and value.strip():
            yield value

    return frozenset(walk(document, is_secret=False))


def make_mask(secrets: Iterable[str]) -> Callable[[str], str]:
    """A function that masks these secrets and the queries of URLs in a text."""
    # The last word of `Bearer TOKEN` may come back alone, and some checks quote an answer as bytes.
    words = {word for secret in secrets for word in (secret, secret.split()[-1])}
    words |= {repr(word.encode("utf-8", "replace"))[2:-1] for word in words}
    longest_first = sorted(words, key=len, reverse=True)

    @cache
    def mask(text: str) -> str:
        for word in longest_first:
            if word in text:
                whole_word = rf"(?<!\w){re.escape(word)}(?!\w)"
                text = text.replace(word, MASK) if len(word) >= _MIN_LENGTH else re.sub(whole_word, MASK, text)
        for word in longest_first:
            if len(word) > _START_LENGTH and word[:_START_LENGTH] in text:
                text = re.sub(rf"{re.escape(word[:_START_LENGTH])}\S*", MASK, text)
        return URL_QUERY.sub(f"?{MASK}", text)

    return mask


def mask_tracked(status: Status, secrets: Iterable[str]) -> None:
    """Mask in place the only results that metrics quote: those of what the instances track."""
    mask = make_mask(secrets)
    for instance in read_instances(status).values():
        for each in instance["tracked"]:
            each["last"], each["output"] = mask(each["last"]), mask(each["output"])


def _remove_signatures(part: object) -> None:
    if isinstance(part, dict):
        part.pop("asked_by", None)
        for key, inner in part.items():
            if key != "services":  # they are most of a large status, and have no signature
                _remove_signatures(inner)
    elif isinstance(part, list):
        for inner in part:
            _remove_signatures(inner)


def make_public(status: PublicStatus, events: Iterable[Entry], secrets: Iterable[str], known_since: float = 0) -> None:
    """Change a status in place, and add the key `events`.

    secrets: those of all files since the time `known_since`. An older result may quote others, so it is left out.
    """
    mask, derived = make_mask(secrets), set(problems.collect(status))
    reported = [each for each in split_status_rows(status.get("problems", ())) if each not in derived]
    _remove_signatures(status)
    places = (_PLACE_AND_CODE.match(finding) for finding in status["config"]["last_refusal"])
    status["config"]["last_refusal"] = [place[0] if place else "the file cannot be read" for place in places]
    results: list[LastRun] = [each for instance in read_instances(status).values() for each in instance["tracked"]]
    results += read_trackers(status).values()
    for each in results:
        each.pop("output", None)
        if "last" in each:
            each["last"] = mask(each["last"])
    for director in read_directors(status).values():
        director["obstacle"] = mask(director["obstacle"])
    for acquisition in read_acquisitions(status).values():
        acquisition.pop("output", None)
    for service in read_services(status):
        for check in (check for server in service["servers"] for check in server["checks"] if "text" in check):
            check["text"] = mask(check["text"])
        for failure in (server["last_failure"] for server in service["servers"] if "last_failure" in server):
            is_known = status["time"] - failure["age"] >= known_since + _RELOAD_TIME
            failure["text"] = mask(failure["text"]) if is_known else ""
    status["problems"] = problems.list_rows(status, reported)
    status["events"] = [
        {"time": each.time, "event": each.event, "text": mask(each.text) if each.event in _QUOTING else each.text}
        for each in events
        if each.event not in _QUOTING or each.time >= known_since
    ]
