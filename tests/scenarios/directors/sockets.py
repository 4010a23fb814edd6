# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Models of sockets: between processes, TCP between directors, adverts and ARP. All carry the agent's real bytes."""

import errno
import os
import socket

from lvs_agent.vrrp import packet

from .kernel import find_interface
from .processes import Descriptor, running

_END = b""
FIRST_RETRANSMISSION, SYN_RETRANSMISSION = 0.2, 1.0


def make_error(number):
    return OSError(number, os.strerror(number))


class LocalSocket(Descriptor):
    """One end of a socket pair."""

    other = None

    def setblocking(self, _is_blocking):
        pass

    def setsockopt(self, *_option):
        pass

    def send(self, data):
        self.other.deliver(data)
        return len(data)

    def recv(self, _size):
        if not self.inbox:
            raise BlockingIOError
        if isinstance(self.inbox[0], OSError):
            raise self.inbox[0]
        if self.inbox[0] is _END:
            return _END
        data = b""
        while self.inbox and self.inbox[0] is not _END and not isinstance(self.inbox[0], OSError):
            data += self.inbox.pop(0)
        return data

    def close(self):
        if self.is_open and self.other is not None:
            self.send(_END)
        super().close()


class DatagramSocket(LocalSocket):
    def recv(self, _size):
        if not self.inbox:
            raise BlockingIOError
        return self.inbox.pop(0)

    def close(self):
        """The children have inherited it."""


def open_pair(_family=socket.AF_UNIX, kind=socket.SOCK_STREAM):
    make = LocalSocket if kind == socket.SOCK_STREAM else DatagramSocket
    one, other = make(), make()
    one.other, other.other = other, one
    return one, other


def open_socket(family=socket.AF_INET, kind=socket.SOCK_STREAM, _protocol=0):
    """Any socket without a model is refused, so that nothing reaches this machine's network."""
    if (family, kind) != (socket.AF_INET, socket.SOCK_STREAM):
        raise make_error(errno.EAFNOSUPPORT)
    return TcpSocket()


class TcpSocket(LocalSocket):
    """It delivers in order, retransmits, and gives up as TCP_USER_TIMEOUT says."""

    family, is_writable = socket.AF_INET, False

    def __init__(self, process=None):
        super().__init__(process)
        self._unsent, self._timeout, self._port = [], 900.0, 0
        self._path = None
        """The calling director, the called one, and the interface."""

    def setsockopt(self, level, option, value):
        if (level, option) == (socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT):
            self._timeout = value / 1000

    def getsockname(self):
        return self.process.director.addresses[self._path[2]], self._port

    def bind(self, place):
        self._port = place[1]
        if self._port in self.kernel.listeners and self.kernel.listeners[self._port].is_open:
            raise make_error(errno.EADDRINUSE)

    def listen(self, _backlog):
        self.kernel.listeners[self._port] = self

    def accept(self):
        accepted = self.inbox.pop(0)
        return accepted, accepted.other.getsockname()

    def connect_ex(self, place):
        interface = find_interface(place[0])
        for director in self.cluster.directors:
            if director.addresses[interface] == place[0]:
                self._path = self.process.director, director, interface
                self.clock.call_later(self.cluster.delay, self._connect, place[1], SYN_RETRANSMISSION)
                return errno.EINPROGRESS
        return errno.EHOSTUNREACH

    def send(self, data):
        if self.other is None:
            raise BlockingIOError
        self._unsent.append(data)
        if len(self._unsent) == 1:
            self.clock.call_later(
                self.cluster.delay, self._transmit, self.clock.now + self._timeout, FIRST_RETRANSMISSION
            )
        return len(data)

    def _is_path_open(self):
        is_powered = self.kernel is self.process.director.kernel
        return is_powered and self.cluster.can_connect(*self._path) and not self.cluster.loses_packet()

    def _connect(self, port, backoff):
        if not self.is_open:
            return
        listener = self._path[1].kernel.listeners.get(port)
        if not self._is_path_open():
            self.clock.call_later(backoff, self._connect, port, 2 * backoff)
        elif listener is None or not listener.is_open:
            self.deliver(make_error(errno.ECONNREFUSED))
        else:
            self.other = accepted = TcpSocket(listener.process)
            accepted.other, accepted._path = self, self._path
            self.is_writable = accepted.is_writable = True
            listener.deliver(accepted)
            self.schedule_poll()

    def _transmit(self, deadline, backoff):
        if self._is_path_open():
            unsent, self._unsent = self._unsent, []
            if not (self.other.is_open and self.other.process.is_alive):
                self.deliver(make_error(errno.ECONNRESET))
            for data in unsent:
                self.other.deliver(data)
        elif self.clock.now >= deadline:
            self.deliver(make_error(errno.ETIMEDOUT))
        else:
            self.clock.call_at(min(deadline, self.clock.now + backoff), self._transmit, deadline, 2 * backoff)


