# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains a change that the kernel refused, and how to fix it. Pure."""

from __future__ import annotations

import errno
import os
from dataclasses import dataclass

from lvs_agent.ipvs.diff import Change, Verb
from lvs_agent.ipvs.table import F_ONEPACKET, Forward

_SERVICE = (Verb.NEW_SERVICE, Verb.SET_SERVICE)
_DESTINATION = (Verb.NEW_DEST, Verb.SET_DEST)


@dataclass(frozen=True)
class RefusedChange:
    """A refused ``change``: ``errno`` is the kernel's answer, ``text`` one line for the log."""

    change: Change
    errno: int
    text: str


def failure(change: Change, number: int) -> RefusedChange:
    """Make the RefusedChange for errno ``number``, with its text."""
    name = errno.errorcode.get(number, str(number))
    return RefusedChange(change, number, f"{change.describe()}: {os.strerror(number)} ({name}): {hint(change, number)}")


def hint(change: Change, number: int) -> str:
    """The meaning of an errno for this change, and what to do about it."""
    verb = change.verb
    if number == errno.ENOENT and verb in _SERVICE:
        return _missing_module(change)
    if number == errno.ENOENT:
        return "another program removed the destination; the table is read again at the next repair"
    if number == errno.ESRCH:
        return "its service is not in the kernel: creating it failed, or another program removed it"
    if number == errno.EEXIST:
        return "another program created it meanwhile; the table is read again at the next repair"
    if number in (errno.EPERM, errno.EACCES):
        return "CAP_NET_ADMIN in this network namespace is needed"
    if number == errno.ERANGE and verb in _DESTINATION:
        return "weight and thresholds must be 0 or more, the lower threshold not above the upper one"
    if number in (errno.EAFNOSUPPORT, errno.EPROTONOSUPPORT):
        return "the kernel's ip_vs was built without this address family or protocol"
    if number in (errno.EINVAL, errno.EOPNOTSUPP):
        return _invalid(change)
    if number == errno.ENOMEM:
        return "the kernel has no memory left"
    return "unexpected error from the kernel"


def _missing_module(change: Change) -> str:
    modules = f"ip_vs_{change.service.scheduler}"
    if change.service.pe_name:
        modules += f" or ip_vs_pe_{change.service.pe_name}"
    return f"the kernel has no such scheduler or persistence engine: is it spelt right? try modprobe {modules}"


def _invalid(change: Change) -> str:
    destination = change.destination
    if destination is None:
        if change.service.flags & F_ONEPACKET:
            return "one-packet scheduling is for UDP and marks"
        return "the scheduler, its flags or the netmask are not valid for this service"
    if destination.family != change.service.key.family and destination.forward is not Forward.TUN:
        return "a destination of another address family can only be reached by TUN"
    if destination.family != change.service.key.family:
        return "destinations of another address family and a running sync daemon exclude each other"
    return "the destination's address must be a unicast address that this host may send to"
