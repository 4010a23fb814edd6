# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulator of two to five linked directors in virtual time, from one seed.

The directors are those of ../directors. `site.py` writes their files, and `world.py` has the gateway and its clients.
`schedule.py` draws and shrinks faults, `guarantees.py` judges by what clients get, `defects.py` puts
faults back into the agent. `tools/simulate` runs many seeds.
"""
