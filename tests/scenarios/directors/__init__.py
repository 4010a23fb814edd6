# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole directors in virtual time: the agent's parent and children, from their main functions on.

cluster.py and director.py are what a scenario uses, and files.py writes its configuration. boundary.py lists all that is
replaced; processes.py, sockets.py, kernel.py and servers.py have the models.
"""
