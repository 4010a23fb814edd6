# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a `peer_key file:PATH` can be used on this host."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


def check_key_file(document: model.Document, path: str, text: str) -> list[conf.Finding]:
    """The finding for an unusable key file. A start tolerates it and serves without the link; `check` and a reload
    refuse it. For a user who may not read the file it is only a warning. text: that of the file at `path`.
    """
    key = effective.global_defs(document).peer_key or ""
    if not key.startswith("file:"):
        return []
    from ..plan.hmac_keys import key_bytes  # noqa: PLC0415 - rarely needed

    try:
        key_bytes("peer_key", key)
    except ValueError as error:
        unprivileged = isinstance(error.__cause__, PermissionError) and os.geteuid() != 0
        remedy = f"write the key of the other directors (32 to 64 characters) into {key[5:]}"
        lines = (number for number, line in enumerate(text.split("\n"), 1) if "peer_key" in line and key in line)
        finding = conf.Finding(
            conf.WARNING,
            "unsupported",
            f"{error}; without the key there is no link to the other directors",
            "run the check as root" if unprivileged else remedy,
            path,
            next(lines, 1),
            0,
            "",
            tolerated=not unprivileged,
        )
        return [finding]
    return []
