# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Named log events: each has a message for people and fields for programs.

An event is used in place of a format string: `log.info(VRRP_STATE, name, before, after, reason)`. All logs get the
message. The journal also gets MESSAGE_ID, LVS_EVENT and an LVS_ field for each argument: `journalctl -o json
LVS_EVENT=vrrp-state LVS_TO=MASTER`. Names, identifiers and fields are stable.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature


@dataclass(frozen=True)
class Event:
    """identifier: a unique 128-bit id in hexadecimal (sd-id128(3)); fields: the names of the arguments, in order."""

    name: str
    identifier: str
    line: str = field(compare=False)
    fields: tuple[str, ...]
    names: tuple[tuple[str, str], ...] = field(default=(), compare=False)
    """Further journal fields, from `add_names` and `add_signature`."""
    signed: str = field(default="", compare=False)
    """The end of its text that names a user and a reason."""

    def __str__(self) -> str:
        """The format string, which `logging` gets from str()."""
        return self.line

    def journal_fields(self, arguments: object) -> dict[str, str]:
        """The journal fields for these arguments."""
        values = arguments if isinstance(arguments, tuple) else (arguments,)
        own = {f"LVS_{name.upper()}": str(value) for name, value in (*zip(self.fields, values), *self.names)}
        return {"MESSAGE_ID": self.identifier, "LVS_EVENT": self.name, **own}

    def add_names(self, service: str, server: str) -> Event:
        """Return an equal event that also has the names of its service and server. Either may be empty."""
        pairs = (("virtual_server_name", service), ("real_server_name", server))
        names = tuple((key, printable(name)) for key, name in pairs if name)
        if not names:
            return self
        prefix = "/".join(name for _key, name in names).replace("%", "%%")
        return replace(self, line=f"{prefix}: {self.line}", names=(*self.names, *names))

    def add_signature(self, signature: Signature) -> Event:
        """Return an equal event that also says who has asked for it, and why."""
        suffix = signature.format_suffix()
        texts = {"user": signature.user, "reason": signature.reason}
        names = [(key, text) for key, text in texts.items() if text]
        return replace(self, line=self.line + suffix.replace("%", "%%"), names=(*self.names, *names), signed=suffix)


def _event(name: str, identifier: str, line: str, fields: str) -> Event:
    return Event(name, identifier, line, tuple(fields.split()))


