# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces what a director's file needs of the real hosts: scripts, units, logins and pages; pure.

Intervals, retries and weights stay, so that a client sees the real times. No script of the user is left in the result.
"""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Sequence
from dataclasses import fields, replace
from typing import Any, NamedTuple, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.fields import Declared
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.values import Script, UserGroup
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import endpoints

_Block = TypeVar("_Block", bound=Declared)
STAND_IN_PORT = 9
"""Every stand-in listens here, for a check or client that has no port of its own."""
RUNNING_FILE = "/run/stand-in"
"""It exists while the host's stand-in runs."""
_SUCCEED = Script(("/bin/true",))
_TEST_STAND_IN = Script(("/usr/bin/test", "-e", RUNNING_FILE))
_OF_REGEX = ("regex", "regex_no_match", "regex_options", "regex_min_offset", "regex_max_offset", "regex_stack")
_LEFT_OUT: dict[type, tuple[str, ...]] = {
    model.Document: ("ssl", "bfd_instances"),
    model.GlobalDefs: (
        "script_user",
        "enable_script_security",
        "socket_group",
        "enable_dbus",
        "smtp_ca_file",
        "notify_fifo",
        "notify_fifo_script",
        "vrrp_notify_fifo",
        "vrrp_notify_fifo_script",
        "lvs_notify_fifo",
        "lvs_notify_fifo_script",
    ),
    model.VrrpInstance: ("track_bfd", "run"),
    model.VrrpSyncGroup: ("track_bfd",),
    model.VirtualServer: ("one_primary",),  # every stand-in passes
    model.VrrpScript: ("user", "one_primary"),
    model.VrrpTrackCheck: ("one_primary", "no_row_is_standby", "client_port", "client_port_guessed", "probe"),
    model.HttpGet: ("http2", "proxy_protocol"),
    model.SslGet: ("tls_verify", "tls_expiry"),
    model.HttpUrl: ("digest", *_OF_REGEX),
    model.UdpCheck: ("min_reply_length", "max_reply_length"),
}
_SPOKEN = (model.TcpCheck, model.PingCheck, model.HttpGet, model.DnsCheck, model.UdpCheck)


class Substitution(NamedTuple):
    """notes: what was replaced, without a script's arguments, which may be secret. accounts: who would run scripts."""

    document: model.Document
    notes: list[str]
    accounts: list[str]


def substitute(document: model.Document, addresses: Sequence[str]) -> Substitution:
    """Return the file that stand-ins can satisfy. addresses: those of the inventory's real servers, for DNS pools."""
    rewriter = _Rewriter(addresses)
    rewritten = rewriter.visit(document)
    return Substitution(rewritten, list(dict.fromkeys(rewriter.notes)), rewriter.accounts)


def remove_balancing(document: model.Document) -> model.Document:
    """Return the file for a kernel without ip_vs."""
    settings = replace(effective.global_defs(document), lvs_sync_daemon=None, lvs_timeouts=None)
    instances = [replace(one, lvs_sync_daemon_interface=None, active_active=None) for one in document.vrrp_instances]
    tracked = [_check_stand_in(replace(block, quorum_of=None)) for block in document.vrrp_track_checks]
    return replace(
        document,
        global_defs=settings,
        vrrp_instances=tuple(instances),
        vrrp_track_checks=tuple(tracked),
        virtual_servers=(),
        virtual_server_groups=(),
    )


def _check_stand_in(block: model.VrrpTrackCheck) -> model.VrrpTrackCheck:
    if block.checks or block.quorum_of:
        return block
    return replace(block, checks=(model.TcpCheck(connect_port=STAND_IN_PORT),))


def _copy_fields(source: Any, kind: type[_Block], **values: object) -> _Block:
    shared = {field.name for field in fields(kind)} & {field.name for field in fields(source)}
    return kind(**{**{name: getattr(source, name) for name in shared - values.keys()}, **values})


