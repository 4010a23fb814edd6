# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the scripts and checks that a file has for keepalived alone, behind `@^lvs_agent`; pure."""

from __future__ import annotations

import re
from collections import Counter
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_AGENT_LINE = re.compile(r"@lvs_agent(?=\s)")
_KEEPALIVED_LINE = re.compile(r"@\^lvs_agent(?=\s)")
_OTHER_NAME = "lvs_agent_absent"


class Replacements(NamedTuple):
    """instances: those that such a script moves, by name. servers: those with such a check, by `identify_server`.
    notifying: the instances with such a notify_master.
    """

    instances: frozenset[str] = frozenset()
    servers: frozenset[str] = frozenset()
    notifying: frozenset[str] = frozenset()


def find_replacements(text: str, file: str, config_id: str) -> Replacements:
    """Compare what keepalived reads with what both engines read."""
    if not _KEEPALIVED_LINE.search(text):
        return Replacements()
    common_text = _AGENT_LINE.sub(f"@{_OTHER_NAME}", text)
    common = conf.read(common_text, file, config_id=config_id).document
    whole = read_as_keepalived(text, file, config_id)
    return Replacements(
        frozenset(name for name, _script in _list_scripts(whole) - _list_scripts(common)),
        frozenset(_count_checks(whole) - _count_checks(common)),
        frozenset(_list_notifying(whole) - _list_notifying(common)),
    )


def read_as_keepalived(text: str, file: str, config_id: str) -> model.Document:
    """Return what keepalived finds in a file: its own lines, and none of the agent's."""
    own_text = _KEEPALIVED_LINE.sub(f"@^{_OTHER_NAME}", _AGENT_LINE.sub(f"@{_OTHER_NAME}", text))
    return conf.read(own_text, file, config_id=config_id).document


def identify_server(service: model.VirtualServer, real: model.RealServer) -> str:
    """A key for one real server of one virtual server."""
    return repr((service.address, service.port, service.fwmark, service.group, real.address, real.port))


def _list_scripts(document: model.Document) -> set[tuple[str, str]]:
    """(instance, script) for each tracked script. In a sync group, a member's script moves all members."""
    scripts = {(block.name, line.name) for block in document.vrrp_instances for line in block.track_script}
    for group in document.vrrp_sync_groups:
        members = group.group or ()
        names = {line.name for line in group.track_script} | {script for name, script in scripts if name in members}
        scripts |= {(member, script) for member in members for script in names}
    return scripts


def _list_notifying(document: model.Document) -> set[str]:
    return {block.name for block in document.vrrp_instances if block.notify_master is not None}


def _count_checks(document: model.Document) -> Counter[str]:
    return Counter(
        identify_server(service, real)
        for service in document.virtual_servers
        for real in service.real_servers
        for _check in real.checks
    )
