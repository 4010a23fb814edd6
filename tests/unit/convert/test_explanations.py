# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every code of a conversion is explained, with a file that gives it and one that does not."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain
from ansible_collections.lvs.cluster.plugins.module_utils.conf.explain import convert

from lvs_agent.convert import conversion, short_form, source
from lvs_agent.convert.names import NO_RESOLVER

CODES = re.findall(r"^@ (\S+)$", convert.CATALOGUE, re.MULTILINE)


def test_every_code_is_there() -> None:
    used = {source.REFUSED, source.MEANING, source.DIFFERENT, source.LOST, source.OPEN, source.UNUSED, source.KEPT}
    assert set(CODES) == used


@pytest.mark.parametrize("code", CODES)
def test_the_examples(code: str) -> None:
    explanation = explain.explain(code)
    assert explanation is not None

    def codes(example: str) -> set:
        text = (
            example
            if re.search("^(virtual|-A)", example, re.MULTILINE)
            else example + "\nvirtual=10.0.0.1:80\n\treal=10.0.0.2:80 gate\n\tchecktype=connect\n"
        )
        converted = conversion.convert([("x", text)], NO_RESOLVER)
        if code == source.KEPT:
            return {finding.code for finding in short_form.shorten(converted.description, (), keepalived=False)[1]}
        return {finding.code for finding in converted.findings}

    assert code in codes(explanation.bad)
    assert code not in codes(explanation.good)
