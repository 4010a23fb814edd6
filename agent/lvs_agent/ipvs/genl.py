# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generic netlink: its header and the request for a family's id. No socket, nothing specific to IPVS.

Layouts from linux/genetlink.h; integers are in the machine's byte order.
"""

from __future__ import annotations

import struct
import sys

from ..system.netlink import REQUEST, attribute, attributes, frame

GENL_HEADER = struct.Struct("=BBH")  # genlmsghdr: command, version, reserved
_LENGTH, _TYPE = struct.Struct("=I"), struct.Struct("=H")  # the first fields of nlmsghdr
CONTROL_FAMILY, GETFAMILY, CTRL_ATTR_FAMILY_ID, CTRL_ATTR_FAMILY_NAME = 16, 3, 1, 2


def payload(command: int, attributes: bytes = b"") -> bytes:
    """A message's genlmsghdr and attributes."""
    return GENL_HEADER.pack(command, 1, 0) + attributes


def family_request(name: str, sequence: int) -> bytes:
    """The request for the id of a generic netlink family."""
    name_attribute = attribute(CTRL_ATTR_FAMILY_NAME, name.encode() + b"\0")
    return frame(CONTROL_FAMILY, REQUEST, sequence, payload(GETFAMILY, name_attribute))


def family_id(body: memoryview) -> int:
    """Decode the answer to ``family_request``."""
    return int.from_bytes(attributes(body[GENL_HEADER.size :])[CTRL_ATTR_FAMILY_ID], sys.byteorder)


def address_batch(batch: bytes, family: int) -> tuple[bytes, int]:
    """The messages of a batch, addressed to this family, whose id differs from boot to boot; and their number."""
    changed, at, number = bytearray(batch), 0, 0
    while at < len(changed):
        _TYPE.pack_into(changed, at + 4, family)
        at += int(_LENGTH.unpack_from(changed, at)[0])
        number += 1
    return bytes(changed), number
