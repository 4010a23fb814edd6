# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of cluster_findings: it runs on the controller only."""

from __future__ import annotations

import ipaddress
from typing import TYPE_CHECKING, Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.module_utils.drill import proof
from ansible_collections.lvs.cluster.plugins.module_utils.segment import findings

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.segment.view import View


class ActionModule(ActionBase):
    """Compares the views of the hosts. It does not fail because of its findings."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        spec = {
            "address": {"type": "list", "elements": "str", "required": True},
            "views": {"type": "dict", "required": True},
            "directors": {"type": "list", "elements": "str", "required": True},
            "real_servers": {"type": "list", "elements": "str", "default": []},
            "gateways": {"type": "dict", "default": {}},
            "allowed": {"type": "list", "elements": "str", "default": []},
        }
        _validated, args = self.validate_argument_spec(spec)  # type: ignore[no-untyped-call]
        try:
            addresses = tuple(str(ipaddress.ip_address(text)) for text in args["address"])
        except ValueError as error:
            result.update(failed=True, msg=f"address: {error}")
            return result
        given: dict[str, View | None] = args["views"]
        views = {host: view for host, view in given.items() if isinstance(view, dict)}
        cluster = findings.Cluster(
            addresses=addresses,
            roles={
                **dict.fromkeys(args["real_servers"], findings.REAL_SERVER),
                **dict.fromkeys(args["directors"], findings.DIRECTOR),
            },
            gateways={
                host: (ways,) if isinstance(ways, str) else tuple(ways) for host, ways in args["gateways"].items()
            },
            allowed=tuple(mac.lower() for mac in args["allowed"]),
        )
        own = {host: {address for address, _device in view["addresses"]} for host, view in views.items()}
        names = {view["mac"]: host for host, view in views.items()}
        # A virtual address can move, so it does not identify a host.
        names.update({a: host for host, held in own.items() for a in held if a not in addresses and a not in _LOCAL})
        modes = {a: findings.mode(cluster, views, a) for a in addresses}
        directors = [host for host in args["directors"] if host in views]
        result.update(
            changed=False,
            findings=[finding.as_segment_row() for finding in findings.judge(cluster, views)],
            modes=modes,
            holders={a: [host for host in directors if findings.holds(views[host], a)] for a in addresses},
            answering={
                a: [
                    mac
                    for host in directors
                    for mac in proof.macs(a, views[host], shared=modes[a] == findings.ACTIVE_ACTIVE)
                ]
                for a in addresses
            },
            names=names,
            speakers=findings.speakers(views),
        )
        return result


_LOCAL = ("127.0.0.1", "::1")
