# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the addresses, routes and rules that a dead VRRP process has left. It runs in the parent."""

from __future__ import annotations

import contextlib
import functools
import logging
import select
import socket
from collections.abc import Sequence
from typing import TYPE_CHECKING, Callable

from ..link import state as link
from ..link.netlink_io import Monitor, Netlink, batch
from ..vrrp import ah, packet
from ..vrrp.socket_io import AdvertSocket
from .sockets import PER_TURN, Key

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.vrrp import Instance, Plan

log = logging.getLogger("lvs-agent")


def remove_objects(gone: Sequence[link.KernelObject]) -> None:
    """Remove these from the kernel, if it has them."""
    addresses = [thing for thing in gone if isinstance(thing, link.Address)]
    monitor, netlink = Monitor(), Netlink()
    with contextlib.closing(monitor), contextlib.closing(netlink):
        links: link.Links = {}
        for message in monitor.dump():
            links = link.apply(links, message)
        for failure in netlink.apply(batch(gone, link.places(links, addresses), remove=True)):
            log.error("the kernel kept %s", failure)


class SuccessorWatch:
    """Listens while no VRRP process runs, and removes what a virtual router has set as soon as another director is its
    master. Without one the addresses stay, and so the last director keeps serving.

    `on_released` gets the names of those virtual routers.
    """

    def __init__(self, loop: Loop, plan: Plan, on_released: Callable[[Sequence[str]], None]) -> None:
        self._loop, self._plan, self._on_released = loop, plan, on_released
        self._sockets: dict[Key, AdvertSocket] = {}
        self._watched: dict[Key, dict[str, Instance]] = {}
        for instance in plan.instances.values():
            for name in instance.own.advert_interfaces:
                self._watched.setdefault((name, instance.family, instance.protocol), {})[instance.name] = instance
        for key, instances in self._watched.items():
            try:
                opened = AdvertSocket(key[0], socket.if_nametoindex(key[0]) if key[0] else 0, *key[1:])
                self._sockets[key] = opened
                loop.watch(opened.fileno(), select.EPOLLIN, functools.partial(self._read, key))
                opened.join(each.group for each in instances.values() if not each.peers)
            except OSError as error:
                log.warning("%s: another master would not be heard: %s", key[0], error)

    def close(self) -> None:
        """Listen no longer."""
        for opened in self._sockets.values():
            self._loop.forget(opened.fileno())
            opened.close()
        self._sockets = {}

    def _read(self, key: Key, _events: int) -> None:
        datagrams = [each for each in self._sockets[key].receive(PER_TURN) if isinstance(each, packet.Datagram)]
        lost = [name for name, each in self._watched[key].items() if any(is_master_of(each, one) for one in datagrams)]
        names = sorted({member for name in lost for member in self._plan.members.get(name, (name,))})
        for instances in self._watched.values():
            for name in names:
                instances.pop(name, None)
        if names:
            brought = (thing for name in names for thing in self._plan.instances[name].master_objects)
            try:
                remove_objects([thing for thing in dict.fromkeys(brought) if thing not in self._plan.static_objects])
            except OSError as error:  # the next pause tries again
                log.error("the addresses of %s cannot be removed: %s", ", ".join(names), error)
            else:
                self._on_released(names)


def is_master_of(instance: Instance, datagram: packet.Datagram) -> bool:
    """Whether this is the advert of a master of that virtual router. Its authentication is not checked."""
    message = datagram.payload[ah.LENGTH :] if instance.protocol == ah.AH else datagram.payload
    is_near = datagram.source in instance.peers if instance.peers else datagram.ttl == packet.TTL
    return is_near and packet.vrid_of(message) == instance.settings.vrid and any(message[2:3])  # the priority