class _Rewriter:
    def __init__(self, addresses: Sequence[str]) -> None:
        self._addresses = addresses
        self.notes: list[str] = []
        self.accounts: list[str] = []

    def visit(self, value: Any) -> Any:
        """Pass all declared fields, so that a new keyword with a script is replaced too."""
        if isinstance(value, tuple):
            return tuple(self.visit(item) for item in value)
        if not isinstance(value, Declared):
            return value
        block: Any = self._replace_parts(value)
        left_out = [name for kind, names in _LEFT_OUT.items() if isinstance(block, kind) for name in names]
        changes: dict[str, object] = {}
        for field in fields(block):
            part = getattr(block, field.name)
            if not part or part is _TEST_STAND_IN:
                continue
            self._note_accounts(part)
            if field.name in left_out:
                changes[field.name] = field.default
                self.notes.append(f"{field.name}: left out")
            elif isinstance(part, Script):
                changes[field.name] = _SUCCEED
                self.notes.append(f"{field.name} {' '.join(part.argv[:1])}: by a script that succeeds")
            else:
                changes[field.name] = self.visit(part)
        return replace(block, **changes)

    def _note_accounts(self, part: object) -> None:
        if isinstance(part, (Script, UserGroup)):
            self.accounts += filter(None, (part.user, part.group))

    def _replace_parts(self, block: Declared) -> Declared:
        if isinstance(block, model.Document):
            return self._replace_processes(block)
        if isinstance(block, (model.VrrpInstance, model.VrrpSyncGroup)):
            tracks = [replace(track, name=f"process_{track.name}") for track in block.track_process]
            return replace(block, track_process=(), track_script=(*block.track_script, *tracks))
        if isinstance(block, model.VrrpScript) and block.script is not _TEST_STAND_IN:
            self.notes.append(f"vrrp_script {block.name}: by a test of the stand-in")
            return replace(block, script=_TEST_STAND_IN)
        if isinstance(block, model.VrrpTrackCheck):
            if block.unit:
                self.notes.append(f"unit {block.unit} of {block.name}: by the stand-in")
            checks = self._replace_checks(*track_check.as_servers(block)).checks
            return _check_stand_in(replace(block, unit=None, checks=checks))
        if isinstance(block, model.VirtualServer):
            servers = [self._replace_checks(block, real) for real in (*block.real_servers, *self._resolve(block))]
            backups = [self._replace_checks(block, real) for real in block.backup_real_servers]
            return replace(block, real_servers=tuple(servers), backup_real_servers=tuple(backups), dns_pool=None)
        return block

    def _replace_processes(self, document: model.Document) -> model.Document:
        scripts = list(document.vrrp_scripts)
        for process in document.vrrp_track_processes:
            self.notes.append(f"vrrp_track_process {process.name}: by a test of the stand-in")
            scripts.append(model.VrrpScript(f"process_{process.name}", script=_TEST_STAND_IN, weight=process.weight))
        return replace(document, vrrp_scripts=tuple(scripts), vrrp_track_processes=())

    def _resolve(self, service: model.VirtualServer) -> list[model.RealServer]:
        pool = service.dns_pool
        if pool is None:
            return []
        networks = [ipaddress.ip_network(network) for network in pool.networks]
        members = [one for one in self._addresses if any(ipaddress.ip_address(one) in network for network in networks)]
        if not members:
            members = [str(address) for address in itertools.islice(networks[0].hosts(), 202)][-2:]
        members = [one for one in members if all(one != real.address for real in service.all_servers)]
        self.notes.append(f"dns_pool {pool.name}: by {', '.join(members)}")
        return [_copy_fields(pool, model.RealServer, address=one, port=pool.port or service.port) for one in members]

    def _replace_checks(self, service: model.VirtualServer, real: model.RealServer) -> model.RealServer:
        checks: list[Declared] = []
        for check in real.checks:
            if isinstance(check, model.UdpCheck) and check.require_reply:
                self.notes.append("require_reply: by any reply")
                checks.append(replace(check, require_reply=""))
            elif isinstance(check, _SPOKEN):
                checks.append(check)
            else:
                checks.append(self._simplify_check(service, real, check))
        return replace(real, checks=tuple(dict.fromkeys(checks)))

    def _simplify_check(self, service: model.VirtualServer, real: model.RealServer, check: Any) -> model.Check:
        simple: model.Check
        if not isinstance(check, model.NetworkCheck):
            self._note_accounts(getattr(check, "user", None))
            simple = _copy_fields(check, model.TcpCheck, connect_port=STAND_IN_PORT)
            if isinstance(check, model.MiscCheck):
                simple = replace(simple, retry=effective.timing(service, real, check).retry)
        elif endpoints.check_protocol(service, check) == "udp":
            simple = _copy_fields(check, model.UdpCheck, require_reply="")
        else:
            simple = _copy_fields(check, model.TcpCheck)
        self.notes.append(f"{check.keyword}: by {simple.keyword}")
        return simple
