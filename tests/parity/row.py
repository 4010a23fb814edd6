# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a row is: a file, and what happens to the hosts, in order."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class OnPurpose:
    """Why the agent does something else, and in which aspects (names of look.ASPECTS); all others have to be the same."""

    why: str
    aspects: tuple[str, ...]
    always: bool = True
    """False where it depends on which of two things happens first."""


@dataclass(frozen=True)
class Row:
    """One line of the ledger."""

    name: str
    """Unique and short: `make parity ROWS=name` plays it alone."""
    what: str
    """What happens to the director, in one sentence."""
    conf: str
    """The director's keepalived.conf."""
    play: tuple[str, ...] = ("start",)
    """Steps of shell lines (words.sh); a line that begins with `lan:` happens to the other host. All engines take a step
    at the same time, and each step is looked at when nothing changes any more.
    """
    files: dict[str, str] = field(default_factory=dict)
    """More files below /run of the director, by name; those that begin with #! can be run."""
    differs: OnPurpose | None = None
    quiet: float = 2.0
    """Seconds without a change after which a step counts as settled: more than the longest timer that runs then."""
    plain: bool = False
    """The file stands as it is; else a notify_fifo is added, which the ledger reads the states from."""
    guest: bool = False
    """Needs ip_vs, so it is played in a guest."""
    quick: bool = False
    """Among those that every test run plays."""


def vrrp(lines: str = "", name: str = "V", vrid: int = 51, addresses: str = "10.0.0.100/24", more: str = "") -> str:
    """An instance on eth0 that is MASTER 0.7 s after its start; `lines` go into it, `more` behind it."""
    return f"""vrrp_instance {name} {{
    interface eth0
    virtual_router_id {vrid}
    version 3
    advert_int 0.2
    {lines}
    virtual_ipaddress {{
        {addresses}
    }}
}}
{more}
"""


def block(head: str, *lines: str) -> str:
    """`head { lines }`."""
    return "\n".join([f"{head} {{", *(f"    {line}" for line in lines), "}\n"])


def script(command: str, *lines: str, name: str = "chk") -> str:
    """A vrrp_script that runs every second; on a busy machine it may take longer."""
    return block(f"vrrp_script {name}", f'script "{command}"', "interval 1", "timeout 10", *lines)


def tracked(kind: str, *names: str) -> str:
    """`track_script { names }` and its kin."""
    return f"track_{kind} {{\n" + "\n".join(names) + "\n}"


ROOT = block("global_defs", "script_user root")
SECURE = block("global_defs", "script_user root", "enable_script_security")
RECORDER = "/usr/local/sbin/told"
"""A script that writes down how it was called."""
