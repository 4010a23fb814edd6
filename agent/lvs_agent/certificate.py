# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dates of certificates, which the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.certificate import (
    Certificate,
    describe_expiry,
    read_certificate,
)
from ansible_collections.lvs.cluster.plugins.module_utils.status_types import CertificateRow

__all__ = ["Certificate", "CertificateRow", "describe_expiry", "read_certificate"]
