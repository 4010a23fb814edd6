# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_probe
short_description: (Role step) Send requests to a VIP as a client, and record the responses
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.drill#role). Use the role instead of this module.
  - With O(state=started) starts a process on the host that opens a new connection every O(interval), keeps O(held)
    connections open with a request on each every O(held_interval), sends numbered datagrams, asks by ARP which host
    has the address, and listens to VRRP packets. It writes everything into one log.
  - The process ends after O(limit) seconds, even if the controller fails. O(state=stopped) ends it earlier.
  - With O(state=marked) writes a note with the current time into the log. With O(state=followed) waits for O(seconds),
    or until there was no response for O(dark) seconds.
  - M(lvs.cluster.drill_report) makes a report from the log.
  - Sends at most 2000 requests and datagrams a second in total.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  check_mode:
    description: In C(check_mode) nothing is started, stopped or marked.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
  idempotent:
    description: A running probe is not started again, and a stopped one is not stopped again. Each mark is new.
    support: partial
    details: O(state=marked) writes a mark at every call.
options:
  log:
    description: The path of the log. A running probe locks it. With O(state=started), an existing log is replaced.
    type: path
    required: true
  state:
    description: The action.
    type: str
    choices: [started, stopped, marked, followed]
    default: started
  limit:
    description: The time in seconds after which the probe ends by itself.
    type: float
    default: 300
  address:
    description: The VIP to send requests to. Required with O(state=started).
    type: str
  director_mac:
    description:
      - The MAC addresses with which the directors of the cluster answer for O(address), from
        RV(lvs.cluster.cluster_findings#module:answering). If they are set, the probe sends no request until it has
        proof that a director answers there.
      - On the segment of O(address), one of these MAC addresses must answer for it, and no other one.
      - Behind a router, the probe waits until a director has proved to O(mark_port) that it has O(address), see
        O(lvs.cluster.drill_fault#module:state=proved). Without a proof it ends after two minutes.
    type: list
    elements: str
    default: []
  port:
    description: The TCP port of the service. With V(0), no connections are opened.
    type: int
    default: 80
  protocol:
    description:
      - What counts as served. With V(http) it is the response to a GET request. With V(tcp) it is an established
        connection, and no connections are kept open.
    type: str
    choices: [http, tcp]
    default: http
  path:
    description: The path of the GET request.
    type: str
    default: /
  virtualhost:
    description: The Host header. Without it, the address is sent.
    type: str
    default: ""
  status_codes:
    description: The status codes that count as served.
    type: list
    elements: int
    default: [200]
  name_header:
    description: The response header that names the real server. Without it, the first line of the body is used.
    type: str
    default: ""
  source:
    description: The source address of the connections. Without it, the kernel selects one.
    type: str
    default: ""
  interval:
    description: The time in seconds between two new connections. It is also the resolution of the measurement.
    type: float
    default: 0.01
  timeout:
    description: The time in seconds after which a connection or datagram without a response counts as lost.
    type: float
    default: 1.0
  in_flight:
    description:
      - The largest number of new connections that wait for a response at the same time. Further ones are skipped.
    type: int
    default: 200
  held:
    description: The number of connections to keep open.
    type: int
    default: 4
  held_interval:
    description: The time in seconds between two requests on an open connection.
    type: float
    default: 0.05
  held_timeout:
    description: The time in seconds without a response after which an open connection counts as lost.
    type: float
    default: 15.0
  udp_port:
    description: The UDP port of a service that echoes datagrams. With V(0), none are sent.
    type: int
    default: 0
  udp_interval:
    description: The time in seconds between two datagrams.
    type: float
    default: 0.02
  interface:
    description:
      - The interface on which to record ARP, Neighbor Discovery and VRRP. Without it, only connections are recorded.
      - Set it only if the host is on the segment of the VIP.
    type: str
    default: ""
  watch:
    description: Further addresses whose holders are recorded.
    type: list
    elements: str
    default: []
  arp_interval:
    description:
      - The time in seconds between two ARP requests for an address. These are ARP probes, which change no ARP cache.
    type: float
    default: 0.1
  mark_port:
    description: The UDP port that receives marks from M(lvs.cluster.drill_fault). With V(0), no marks are received.
    type: int
    default: 0
  mark_token:
    description: The secret token that each mark must contain.
    type: str
    default: ""
  label:
    description: The text of the mark, for O(state=marked).
    type: str
  seconds:
    description: The time to wait in seconds, for O(state=followed).
    type: float
    default: 10
  dark:
    description:
      - The time in seconds without a response after which the wait ends early, for O(state=followed). With V(0), it
        never ends early.
    type: float
    default: 0
"""

EXAMPLES = r"""
- name: Observe the VIP for up to a minute
  lvs.cluster.drill_probe:
    log: /run/drill.jsonl
    address: 192.0.2.80
    interface: eth0
    limit: 60

- name: Stop the probe
  lvs.cluster.drill_probe:
    log: /run/drill.jsonl
    state: stopped
"""

RETURN = r"""
log:
  description: The path of the log.
  type: str
  returned: success
  sample: /run/drill.jsonl
pid:
  description: The process ID of the probe.
  type: int
  returned: when it was started
  sample: 4711
waits:
  description: Whether the probe waits for the proof of a director before it sends anything.
  type: bool
  returned: with O(state=started)
  sample: false
dark:
  description: The time in seconds since the last response if the wait ended early because of it, otherwise V(0).
  type: float
  returned: with O(state=followed)
  sample: 0.0
"""

import os
from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.drill import probe, proof
from ansible_collections.lvs.cluster.plugins.module_utils.drill.settings import Settings, problems
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE
from ansible_collections.lvs.cluster.plugins.module_utils.segment import observe

OPTIONS = {
    "limit": {"type": "float", "default": 300},
    "address": {"type": "str"},
    "port": {"type": "int", "default": 80},
    "protocol": {"type": "str", "choices": ["http", "tcp"], "default": "http"},
    "path": {"type": "str", "default": "/"},
    "virtualhost": {"type": "str", "default": ""},
    "status_codes": {"type": "list", "elements": "int", "default": [200]},
    "name_header": {"type": "str", "default": ""},
    "source": {"type": "str", "default": ""},
    "interval": {"type": "float", "default": 0.01},
    "timeout": {"type": "float", "default": 1.0},
    "in_flight": {"type": "int", "default": 200},
    "held": {"type": "int", "default": 4},
    "held_interval": {"type": "float", "default": 0.05},
    "held_timeout": {"type": "float", "default": 15.0},
    "udp_port": {"type": "int", "default": 0},
    "udp_interval": {"type": "float", "default": 0.02},
    "interface": {"type": "str", "default": ""},
    "watch": {"type": "list", "elements": "str", "default": []},
    "arp_interval": {"type": "float", "default": 0.1},
    "mark_port": {"type": "int", "default": 0},
    "mark_token": {"type": "str", "default": "", "no_log": True},
}


def with_proof(module: AnsibleModule, settings: Settings) -> Settings:
    """The settings, after checking that a director answers on this segment.

    Otherwise, or if this user may not listen on the segment, the probe has to wait for a director's datagram. Fails if
    neither is possible.
    """
    address = settings.address
    way = observe.find_route(module.run_command, address)
    if proof.uses_router(way) or (way and way["dev"] != "lo" and os.geteuid() != 0):
        waiting = replace(settings, waits=True)
        if problems(waiting):
            where = f"is behind the router {way['via']}" if way["via"] else "can be probed only by root"
            reason = f"nothing was sent: {address} {where}, so a director has to prove that it holds this address"
            module.fail_json(msg=f"{reason}. Set mark_port and mark_token (drill_probe_address in the role drill)")
        return waiting
    sightings = []
    if way and way["dev"] != "lo":
        sightings = observe.observe(module.run_command, way["dev"], [address], 1.2, 0.3)["sightings"]
    reason = proof.refusal(address, way, sightings, module.params["director_mac"])
    if reason:
        module.fail_json(msg=f"nothing was sent: {reason}")
    return settings


def start(module: AnsibleModule) -> None:
    options = module.params
    values: dict[str, Any] = {
        name: tuple(options[name]) if isinstance(options[name], list) else options[name] for name in OPTIONS
    }
    settings = Settings(log=options["log"], **values)
    wrong = problems(settings)
    if wrong:
        module.fail_json(msg="; ".join(wrong))
    if probe.running(settings.log):
        module.exit_json(changed=False, log=settings.log, waits=False)
    if module.check_mode:
        module.exit_json(changed=True, log=settings.log, waits=False)
    if options["director_mac"]:
        settings = with_proof(module, settings)
    if os.path.exists(settings.log):
        os.unlink(settings.log)
    module.exit_json(changed=True, log=settings.log, pid=probe.start(settings), waits=settings.waits)


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "log": {"type": "path", "required": True},
            "state": {"type": "str", "choices": ["started", "stopped", "marked", "followed"], "default": "started"},
            "label": {"type": "str"},
            "seconds": {"type": "float", "default": 10},
            "dark": {"type": "float", "default": 0},
            "director_mac": {"type": "list", "elements": "str", "default": []},
            **OPTIONS,
        },
        required_if=[("state", "started", ["address"]), ("state", "marked", ["label"])],
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    options = module.params
    log = options["log"]
    try:
        if options["state"] == "started":
            start(module)
        if options["state"] == "marked":
            if not module.check_mode:
                probe.mark(log, options["label"], os.uname().nodename)
            module.exit_json(changed=True, log=log)
        if options["state"] == "followed":
            dark = 0.0 if module.check_mode else probe.follow(log, options["seconds"], options["dark"])
            module.exit_json(changed=False, log=log, dark=dark)
        changed = probe.running(log) if module.check_mode else probe.stop(log)
        module.exit_json(changed=changed, log=log)
    except (probe.ProbeError, observe.ObserveError, OSError) as error:
        module.fail_json(msg=f"{log}: {error}")


if __name__ == "__main__":
    main()
