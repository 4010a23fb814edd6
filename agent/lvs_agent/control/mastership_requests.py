# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the operator's mastership requests in a file next to the control socket, so that a new agent continues them.

The file is in /run and uses monotonic seconds, so a reboot ends the requests.
"""

from __future__ import annotations

import json
import logging
import os
import time
from collections.abc import Mapping

from ..atomic_io import replace_file

log = logging.getLogger("lvs-agent")

MastershipRequests = Mapping[str, tuple[str, float]]


class RequestsFile:
    """The present requests. `path` is replaced atomically at every change."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.requests: MastershipRequests = {}
        try:
            with open(path, encoding="utf-8") as file:
                stored = json.load(file)
            now = time.monotonic()
            self.requests = {
                str(name): (str(kind), float(until)) for name, (kind, until) in stored.items() if float(until) > now
            }
        except FileNotFoundError:
            pass
        except (OSError, ValueError, TypeError, AttributeError) as error:
            log.warning("%s is not used: %s", path, error)

    def keep(self, requests: MastershipRequests) -> None:
        """Replace the requests and write them to the file."""
        if requests == self.requests:
            return
        self.requests = dict(requests)
        try:
            if not requests:
                os.unlink(self.path)
                return
            replace_file(self.path, json.dumps(requests).encode(), sync=False)
        except FileNotFoundError:
            pass
        except OSError as error:
            log.warning("cannot write %s: %s; a new agent will not know what was asked", self.path, error.strerror)
