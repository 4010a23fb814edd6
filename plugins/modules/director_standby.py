# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_standby
short_description: Put a director into standby for maintenance, or return it to service
version_added: 1.1.0
description:
  - Runs C(lvs-agent standby), and waits for the effect. Without O(duration) the standby has no time limit, and
    survives a reboot. The director still serves if no other does.
  - It does not check whether the director that takes over can serve. The playbook C(lvs.cluster.maintain) does.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
  - lvs.cluster.signature
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
requirements:
  - lvs-agent on the host
options:
  state:
    description:
      - V(standby) waits until other directors have the clients and their connections. If none takes over, it fails and
        the director goes on serving.
      - V(idle) changes nothing. It waits until the director has no clients, which it gets again if the others fail.
      - V(finished) changes nothing. It waits until the host has finished the connections of its former floating IPs.
        That takes at most their C(finish_timeout) or O(duration), whatever O(timeout) is.
      - V(ready) changes nothing. It waits until the agent runs, and has the results of its checks and the connections
        of the master.
      - V(serving) ends the standby, and waits until the failback is done, if there is one.
      - V(master) runs C(lvs-agent takeover), and fails unless the director becomes master. It refuses a director in
        FAULT, also in check mode.
      - V(elected) ends a standby or a takeover, and does not wait for the election.
    type: str
    choices: [standby, idle, finished, ready, serving, master, elected]
    required: true
  routers:
    description: For V(standby), V(master) and V(elected), the virtual routers. The default is all of them.
    type: list
    elements: str
    default: []
    version_added: 1.4.0
  duration:
    description:
      - For V(standby) and V(master), the seconds after which the request ends by itself.
      - Such a standby also succeeds if connections are left after O(timeout).
      - For V(finished), the seconds after which it succeeds although connections are left.
    type: int
    version_added: 1.4.0
  now:
    description:
      - For V(standby), move all clients now. The host resets the connections of its floating IPs instead of
        finishing them.
    type: bool
    default: false
    version_added: 1.5.0
  linked:
    description: For V(ready), the directors that must respond on the peer link, such as an earlier RV(linked).
    type: list
    elements: str
    default: []
  reclaim:
    description:
      - For V(serving), virtual routers to take over at once, such as an earlier RV(mastered). Otherwise they wait for
        the failback, and with C(nopreempt) stay on the other director.
    type: list
    elements: str
    default: []
    version_added: 1.2.0
  timeout:
    description: The longest wait in seconds.
    type: int
    default: 300
"""

EXAMPLES = r"""
- name: Give the VIPs to another director
  lvs.cluster.director_standby:
    state: standby

- name: Return to service
  lvs.cluster.director_standby:
    state: serving
"""

RETURN = r"""
mastered:
  description: The virtual routers of which the director was master before the task.
  type: list
  elements: str
  returned: success
  version_added: 1.2.0
had_clients:
  description: Whether it was master or had a share of the clients before the task.
  type: bool
  returned: success
  version_added: 1.2.0
linked:
  description: The addresses of the directors that respond on the peer link.
  type: list
  elements: str
  returned: success
resets:
  description: For V(finished), a sentence for each VIP whose connections were reset instead, or are left.
  type: list
  elements: str
  returned: success
  version_added: 1.4.0
"""

import time
from typing import TYPE_CHECKING, Callable

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
from ansible_collections.lvs.cluster.plugins.module_utils.engine.systemd_io import (
    ask_agent,
    describe_old_agent,
    extract_status,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import moves, readiness
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

POLL_INTERVAL = 0.5
STATES = ["standby", "idle", "finished", "ready", "serving", "master", "elected"]


def read_status() -> Status | None:
    return extract_status(ask_agent("status"))


def run_standby(module: AnsibleModule, *words: str, command: str = "standby") -> str:
    """Run the agent's command, and return its error or ''."""
    code, output, errors = module.run_command([layout.LAUNCHER, command, *words])  # type: ignore[no-untyped-call]
    return str(errors or output or f"exit status {code}").strip() if code else ""


def wait_until_none(
    module: AnsibleModule, list_reasons: Callable[[Status | None], list[str]], seconds: float | None = None
) -> str:
    """Return '' as soon as there are no reasons, or those that remain after these seconds or the task's timeout."""
    deadline = time.monotonic() + (module.params["timeout"] if seconds is None else seconds)
    while (reasons := list_reasons(read_status())) and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
    return "; ".join(reasons)


def make_request(module: AnsibleModule, command: str, *words: str) -> str:
    """Run the agent's command for the routers of the task, and return its error or ''."""
    routers = module.params["routers"]
    return run_standby(module, *words, *(["--", *routers] if routers else []), command=command)


