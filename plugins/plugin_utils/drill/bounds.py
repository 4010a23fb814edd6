# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes from the configuration how long an interruption can last by the protocol (RFC 3768, 6.1; RFC 9568, 6.1)."""

from __future__ import annotations

from dataclasses import dataclass

SILENCE, AGREEMENT = 3.0, 1.0
"""With active_active: the seconds after which a silent director is gone, and those allowed for dividing its clients."""


@dataclass(frozen=True)
class Bound:
    """`seconds`: the longest time without an answer, or None if there is no limit. `formula`: how it is computed."""

    seconds: float | None
    formula: str


@dataclass(frozen=True)
class Vrrp:
    """The VRRP settings of the router that takes over. `advert_int` is in seconds."""

    version: int
    advert_int: float
    priority: int


def skew_time(vrrp: Vrrp) -> float:
    """The skew time in seconds. In version 3 it is a fraction of the advertisement interval (RFC 9568, 6.1), in version
    2 a fraction of a second (RFC 3768, 6.1)."""
    share = (256 - vrrp.priority) / 256
    return share * vrrp.advert_int if vrrp.version == 3 else share


def master_down_interval(vrrp: Vrrp) -> float:
    """The time in seconds without an advert after which the backup takes over."""
    return 3 * vrrp.advert_int + skew_time(vrrp)


KINDS = ("silent", "graceful", "planned", "server", "service", "none")
"""How a fault looks to the other director: the adverts stop; the master sends an advert with priority 0; the new master
has the address before the old one removes it; a real server fails; the service that the master tracks fails;
or nothing should change."""


def bound(kind: str, vrrp: Vrrp | None, check: float | None = None) -> Bound:
    """The longest interruption for a fault of one of KINDS.

    `check` is the longest time in seconds until a health check removes a failed real server.
    """
    if kind == "planned":
        return Bound(0.0, "0: the new master answers before the old one lets go")
    if kind == "none":
        return Bound(0.0, "0: nothing that serves is touched")
    if kind == "server":
        if check is None:
            return Bound(None, "the time until the check takes the server out is not known")
        return Bound(check, "delay_loop + (retry + 1) x connect_timeout + retry x delay_before_retry")
    if vrrp is None:
        return Bound(None, "advert_int and priority are not known")
    skew = skew_time(vrrp)
    skew_formula = f"(256 - {vrrp.priority})/256" + (f" x {vrrp.advert_int:g} s" if vrrp.version == 3 else " s")
    if kind == "graceful":
        return Bound(skew, f"skew_time = {skew_formula}")
    return Bound(master_down_interval(vrrp), f"3 x {vrrp.advert_int:g} s + skew_time, skew_time = {skew_formula}")


def tracked_bound(vrrp: Vrrp | None, detection: float | None, *, weighted: bool) -> Bound:
    """The longest interruption when a tracked service dies. detection: seconds until the master counts it as failed.

    With a weight the master only lowers its priority, and the backup waits as if the adverts had stopped.
    """
    takeover = bound("silent" if weighted else "graceful", vrrp)
    if detection is None:
        return Bound(None, "the master tracks no check or script, so the time until it gives up is not known")
    if takeover.seconds is None:
        return takeover
    return Bound(detection + takeover.seconds, f"fall x interval + {takeover.formula}")


def announced_bound(kind: str, hold_time: float | None, check: float | None = None) -> Bound:
    """The same for the connections of one director behind routers. `hold_time`: of BGP (RFC 4271, 4.2), in seconds."""
    if kind in ("planned", "graceful"):
        return Bound(0.0, "0: the director serves on until the routers use the others")
    if kind != "silent":
        return bound(kind, None, check)
    if hold_time is None:
        return Bound(None, "the hold time of the routers is not known")
    return Bound(hold_time, f"hold_time = {hold_time:g} s, less with BFD; only for the connections of that director")


def shared_bound(kind: str, check: float | None = None) -> Bound:
    """The same for the clients of one director with active_active. The link between the directors moves them."""
    if kind == "silent":
        return Bound(SILENCE + AGREEMENT, f"{SILENCE:g} s of silence + {AGREEMENT:g} s for the directors to agree")
    if kind in ("planned", "graceful"):
        return Bound(AGREEMENT, f"{AGREEMENT:g} s for the directors to agree")
    return bound(kind, None, check)


def check_time(delay_loop: float, connect_timeout: float, retry: int, delay_before_retry: float) -> float:
    """The longest time in seconds until a failed server is removed. That is the case if it fails just after a check."""
    return delay_loop + (retry + 1) * connect_timeout + retry * delay_before_retry
