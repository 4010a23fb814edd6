# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The JSON of peers/relay.py's message. Pure."""

from __future__ import annotations

from ipaddress import ip_address
from typing import Any

import voluptuous as vol

from ..peers.relay import Advert, Relay

_STAMP = vol.All(int, vol.Range(0, 2**53))
_MAX_INTERVAL = 25500
"""Centiseconds: the 255 s of version 2."""
_ADVERT = vol.ExactSequence(
    [
        str,
        vol.All(int, vol.Range(0, 255)),
        vol.All(int, vol.Range(1, _MAX_INTERVAL)),
        vol.All(str, lambda text: ip_address(text).packed),
        _STAMP,
    ],
    msg="expected an advert",
)
SCHEMA = {"wanted": [str], "missed": [str], "stamp": _STAMP, "adverts": [vol.All(list, _ADVERT)]}


def load(fields: dict[str, Any]) -> Relay:
    """Return the message in fields that SCHEMA has validated."""
    adverts = tuple(Advert(*row) for row in fields.get("adverts", ()))
    return Relay(tuple(fields.get("wanted", ())), tuple(fields.get("missed", ())), fields.get("stamp", 0), adverts)


def dump(relay: Relay) -> dict[str, object]:
    """Return the fields of a message."""
    adverts = [(*each[:3], str(ip_address(each.source)), each.stamp) for each in relay.adverts]
    return {"wanted": relay.wanted, "missed": relay.missed, "stamp": relay.stamp, "adverts": adverts}
