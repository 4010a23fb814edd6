# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs generated sites with the short form and with keepalived's usual file, and shrinks those in which ours does worse."""

import functools
import sys
from collections import Counter

from .. import seeds
from ..cluster.shortcuts import take_shortcuts
from . import boundary, judge, schedule
from .runs import Run
from .sites import BALANCED, FLOATING


def main():
    parser = seeds.make_parser("sites", __doc__)
    parser.add_argument("--only", choices=(FLOATING, BALANCED), help="draw only floating IPs, or only load balancers")
    options = parser.parse_args()
    kinds = (options.only,) if options.only else schedule.KINDS
    draw, used = functools.partial(schedule.draw, kinds=kinds), Counter()

    def find_violation(drawn):
        needed = Counter()
        violation = judge.find_violation(drawn, needed)
        if not violation and drawn == draw(drawn.seed):  # and not while it is shrunk
            used.update(needed)
        return violation

    status = seeds.run(options, draw, find_violation, schedule.shrink, _list_log_lines)
    print("seeds that pass by an exception:", ", ".join(f"{name} {count}" for name, count in (+used).items()) or "none")
    return status


def _list_log_lines(drawn):
    ours, usual = Run(drawn).record(), Run(drawn, is_usual=True).record()
    return ["The short form:", *ours.network.log, "The usual file:", *usual.network.log]


with boundary.replace_host(), take_shortcuts():
    sys.exit(main())
