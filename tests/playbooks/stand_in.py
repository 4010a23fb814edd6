# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An action plugin that stands in for every module that needs a host, so that the real playbooks run in seconds.

A host's state is a JSON file in `stand_in_folder`, and each call is a line in the file `calls` there. The host variable
`stand_in_fault` is dead, broken, breaks-when-settled, rejects, harms, fails-requests, is-needed, serves-again,
cannot-move, cuts, displaced, locked, refuses-drains or fails-checks.
"""

from __future__ import annotations

import json
from pathlib import Path

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import ending

NAMES = (
    "agent_package",
    "cluster_health_info",
    "cluster_verdict",
    "director_commit",
    "director_drift_info",
    "director_firewall",
    "director_info",
    "director_ledger",
    "director_standby",
    "play_lock",
    "real_server",
    "real_server_health_info",
    "real_server_state",
    "unit_reload",
)


def list_addresses(clusters):
    return [[one["name"], vip] for one in clusters for vip in one["services"][0]["virtual_ipaddress"]]


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        self.variables, name = task_vars, self._task.action.rpartition(".")[2]
        args = json.loads(json.dumps(self._task.args))
        self.host = self._task.delegate_to or task_vars["inventory_hostname"]
        self.own = task_vars["hostvars"][self.host]
        self.fault = self.own.get("stand_in_fault")
        if name == "cluster_verdict":
            verdict = {} if args.get("step") == "text" else self.judge(args)
            return ending.show_result(verdict, args["show"], is_required=False) if "show" in args else verdict
        if name == "play_lock":
            is_refused = (self.fault, args["state"]) in (("locked", "locked"), ("displaced", "resumed"))
            return {
                "failed": is_refused,
                "msg": f"{self.host}: {args['state']}",
                "is_silent": self.own.get("stand_in_silent", False),
            }
        if self.fault == "dead":
            return {"unreachable": True, "msg": "no route to host"}
        if self.fault == "broken":
            return {"failed": True, "msg": "Python has crashed"}
        folder = Path(task_vars["stand_in_folder"])
        path = folder / f"{self.host}.json"
        self.state = json.loads(path.read_text()) if path.exists() else {"history": [], "addresses": [], "hold": None}
        result = getattr(self, name)(args)
        path.write_text(json.dumps(self.state))
        with (folder / "calls").open("a") as calls:
            print(self.host, name, self.describe_call(name, args), file=calls)
        return {"changed": False, **result}

    def describe_call(self, name, args):
        if name == "real_server_state":
            return f"{args['state']}:{args['server'][0]}:{args.get('deadline', '')}"
        if name == "unit_reload":
            return "check" if self._task.check_mode else "reload"
        return args.get("state") if name.startswith("director") else args.get("phase")

    def judge(self, args):
        hostvars, examined = (
            self.variables["hostvars"],
            [host for host, one in args["results"].items() if "report" in one],
        )
        harmed = [host for host in args.get("directors", ()) if hostvars[host].get("stand_in_fault") == "harms"]
        faults = [f"{host} is missed" for host, result in args["results"].items() if result.get("is_missed")]
        faults += ["a service is down" for host in examined if hostvars[host].get("stand_in_fault") == "old-outage"]
        has_witness = "a2" in examined
        return {
            "rejections": dict.fromkeys(harmed, "its clients fail {{ 1 + 1 }}"),
            "moves": [{"host": "a2", "command": "takeover", "instances": ["V"], "successor": "a2"}],
            "lines": [f"verdict on {' '.join(sorted(examined))}"],
            "maintenance": {host: self.plan_maintenance(host, examined, faults) for host in examined},
            "serves": not faults,
            "witnesses": {"a1": {"a2": {"TCP 192.0.2.80:80": {"earlier": "TCP 192.0.2.80:80"}}}} if has_witness else {},
            "baseline": {name: {} for name in args["expected"]},
            "election_time": 0,
            "dark": [],
        }

    def plan_maintenance(self, host, examined, faults):
        order = sorted((name for name in examined if name[0] == host[0]), reverse=True)
        return {
            "order": order,
            "refusal": "" if order[1:] else "it is the last",
            "handicaps": [],
            "faults": faults,
            "outages": faults,
        }

    def director_standby(self, args):
        if args["state"] == "idle" and self.fault == "serves-again":
            return {"failed": True, "msg": "it is MASTER of V"}
        if self.fault == "cannot-move":
            return {"failed": True, "msg": "no director took over {{ 1 + 1 }}"}
        self.state["is_missed"] = self.fault == "is-needed" and args["state"] == "standby"
        self.state["reclaimed"] = args.get("reclaim")
        return {"linked": [], "had_clients": self.host.endswith("1"), "mastered": ["V"], "resets": []}

    def read_standing(self):
        history = self.state["history"]
        running = history[0] if history else {"id": "none", "routers": []}
        addresses = [address for router in running["routers"] for address in router["addresses"]]
        return {
            "revision": running["id"],
            "engine": "agent" if history else "",
            "holds": addresses if self.host.endswith("1") else [],
            "routers": running["routers"],
            "pending": bool(self.state["hold"]),
            "hold": self.state["hold"],
            "history": history,
            "stopped": "",
        }

    def agent_package(self, _args):
        return {}

    def cluster_health_info(self, args):
        if "watch" in args:
            return {
                "failures": {"web": "its requests fail {{ 1 + 1 }}"}
                if self.variables.get("stand_in_fault") == "fails-requests"
                else {}
            }
        result = {"report": {"director": None}, "engine": "agent", "is_missed": self.state.get("is_missed")}
        result["measurements"] = []
        wanted = args.get("real_server")
        if wanted and self.state["addresses"] and self.state["addresses"] == list_addresses(wanted["clusters"]):
            outdated = [name for name, _vip in self.state["addresses"] if wanted["state"] == "absent"]
            result["unchanged"] = {"options": wanted, "result": {"outdated": outdated}}
        return result

    def director_firewall(self, _args):
        return {}

    director_ledger = director_firewall

    def director_info(self, _args):
        addresses = [self.variables["hostvars"][host]["lvs_address"] for host in self.own["servers"]]
        rows = [{"name": f"[{address}]:tcp:80", "alive": True} for address in addresses]
        director = {"status": {"checker": {"services": [{"servers": rows}]}}, "holds": []}
        return {"standing": self.read_standing(), "token": "t", "director": director}

    def real_server_state(self, args):
        if args["state"] == "maintenance" and self.fault == "refuses-drains":
            return {"failed": True, "msg": "too few would be left"}
        if args["state"] == "checked" and self.variables.get("stand_in_fault") == "fails-checks":
            return {"failed": True, "msg": "HTTP_GET fails: {{ 1 + 1 }}"}
        known = [one for one in (*args["server"], *args.get("replacement", ())) if one.startswith("192.0.2.")]
        return {"changed": True, "sessions": 0, "is_backup": not self.host.endswith("1"), "known": known}

    def unit_reload(self, args):
        return {"failed": args["units"] == "typo", "msg": "no such unit"}

    def director_drift_info(self, args):
        standing = self.read_standing()
        if self.fault == "breaks-when-settled" and not standing["pending"]:
            return {"failed": True, "msg": "Python has crashed"}
        is_settled = standing["revision"] == args["revision"]
        result = {
            "standing": standing,
            "token": "t",
            "revision": args["revision"],
            "settled": is_settled,
            "differs": [],
        }
        return {**result, "preview": {}} if standing["engine"] and not is_settled else result

    def director_commit(self, args):
        change, history = args["change"], self.state["history"]
        if args.get("state") == "confirmed":
            failures = [text for result in change["witnessed"] for text in result.get("failures", {}).values()]
            if failures:
                del history[0]
            return ending.defer_rejection(failures[0]) if failures else change["applied"]
        if args.get("state") == "settled":
            if self.state["hold"] and not change["release"]:
                del history[0]
            self.state["hold"] = None
            return {"standing": self.read_standing()}
        if args.get("state") == "finished":
            return self.wait_for_removed(change.get("seconds"))
        if args.get("state") == "previous":
            entry = next(one for one in history if one["id"] == change["revision"])
        elif self.fault == "rejects":
            return ending.defer_rejection("a script fails {{ 1 + 1 }}")
        else:
            routers = json.loads(json.dumps(self.variables["lvs_checked"]["directors"][self.host]["routers"]))
            entry = {"id": change["revision"], "created": 0, "runs": True, "routers": routers}
            entry["real_servers"] = change["real_servers"]
        if change["rejects"]:
            history[0]["is_rejected"] = True
        kept = [one for one in (history[1:] if change["discard"] else history) if one["id"] != entry["id"]]
        self.state.update(history=[{**entry, "is_rejected": False}, *kept], hold=change["hold"])
        result = {"changed": True, "standing": self.read_standing(), "pending": {"witnesses": change["witnesses"]}}
        return {**result, "drain_time": 9 if self.fault == "cuts" else 0}

    def wait_for_removed(self, seconds):
        if self.fault != "cuts":
            return {"removed": [], "seconds_left": 0}
        server = {"service": "web", "name": "[192.0.2.5]:tcp:80", "connections": 3, "sessions": 0}
        return {"removed": [{**server, "cut_by": "timeout" if seconds else ""}], "seconds_left": 0 if seconds else 9}

    def real_server(self, args):
        before, only = self.state["addresses"], args.get("only")
        wanted = [item for item in before if only and item[0] not in only]
        if args["state"] == "present":
            wanted += list_addresses(args["clusters"])
        surplus = [item for item in before if item not in wanted]
        self.state["addresses"] = sorted(wanted + (surplus if args["phase"] == "add" else []))
        return {
            "changed": self.state["addresses"] != before,
            "outdated": [name for name, _vip in surplus],
            "joined": [name for name, _vip in wanted if name not in dict(before)],
            "state": args["state"],
        }

    def real_server_health_info(self, args):
        return {
            "unprepared": [item[0] for item in list_addresses(args["clusters"]) if item not in self.state["addresses"]]
        }
