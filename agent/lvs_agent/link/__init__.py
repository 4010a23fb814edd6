# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses, routes, rules and interfaces of this host. pyroute2 encodes and decodes the messages."""