def stand_by(module: AnsibleModule, *, was_standing_by: bool) -> None:
    duration, routers = module.params["duration"], module.params["routers"]
    words = ("--for", "forever" if duration is None else str(duration))
    error = make_request(module, "standby", *words)
    # A request of its own, because its failure must not give the VIPs back to a broken host.
    if not error and module.params["now"] and (left := make_request(module, "standby", *words, "--now")):
        module.fail_json(msg=f"the director stands by, but may still have clients: {left}", changed=True)
    if not error:
        duties = wait_until_none(module, lambda status: readiness.list_duties(readiness.select(status, routers)))
        error = duties if duration is None else ""
    if error:
        if not was_standing_by:  # some virtual routers may have moved
            make_request(module, "standby", "--end")
        module.fail_json(msg=f"the director cannot stand by: {error}")


def finish_connections(module: AnsibleModule, status: Status | None) -> None:
    """The agent resets what is left at its own deadline, so the timeout is only for an agent that fails to."""
    seconds_left = max((row["seconds_left"] for row in moves.read_moves(status)["finishing"].values()), default=0.0)
    if module.params["duration"] is not None:
        wait_until_none(module, moves.list_unfinished, module.params["duration"])
    elif unfinished := wait_until_none(module, moves.list_unfinished, module.params["timeout"] + seconds_left):
        module.fail_json(msg=f"the director still has clients: {unfinished}")


def would_change(module: AnsibleModule, status: Status) -> bool:
    """A request with a duration always changes something, because its time begins again."""
    state, routers = module.params["state"], module.params["routers"]
    asked = readiness.list_requests(status, routers)
    if state == "standby":
        moves_clients = module.params["now"] and bool(moves.list_unfinished(status))
        return moves_clients or module.params["duration"] is not None or asked.count("standby") < max(len(routers), 1)
    if state == "serving":
        return readiness.is_standing_by(status)
    return state == "master" or (state == "elected" and bool(asked))


def end_standby(module: AnsibleModule) -> str:
    """Return the error or ''."""
    error = run_standby(module, "--end")
    routers = module.params["reclaim"]
    if error or not routers:
        return error
    error = refuse_takeover(routers) or run_standby(module, "--", *routers, command="takeover")
    return error or run_standby(module, "--end")


def refuse_takeover(routers: list[str]) -> str:
    """Return an error or ''. A takeover in FAULT says that this host's database is right, which no play can know."""
    faulty = readiness.list_faulty(readiness.select(read_status(), routers))
    return f"it is in FAULT for {', '.join(faulty)}; see lvs-agent status" if faulty else ""


def reach_state(module: AnsibleModule, status: Status | None, *, is_changed: bool) -> None:
    """Bring the director into the state of the task, or wait for that. status: the one from before."""
    state, duration = module.params["state"], module.params["duration"]
    if state == "standby":
        stand_by(module, was_standing_by=bool(status and readiness.is_standing_by(status)))
    elif state == "master":
        words = [] if duration is None else ["--for", str(duration)]
        if error := make_request(module, "takeover", *words):
            module.fail_json(msg=f"the director cannot take over: {error}")
    elif state == "elected":
        if error := make_request(module, "standby", "--end"):
            module.fail_json(msg=f"the standby or takeover cannot be ended: {error}")
    elif state == "idle":
        if duties := wait_until_none(module, readiness.list_known_duties):
            module.fail_json(msg=f"the director has clients although it should stand by: {duties}")
    elif state == "finished":
        finish_connections(module, status)
    else:
        if is_changed and (error := end_standby(module)):
            module.fail_json(msg=f"the standby cannot be ended: {error}")
        if waits := wait_until_none(module, lambda now: readiness.list_waits(now, module.params["linked"])):
            module.fail_json(msg=f"after {module.params['timeout']} s it still waits for {waits}", changed=is_changed)


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "state": {"type": "str", "choices": STATES, "required": True},
            "routers": {"type": "list", "elements": "str", "default": []},
            "duration": {"type": "int"},
            "now": {"type": "bool", "default": False},
            "linked": {"type": "list", "elements": "str", "default": []},
            "reclaim": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "int", "default": 300},
            "user": {"type": "str"},
            "reason": {"type": "str"},
        },
        supports_check_mode=True,
    )
    asker = {signature.USER_VARIABLE: module.params["user"], signature.REASON_VARIABLE: module.params["reason"]}
    module.run_command_environ_update = C_LOCALE | {name: text for name, text in asker.items() if text}
    if refusal := describe_old_agent():
        module.fail_json(msg=refusal)
    state, status = module.params["state"], read_status()
    if status is None and state not in ("idle", "finished", "ready"):
        module.fail_json(msg="lvs-agent does not respond on this host; see journalctl -u lvs-agent")
    if state == "master" and (refusal := refuse_takeover(module.params["routers"])):
        module.fail_json(msg=f"the director cannot take over: {refusal}")
    changed = bool(status and would_change(module, status))
    before = {"mastered": readiness.list_mastered(status), "had_clients": bool(readiness.list_known_duties(status))}
    if not module.check_mode:
        reach_state(module, status, is_changed=changed)
    status = read_status()
    linked = readiness.list_answering(status) if status else []
    resets = moves.list_resets(status) + (moves.list_unfinished(status) if state == "finished" else [])
    module.exit_json(changed=changed, linked=linked, resets=resets, **before)


if __name__ == "__main__":
    main()