class AdvertSocket(Descriptor):
    def __init__(self, name, index, family, protocol=packet.PROTOCOL, **_options):
        super().__init__()
        self.interface, self.index, self.family, self._protocol, self._groups = name, index, family, protocol, ()
        self.kernel.advert_sockets.append(self)

    def join(self, groups):
        self._groups = frozenset(groups)

    def send(self, payload, _source, destination):
        datagram, sender = packet.datagram4(payload, self._protocol), self.process.director
        self.cluster.record_advert(sender, datagram)
        for director in self.cluster.list_receivers(sender, self.interface):
            if "adverts" in director.dropped:
                continue
            is_addressed = socket.inet_ntoa(destination) == director.addresses[self.interface]
            for other in director.kernel.advert_sockets:
                if (
                    other.is_open
                    and other.interface == self.interface
                    and (is_addressed or destination in other._groups)
                ):
                    self.clock.call_later(self.cluster.delay, other.deliver, datagram)

    def receive(self, limit):
        datagrams, self.inbox = self.inbox[:limit], self.inbox[limit:]
        return datagrams


class Announcer:
    """Gratuitous ARP changes the neighbours' entry. Each other host with the address replies to a probe."""

    def __init__(self):
        self._director, self._cluster = running.process.director, running.process.cluster

    def open(self, _interface, _index):
        pass

    def send(self, interface, _index, frames):
        sender, cluster = self._director, self._cluster
        for frame in getattr(frames, "frames", frames):
            mac, source, target = frame[22:28], frame[28:32], frame[38:42]
            if source == target:
                cluster.announce(sender, interface, socket.inet_ntoa(target), mac)
            for other in cluster.list_receivers(sender, interface):
                if ("announcements" if source == target else "probes") in other.dropped:
                    continue
                if source == target:
                    other.kernel.receive_arp(target, mac)
                elif other.holds(socket.inet_ntoa(target)) and cluster.can_send(other, sender, interface):
                    sender.kernel.receive_arp(target, other.macs[interface], is_reply=True)


class ArpListener(Descriptor):
    def __init__(self, loop, *, only_replies=False):
        super().__init__()
        self._loop, self.only_replies = loop, only_replies

    def listen(self, _family, on_announcement):
        def read(_events):
            for address, mac in self.take_all():
                on_announcement(address, mac)

        if self.watch is None:
            self.kernel.arp_listeners.append(self)
            self._loop.watch(self.fileno(), 1, read)
        return True


class Traffic:
    """Some host sends a frame every tenth of a second, which arrives unless the interface passes nothing."""

    def __init__(self, loop):
        self._loop, self._director = loop, running.process.director

    def await_frame(self, interface, on_frame):
        def look(_now):
            if self._director.is_attached(interface):
                on_frame()
            else:
                self.await_frame(interface, on_frame)

        self._loop.wake((self, interface), self._loop.now() + 0.1, look)
