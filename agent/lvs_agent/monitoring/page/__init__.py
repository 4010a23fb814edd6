# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status page. The agent renders it; its script only fetches it again, and says so when that fails."""
