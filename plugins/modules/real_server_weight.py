# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: real_server_weight
short_description: Set the weight of a real server of a director at run time
version_added: 1.0.0
description:
  - Gives a real server another weight than the director's file does, like C(lvs-agent weight). The agent keeps it
    across reloads, restarts and reboots. The quorum still counts the weights of the file.
  - Fails if the server is in no service of this director, or if the agent does not run. keepalived has no such weights.
  - Run it on all directors of the cluster at the same time, like the playbook C(lvs.cluster.weight).
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
  - lvs.cluster.signature
options:
  server:
    description:
      - The addresses of the real servers. Those that this director does not use are ignored if another one matches.
      - You can also give server names from the agent's status.
    type: list
    elements: str
    required: true
  port:
    description: Limits the change to services on this port of the real server.
    type: int
  weight:
    description:
      - The weight, 1 or more. Required if O(state=present).
      - To send a server no connections, use M(lvs.cluster.real_server_state).
    type: int
  state:
    description: V(present) sets O(weight). With V(absent), the weight of the file applies again.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Give a server the weight 5 in all its services
  lvs.cluster.real_server_weight:
    server: 192.0.2.11
    weight: 5

- name: Use the weight of the file again
  lvs.cluster.real_server_weight:
    server: 192.0.2.11
    state: absent
"""

RETURN = r"""
weights:
  description: All weights that are set at run time on this director afterwards, by server.
  type: dict
  returned: success
  sample: {"192.0.2.11": 5}
notes:
  description: What the schedulers of the server's services make of a weight. The task also warns of it.
  type: list
  elements: str
  returned: success
  version_added: 1.6.0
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

import ipaddress
from typing import TYPE_CHECKING

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.drain import plan, records_io, target_io
from ansible_collections.lvs.cluster.plugins.module_utils.engine.systemd_io import ask_agent, describe_old_agent
from ansible_collections.lvs.cluster.plugins.module_utils.health.facts_io import list_engines
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Response


def refuse(module: AnsibleModule, places: list[plan.Place], target: plan.Target, reason: str) -> None:
    """Fail for this reason, or because this director does not have the server, which may belong to another cluster."""
    unknown = plan.unknown(places, target)
    if unknown:
        module.fail_json(msg=unknown, real_servers=list(dict.fromkeys(server for _service, server in places)))
    if list_engines():
        module.fail_json(msg=reason, refused=True)
    module.fail_json(msg="no engine runs on this director: start it, and set the weight again")


def list_places_of_file() -> list[plan.Place]:
    """The real servers in the director's file."""
    document = records_io.document(CONFIG_FILE)
    return [
        (None, plan.format_server(str(ipaddress.ip_address(real.address)), real.port or block.port or 0))
        for block in (document.virtual_servers if document else ())
        for real in block.all_servers
    ]


def send_requests(module: AnsibleModule, names: list[str], *, dry_run: bool) -> dict[str, Response]:
    """The agent's answer for each of these servers that it knows. Fails if it refuses one."""
    weight = module.params["weight"] if module.params["state"] == "present" else None
    answers = {}
    for name in names:
        answer = ask_agent(
            "weight",
            server=name,
            weight=weight,
            dry_run=dry_run,
            user=module.params["user"],
            reason=module.params["reason"],
        )
        if not answer:
            module.fail_json(msg=f"the agent did not change the weight of {name}: no answer")
        elif answer.get("ok"):
            answers[name] = answer
        elif not answer.get("unknown"):
            module.fail_json(msg=f"the agent did not change the weight of {name}: {answer.get('error')}", refused=True)
    return answers


def read_weights(answer: Response) -> dict[str, int]:
    """The weights in an answer of the agent, by server."""
    return {row["server"]: row["weight"] for row in answer["weights"]}


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "server": {"type": "list", "elements": "str", "required": True},
            "port": {"type": "int"},
            "weight": {"type": "int"},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "user": {"type": "str"},
            "reason": {"type": "str"},
        },
        required_if=[("state", "present", ("weight",))],
        supports_check_mode=True,
    )
    if refusal := describe_old_agent():
        module.fail_json(msg=refusal, refused=True)
    try:
        targets = target_io.read_targets(module.params["server"], module.params["port"])
        target = target_io.join_targets(targets)
    except target_io.TargetError as error:
        module.fail_json(**error.result)
    present = ask_agent("weights") or {}
    if not present.get("ok"):
        reason = (
            "no lvs-agent responds here, and keepalived has no weights at run time: change the weight in"
            " the configuration, or run lvs.cluster.upgrade with director_engine: agent"
        )
        refuse(module, list_places_of_file(), target, reason)
    answers = send_requests(module, [plan.format_server(each, target.port) for each in target.servers], dry_run=True)
    if not answers:
        places = plan.places_of_agent((ask_agent("status") or {}).get("status") or {})
        refuse(module, places, target, "the agent's servers have changed meanwhile: try again")
    before = read_weights(present)
    after = dict(before)
    for answer in answers.values():  # each answer has only its own change
        own = read_weights(answer)
        after = {name: weight for name, weight in after.items() if name in own or name not in before}
        after.update({name: weight for name, weight in own.items() if before.get(name) != weight})
    if not module.check_mode:
        send_requests(module, list(answers), dry_run=False)
    notes = list(dict.fromkeys(note for answer in answers.values() for note in answer["notes"]))
    for note in notes:
        module.warn(note)
    texts = ["".join(f"{name} weight {weight}\n" for name, weight in each.items()) for each in (before, after)]
    known = [
        text
        for text, one in targets.items()
        if any(plan.format_server(each, one.port) in answers for each in one.servers)
    ]
    diff = {"before": texts[0], "after": texts[1]}
    module.exit_json(changed=after != before, weights=after, known=known, notes=notes, diff=diff)


if __name__ == "__main__":
    main()
