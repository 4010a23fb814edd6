# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that this host can load the certificates and keys of the health checks, and a `peer_key file:PATH`."""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check

_IF_MISSING = "correct the path, or install the file on the directors: a reload there refuses a missing one"


def excuse_missing_file(finding: conf.Finding) -> conf.Finding:
    """Make a missing file a mere warning, for `check`. A pre-commit hook runs where the directors' files are not."""
    return replace(finding, tolerated=False) if finding.help == _IF_MISSING else finding


def check_tls_files(document: model.Document, path: str) -> list[conf.Finding]:
    """Return a finding for each unusable file that a check needs. A start tolerates it; `check` and a reload refuse it.
    For a user who may not read the file it is only a warning.
    """
    findings = []
    for keywords, files in dict.fromkeys(_list_used_files(document)):
        from ..checks import tls_io, tls_settings  # noqa: PLC0415 - ssl takes time and memory, and few files need it

        tls = tls_settings.Tls(ca=files.ca, certificate=files.certificate, key=files.key, password=files.password)
        try:
            tls_io.create_context(tls)
        except OSError as error:
            unprivileged = isinstance(error, PermissionError) and os.geteuid() != 0
            message = f"{keywords} cannot be loaded: {error.strerror}"
            remedy = "run the check as root" if unprivileged else "correct the path, or finish installing the files"
            if isinstance(error, FileNotFoundError):
                remedy = _IF_MISSING
            findings.append(
                conf.Finding(conf.WARNING, "unsupported", message, remedy, path, 1, 0, "", tolerated=not unprivileged)
            )
    return findings


def _list_used_files(document: model.Document) -> Iterator[tuple[str, model.Ssl]]:
    """List the files that are loaded together, each with the block and keyword that name them."""
    checks = [check for block in document.virtual_servers for server in block.server_blocks for check in server.checks]
    for tracked in track_check.list_tracked_checks(document):
        checks += tracked.checks
    files = document.ssl
    if files is not None and any(isinstance(check, model.SslGet) for check in checks):
        if files.certificate:
            yield "SSL certificate", model.Ssl(certificate=files.certificate, key=files.key, password=files.password)
        if files.ca:
            yield "SSL ca", model.Ssl(ca=files.ca)
    for check in checks:
        if not isinstance(check, model.TlsCheck) or not effective.may_use_tls(check):
            continue
        if check.tls_ca:
            yield f"{check.keyword} tls_ca", model.Ssl(ca=check.tls_ca)
        if isinstance(check, model.SqlCheck) and check.tls_certificate:
            yield f"{check.keyword} tls_certificate", model.Ssl(certificate=check.tls_certificate, key=check.tls_key)


def check_key_file(document: model.Document, path: str, text: str) -> list[conf.Finding]:
    """The finding for an unusable file of peer_key. A start tolerates it and serves without the link; `check` and a
    reload refuse it. For a user who may not read the file it is only a warning. text: that of the file at `path`.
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
