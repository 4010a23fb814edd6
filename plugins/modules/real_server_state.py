# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: real_server_state
short_description: Drain a real server of a director, or return it to service
version_added: 1.0.0
description:
  - Sets the weight of the real server to 0 in the director's IPVS table, so that it gets no new connections, and waits
    until its existing connections have ended. With C(sticky_drain) in C(global_defs), it also
    waits for its sticky clients.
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
requirements:
  - ipvsadm on the host, if keepalived is the engine; the role P(lvs.cluster.director#role) installs it
options:
  server:
    description:
      - The addresses of the real server. One of its addresses is enough. Addresses that this director does not use are
        ignored if another one matches.
      - With the agent, you can instead give one server name from its status.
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
  description: The number of sticky clients that still come to the server. Only C(sticky_drain) lets them.
  type: int
  returned: success
is_backup:
  description: Whether other directors have all clients, so that RV(active) counts only copies of their connections.
  type: bool
  returned: the agent drains the server, or returns it to service
  version_added: 1.5.0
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

import time
from collections.abc import Container
from typing import TYPE_CHECKING, Optional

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
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Drain

Texts = tuple[Optional[str], Optional[str]]
"""What a file says and what it is to say; None: it is not there."""


def table(configured: Container[ServiceKey] = ()) -> list[ipvs_table.Row]:
    """The current entries in the kernel's IPVS table. configured: services that are known to exist."""
    return list(ipvs_table.rows(ipvs_table_io.read_table_text(), configured))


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


def by_agent(module: AnsibleModule, target: plan.Target, drains: list[Drain]) -> dict[str, object]:
    """Let the agent drain the server or return it to service, for each of its addresses that the agent knows."""
    if target.service:
        module.fail_json(msg="service: the agent takes a server out of all its services; use the option port instead")
    out = {row["server"] for row in drains if "maintenance" not in row}
    status = extract_status(ask_agent("status"))
    places = plan.places_of_agent(status or {})
    names = {plan.format_server(server, target.port): target._replace(servers=(server,)) for server in target.servers}
    served_names = [name for name, one in names.items() if name in out or not plan.unknown(places, one)]
    draining = module.params["state"] != "serving"
    if not served_names and (draining or not was_drained(target)):
        refuse_unknown(module, places, target)
    if draining:
        todo = [name for name in served_names if name not in out]
    else:
        todo = [name for name in served_names if any(overlap(name, drained) for drained in out)]
    rows = table()
    planned = (
        plan.drain(rows, plan.matching_rows(rows, target), {}, module.params["floor"]) if draining else plan.Plan()
    )
    if planned.refused:
        module.fail_json(msg="\n".join(planned.refused), refused=True)
    if module.check_mode or len(served_names) > 1:
        try_commands(module, served_names, draining)
    if not module.check_mode:
        send_to_agent(module, todo, draining)
        if not draining:
            records_io.release_drain(target)  # a maintenance from the time of keepalived
        repeat_commands(module, [name for name in served_names if name not in todo], drains)
    words = ("serving", "drained") if draining else ("drained", "serving")
    before, after = ("".join(f"{name} {word}\n" for name in todo) for word in words)
    weights = {plan.place(row): weight for row, weight in planned.changes}
    diff = {"before": before, "after": after}
    return {"changed": bool(todo), "weights": weights, "diff": diff, "is_backup": readiness.is_backup(status)}


def overlap(one: str, other: str) -> bool:
    """Whether two names, with or without a port, include the same server."""
    (address, port), (other_address, other_port) = parse_server(one), parse_server(other)
    return address == other_address and (port == other_port or None in (port, other_port))


def try_commands(module: AnsibleModule, names: list[str], draining: bool) -> None:
    """Fail if the agent would refuse. The table does not show that a server with a weight fails its checks."""
    for name in names:
        answer = ask_agent("drain" if draining else "undrain", server=name, floor=module.params["floor"], dry_run=True)
        if answer and not answer.get("ok") and "drains" in answer and not answer.get("unknown"):
            module.fail_json(msg=answer["error"], refused=True)


def send_to_agent(module: AnsibleModule, names: list[str], draining: bool) -> None:
    """Send the command for each address. If the agent refuses one of them, undo the earlier ones."""
    command, words = ("drain", {"floor": module.params["floor"]}) if draining else ("undrain", {})
    for number, name in enumerate(names):
        answer = ask_agent(command, server=name, **words)
        if answer is None or not answer.get("ok"):
            if draining:
                for earlier in names[:number]:
                    ask_agent("undrain", server=earlier)
            module.fail_json(msg=f"the agent did not {command} it: {(answer or {}).get('error', 'no answer')}")


def repeat_commands(module: AnsibleModule, names: list[str], drains: list[Drain]) -> None:
    """Let the agent record commands that change nothing here, so that they win over older ones on other directors."""
    requested = {row["server"]: row for row in drains if "maintenance" not in row}
    for name in names:
        if name in requested:
            left = requested[name].get("seconds_left")
            ask_agent(
                "drain", server=name, floor=module.params["floor"], deadline=None if left is None else max(1.0, left)
            )
        else:
            send_to_agent(module, [name], draining=False)


def by_kernel(module: AnsibleModule, target: plan.Target) -> dict[str, object]:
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
        planned = plan.drain(rows, matching, record, module.params["floor"])
        if state == "maintenance" and document:
            numbers = hold.numbers(pool_entries, hold.list_vrrp_files(document), target)
            files = {path: (records_io.text(path), f"{number}\n") for path, number in numbers.items()}
        for line in hold.list_warnings(pool_entries, set(files), matching, target, persistent=state == "maintenance"):
            module.warn(line)
        files = {path: texts for path, texts in files.items() if texts[0] != texts[1]}
    if planned.refused:
        module.fail_json(msg="\n".join(planned.refused), refused=True)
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
    return {"changed": bool(notes), "weights": weights, "diff": {"before": before, "after": after}}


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


def count_sessions(target: plan.Target) -> int:
    """The sticky clients that still come to the server. The agent counts them only with sticky_drain."""
    names = [plan.format_server(server, target.port) for server in target.servers]
    rows = (ask_agent("drains") or {}).get("drains", ())
    return sum(row["sessions"] for row in rows if "sessions" in row and row["server"] in names)


def wait_for_clients(target: plan.Target, seconds: float) -> tuple[int, int]:
    """Wait up to `seconds` for the end of all connections and sessions. Returns how many of each are left."""
    ends = time.monotonic() + seconds
    while True:
        rows = table([target.service] if target.service else [])
        active = sum(row.active for row in plan.matching_rows(rows, target))
        is_over = time.monotonic() >= ends
        if not active or is_over:
            sessions = count_sessions(target)
            if not sessions or is_over:
                return active, sessions
        time.sleep(0.5)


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
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    if refusal := describe_old_agent():
        module.fail_json(msg=refusal, refused=True)
    options = module.params
    try:
        target = target_io.read_target(options["server"], options["port"])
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
        result = (
            by_agent(module, target, answer["drains"]) if answer and answer.get("ok") else by_kernel(module, target)
        )
    except OSError as error:
        module.fail_json(msg=str(error))
    waits = options["deadline"] if options["state"] == "drained" and not module.check_mode else 0
    active, sessions = wait_for_clients(target, waits)
    if active and waits:
        module.warn(f"{' and '.join(target.servers)}: {active} active connections left after {waits} s")
    if sessions and waits:
        module.warn(f"{' and '.join(target.servers)}: {sessions} sticky clients left after {waits} s")
    module.exit_json(active=active, sessions=sessions, **result)


if __name__ == "__main__":
    main()
