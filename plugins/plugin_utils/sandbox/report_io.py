# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the sandbox's first process tells the action: a line of JSON for each event, as it happens."""

from __future__ import annotations

import enum
import json
import sys


class Event(enum.Enum):
    """Each has a text."""

    STEP = "step"
    DETAIL = "detail"
    ASSUMED = "assumed"
    """Only the real hosts can confirm it."""
    WARNING = "warning"
    """Of the playbook `check`."""
    UNPROVED = "unproved"
    """Because of the configuration."""
    UNABLE = "unable"
    """Unproved because of this machine."""
    FAILED = "failed"
    PASSED = "passed"


def report(event: Event, *texts: str) -> None:
    """Send an event for each distinct text."""
    for text in dict.fromkeys(texts):
        sys.stdout.write(json.dumps([event.value, text]) + "\n")
    sys.stdout.flush()
