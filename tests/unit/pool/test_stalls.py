# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which servers count as stalled after some looks, all at the time 10."""

import pytest

from lvs_agent.pool.stalls import Progress, Stalls, find_stalls

PROMPT = Progress(None, 9.8, 0.01, has_passed=True)
NOT_ASKED_SINCE = Progress(None, 8.9, 0.01, has_passed=True)
HANGING = Progress(9.0, 8.0, 0.01, has_passed=True)
RETRYING = Progress(9.9, 4.7, 5.0, has_passed=False)
SLOW = Progress(8.6, 6.1, 1.5, has_passed=True)
CASES = {
    "one hangs": ([(HANGING, PROMPT)] * 2, "a"),
    "it has timed out once": ([(RETRYING, PROMPT)] * 2, "a"),
    "only one look": ([(HANGING, PROMPT)], ""),
    "it has responded": ([(HANGING, PROMPT), (HANGING, PROMPT), (PROMPT, PROMPT)], ""),
    "one is slow": ([(SLOW, PROMPT)] * 2, ""),
    "this director may be cut off": ([(HANGING, NOT_ASKED_SINCE)] * 2, ""),
    "most hang": ([(HANGING, HANGING, PROMPT)] * 2, ""),
    "all recover in turn": ([(HANGING, HANGING), (HANGING, PROMPT), (HANGING, PROMPT)], ""),
    "one hangs after that": ([(HANGING, HANGING), (PROMPT, PROMPT), (HANGING, PROMPT), (HANGING, PROMPT)], "a"),
}


@pytest.mark.parametrize(("looks", "stalled"), CASES.values(), ids=CASES)
def test_only_a_sudden_silence_of_a_few_servers_is_a_stall(looks, stalled):
    stalls = Stalls()
    for look in looks:
        stalls = find_stalls(stalls, {name: [check] for name, check in zip("abc", look)}, 10.0)
    assert stalls.stalled == set(stalled)
