# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A property test of pools and tracking: one director's checker, tracker and VRRP process in virtual time.

cases.py draws a configuration and its events from a seed. director.py runs it on a director of ../directors.
properties.py judges what clients and scripts see. `tools/simulate-pools` runs many seeds.
"""
