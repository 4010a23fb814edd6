# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The engines: how each is called, and what it logs when it serves and when a reload is done."""

from __future__ import annotations

import sys
from dataclasses import dataclass
from typing import TYPE_CHECKING

from . import ROOT

if TYPE_CHECKING:
    from pathlib import Path

TRIXIE = ROOT / ".cache" / "trixie" / "usr"


@dataclass(frozen=True)
class Engine:
    """One of them; `program` is a shell script."""

    title: str
    program: str
    ready: str
    reloaded: str

    @property
    def environment(self) -> dict[str, str]:
        """For the words of a step."""
        return {"ENGINE": PROGRAM, "READY": self.ready, "RELOADED": self.reloaded}


PROGRAM = "/usr/local/sbin/engine"
"""Where each host has its engine's script."""
KEEPALIVED = ("Startup complete|Starting Healthcheck child", "Reload complete|Got SIGHUP")


def make_agent(checkout: Path) -> Engine:
    """Return the agent of a checkout."""
    return Engine(
        "lvs-agent",
        f"#!/bin/sh\nexport PYTHONDONTWRITEBYTECODE=1 PYTHONPATH={checkout}/agent:{checkout}/.ansible/collections\n"
        f'exec {sys.executable} -m lvs_agent run "$@"\n',
        "starts on|virtual servers, |nothing to run",
        " reloaded$| is refused",
    )


ENGINES: dict[str, Engine] = {
    "debian12": Engine("keepalived 2.2.7", '#!/bin/sh\nexec /usr/sbin/keepalived "$@"\n', *KEEPALIVED),
    "debian13": Engine(
        "keepalived 2.3.3",
        f"#!/bin/sh\nlibraries=$(dirname {TRIXIE}/lib/*/ld-linux*.so.*)\n"
        f'exec $libraries/ld-linux*.so.* --inhibit-cache --library-path $libraries {TRIXIE}/sbin/keepalived "$@"\n',
        *KEEPALIVED,
    ),
    "agent": make_agent(ROOT),
}
AGENT = "agent"
