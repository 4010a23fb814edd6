# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads `announce` of a cluster's description: the routers to which the directors announce their addresses; pure.

    announce:
      as: 65010                    # the AS number of the directors
      routers:
        - {address: 192.0.2.1, as: 65000}
        - {address: 192.0.2.2, as: 65000, bfd: true}

hold_time, bfd and password can stand beside `as`, and then apply to every router without its own.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import WARNING, InvalidValue
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import unknown_key
from ansible_collections.lvs.cluster.plugins.module_utils.network import family_of, is_address
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils import schema
from ansible_collections.lvs.cluster.plugins.plugin_utils.schema import vol

TABLE = 9651
"""The routing table for announcements, unless global_defs.announce_table names another."""
HOLD_TIME = 3
LARGEST_AS = 0xFFFFFFFF
_AS_HELP = f"an AS number from 1 to {LARGEST_AS}, such as 65010"
_ADDRESS_HELP = "the address of the router on the directors' network"


class Router(NamedTuple):
    """A BGP session with a router. hold_time: seconds without a message after which a director counts as dead."""

    address: str
    as_number: int
    hold_time: int = HOLD_TIME
    bfd: bool = False
    password: str | None = None


class Announce(NamedTuple):
    """The AS number of the directors, and the routers."""

    as_number: int
    routers: tuple[Router, ...]


def read(settings: object, path: str) -> tuple[Announce | None, list[Finding]]:
    """The settings, or None if there are errors; and the errors, each with its place in the description."""
    return schema.validate(_ANNOUNCE, settings, path)


def warn_of_unannounced(settings: Announce, services: Iterable[object], path: str) -> list[Finding]:
    """A warning if virtual servers have an address of a family that no router has. path: the place of `announce`."""
    families = {family_of(router.address) for router in settings.routers}
    for service in services:
        address = habits.split_endpoint(str(service.get("address")))[0] if isinstance(service, dict) else ""
        if is_address(address) and (family := family_of(address)) not in families:
            message = f"there is no IPv{family} router, so {address} is not announced"
            help_text = f"add the IPv{family} address of a router: a session carries only addresses of its own family"
            return [Finding(WARNING, "announced-family", message, help_text, path=f"{path}.routers")]
    return []


def _value(rule: object, help_text: str) -> schema.Validator:
    return schema.expect(rule, lambda item: _refusal(item, help_text))


def _refusal(item: object, help_text: str) -> InvalidValue:
    if item is None:
        return schema.wrong_type(item, help_text)
    return InvalidValue(f"{quote_value(item)} does not belong here", help_text)


def _explain_address(item: object) -> InvalidValue:
    if "%" in str(item):
        return _refusal(item, "an address of the router that is not link-local, without % and an interface")
    bare = habits.split_endpoint(str(item).partition("/")[0])[0]
    if is_address(bare):
        return _refusal(item, f"write {bare}, without prefix length, port or brackets")
    return _refusal(item, _ADDRESS_HELP)


def _explain_password(secret: object) -> InvalidValue:
    help_text = "up to 80 printable ASCII characters without quotation marks"
    if secret is None:
        return schema.wrong_type(secret, help_text)
    return InvalidValue("the password does not belong here", help_text)


def _explain_routers(item: object) -> InvalidValue:
    help_text = "a list with the address and AS number of each router, such as - {address: 192.0.2.1, as: 65000}"
    return schema.wrong_type(item, help_text) if item else InvalidValue("announce has no routers", help_text)


def _whole_number(minimum: int, maximum: int) -> object:
    return vol.All(vol.Coerce(str), vol.Match(r"[0-9]+\Z"), vol.Coerce(int), vol.Range(minimum, maximum))


def _mapping(name: str, example: str, fields: Mapping[Any, object]) -> object:
    names = [str(field) for field in fields]
    return vol.All(
        schema.expect(dict, lambda _item: InvalidValue(f"{name} is a mapping", example)),
        schema.keys(fields, lambda key: unknown_key(key, names)),
    )


def _distinct(routers: list[dict[str, Any]]) -> list[dict[str, Any]]:
    addresses = [router["address"] for router in routers]
    repeats: list[vol.Invalid] = [
        schema.Invalid(InvalidValue(f"the router {address} is listed twice", "write it once"), index, "address")
        for index, address in enumerate(addresses)
        if address in addresses[:index]
    ]
    if repeats:
        raise vol.MultipleInvalid(repeats)
    return routers


def _build(fields: Mapping[str, Any]) -> Announce:
    routers = [{**fields, **router} for router in fields["routers"]]
    return Announce(
        fields["as"],
        tuple(Router(one["address"], one["as"], **{key: one[key] for key in _COMMON if key in one}) for one in routers),
    )


def _not_boolean(item: object) -> object:
    if isinstance(item, bool):
        raise vol.Invalid("a truth value")
    return item


_AS = {vol.Required("as", description=_AS_HELP): _value(_whole_number(1, LARGEST_AS), _AS_HELP)}
_COMMON = {
    "hold_time": _value(_whole_number(3, 65535), "a whole number of seconds from 3 to 65535"),
    "bfd": _value(bool, "true or false"),
    "password": schema.expect(
        vol.All(vol.Any(str, int), _not_boolean, vol.Coerce(str), vol.Match(r"[ !#-~]{1,80}\Z")),
        _explain_password,
    ),
}
SESSION_KEYS = (*map(str, _AS), *_COMMON)
"""The keys that both `announce` and each router have."""
_ADDRESS = schema.expect(
    vol.All(vol.Coerce(str), vol.Match(r"[^%]*\Z"), ipaddress.ip_address, vol.Coerce(str)), _explain_address
)
_ROUTER = _mapping(
    "a router",
    "{address: 192.0.2.1, as: 65000}",
    {vol.Required("address", description=_ADDRESS_HELP): _ADDRESS, **_AS, **_COMMON},
)
_ROUTERS = vol.All(
    schema.expect(vol.All(vol.Any(list, tuple), vol.Length(min=1)), _explain_routers),
    schema.each(_ROUTER),
    _distinct,
)
_ANNOUNCE = vol.All(
    _mapping(
        "announce",
        "announce: {as: 65010, routers: [...]}",
        {**_AS, vol.Required("routers", default=list): _ROUTERS, **_COMMON},
    ),
    _build,
)
