# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server that closes without close_notify: OpenSSL no longer shows its certificate then."""

from __future__ import annotations

import contextlib
import ssl
import subprocess
from types import SimpleNamespace

import pytest

from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.tls_io import TlsConversation
from lvs_agent.checks.tls_settings import Tls


@pytest.mark.needs("openssl")
def test_the_expiry_is_still_told(tmp_path):
    key, certificate = tmp_path / "key", tmp_path / "certificate"
    words = "openssl req -x509 -newkey rsa:2048 -nodes -days 3 -subj /CN=lab"
    subprocess.run([*words.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
    theirs, ours = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    theirs.load_cert_chain(certificate, key)
    ours.load_verify_locations(certificate)
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    server = theirs.wrap_bio(incoming, outgoing, server_side=True)
    inner = SimpleNamespace(opened=lambda: (b"", None), ended=lambda: Outcome(True, "complete"))
    check = TlsConversation(ours, "lab", inner, Tls(verify=True, expiry=14))
    data = check.opened()[0]
    for _turn in range(3):
        incoming.write(data)
        with contextlib.suppress(ssl.SSLWantReadError):
            server.do_handshake()
        data = check.received(outgoing.read())[0]
    outcome = check.ended()
    assert (outcome.ok, outcome.warning) == (True, "the certificate expires in 3 days")
