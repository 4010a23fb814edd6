# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Long because a module contains the documentation of its options and return values.

from __future__ import annotations

DOCUMENTATION = r"""
module: real_server_state
short_description: Drain a real server of a director, or return it to service
version_added: 1.0.0
description:
  - Sets the weight of the real server to 0 in the director's IPVS table, so that it gets no new connections, and waits
    until its existing connections have ended. With the agent, its sticky clients stay meanwhile, and the module waits
    for them too.
  - Fails if a service would have too few servers left, or if the server is in no service of this director. A server
    that is down because of its health checks is still known from the configuration file.
  - Run it on all directors of the cluster at the same time, like the playbook C(lvs.cluster.drain).
  - With the agent as the engine, the agent drains the server and keeps it drained across reloads and restarts. With
    C(@lvs_agent slow_start) in its file, the weight increases gradually when the server returns.
  - With keepalived, the module sets the weight itself. keepalived restores the weight of its file after a
    restart, or when the server goes down and comes up again. For a lasting change see V(maintenance) in O(state).
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
  - lvs.cluster.signature
requirements:
  - ipvsadm on the host, if keepalived is the engine; the role P(lvs.cluster.director#role) installs it
options:
  server:
    description:
      - The addresses of one or more real servers. Those that this director does not use are ignored if another one
        matches.
      - With the agent, you can also give server names from its status.
    type: list
    elements: str
    required: true
  port:
    description: Limits the change to services on this port of the real server.
    type: int
  service:
    description:
      - Limits the change to one virtual service, such as C(TCP 192.0.2.80:80), C(FWM 5) or C(FWM 5 IPv6).
      - Not supported with the agent, which always drains a server in all its services.
    type: str
  state:
    description:
      - V(drained) stops new connections to the server and waits up to O(deadline) for the existing ones to end.
      - V(maintenance) stops new connections and does not wait. With the agent it lasts as long as V(drained).
      - With keepalived, V(maintenance) also writes to the file of a C(FILE_CHECK) of that server, if no other server
        and no C(vrrp_instance) uses the file. This sets the weight to 0. If the factor of the check is 0, the server
        goes down instead, which ends its connections. The setting lasts across reloads and reboots if the file does. If
        there is no such file, the task warns. The previous content of the file is saved in C(/var/lib/lvs-cluster).
      - V(checked) changes nothing. It waits until all checks of the server have passed since the task began, and fails
        after O(deadline). It needs the agent, and version 1.5.0 of the collection.
      - V(serving) restores the previous weight and the previous content of the file.
    type: str
    choices: [drained, maintenance, checked, serving]
    default: drained
  deadline:
    description: The longest wait in seconds. With V(0), the module does not wait.
    type: int
    default: 60
    aliases: [drain_timeout]
  sticky_timeout:
    description:
      - The seconds for which sticky clients stay with the server. By default O(deadline) with V(drained), and 0 with
        V(maintenance). It needs the agent.
    type: int
    version_added: 1.6.0
  replacement:
    description:
      - Drained servers that another task returns to service first. In check mode, those that pass their checks count
        towards O(floor).
    type: list
    elements: str
    default: []
    version_added: 1.6.0
  floor:
    description: The number of active servers that each service must keep. Otherwise the module refuses the change.
    type: int
    default: 1
  path:
    description: The path of keepalived's configuration file, if keepalived is the engine.
    type: path
    default: /etc/keepalived/keepalived.conf
"""

EXAMPLES = r"""
- name: Drain r1, and wait up to five minutes for its connections to end
  lvs.cluster.real_server_state:
    server: 192.0.2.11
    deadline: 300

- name: Keep a server out of service until it is repaired, by both of its addresses
  lvs.cluster.real_server_state:
    server: [192.0.2.11, "2001:db8::11"]
    state: maintenance

- name: Return it to service
  lvs.cluster.real_server_state:
    server: 192.0.2.11
    state: serving
"""