CHECK = _event(
    "check",
    "50a74cff026f4c84aa8ff5f8d837115f",
    "%s of %s for %s %s: %s",
    "check real_server virtual_server result text",
)
CHECK_FAILED_ONCE = _event(
    "check-failed-once",
    "f11fc8de3eb449c88f8de0e973e1d036",
    "%s of %s for %s failed, the server stays up for now: %s",
    "check real_server virtual_server text",
)
SERVER_UP = _event("server-up", "2e7abed5658e430d856980bb0977e471", "%s of %s is up", "real_server virtual_server")
SERVER_DOWN = _event(
    "server-down",
    "f99e6ae5c3c74558bad367d4ab3e1d35",
    "%s of %s is down",
    "real_server virtual_server",
)
SERVER_REMOVED = _event(
    "server-removed",
    "29343ab73d8c48f3aaf8347fc3d84836",
    "%s of %s is no longer in the file",
    "real_server virtual_server",
)
SERVER_CUT_OFF = _event(
    "server-cut-off",
    "dbf40c2387b04ed1a03cf61471d9e1be",
    "the removed server %s of %s loses %s connections and %s sticky clients",
    "real_server virtual_server connections sessions",
)
SERVICE_REMOVED = _event(
    "service-removed",
    "7a646bfae6524fafa460ee8aad64af38",
    "%s is no longer in the file",
    "virtual_server",
)
SERVER_HELD = _event(
    "server-held",
    "9fddb5fef12147098c1d5c6a1f99f50d",
    "%s of %s fails and stays: the floor of %d keeps it",
    "real_server virtual_server floor",
)
SERVER_FAILS_OPEN = _event(
    "server-fails-open",
    "2801051c0f224961ae3b13ac39827ebc",
    "%s of %s is down, and kept in service because no server passes its checks",
    "real_server virtual_server",
)
PRIMARY_KEPT = _event(
    "primary-kept",
    "26db350b1c4b4f4fbbae9b53e8461bca",
    "%s of %s fails and keeps its clients, because it has not denied that it is the primary",
    "real_server virtual_server",
)
SERVER_FREE = _event(
    "server-free",
    "0dd6a32cc059453497bfc82d73d9c869",
    "%s of %s is up by its checks again",
    "real_server virtual_server",
)
SERVER_WEIGHT = _event(
    "server-weight",
    "d9f0b7c0e6f64abf9c86269bdefda9aa",
    "%s of %s has weight %d",
    "real_server virtual_server weight",
)
QUORUM_UP = _event(
    "quorum-up",
    "dd1c84e44fa940d781ace0d9a2729d41",
    "%s has its quorum: total weight %d, required %d",
    "virtual_server weight_sum threshold",
)
QUORUM_DOWN = _event(
    "quorum-down",
    "0b1f3790be0642fd9aaf6ec4a380626b",
    "%s has no quorum: total weight %d, required %d",
    "virtual_server weight_sum threshold",
)
SORRY_SERVER = _event(
    "sorry-server",
    "ea3d9d2048ec40429e19cfdf06744ffa",
    "sorry server %s of %s %s",
    "sorry_server virtual_server what",
)
BACKUP_POOL = _event(
    "backup-pool", "c4a95f3e1d7b4e0c9b62d8f07a3e5c14", "the backup servers of %s %s", "virtual_server what"
)
TABLE_REPAIRED = _event(
    "table-repaired",
    "2d4579fe90cf4f1da7e3deeab99a14f8",
    "the kernel's table was not as it should be: %d changes repair it",
    "changes",
)
DNS_LOOKUP = _event("dns-lookup", "a3554af0fbfd4979aa9479f8571ca8bc", "%s for %s: %s", "dns_name virtual_server text")
DNS_SERVER = _event("dns-server", "3ab16d772ea040f9a4354de0238ae04b", "%s of %s %s", "real_server virtual_server what")
TABLE_REFUSED = _event("table-refused", "46d1d9af3dd440f3951bc8cc9eddb5e7", "the kernel refuses %s", "change")
DRAIN = _event("drain", "539bc950fc1a4092aac307276f67594e", "%s: %s, as asked", "real_server what")
WEIGHT_REQUEST = _event("weight-request", "7b1e6c0d94a24f5c8e3f2a6d51c0b987", "%s: %s, as asked", "real_server what")
ELECTED = _event(
    "elected", "e1c7a4d09b5f4f62a83d6c20f7b9145e", "%s is the primary of %s, as asked", "real_server virtual_server"
)
ANNOUNCED = _event("announced", "3c8e0b5f6d3a4c0f9f0a4c7be2d95a61", "%s: %s", "address what")
VRRP_STATE = _event(
    "vrrp-state",
    "5f1bfb255eef4f8dbde54e17c7836f95",
    "(%s) %s -> %s: %s",
    "vrrp_instance from to reason",
)
VRRP_ADDRESSES = _event(
    "vrrp-addresses",
    "855071b6f3fa46a299cdced1ae843551",
    "(%s) virtual addresses: %s",
    "vrrp_instance virtual_addresses",
)
VRRP_ADDRESSES_CHANGED = _event(
    "vrrp-addresses-changed",
    "13c67da8461b4912841093a1f0cf7fbe",
    "(%s) virtual addresses: %s; before the reload: %s",
    "vrrp_instance virtual_addresses earlier_addresses",
)
VRRP_GROUP = _event("vrrp-group", "975d8cbac0ba4e79848fdfc9b2829097", "group (%s) %s -> %s", "vrrp_sync_group from to")
VRRP_PRIORITY = _event(
    "vrrp-priority",
    "cf9e4f4204fb485693c70a70c92c2150",
    "(%s) effective priority %d -> %d",
    "vrrp_instance from to",
)
TRACKED = _event("tracked", "8d0f6a3c52b94e7fa1c47e9b06d2f358", "%s %s %s", "kind name what")
NOT_SERVED = _event("not-served", "e6b27c91f04a4d3b85f9a0c3d7148e62", "%s is not served: %s", "target text")
SERVED_AGAIN = _event("served-again", "19c5e8d4a7f3462c9b0d5e2f81a6c7b4", "%s is served again", "target")
VRRP_TAKEN = _event(
    "vrrp-addresses-taken",
    "a3d1165a531a4dec81f03b05c05c6f96",
    "(%s) %d virtual addresses were taken from the master; setting them again",
    "vrrp_instance addresses",
)
REQUEST = _event(
    "mastership-request",
    "64403c6a70d44907babeab119dfba360",
    "(%s) %s for %g s, as asked",
    "vrrp_instance what seconds",
)
REQUEST_ENDED = _event(
    "mastership-request-ended",
    "71cc128fb45b49009ede424776790f49",
    "(%s) the takeover or standby is cancelled, as asked",
    "vrrp_instance",
)
REQUEST_OVER = _event(
    "mastership-request-over",
    "704540b76a0144adba29c5c1268ca41b",
    "(%s) the time of the %s is over",
    "vrrp_instance what",
)
RELOADED = _event("reloaded", "0cab9e0c70154b969819e59f32cd0700", "%s reloaded", "file")
REFUSED = _event(
    "reload-refused",
    "e0284275ec9b4fdea99c648c9c1726bc",
    "%s is refused, the running configuration stays:",
    "file",
)
CHILD_STARTED = _event(
    "child-started",
    "32f46174fc864b1ca5196bd0bcde15a0",
    "%s child started, pid %d",
    "child child_pid",
)
CHILD_DIED = _event(
    "child-died",
    "1fe52838127f42fdbd21e6ef4db35835",
    "%s child died (%s); starting it again %s",
    "child how when",
)
BUG = _event(
    "bug",
    "6744c1d7ac7f4c5f89db0d451ea7b5e5",
    "bug in the %s: %s: %s at %s; please report it",
    "child error text place",
)
SEGMENT_FINDING = _event(
    "segment-finding",
    "41e49430d4d646c68e61ab6f99e8b060",
    "segment: %s (%s): %s; fix: %s",
    "code host what mend",
)
SEGMENT_OVER = _event(
    "segment-over", "aa53fca5694b441aa8ecae14beae7b1d", "segment: no longer %s (%s): %s", "code host what"
)

EVENTS: Mapping[str, Event] = {each.name: each for each in list(globals().values()) if isinstance(each, Event)}
"""By name."""

UNLIMITED_REQUEST = replace(REQUEST, line="(%s) %s without a time limit%.0s, as asked")
"""The same event with the same fields. Its text leaves out the seconds, which are infinite."""
