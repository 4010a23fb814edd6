# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the control socket's requests that a child answers. Pure.

Each reader takes the request and returns the kind and the arguments of the message to the child, or raises ValueError
with a text for the operator.
"""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Mapping
from typing import Any, Optional

import voluptuous as vol
from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server
from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature, sign

from .client import DEFAULT_SECONDS, MAX_SECONDS

Message = tuple[str, tuple[object, ...]]
DrainWords = tuple[str, str, Optional[int], Optional[float], int, bool, float]
"""The words of a request about drains: command, address, port, seconds until the deadline, floor, dry run, and the
seconds for which sticky clients stay."""
MAX_WEIGHT = 0x7FFFFFFF
"""The kernel's largest weight."""
_SERVER_FORM = "server must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT of a real_server"


def _not_boolean(value: object) -> object:
    if isinstance(value, bool):
        raise vol.Invalid("a truth value")
    return value


def _duration(key: str) -> vol.All:
    form = f"{key} must be a number from 1 to {MAX_SECONDS:.0f}"
    return vol.All(vol.Any(int, float), _not_boolean, vol.Range(1, MAX_SECONDS), vol.Coerce(float), msg=form)


def _server(text: str) -> tuple[str, int | None]:
    try:
        return parse_server(text)
    except ValueError as error:
        raise vol.Invalid(str(error)) from None


# A query ignores unknown keys, which may come from a newer command line. A change refuses them: without the mistyped
# `names` or `dry_run`, it would do more than was asked.
_NAMES: dict[object, object] = {
    vol.Optional("names", default=list): vol.All(
        [str], msg="names must be a list of vrrp_instance and vrrp_sync_group names; omit it to select all"
    )
}
_MASTERSHIP = vol.Schema({**_NAMES, vol.Optional("seconds", default=DEFAULT_SECONDS): _duration("seconds")})
_MOVE_CLIENTS = vol.Schema(_NAMES)
_DRY_RUN: dict[object, object] = {
    vol.Optional("dry_run", default=False): vol.All(bool, msg="dry_run must be true or false")
}
_DRAIN_LIMITS = {
    "deadline": _duration("deadline"),
    "sticky": _duration("sticky"),
    vol.Optional("floor", default=1): vol.All(
        int, _not_boolean, vol.Range(min=0), msg="floor is how many servers each virtual_server keeps: 0 or more"
    ),
    **_DRY_RUN,
}
_SERVER = vol.All(vol.All(str, msg=_SERVER_FORM), _server)
_DRAIN = vol.Schema({vol.Required("server", msg=_SERVER_FORM): _SERVER, **_DRAIN_LIMITS})
_DRAINS = vol.Schema({"server": _SERVER, **_DRAIN_LIMITS}, extra=vol.REMOVE_EXTRA)
_WEIGHT_FORM = f"weight must be a number from 1 to {MAX_WEIGHT}; to send a server no connections, drain it"
_WEIGHT = vol.Schema(
    {
        vol.Required("server", msg=_SERVER_FORM): _SERVER,
        vol.Required("weight", msg=_WEIGHT_FORM): vol.Any(
            None, vol.All(int, _not_boolean, vol.Range(1, MAX_WEIGHT)), msg=_WEIGHT_FORM
        ),
        **_DRY_RUN,
    }
)
_ELECT = vol.Schema({vol.Required("server", msg=_SERVER_FORM): _SERVER, **_DRY_RUN})
_LEDGER = vol.Schema({"merged": vol.All(dict, msg="merged must be a ledger, as this command returns it")})
_NO_KEYS = vol.Schema({})
_NULLABLE = ("server", "deadline", "sticky")


def read_signature(request: Mapping[str, object], now: float) -> Signature:
    """Return the `user` and `reason`, which every request may have."""
    return sign(request.get("user"), request.get("reason"), now)


def _validate(schema: vol.Schema, request: Mapping[str, object]) -> Mapping[str, Any]:
    """The fields in their own types. A null for `server`, `deadline` or `sticky` is the same as none."""
    present = {key: value for key, value in request.items() if value is not None or key not in _NULLABLE}
    for key in ("command", "user", "reason"):
        present.pop(key, None)
    keys = [str(key) for key in schema.schema]
    unknown = [key for key in present if key not in keys]
    if unknown and schema.extra == vol.PREVENT_EXTRA:
        raise ValueError(f"unknown key {unknown[0]!r}; this command takes: {', '.join(keys) or 'no keys'}")
    try:
        fields: Mapping[str, Any] = schema(present)
    except vol.Invalid as error:
        raise ValueError(error.msg) from None
    return fields


def _mastership(kind: str, request: Mapping[str, object]) -> Message:
    """A null for `seconds` asks for a standby without a time limit."""
    is_unlimited = kind == "standby" and request.get("seconds", DEFAULT_SECONDS) is None
    fields = _validate(_MASTERSHIP, {**request, "seconds": DEFAULT_SECONDS} if is_unlimited else request)
    return "mastership", (kind, tuple(fields["names"]), math.inf if is_unlimited else fields["seconds"])


def _move_clients(request: Mapping[str, object]) -> Message:
    """`names` are those of instances, as the answer to `standby` has them."""
    return "move_clients", ("move_clients", tuple(_validate(_MOVE_CLIENTS, request)["names"]))


def _drain(kind: str, request: Mapping[str, object]) -> Message:
    fields = _validate(_DRAINS if kind == "drains" else _DRAIN, request)
    address, port = fields.get("server", ("", None))
    sticky = fields.get("sticky", 0.0)
    words: DrainWords = (kind, address, port, fields.get("deadline"), fields["floor"], fields["dry_run"], sticky)
    return "drain", words


def _weight(request: Mapping[str, object]) -> Message:
    """A null for `weight` resets it."""
    fields = _validate(_WEIGHT, request)
    return "weight", ("weight", fields["server"], fields["weight"], fields["dry_run"])


def _elect(request: Mapping[str, object]) -> Message:
    fields = _validate(_ELECT, request)
    return "elect", (*fields["server"], fields["dry_run"])


def _ledger(request: Mapping[str, object]) -> Message:
    return "ledger", ("ledger", _validate(_LEDGER, request).get("merged"))


def _announce(kind: str, request: Mapping[str, object]) -> Message:
    _validate(_NO_KEYS, request)
    return "announce", (kind,)


CHILDREN: dict[str, tuple[str, Callable[[Mapping[str, object]], Message]]] = {
    "takeover": ("vrrp", functools.partial(_mastership, "takeover")),
    "standby": ("vrrp", functools.partial(_mastership, "standby")),
    "end": ("vrrp", functools.partial(_mastership, "end")),
    "move_clients": ("peers", _move_clients),
    "drain": ("checker", functools.partial(_drain, "drain")),
    "undrain": ("checker", functools.partial(_drain, "undrain")),
    "drains": ("checker", functools.partial(_drain, "drains")),
    "weight": ("checker", _weight),
    "weights": ("checker", lambda _request: ("weight", ("weights", None, None, False))),
    "elect": ("checker", _elect),
    "ledger": ("checker", _ledger),
    "announce": ("checker", functools.partial(_announce, "announce")),
    "withdraw": ("checker", functools.partial(_announce, "withdraw")),
    "announced": ("checker", lambda _request: ("announce", ("announced",))),
}
"""By command: the child that answers, and the reader for the request."""
