# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs generated sites with the short form and with keepalived's usual file, and shrinks those in which ours does worse."""

import functools
import sys
from collections import Counter

from .. import seeds
from ..cluster.shortcuts import take_shortcuts
from . import boundary, judge, mechanisms, schedule
from .mechanisms import MECHANISMS
from .runs import Run
from .sites import BALANCED, FLOATING


def main():
    parser = seeds.make_parser("sites", __doc__)
    parser.add_argument("--only", choices=(FLOATING, BALANCED), help="draw only floating IPs, or only load balancers")
    parser.add_argument(
        "--without",
        nargs="+",
        choices=("all", *MECHANISMS),
        metavar="MECHANISM",
        help=f"look for a seed in which clients lose more while this is turned off: all, {', '.join(MECHANISMS)}",
    )
    options = parser.parse_args()
    if options.without:
        return _try_mechanisms(options)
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


def _try_mechanisms(options):
    """Return the exit status 1 if no seed needs one of them."""
    unneeded = []
    for name in MECHANISMS if "all" in options.without else options.without:
        print(f"without {name}:", flush=True)
        draw = functools.partial(schedule.draw, kinds=(MECHANISMS[name].kind,))
        find_need = functools.partial(mechanisms.find_need, name)
        list_log_lines = functools.partial(mechanisms.list_log_lines, name)
        if not seeds.run(options, draw, find_need, schedule.shrink, list_log_lines):
            unneeded.append(name)
    print("no seed needs:", ", ".join(unneeded) or "none")
    return int(bool(unneeded))


def _list_log_lines(drawn):
    ours, usual = Run(drawn).record(), Run(drawn, is_usual=True).record()
    return ["The short form:", *ours.network.log, "The usual file:", *usual.network.log]


with boundary.replace_host(), take_shortcuts():
    sys.exit(main())
