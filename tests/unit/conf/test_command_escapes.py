# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An escape in a script's argument ends at the same place for both engines."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax.words import command, split_command


@pytest.mark.parametrize(("argument", "written"), [("$0", r"\0440"), ('"ab"', r"\042ab\x22"), ("$x", r"\x24x")])
def test_no_digit_follows_a_hexadecimal_escape(argument, written):
    text = command(("/bin/echo", argument))
    assert text == f"\"/bin/echo '{written}'\""
    assert split_command(text[1:-1]) == ["/bin/echo", argument]