RETURN = r"""
weights:
  description:
    - The weights that were set, or that would be set in check mode. With the agent, they are derived from its
      configuration.
  type: dict
  returned: success
  sample: {"TCP 192.0.2.80:80 -> 192.0.2.11:80": 0}
active:
  description: The number of active connections that the server still has.
  type: int
  returned: success
sessions:
  description: The number of sticky clients that the server has kept until the task ended.
  type: int
  returned: success
is_sticky:
  description: Whether the server is in a service with sticky sessions.
  type: bool
  returned: in check mode
  version_added: 1.6.0
is_backup:
  description: Whether other directors have all clients, so that RV(active) counts only copies of their connections.
  type: bool
  returned: the agent drains the server, or returns it to service
  version_added: 1.5.0
known:
  description: The addresses and names among the options that stand for a server of this director.
  type: list
  elements: str
  returned: success
  version_added: 1.6.0
refused:
  description: This director has the server and works, but refuses. No other director should carry out the request.
  type: bool
  returned: the request is refused
real_servers:
  description: The real servers of this director, if it does not have the requested one.
  type: list
  elements: str
  returned: the server is in no service here
  sample: ["192.0.2.11:80", "192.0.2.12:80"]
"""

import contextlib
import time
from collections.abc import Container, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple, Optional

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.drain import (
    engines_io,
    hold,
    ledger,
    plan,
    records_io,
    recovery,
    target_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.engine.systemd_io import (
    ask_agent,
    describe_old_agent,
    extract_status,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import readiness
from ansible_collections.lvs.cluster.plugins.module_utils.host import ipvs_table, ipvs_table_io
from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey, ServiceKey

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Drain, Status

Texts = tuple[Optional[str], Optional[str]]
"""What a file says and what it is to say; None: it is not there."""
WEEK = 7 * 86400
"""Seconds. The agent takes no longer time."""


class Named(NamedTuple):
    """What the options name. targets: for each entry of `server` and `replacement`. replacement: all of the latter."""

    targets: Mapping[str, plan.Target]
    replacement: plan.Target


def table(configured: Container[ServiceKey] = ()) -> list[ipvs_table.Row]:
    """The current entries in the kernel's IPVS table. configured: services that are known to exist."""
    return list(ipvs_table.rows(ipvs_table_io.read_table_text(), configured))


def is_sticky(target: plan.Target) -> bool:
    """Whether the server is in a persistent service of the kernel's table."""
    services = ipvs_table.services(ipvs_table_io.read_table_text())
    servers = [server for service in services if service["persistent"] for server in service["real_servers"]]
    return any(target.matches(plan.format_server(server["address"], server["port"]), None) for server in servers)


def refuse_unknown(module: AnsibleModule, places: list[plan.Place], target: plan.Target) -> None:
    """Fail if this director does not have the server. It may be mistyped, or belong to another cluster."""
    reason = plan.unknown(places, target)
    if reason:
        module.fail_json(msg=reason, real_servers=list(dict.fromkeys(destination for _service, destination in places)))


def was_drained(target: plan.Target) -> bool:
    """Whether the agent knows of an ended drain. The same task on another director may have just ended it."""
    document = (ask_agent("ledger") or {}).get("ledger")
    records = ledger.load(document).records if document else {}
    return any(
        ledger.Key(ledger.DRAIN, server, target.port or ledger.ALL_PORTS) in records for server in target.servers
    )


def check_floor(
    module: AnsibleModule, rows: list[ipvs_table.Row], target: plan.Target, record: plan.Record, ready: Container[str]
) -> plan.Plan:
    """Plan the drain, or fail if a service would keep too few servers.

    ready: the replacements that would get clients when they return, as ADDRESS:PORT. Check mode counts them in.
    """
    if module.check_mode:
        rows = [row._replace(weight=row.weight or 1) if row.destination in ready else row for row in rows]
    planned = plan.drain(rows, plan.matching_rows(rows, target), record, module.params["floor"])
    if planned.refused:
        cause = ["too few of the servers that are to take over work"] if module.params["replacement"] else []
        module.fail_json(msg="\n".join([*cause, *planned.refused]), refused=True)
    return planned


def list_passing(module: AnsibleModule, status: Status | None, replacement: plan.Target) -> set[str]:
    """The replacements that pass their checks, as ADDRESS:PORT. Warns of the others."""
    checker = status.get("checker") if status else None
    passing = set()
    for service in checker["services"] if checker else ():
        for server in service["servers"]:
            key = ServerKey.parse(server["name"])
            if not replacement.matches(key.endpoint, None):
                continue
            if server["alive"]:
                passing.add(key.endpoint)
            else:
                module.warn(f"{key.endpoint} fails its checks, so it will get no clients")
    return passing


def by_agent(module: AnsibleModule, target: plan.Target, drains: list[Drain], named: Named) -> dict[str, object]:
    """Let the agent drain the server or return it to service, for each of its addresses that the agent knows."""
    if target.service:
        module.fail_json(msg="service: the agent takes a server out of all its services; use the option port instead")
    drained_names = {row["server"] for row in drains if "maintenance" not in row}
    status = extract_status(ask_agent("status"))
    places = plan.places_of_agent(status or {})
    by_name = {plan.format_server(server, target.port): target._replace(servers=(server,)) for server in target.servers}
    known_names = [
        name for name, candidate in by_name.items() if name in drained_names or not plan.unknown(places, candidate)
    ]
    draining = module.params["state"] != "serving"
    if not known_names and (draining or not was_drained(target)):
        refuse_unknown(module, places, target)
    if draining:
        to_change = [name for name in known_names if name not in drained_names]
    else:
        to_change = [name for name in known_names if any(overlap(name, other) for other in drained_names)]
    ready = list_passing(module, status, named.replacement)
    planned = check_floor(module, table(), target, {}, ready) if draining else plan.Plan()
    lacks_replacement = module.check_mode and bool(ready)  # the agent would refuse what it accepts after their return
    if (module.check_mode or len(known_names) > 1) and not lacks_replacement:
        try_commands(module, known_names, draining)
    if not module.check_mode:
        send_to_agent(module, to_change, draining)
        if not draining:
            records_io.release_drain(target)  # a maintenance from the time of keepalived
        repeat_commands(module, [name for name in known_names if name not in to_change], drains)
    serving, drained = ("".join(f"{name} {state}\n" for name in to_change) for state in ("serving", "drained"))
    diff = {"before": serving, "after": drained} if draining else {"before": drained, "after": serving}
    weights = {plan.place(row): weight for row, weight in planned.changes}
    known = [
        text
        for text, candidate in named.targets.items()
        if not plan.unknown(places, candidate) or was_drained(candidate)
    ]
    result = {"changed": bool(to_change), "weights": weights, "diff": diff, "known": known}
    return {**result, "is_backup": readiness.is_backup(status)}


def overlap(one: str, other: str) -> bool:
    """Whether two names, with or without a port, include the same server."""
    (address, port), (other_address, other_port) = parse_server(one), parse_server(other)
    return address == other_address and (port == other_port or None in (port, other_port))


def make_signature(module: AnsibleModule) -> dict[str, Any]:
    """The keys of a request that say who asks, and why."""
    return {"user": module.params["user"], "reason": module.params["reason"]}


def make_drain_keys(module: AnsibleModule) -> dict[str, Any]:
    """The keys of a request for a drain, besides its server."""
    options, sticky = module.params, module.params["sticky_timeout"]
    if sticky is None:
        sticky = options["deadline"] if options["state"] == "drained" else 0
    return {"floor": options["floor"], "sticky": min(sticky, WEEK) if sticky > 0 else None, **make_signature(module)}


def try_commands(module: AnsibleModule, names: list[str], draining: bool) -> None:
    """Fail if the agent would refuse. The table does not show that a server with a weight fails its checks."""
    for name in names:
        answer = ask_agent("drain" if draining else "undrain", server=name, floor=module.params["floor"], dry_run=True)
        if answer and not answer.get("ok") and "drains" in answer and not answer.get("unknown"):
            module.fail_json(msg=answer["error"], refused=True)


def send_to_agent(module: AnsibleModule, names: list[str], draining: bool) -> None:
    """Send the command for each address. If the agent refuses one of them, undo the earlier ones."""
    command, keys = ("drain", make_drain_keys(module)) if draining else ("undrain", make_signature(module))
    for number, name in enumerate(names):
        answer = ask_agent(command, server=name, **keys)
        if answer is None or not answer.get("ok"):
            if draining:
                for earlier in names[:number]:
                    ask_agent("undrain", server=earlier, **make_signature(module))
            module.fail_json(msg=f"the agent did not {command} it: {(answer or {}).get('error', 'no answer')}")


def repeat_commands(module: AnsibleModule, names: list[str], drains: list[Drain]) -> None:
    """Let the agent record commands that change nothing here, so that they win over older ones on other directors."""
    requested = {row["server"]: row for row in drains if "maintenance" not in row}
    for name in names:
        if name in requested:
            seconds_left = requested[name].get("seconds_left")
            ask_agent(
                "drain",
                server=name,
                deadline=None if seconds_left is None else max(1.0, seconds_left),
                **make_drain_keys(module),
            )
        else:
            send_to_agent(module, [name], draining=False)


def by_kernel(module: AnsibleModule, target: plan.Target, named: Named) -> dict[str, object]:
    """Set the weights in the kernel's table. For a lasting change, also write the files that keepalived tracks."""
    record, held, state = records_io.weights(), records_io.read_hold_records(), module.params["state"]
    for damage in records_io.list_damage():
        module.warn(damage)
    document = records_io.document(module.params["path"])
    pool_entries = list(hold.pool_entries(document)) if document else []
    rows = table({entry.place[0] for entry in pool_entries if entry.place[0]})
    places = [*(entry.place for entry in pool_entries), *((row.service, row.destination) for row in rows)]
    places += [*map(plan.split, record), *((None, server) for one in held.values() for server in one.servers)]
    refuse_unknown(module, places, target)
    matching = plan.matching_rows(rows, target)
    files: dict[str, Texts] = {}
    if state == "serving":
        planned = plan.restore(matching, record, target)
        files = {path: (one.content, one.original) for path, one in held.items() if one.of(target)}
    else:
        ready = {row.destination for row in plan.matching_rows(rows, named.replacement) if plan.place(row) in record}
        planned = check_floor(module, rows, target, record, ready)
        if state == "maintenance" and document:
            numbers = hold.numbers(pool_entries, hold.list_vrrp_files(document), target)
            files = {path: (records_io.text(path), f"{number}\n") for path, number in numbers.items()}
        for line in hold.list_warnings(pool_entries, set(files), matching, target, persistent=state == "maintenance"):
            module.warn(line)
        files = {path: texts for path, texts in files.items() if texts[0] != texts[1]}
    program = module.get_bin_path("ipvsadm", required=bool(planned.changes))  # type: ignore[no-untyped-call]
    if not module.check_mode:
        servers = [entry.place[1] for entry in pool_entries if target.matches(entry.place[1], entry.place[0])]
        carry_out(module, program, planned, files, target, servers)
    notes = [
        *((plan.place(row), f"weight {row.weight}", f"weight {weight}") for row, weight in planned.changes),
        *((path, *((text or "does not exist").strip() for text in texts)) for path, texts in files.items()),
    ]
    before, after = ("".join(f"{words[0]} {words[side]}\n" for words in notes) for side in (1, 2))
    weights = {plan.place(row): weight for row, weight in planned.changes}
    known = [text for text, one in named.targets.items() if not plan.unknown(places, one)]
    return {"changed": bool(notes), "weights": weights, "known": known, "diff": {"before": before, "after": after}}


def carry_out(
    module: AnsibleModule,
    program: str,
    planned: plan.Plan,
    files: dict[str, Texts],
    target: plan.Target,
    servers: list[str],
) -> None:
    """Save the current weights and file contents, then change them."""
    if planned.record != records_io.weights():
        records_io.remember_weights(planned.record)
    if module.params["state"] == "serving":
        records_io.release_drain(target)
        engines_io.end_stored_drains(target, table())
    for row, weight in planned.changes:
        module.run_command([program, *plan.command(row, weight)], check_rc=True)  # type: ignore[no-untyped-call]
    if module.params["state"] == "maintenance" and files:
        records_io.hold({path: str(then) for path, (_now, then) in files.items()}, servers)


def read_drains(target: plan.Target) -> list[Drain] | None:
    """The agent's drains of the server. None if no agent answers."""
    names, answer = [plan.format_server(server, target.port) for server in target.servers], ask_agent("drains")
    if not answer or not answer.get("ok"):
        return None
    return [
        row
        for row in answer["drains"]
        if "maintenance" not in row and any(overlap(row["server"], name) for name in names)
    ]


def wait_for_clients(module: AnsibleModule, target: plan.Target, seconds: float) -> tuple[int, int]:
    """Wait up to `seconds` for the end of all connections and sessions. Returns how many of each are left."""
    deadline = time.monotonic() + seconds
    while True:
        drains = read_drains(target)
        is_undrained = drains is not None and not drains
        if seconds and is_undrained:
            module.fail_json(msg=f"somebody has returned {' and '.join(target.servers)} to service during the wait")
        rows = table([target.service] if target.service else [])
        active = sum(row.active for row in plan.matching_rows(rows, target))
        sessions = sum(row.get("sessions", 0) for row in drains or ())
        seconds_left = deadline - time.monotonic()
        if not (active or sessions) or seconds_left <= 0:
            return active, sessions
        time.sleep(min(seconds_left, 1.0))
        if sessions and time.monotonic() >= deadline - 1.0:  # their time is over, so the agent would count them no more
            time.sleep(max(0.0, deadline - time.monotonic()))
            return active, sessions


def wait_for_checks(module: AnsibleModule, target: plan.Target) -> None:
    """Fail unless all checks of the server pass from now on."""
    began, seconds = time.monotonic(), module.params["deadline"]
    status = extract_status(ask_agent("status"))
    if status is None:
        module.fail_json(msg="state: checked needs lvs-agent, which does not respond; keepalived tells no results")
    refuse_unknown(module, plan.places_of_agent(status), target)
    passes = recovery.Passes(target, records_io.document(status["config"]["file"]), began)
    while not module.check_mode:
        asked = time.monotonic()
        waits = passes.list_waits(extract_status(ask_agent("status")), asked, time.monotonic())
        if not waits:
            break
        if asked >= began + seconds:
            module.fail_json(msg="; ".join(waits))
        time.sleep(0.5)
    if not module.check_mode and not passes.counts:
        module.warn(f"{' and '.join(target.servers)}: this director runs no check that could show whether it works")


def read_servers(options: Mapping[str, Any]) -> tuple[plan.Target, Named]:
    """Return one target for the option `server`, and all that it and `replacement` name. Raises TargetError."""
    targets, replacements = target_io.read_targets(options["server"], options["port"]), {}
    if options["replacement"]:
        with contextlib.suppress(target_io.TargetError):  # the play refuses those that no director knows
            replacements = target_io.read_targets(options["replacement"], options["port"])
    target = target_io.join_targets(targets)
    replacement = target_io.join_targets(replacements) if replacements else plan.Target(())
    common_addresses = sorted(set(target.servers) & set(replacement.servers))
    if common_addresses and (target.port == replacement.port or None in (target.port, replacement.port)):
        raise target_io.TargetError(f"{', '.join(common_addresses)} cannot replace itself", refused=True)
    return target, Named({**targets, **replacements}, replacement)


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "server": {"type": "list", "elements": "str", "required": True},
            "port": {"type": "int"},
            "service": {"type": "str"},
            "state": {"type": "str", "choices": ["drained", "maintenance", "checked", "serving"], "default": "drained"},
            "deadline": {"type": "int", "default": 60, "aliases": ["drain_timeout"]},
            "floor": {"type": "int", "default": 1},
            "path": {"type": "path", "default": CONFIG_FILE},
            "sticky_timeout": {"type": "int"},
            "replacement": {"type": "list", "elements": "str", "default": []},
            "user": {"type": "str"},
            "reason": {"type": "str"},
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    if refusal := describe_old_agent():
        module.fail_json(msg=refusal, refused=True)
    options = module.params
    try:
        target, named = read_servers(options)
    except target_io.TargetError as error:
        module.fail_json(**error.result)
    try:
        service = ServiceKey.parse(options["service"]) if options["service"] else None
    except ValueError as error:
        module.fail_json(msg=f"service: {error}")
    target = target._replace(service=service)
    if options["state"] == "checked":
        wait_for_checks(module, target)
        module.exit_json(changed=False)
    answer = ask_agent("drains")
    try:
        if answer and answer.get("ok"):
            result = by_agent(module, target, answer["drains"], named)
        else:
            result = by_kernel(module, target, named)
        if module.check_mode:
            result["is_sticky"] = is_sticky(target)
    except OSError as error:
        module.fail_json(msg=str(error))
    wait_time = options["deadline"] if options["state"] == "drained" and not module.check_mode else 0
    active, sessions = wait_for_clients(module, target, wait_time)
    if active and wait_time:
        module.warn(f"{' and '.join(target.servers)}: {active} active connections left after {wait_time} s")
    if sessions and wait_time:
        module.warn(f"{' and '.join(target.servers)}: {sessions} sticky clients left after {wait_time} s")
    module.exit_json(active=active, sessions=sessions, **result)


if __name__ == "__main__":
    main()
