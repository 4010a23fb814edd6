# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes certificates with any dates. Of OpenSSL 3.0's commands, only `ca` can."""

from __future__ import annotations

import ssl
import subprocess
import time
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pathlib import Path

HOUR, DAY = 3600, 86400
SITE = "shop.example"
_SETTINGS = """[ca]
default_ca = lab
[lab]
database = index
rand_serial = yes
new_certs_dir = .
default_md = sha256
unique_subject = no
copy_extensions = copy
policy = any
[any]
commonName = supplied
"""


class Authority:
    """Keeps its files in a folder: its own certificate `ca`, and `key`, which all certificates share."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.ca, self.key = folder, folder / "ca", folder / "key"
        (folder / "settings").write_text(_SETTINGS)
        (folder / "index").touch()
        self._run("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=lab -keyout key -out ca")

    def issue(self, lifetime: float, left: float, *, name: str = SITE, is_self_signed: bool = False) -> Path:
        """Return the file of a certificate that lives for so many seconds, of which so many are left."""
        end = time.time() + left
        dates = [time.strftime("%Y%m%d%H%M%SZ", time.gmtime(moment)) for moment in (end - lifetime, end)]
        path = self.folder / f"{time.monotonic_ns()}.pem"
        self._run(f"req -new -key key -subj /CN={name} -addext subjectAltName=DNS:{name} -out request")
        signer = "-selfsign" if is_self_signed else "-cert ca"
        self._run(
            f"ca -batch -notext -config settings {signer} -keyfile key -in request -out {path.name}"
            f" -startdate {dates[0]} -enddate {dates[1]}"
        )
        return path

    def make_context(self, certificate: Path) -> ssl.SSLContext:
        """Return what a server needs to show a certificate."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, self.key)
        return context

    def _run(self, words: str) -> None:
        subprocess.run(["openssl", *words.split()], cwd=self.folder, check=True, capture_output=True)
