# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The states of a change that its guard publishes, and that plays read."""

from __future__ import annotations

WATCHING, GOOD, CONFIRMED, BACK = "watching", "good", "confirmed", "back"
