# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of cluster_health_info, the first module that a play runs on a host."""

from __future__ import annotations

import time
from functools import reduce
from operator import getitem
from typing import TYPE_CHECKING, Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.validation import check_type_bool, check_type_list
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python, real_server_options, steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import inspection
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedAction, skip_failed_query
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import own_rows, witnesses
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import estimate_election_time, plan_targets

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Target


WATCH_INTERVAL = 1.0
"""Seconds between two rounds of a witness."""


class ActionModule(DelegatedAction):
    """Adds the host's name and the targets of its requests, and explains the error if the host's Python is too old."""

    @skip_failed_query
    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = {"host": (task_vars or {})["inventory_hostname"], **self._task.args}
        variables = task_vars or {}
        if isinstance(args.get("expected"), str):  # a variable's name, which spares templating it for each host
            args["expected"] = reduce(getitem, args["expected"].split("."), variables)
        known, host = inventory.of_task(variables), args["host"]
        try:
            as_director, as_client = _plan_requests(args, known)
        except ValueError as error:
            return {**result, "failed": True, "msg": str(error)}
        if args.get("watch"):
            return {
                **result,
                "changed": False,
                **self._watch(args, as_director.get("targets", []) + as_client, variables),
            }
        wanted, checked = args.pop("real_server", None), args.pop("director", None)
        result.update(changed=False, engine=args.get("engine", "agent"))
        if checked and not _is_no_director(args):
            options, shows_diff = {**args, **as_director}, bool(self._task.diff)
            result.update(inspection.examine_and_inspect(self, options, checked, variables, reads_table=shows_diff))
        elif not _is_no_director(args):
            result.update(steps.run_reading(self, probe_io, {**args, **as_director}, task_vars))
        elif args.get("requests", "none") == "none" or _is_managed(known, host):
            result.update(self._examine_server(args, wanted, variables))
        if as_client and not result.get("failed"):
            sent = self._send_requests(args, as_client, variables)
            result.update(sent, measurements=[*result.get("measurements", ()), *sent.get("measurements", ())])
        result.pop("invocation", None)
        return result

    def _watch(self, args: dict[str, Any], targets: list[Target], variables: dict[str, Any]) -> dict[str, Any]:
        """Send requests until the time `until`. Failures count from the time `settled` on, and end the watch."""
        watch = inventory.plain(args["watch"])
        watched = watch["witnesses"][args["host"]]
        targets = witnesses.select_targets(targets, watched)
        if not targets:
            return {"failures": {}}
        while True:
            if args["host"] in args["expected"][targets[0]["cluster"]]["directors"]:
                sent = steps.run_reading(self, probe_io, {**args, "targets": targets}, variables)
            else:
                sent = self._send_requests(args, targets, variables)
            if "measurements" not in sent:
                return {"msg": sent.get("probe_error") or sent.get("msg")}
            failures = witnesses.describe_failures(args["host"], watched, sent["measurements"])
            ends = float(watch["settled"]) if failures else float(watch["until"]) - WATCH_INTERVAL
            if time.time() >= ends:
                return {"failures": failures}
            time.sleep(WATCH_INTERVAL)

    def _send_requests(self, args: dict[str, Any], targets: list[Target], variables: dict[str, Any]) -> dict[str, Any]:
        """Run the client probe on a probe host. A fault of that host must not stop the play."""
        source = self.scope.read(args["host"]).get("drill_probe_address")
        waits = check_type_bool(args.get("wait", False))  # type: ignore[no-untyped-call]
        options = {
            "targets": targets,
            "sources": [source] if source else [],
            "patience": estimate_election_time(args["expected"].values()) if waits else 0.0,
        }
        try:
            answer = self._execute_module("lvs.cluster.client_probe_info", options, task_vars=variables)
        except AnsibleError as error:
            answer = {"msg": str(error)}
        if "measurements" in answer:
            return {"measurements": answer["measurements"]}
        return {"probe_error": " ".join(str(old_python.explain_failure(answer).get("msg")).split())}

    def _examine_server(self, args: dict[str, Any], wanted: object, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Examine a host that is no director. wanted: the options of real_server, if they are to be compared."""
        settings = None
        if isinstance(wanted, dict) and not wanted.get("derive") and wanted.get("load_agent") is None:
            settings = real_server_options.add_defaults(real_server_options.complete(wanted, task_vars))

        def ask(expected: object) -> dict[str, Any]:
            options = {"expected": expected, "real_server": settings}
            return dict(self._execute_module("lvs.cluster.real_server_health_info", options, task_vars=task_vars))

        answer = own_rows.examine(args["expected"], inventory.of_task(task_vars).addresses(args["host"]), ask)
        if "unchanged" in answer:
            answer["unchanged"] = {"options": settings, "result": answer["unchanged"]}
        return old_python.explain_failure(answer)


def _plan_requests(args: dict[str, Any], known: inventory.Inventory) -> tuple[dict[str, list[Target]], list[Target]]:
    """Return the host's option `targets` as a director, and its targets as a probe host. Raises ValueError."""
    as_director: dict[str, list[Target]] = {}
    as_client: list[Target] = []
    if args.get("requests", "none") == "none":
        return as_director, as_client
    ports = _read_ports(args.get("ports") or [])
    for name, cluster in args["expected"].items():
        first = next(iter(cluster["directors"]))
        if args["host"] in cluster["directors"] and known.is_probed(args["host"]):
            as_director["targets"] = plan_targets(name, inventory.plain(cluster), ports, known.marks(first))
        elif args["host"] in known.list_probe_hosts(first):
            own_ports = _read_ports(known.variables(first).get("lvs_verify_ports") or ports)
            as_client += plan_targets(name, inventory.plain(cluster), own_ports, known.marks(first))
    return as_director, as_client


def _read_ports(value: object) -> list[int]:
    words = [format_name(port).strip() for port in check_type_list(value)]  # type: ignore[no-untyped-call]
    for word in words:
        if not word.isdecimal() or not 0 < int(word) < 65536:
            raise ValueError(f"lvs_verify_ports: {word!r} is not a port; write a list such as [80, 443]")
    return [int(word) for word in words]


def _is_managed(known: inventory.Inventory, host: str) -> bool:
    return known.is_director(host) or host in known.groups.get(known.real_servers_group, ())


def _is_no_director(args: dict[str, Any]) -> bool:
    """False also for an invalid `expected`, which the module reports."""
    try:
        return not any(args["host"] in cluster["directors"] for cluster in args["expected"].values())
    except (AttributeError, KeyError, TypeError):
        return False
