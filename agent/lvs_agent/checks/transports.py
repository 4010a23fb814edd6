# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that use the network, by their transport."""

from __future__ import annotations

from typing import Union

from .protocols.dns import DnsCheck
from .protocols.ftp import FtpCheck
from .protocols.grpc import GrpcCheck
from .protocols.http import HttpCheck
from .protocols.ldap import LdapCheck
from .protocols.load_agent import AgentCheck
from .protocols.mail import ImapCheck, PopCheck
from .protocols.mysql import MysqlCheck
from .protocols.nntp import NntpCheck
from .protocols.pgsql import PgsqlCheck
from .protocols.ping import OptionalPingCheck, PingCheck
from .protocols.radius import RadiusCheck
from .protocols.redis import RedisCheck
from .protocols.simpletcp import SimpletcpCheck
from .protocols.sip import SipCheck, SipStreamCheck
from .protocols.smtp import SmtpCheck
from .protocols.tcp import TcpCheck
from .protocols.udp import UdpCheck
from .protocols.upstream import UpstreamCheck

SecuredCheck = Union[
    HttpCheck,
    SimpletcpCheck,
    FtpCheck,
    ImapCheck,
    PopCheck,
    LdapCheck,
    NntpCheck,
    SipStreamCheck,
    GrpcCheck,
    RedisCheck,
]
StreamCheck = Union[SecuredCheck, TcpCheck, SmtpCheck, MysqlCheck, PgsqlCheck, AgentCheck]
DatagramCheck = Union[DnsCheck, UdpCheck, PingCheck, OptionalPingCheck, RadiusCheck, SipCheck, UpstreamCheck]
