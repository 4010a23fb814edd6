# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows the servers that `tools/setup servers` has unpacked at their usual paths, to this process and its children only."""

from __future__ import annotations

import ctypes
import os
import subprocess
from pathlib import Path

FOLDER = Path(os.environ.get("LVS_LAB_CACHE", "/var/cache/lvs-lab"), "servers")
CONDA = FOLDER.parent / "conda"
"""`tools/setup conda` makes a folder here for each of its servers. A test that uses one needs `micromamba`."""
CHECKOUT = Path(__file__).resolve().parents[3]
CLONE_NEWNS = 0x20000
OVERLAY = """mount --make-rslave /; mount -t tmpfs tmpfs "$0/layers"
for each in usr etc var/lib var/log var/spool; do
  layer=$0/layers/$each; mkdir -p "$0/tree/$each" "$layer/upper" "$layer/work" "$layer/merged"
  lower=/$each:$0/tree/$each
  [ $each != usr ] || lower=$0/tree/usr:/usr    # a server may come with a newer library than the machine has
  mount -t overlay servers -o "lowerdir=$lower,upperdir=$layer/upper,workdir=$layer/work" "$layer/merged"
  { findmnt -rno TARGET; echo "$1"; } | grep "^/$each/" | while read -r path; do    # an overlay would hide them
    mount --rbind "$path" "$layer/merged${path#/$each}"
  done
  mount --rbind "$layer/merged" "/$each"
done
"""
CONFIGURE = """for user in postgres dovecot dovenull bird Debian-exim; do
  getent passwd $user >/dev/null || useradd --system --user-group --no-log-init --home-dir /nonexistent $user
done
[ -e /etc/bird/bird.conf ] || install -D -o bird -g bird -m 640 /usr/share/bird2/bird.conf /etc/bird/bird.conf
install -d -o Debian-exim -g Debian-exim /var/spool/exim4 /var/log/exim4
mkdir -p /etc/news/leafnode
[ -e /etc/news/leafnode/config ] || printf 'server = localhost\\nexpire = 20\\n' >/etc/news/leafnode/config
install -d -o news -g news $(seq -f /var/spool/news/message.id/%03g 0 999)
"""
"""What the packages' own scripts would do."""


def mount() -> None:
    """Enter a mount namespace with the servers, unless none were unpacked. Call it before any thread starts."""
    if os.geteuid() or (FOLDER / "layers/usr").exists() or not (FOLDER / "packages").exists():
        return
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS):
        return  # without namespaces no lab test runs, and tools/probe gives the reason
    (FOLDER / "layers").mkdir(exist_ok=True)
    subprocess.run(["sh", "-ec", OVERLAY + CONFIGURE, FOLDER, CHECKOUT], check=True)
