# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the values on which the directors of a virtual router must agree, and keeps routers from taking over; pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ..conf import model, write
from ..conf.kinds.fields import keywords
from ..conf.kinds.values import Track
from ..conf.model import effective
from .standing import Router, digest_value, salt_secrets
from .views import HOLD_NAME

HOLD_FILE = "/run/keepalived-lvs-cluster/hold"
"""A track_file with this path keeps an instance in FAULT, with both engines, while it contains 1.
In /run, SELinux lets keepalived read only what is labelled as /run/keepalived* (keepalived.fc)."""


def list_routers(document: model.Document | None) -> tuple[Router, ...]:
    """The virtual routers of a file, with the keywords that are declared with `joint`."""
    if document is None:
        return ()
    return tuple(
        Router(
            instance.name,
            tuple(item.address for item in instance.all_addresses),
            salt_secrets({word: digest_value(value) for word, value in _read_values(document, instance).items()}),
        )
        for instance in document.vrrp_instances
    )


def _read_values(document: model.Document, instance: model.VrrpInstance) -> dict[str, object]:
    """The joint keywords. Where a value can be inherited or has a default, the one in effect counts."""
    values: dict[str, object] = {
        keyword.word: getattr(block, keyword.attribute)
        for block in (effective.global_defs(document), instance)
        for keyword in keywords(type(block))
        if keyword.joint
    }
    values.update(
        version=effective.version(document, instance),
        advert_int=effective.advert_int(document, instance),
        v3_checksum_as_v2=effective.v3_checksum_as_v2(document, instance),
        mcast_dst_ip=effective.multicast_group(document, instance),
        virtual_ipaddress=sorted(item.address for item in instance.virtual_ipaddress),
        unicast_peer=sorted(map(repr, instance.unicast_peer)),
    )
    return values


def name_by_content(document: model.Document | None, engine: str | None) -> str:
    """An id for a configuration that no play has named. It covers only what is equal on all directors of a cluster."""
    if document is None or engine is None:
        return "none"
    services = [
        (one.address, one.port, one.fwmark, one.group, one.lvs_sched, one.persistence_timeout)
        + tuple((server.address, server.port, server.weight) for server in one.all_servers)
        + ((one.dns_pool.name,) if one.dns_pool else ())
        for one in document.virtual_servers
    ]
    routers = [(one.values["virtual_router_id"], one.addresses) for one in list_routers(document)]
    return f"file{digest_value((services or routers, engine))[:8]}"


def write_held(document: model.Document, held: Sequence[Router]) -> str:
    """The text of the file in which these routers stay in FAULT. Everything else runs as the document says."""
    instances = tuple(
        replace(instance, track_file=(*instance.track_file, Track(HOLD_NAME, 0)))
        if any(router.matches(one) for one in held)
        else instance
        for instance, router in zip(document.vrrp_instances, list_routers(document))
    )
    files = (*document.track_files, model.TrackFile(name=HOLD_NAME, file=HOLD_FILE))
    return write(replace(document, vrrp_instances=instances, track_files=files))
