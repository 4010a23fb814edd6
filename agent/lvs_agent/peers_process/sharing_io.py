# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets what a director needs to serve a shared address: nftables rules, the shared MAC address, the address itself."""

from __future__ import annotations

import contextlib
import logging
import os
import socket
import struct
import subprocess
from typing import TYPE_CHECKING, Dict, FrozenSet, Iterable, Tuple

from ..link.netlink_io import Netlink, batch
from ..shares import lease
from ..shares.rules import shared_mac
from ..vrrp import announce

if TYPE_CHECKING:
    from ..link.state import Address
    from ..plan.shares import Shared

log = logging.getLogger("peers")

COMMAND_TIMEOUT = 5.0
ANNOUNCEMENTS = 3
_PATH = "/usr/sbin:/sbin:/usr/bin:/bin"
_CALL = 0x88B5
"""The Ethernet type of the frames by which directors find out whether the switch sends them what goes to the shared MAC
address: the one for local experiments (IEEE 802)."""
_NETFILTER = 12
_SOL_PACKET, _ADD_MEMBERSHIP, _MR_UNICAST = 263, 1, 3


class Kernel:
    """What is set on this host, by the key of the shared address. Errors are logged once."""

    def __init__(self) -> None:
        self.trouble = ""
        """Why the last change failed; '' if it did not."""
        self._sockets: Dict[str, socket.socket] = {}

    def serve(self, one: Shared) -> bool:
        """Set the rules, then the MAC address, then the addresses, and announce them: in this order no neighbour ever
        hears this director's own MAC address for them. Returns whether it worked.
        """
        if not self._nft(one.rules.commands()):
            return False
        try:
            self._sockets[one.key] = sock = receive_too(one.rules.interface, shared_mac(one.rules.vrid))
            self._set(one.addresses, one.rules.interface, remove=False)
            own = sock.getsockname()[4]
            for _turn in range(ANNOUNCEMENTS):
                for address in one.addresses:
                    frame = announce.garp(shared_mac(one.rules.vrid), address.address)
                    sock.send(frame[:6] + own + frame[12:])  # the shared MAC address is never a frame's source
        except OSError as error:
            self._say(f"{one.rules.interface}: {error.strerror}")
            self.leave(one)
            return False
        return True

    def leave(self, one: Shared) -> None:
        """Remove all that `serve` sets."""
        self._set(one.addresses, one.rules.interface, remove=True)
        sock = self._sockets.pop(one.key, None)
        if sock is not None:
            sock.close()
        self._nft(one.rules.removal())

    def call(self, one: Shared) -> None:
        """Send a frame to the shared MAC address, which all other directors should receive."""
        sock = self._sockets.get(one.key)
        if sock is not None:
            with contextlib.suppress(OSError):
                frame = shared_mac(one.rules.vrid) + sock.getsockname()[4] + _CALL.to_bytes(2, "big")
                sock.send(frame + one.key.encode().ljust(46, b"\0"))

    def hears(self, one: Shared) -> bool:
        """Whether such a frame of another director has arrived since the last call."""
        sock, heard = self._sockets.get(one.key), False
        while sock is not None:
            try:
                heard = bool(sock.recv(2048)) or heard
            except OSError:
                break
        return heard

    def accept(self, one: Shared, cells: FrozenSet[int]) -> bool:
        """Accept exactly the clients of these cells."""
        return self._nft(one.rules.accept(cells))

    def renew(self, one: Shared) -> bool:
        """Accept clients for some more seconds, and set the addresses again if another program has removed them."""
        self._set(one.addresses, one.rules.interface, remove=False)
        trouble = ""
        try:
            with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, _NETFILTER) as sock:
                sock.settimeout(COMMAND_TIMEOUT)
                sock.send(one.rules.renew())
                errors = [number for number in lease.outcome(sock.recv(65536)) if number]
            trouble = os.strerror(errors[0]) if errors else ""
        except OSError as error:
            trouble = str(error)
        self._say(f"nftables: {trouble}" * bool(trouble))
        return not trouble

    def _set(self, addresses: Tuple[Address, ...], interface: str, *, remove: bool) -> None:
        netlink = Netlink()
        with contextlib.closing(netlink), contextlib.suppress(OSError):  # an interface that is gone has no address
            indexes = {interface: socket.if_nametoindex(interface)}
            for failure in netlink.apply(batch(addresses, indexes, remove=remove)):
                log.error("the kernel refused %s", failure)

    def _nft(self, commands: str) -> bool:
        try:
            done = subprocess.run(
                ("nft", "-f", "-"),
                input=commands.encode(),
                stdout=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
                timeout=COMMAND_TIMEOUT,
                check=False,
                env={**os.environ, "PATH": f"{os.environ.get('PATH', '')}:{_PATH}"},
            )
        except (OSError, subprocess.TimeoutExpired) as error:
            self._say(f"nft: {error}")
            return False
        self._say(f"nft: {done.stderr.decode(errors='replace').strip().partition(chr(10))[0]}" * (done.returncode != 0))
        return done.returncode == 0

    def _say(self, trouble: str) -> None:
        if trouble and trouble != self.trouble:
            log.error("active_active does not work here: %s", trouble)
        self.trouble = trouble


def receive_too(interface: str, mac: bytes) -> socket.socket:
    """Let the interface receive frames to this MAC address too, while the returned socket is open."""
    sock = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_CLOEXEC | socket.SOCK_NONBLOCK, 0)
    try:
        sock.bind((interface, _CALL))
        request = struct.pack("=iHH8s", socket.if_nametoindex(interface), _MR_UNICAST, len(mac), mac)
        sock.setsockopt(_SOL_PACKET, _ADD_MEMBERSHIP, request)
    except OSError:
        sock.close()
        raise
    return sock


def own_name(peers: Iterable[str]) -> str:
    """Return the address by which the other directors know this host; '' without a route to them."""
    for address in sorted(peers):
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        with socket.socket(family, socket.SOCK_DGRAM) as sock, contextlib.suppress(OSError):
            sock.connect((address, 9))  # sends nothing: the kernel only chooses the source address
            return str(sock.getsockname()[0])
    return ""
