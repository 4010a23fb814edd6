# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_info
short_description: Show the state of a director
version_added: 1.0.0
description:
  - Returns which program runs, which VIPs the director has, which servers in the kernel's IPVS table
    get connections, and the result of the last change by M(lvs.cluster.director_commit).
  - The VIPs are those in the director's C(keepalived.conf).
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: It changes nothing.
    support: none
requirements:
  - iproute2 and systemd on the host
options:
  path:
    description: The path of C(keepalived.conf) on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  revisions:
    description: Return RV(stored) instead of the agent's status.
    type: bool
    default: false
    version_added: 1.2.0
"""

EXAMPLES = r"""
- name: Read the state of the director
  lvs.cluster.director_info:
  register: result

- name: Show which directors are master
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} holds {{ result.director.holds | join(', ') }}"
"""

RETURN = r"""
expected:
  description: What the running configuration needs, for M(lvs.cluster.cluster_health_info). Its keys are internal.
  type: dict
  returned: success
stored:
  description: The same for each confirmed revision, by its id. Empty without O(revisions).
  type: dict
  returned: success
  version_added: 1.2.0
director:
  description: The state of the director.
  type: dict
  returned: success
  contains:
    engine:
      description: The running engine, C(agent) or C(keepalived). Empty if none is running.
      type: str
    revision:
      description:
        - The id of the revision that the director runs, which is the same on all directors of a cluster.
        - It begins with C(file) if no play of this version installed the files, and is empty if no engine runs.
      type: str
    pending:
      description: Whether a change is neither confirmed nor reverted yet.
      type: bool
    problems:
      description: The problems that the engine reports about itself.
      type: list
      elements: str
    instances:
      description: The state of each C(vrrp_instance), if the engine is the agent.
      type: dict
    holds:
      description: The VIPs of the file that the director has at the moment.
      type: list
      elements: str
    real_server_of:
      description: The clusters for which this host is also a real server, as set by M(lvs.cluster.real_server).
      type: list
      elements: str
    servers:
      description: The real servers that get connections, by virtual service.
      type: dict
    connections:
      description: The number of active and inactive connections, by virtual service and real server.
      type: dict
    change:
      description: The state of the last watched change and, if it was reverted, the reasons.
      type: dict
    status:
      description:
        - The complete status of the agent, as C(lvs-agent status --json) prints it. Empty for another engine.
        - It contains instances, groups, trackers, addresses, requests, services, servers, checks with their last result
          and time, drains, sync daemons, counters, the digest of the file, and processes.
      type: dict
  sample:
    engine: agent
    revision: 5c0f1b8b2a9d
    pending: false
    problems: []
    instances: {VI_1: MASTER}
    holds: [192.0.2.80]
    real_server_of: []
    servers: {"TCP 192.0.2.80:80": ["192.0.2.11:80"]}
    connections: {"TCP 192.0.2.80:80 -> 192.0.2.11:80": [3, 17]}
    change: {state: confirmed, reasons: []}
    status: {version: 1.1.0, pid: 512}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.change import (
    history_io,
    loaded_io,
    observer,
    present_io,
    snapshot_io,
    state_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.change.adverts import list_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import describe_instance
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.files_io import read_file
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.output import readable
from ansible_collections.lvs.cluster.plugins.module_utils.engine.systemd_io import ServiceError, ask_agent
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.host import ipvs_table, ipvs_table_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.linux_io import HostError, has_systemd
from ansible_collections.lvs.cluster.plugins.module_utils.host.module import read_record
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server import owners
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import RecordError
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "path": {"type": "path", "default": CONFIG_FILE},
            "revisions": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    view = observer.read_engine(ask_keepalived=False)
    engine = view.engine
    try:
        document = read_file(module.params["path"], ask_machine=False).document
    except OSError:
        document = None
    own = snapshot_io.own_addresses()
    holds = [address for address in document.list_vips() if address in own] if document else []
    change = state_io.read_state()
    stored = {}
    try:
        director = snapshot_io.DirectorState(snapshot_io.run, module.params["path"], systemd=has_systemd())
        standing = present_io.read_standing(director, module.params["path"])
        if damage := history_io.describe_damage():
            module.warn(damage)
        history = present_io.read_history(director.path)
        document = present_io.parse(director.path, loaded_io.find_loaded(director, history)) or document
        if module.params["revisions"]:
            stored = {revision.id: present_io.parse(revision.path, revision.data) for revision in history}
    except (OSError, ServiceError, HostError, RecordError) as error:
        module.warn(f"the revision is not known: {error}")
        standing = DirectorStanding(engine=engine or "", holds=tuple(holds), routers=list_routers(document))
    # A rollback prints this result with -v, and the status has a fast hash of the file with its secrets.
    agent_status = ask_agent("status") if engine == "agent" and not module.params["revisions"] else None
    module.exit_json(
        changed=False,
        standing=standing.dump(),
        expected=expectations.derive(document) if document else None,
        stored={name: expectations.derive(parsed) for name, parsed in stored.items() if parsed},
        director=readable(
            {
                "engine": engine,
                "revision": standing.revision if standing.engine else "",
                "pending": standing.pending,
                "problems": [finding.cause for finding in view.stuck],
                "instances": {name: describe_instance(view, name) for name in view.instances},
                "holds": holds,
                "real_server_of": owners(read_record(module)),
                "servers": {
                    str(key): sorted(servers)
                    for key, servers in ipvs_table.servers_up(ipvs_table_io.read_table_text()).items()
                },
                "connections": {name: list(each) for name, each in snapshot_io.connections().items()},
                "change": {
                    "state": change.get("state", ""),
                    "reasons": list(change.get("reasons", ())),
                },
                "status": (agent_status or {}).get("status", {}),
            }
        ),
    )


if __name__ == "__main__":
    main()
