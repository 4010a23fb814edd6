# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The system's OpenSSL decides which ciphers a check offers, not the way Python was built."""

from __future__ import annotations

import ssl
import subprocess

import pytest

from lvs_agent.checks import tls_io
from lvs_agent.checks.tls_settings import Tls


@pytest.fixture(scope="module")
def key_and_certificate(tmp_path_factory):
    path = tmp_path_factory.mktemp("tls") / "both.pem"
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=x", "-keyout", "-"]
    path.write_bytes(subprocess.run(command, capture_output=True, check=True).stdout)
    return path


@pytest.mark.parametrize("cipher", ["AES128-GCM-SHA256", "ECDHE-RSA-AES128-SHA"])
@pytest.mark.needs("openssl")
def test_a_server_with_one_old_cipher_is_reached(key_and_certificate, cipher) -> None:
    theirs = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    theirs.load_cert_chain(key_and_certificate)
    theirs.maximum_version = ssl.TLSVersion.TLSv1_2
    theirs.set_ciphers(cipher)
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    client, server = tls_io.create_context(Tls()).wrap_bio(down, up), theirs.wrap_bio(up, down, server_side=True)
    for side in (client, server, client):
        with pytest.raises(ssl.SSLWantReadError):
            side.do_handshake()
    server.do_handshake()
    client.do_handshake()
    assert client.cipher()[0] == cipher
