# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out in the preflight whether the module real_server has anything to do on this host. It changes nothing."""

from __future__ import annotations

from ..host import linux_io, settings, sysctl_order
from ..host.module import differs
from . import request


def find_unchanged(run: linux_io.Run, options: request.Options) -> dict[str, object] | None:
    """The result of real_server with these options. None if it has to run: to change, to warn or to fail."""
    try:
        record = linux_io.read_record()
        if not record.owners:  # the host is new
            return None
        wanted = request.describe(run, record, options, None)
        stage = wanted.stages[-1]
        if wanted.warnings or differs(run, record, stage):
            return None
        desired = settings.merge_owners(settings.with_owners(record, stage).owners)
        return None if sysctl_order.warnings(desired, linux_io.sysctl_files()) else wanted.results
    except (linux_io.HostError, settings.RecordError, settings.ConflictError, ValueError):
        return None
