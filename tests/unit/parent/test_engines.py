# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which keepalived stands in the way of an agent."""

from __future__ import annotations

import pytest

from lvs_agent.parent import engines_io as engines


@pytest.mark.parametrize(
    ("words", "roles"),
    [
        ("", (True, True)),
        ("-n -l -f /etc/x", (True, True)),
        ("-P", (True, False)),
        ("-nlP", (True, False)),
        ("--check", (False, True)),
        ("-C -P", (True, True)),
        ("-f -P", (True, True)),
        ("-t", (False, False)),
        ("--nonsense", (True, True)),
    ],
)
def test_what_a_keepalived_does(words: str, roles: tuple) -> None:
    assert engines.roles_of(words.split()) == roles
