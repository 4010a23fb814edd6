# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads a configuration file, tries its plans, and keeps the prepared IPVS table.

This file imports nothing: a start sends the prepared table before it loads anything else.
"""
