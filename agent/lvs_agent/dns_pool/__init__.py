# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real servers from DNS: the lookup, which records are accepted, and when a server joins, drains and goes."""
