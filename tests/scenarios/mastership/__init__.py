# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peer link never makes things worse: generated files and faults, on whole directors with the link and without.

sites.py writes the files, faults.py has what happens, schedule.py draws both from a seed, runs.py records a run, and
judge.py compares the two, and has the rules for checks of health and of a role. `tools/simulate mastership` runs many seeds.
"""
