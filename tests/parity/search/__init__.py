# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The differential test: generated files and events, played on keepalived and on the agent. See ../README.md."""
