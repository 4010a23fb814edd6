# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every line of the agent's dumps is a line that Debian's keepalived wrote for the same file: tests/vectors/dumps."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.monitoring.dumps import as_json, checker, vrrp
from lvs_agent.plan import checks

VECTORS = Path(__file__).parents[2] / "vectors" / "dumps"
VARIES = re.compile(r"( (Last transition =|Received:|Sent:|Became master:|Released master:)).*")
"""Labels whose values depend on the moment."""


def agent_dumps(name: str) -> dict[str, str]:
    """The agent's dumps for a file, of its status beside it."""
    document = read((VECTORS / f"{name}.conf").read_text(), "k.conf").document
    status = json.loads((VECTORS / f"{name}.status.json").read_text())
    if name == "servers":
        services = checks.plan(document).services
        return {"keepalived_check.data": checker.checkers(document, status, services, "lab")}
    return {
        "keepalived.data": vrrp.data(document, status),
        "keepalived.stats": vrrp.stats(document, status, {}),
        "keepalived_bfd.data": checker.sessions(document, status, "lab"),
        "keepalived_parent.data": checker.parent(document, "lab"),
    }


def lines(text: str) -> list[str]:
    return [VARIES.sub(r"\1", line) for line in text.splitlines()]


def missing(ours: list[str], theirs: list[str]) -> list[str]:
    """Lines of ours that do not stand in theirs, in this order."""
    extra, left = [], list(theirs)
    for line in ours:
        if line in left:
            del left[: left.index(line) + 1]
        else:
            extra.append(line)
    return extra


@pytest.mark.parametrize(
    ("conf", "name"), [(conf, name) for conf in ("routers", "servers") for name in agent_dumps(conf)]
)
def test_every_line_is_one_of_keepalived(conf: str, name: str) -> None:
    ours = lines(agent_dumps(conf)[name])
    assert len(ours) > 5
    assert missing(ours, lines((VECTORS / "keepalived-2.2.7" / name).read_text())) == []


def test_json_has_the_same_keys_and_values() -> None:
    document = read((VECTORS / "routers.conf").read_text(), "k.conf").document
    status = json.loads((VECTORS / "routers.status.json").read_text())
    theirs = json.loads((VECTORS / "keepalived-2.2.7" / "keepalived.json").read_text())
    ours = json.loads(as_json.as_json(document, status, {}))
    for one, two in zip(theirs, ours):
        assert one["stats"].keys() == two["stats"].keys()
        assert {**one["data"], "last_transition": 0} == {**two["data"], "last_transition": 0}
    assert len(theirs) == len(ours) == 2
