# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench`: runs the benchmarks one after the other, and renews the tables of ../results.md from their output.

sections.py  which programs run, with which sizes
runs.py      runs one, notes the machine and its load, and keeps the result
figures.py   what a program prints for the page: tables, headlines, targets
page.py      puts the figures into the page
chart.py     draws the headlines
"""
