# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the id of the cluster's revision, which the role `director` writes as one line: `ID SHA256`."""

from __future__ import annotations

import json

from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.paths import REVISION_FILE, REVISION_SIGNATURE_FILE

PATH = REVISION_FILE


def read_revision(sha256: str, path: str = PATH) -> str:
    """The id of the revision that contains the configuration file with this digest. '' if it is unknown."""
    try:
        with open(path, encoding="ascii") as file:
            revision, digest = file.read(200).split()
    except (OSError, ValueError):
        return ""
    return revision if digest == sha256 and revision.isalnum() else ""


def read_signature(revision: str, path: str = REVISION_SIGNATURE_FILE) -> signature.Signature:
    """Return who has installed this revision. That is known once it is confirmed."""
    if not revision:
        return signature.UNSIGNED
    try:
        with open(path, encoding="ascii") as file:
            return signature.load(json.load(file)[revision])
    except (OSError, ValueError, LookupError, TypeError):
        return signature.UNSIGNED
