# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a copy of the master's tracked connections in its partner's kernel, by the distribution's conntrackd."""
