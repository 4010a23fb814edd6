# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock that keeps a second play away from a cluster: who takes it, and its shell commands; pure.

Two plays may come from different controllers, so the lock is on the directors. It is a lease, which a process of the
controller renews (lock_keeper_io.py). A controller that dies stops renewing it.

While a play only waits for a drain, the file play.waits has its token, and a rollback may take the lock. The rollback
notes the token in play.lost, which stops the first play after its wait: what it was about to do is out of date.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.change.state_io import RUN

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

LEASE_TIME = 30
"""Seconds for which a director keeps the lock without a word from its play."""
RENEWAL_INTERVAL = 10
SWITCH = "lvs_lock"
TAKEN = "lvs-lock: taken"
LOST, KEPT = "lvs-lock: lost", "lvs-lock: kept"
_HELD = "lvs-lock: held by "
_SYSTEMD = "/run/systemd/system"
"""Without it the host is an image that is being built, or a namespace that shares /run with the controller."""


def list_directors(inventory: Inventory, host: str, play_hosts: Sequence[str]) -> list[str]:
    """Return the directors that this host of the play locks: all of its cluster, if it is the first one in the play.

    They are locked in order, so that one of two plays that start together gets all of them. Those that --limit leaves
    out are among them, because the other play may have the opposite limit.
    """
    directors = inventory.directors(host) if inventory.is_director(host) else []
    return directors if [name for name in directors if name in play_hosts][:1] == [host] else []


def format_request(token: str, holder: str, *, is_urgent: bool = False) -> str:
    """Return the command that takes or renews the lock, unless another play has it. token: hexadecimal.

    is_urgent: take it also from a play that only waits.
    """
    # Emptying $token makes the lock look free. The waiting play finds its token in play.lost.
    displace = f'[ "$token" != {token} ] && grep -qsx "$token" play.waits && cat play.waits >>play.lost && token='
    return _format_command(f"""\
IFS=. read -r now rest </proc/uptime
{displace if is_urgent else ""}
if [ "${{token:-{token}}}" != {token} ] && [ "$ends" -gt "$now" ]; then printf '\\n%s\\n' "{_HELD}$holder"
else printf '%s\\n' "{token} $((now + {LEASE_TIME})) "{shlex.quote(holder)} >play.lock && echo {TAKEN}; fi""")


def format_pause(token: str) -> str:
    """Return the command that lets a rollback take the lock."""
    return _format_command(f'[ "$token" != {token} ] || echo {token} >play.waits')


def format_resumption(token: str) -> str:
    """Return the command that ends the pause. It prints LOST if a rollback has taken the lock, else KEPT."""
    return _format_command(f"""\
! grep -qsx {token} play.waits || rm play.waits
if grep -qsx {token} play.lost; then echo {LOST}; else echo {KEPT}; fi""")


def format_release(token: str) -> str:
    """Return the command that removes the lock, unless another play has it by now."""
    return _format_command(f'[ "$token" != {token} ] || rm play.lock')


def _format_command(text: str) -> str:
    return f"""(umask 077; [ -d {_SYSTEMD} ] && mkdir -p {RUN} && cd {RUN} && exec 9<. && flock -w 5 9 || exit 0
token=; [ ! -f play.lock ] || read -r token ends holder <play.lock
{text})"""


def find_holder(output: str) -> str:
    """Return the other play from the output of a request, or ''."""
    found = re.search(f"^{_HELD}(.*)", output, re.MULTILINE)
    return found[1].strip() if found else ""


LOSS = (
    "a rollback has taken over while this play waited for a drain, so this play changes nothing more."
    " Run it again if you still want its change"
)


def describe_refusal(director: str, holder: str) -> str:
    """Return the message for a play that has waited in vain."""
    return (
        f"Nothing was changed: another play works on the cluster of {director}: {holder}. Run this one again when that"
        f" has ended, or stop that one first. -e {SWITCH}=false runs both at once"
    )
