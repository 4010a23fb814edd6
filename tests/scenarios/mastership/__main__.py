# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs generated files and faults with the peer link and without, and shrinks those in which the link does harm."""

import sys

from .. import seeds
from . import judge, schedule
from .runs import Run
from .shortcuts import take_shortcuts


def main():
    parser = seeds.make_parser("mastership", __doc__)
    parser.add_argument("--units", action="store_true", help="draw only files with `run`")
    options = parser.parse_args()
    themes = schedule.THEMES[-1:] if options.units else schedule.THEMES
    return seeds.run(
        options, lambda seed: schedule.draw(seed, themes), judge.find_violation, schedule.shrink, _list_log_lines
    )


def _list_log_lines(drawn):
    linked = Run(drawn).record()
    return ["With the link:", *linked.cluster.log, "Plain VRRP:", *Run(drawn, linked).record().cluster.log]


with take_shortcuts():
    sys.exit(main())
