# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits for the output of tracked scripts (docs/limits.md) at their edge and ten times beyond."""

from __future__ import annotations

import select

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure
from limit_trials import Row, edge_and_beyond, trying

from lvs_agent.notify import output
from lvs_agent.notify.scripts import Job, Scripts

pytestmark = pytest.mark.netns(limit=300)  # the processes that are left end with the namespace


@pytest.fixture
def scripts():
    scripts = Scripts(insecure)
    yield scripts
    scripts.close()
    scripts.wait()


def run(scripts, code, count=1):
    """The outputs of so many scripts that are started together; all must succeed."""
    for number in range(count):
        scripts.start(Job(("/bin/sh", "-c", code), "root", ident=str(number), capture=True))
    texts = []
    while len(texts) < count:
        readable, writable, _broken = select.select([scripts], [scripts] if scripts.pending else [], [], 120)
        assert readable or writable
        scripts.flush()
        assert [status for _ident, status in scripts.results() if status] == []
        texts += scripts.outputs.values()
    return texts


@edge_and_beyond
def test_shown_output(scripts, times):
    with trying(Row("Tracked scripts", "output shown in the status"), times, scripts.pid):
        (text,) = run(scripts, f"printf %0{output.KEPT_BYTES * times}d 0")
    assert text == "..." * (times > 1) + "0" * output.KEPT_BYTES


@edge_and_beyond
def test_output_of_one_run(scripts, times):
    with trying(Row("Tracked scripts", "output of one run"), times, scripts.pid):
        (text,) = run(scripts, f"head -c {output.FLOOD_BYTES * times} /dev/zero")
    assert (text == output.FLOODED) is (times > 1)


@edge_and_beyond
def test_output_that_is_held_open(scripts, times):
    with trying(Row("Tracked scripts", "runs of a script whose output is still held open"), times, scripts.pid):
        texts = [run(scripts, "sleep 600 & echo up")[0] for _run in range(output.MAX_DRAINS * times)]
    assert texts.count("up") == output.MAX_DRAINS


@edge_and_beyond
def test_running_scripts(scripts, times):
    with trying(Row("Tracked scripts", "running scripts whose output is kept"), times, scripts.pid):
        texts = run(scripts, "echo up; exec sleep 20", output.MAX_PIPES * times)
    assert set(texts) == ({"up"} if times == 1 else {"up", output.NO_PIPE})
