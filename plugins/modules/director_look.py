# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_look
short_description: Check with one task whether a director needs changes (role step)
version_added: 0.1.0
description:
  - A step of the role P(lvs.cluster.director#role). Use the role instead of this module.
  - Checks the file, kernel modules and sysctls, firewall, agent and service, for which the role
    P(lvs.cluster.director#role) needs a task each. Changes nothing.
  - The playbook C(lvs.cluster.site) skips directors that need no changes.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  description:
    description: The configuration, like O(lvs.cluster.keepalived_config#module:description).
    type: raw
  engine:
    description: The program that runs the file.
    type: str
    choices: [agent, keepalived]
    default: agent
  modules:
    description: Kernel modules to load instead of those that the file needs.
    type: list
    elements: str
  sysctls:
    description: Sysctls to set in addition to those that the file needs.
    type: dict
    default: {}
  firewall:
    description: The firewall, like O(lvs.cluster.director_firewall#module:backend).
    type: str
    choices: [auto, nftables, firewalld, ufw, none]
    default: auto
  service_manager:
    description: V(none) skips the check of the service.
    type: str
    choices: [systemd, none]
    default: systemd
  scripts:
    description: The scripts, like O(lvs.cluster.director_scripts#module:scripts).
    type: list
    elements: dict
    default: []
  path:
    description: The path of the file on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  needs:
    description: The kernel modules, sysctls and firewall rules that the file needs.
    type: dict
    default: {}
  digest:
    description:
      - The digest of the file.
      - With O(description), the action plugin sets O(digest), O(needs) and O(version). Without it, take them from
        RV(lvs.cluster.cluster_check#module:directors).
    type: str
    default: ""
  version:
    description: The version of the agent that should be installed.
    type: str
    default: ""
  revision:
    description: The id of the revision that the director should run.
    type: str
    default: ""
  state:
    description: V(absent) if the director is to be removed.
    type: str
    choices: [present, absent]
    default: present
  private_contents:
    description:
      - Set by the action plugin; do not set it.
      - The contents of the scripts, which are kept out of the host's log.
    aliases: [_contents]
    type: str
"""

EXAMPLES = r"""
- name: Check whether the director matches the cluster's description
  lvs.cluster.director_look:
    description: "{{ lvs_cluster }}"
  register: director
"""

RETURN = r"""
settled:
  description: Whether the director needs no change.
  type: bool
  returned: success
differs:
  description:
    - The parts that differ. Possible values are V(file), V(scripts), V(kernel), V(firewall), V(agent), V(service),
      V(announce), V(revision) and V(change).
  type: list
  elements: str
  returned: success
  sample: [file]
director:
  description: The values C(engine), C(holds) and C(real_server_of) of RV(lvs.cluster.director_info#module:director).
  type: dict
  returned: success
  sample: {engine: agent, holds: [192.0.2.80], real_server_of: []}
"""

import os
import sys
from collections.abc import Iterator

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.change import history_io, state_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.observer import DirectorState
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import MARKER, format_marker
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Standing
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import bird_io, scripts
from ansible_collections.lvs.cluster.plugins.module_utils.engine import commands
from ansible_collections.lvs.cluster.plugins.module_utils.engine import install_io as package
from ansible_collections.lvs.cluster.plugins.module_utils.engine import systemd_io as service
from ansible_collections.lvs.cluster.plugins.module_utils.host import director, firewall, firewall_choice, linux_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.module import differs, read_record, runner
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server import LINKS, owners
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import ConflictError, Record, RecordError
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

PROGRAMS = ("/usr/sbin/keepalived", "/usr/sbin/ipvsadm")
"""What the engine keepalived needs."""


def differing(module: AnsibleModule, record: Record, present: DirectorState) -> Iterator[str]:
    """The parts of the director that need a change."""
    options, run = module.params, runner(module)
    engine, digest = options["engine"], options["digest"]
    if state_io.is_pending():
        yield "change"
    marker = format_marker(options["revision"], digest)
    if options["revision"] and options["service_manager"] == "systemd" and package.content(MARKER) != marker:
        yield "revision"
    if present.differs(digest) or not present.private:
        yield "file"
    if not all(
        scripts.Script.of(one, one["content"].encode("utf-8", "surrogateescape")).settled for one in options["scripts"]
    ):
        yield "scripts"
    needs = options["needs"]
    modules = options["modules"] if options["modules"] is not None else needs["modules"]
    sysctls = {str(k): str(v).strip() for k, v in {**needs["sysctls"], **options["sysctls"]}.items()}
    if differs(run, record, {"director": director.kernel(modules, sysctls)}):
        yield "kernel"
    chosen = firewall_choice.choose(run, needs["firewall"], options["firewall"])
    if differs(run, record, {firewall_choice.OWNER: chosen.desired}):
        yield "firewall"
    systemd = options["service_manager"] == "systemd"
    if bird_io.differs(module.run_command, needs.get("announce"), systemd=systemd):
        yield "announce"
    small = package.small_files(sys.executable, options["path"], systemd=systemd)
    if engine == "agent" and (package.installed() != options["version"] or package.differing(small)):
        yield "agent"
        return
    if engine == "keepalived" and not all(os.path.exists(program) for program in PROGRAMS):
        yield "agent"
        return
    if systemd and present.orders(engine, digest, restart=False, check_mode=True):
        yield "service"


def own_addresses(module: AnsibleModule) -> set[str]:
    """The addresses of this host, without the virtual addresses that it has as a real server."""
    try:
        networks = linux_io.networks(runner(module))
    except linux_io.HostError:
        return set()
    return {one.split("/")[0] for link, each in networks.items() if link not in LINKS for one in each}


def read_standing(present: DirectorState | None, own: set[str]) -> Standing | None:
    """Where the director stands, without its history. None if that takes parsing its file, as director_info does."""
    if present is None or not present.units or (present.before is None and not state_io.is_pending()):
        return Standing("none")
    history = history_io.read_history()
    if history and history_io.is_in_place(history[0], present.engine):
        return state_io.make_standing(history[0], (), own)
    return None


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "description": {"type": "raw"},
            "engine": {"type": "str", "choices": list(commands.ENGINES), "default": "agent"},
            "modules": {"type": "list", "elements": "str"},
            "sysctls": {"type": "dict", "default": {}},
            "firewall": {"type": "str", "choices": ["auto", *firewall.BACKENDS, "none"], "default": "auto"},
            "service_manager": {"type": "str", "choices": ["systemd", "none"], "default": "systemd"},
            "scripts": {"type": "list", "elements": "dict", "default": []},
            "path": {"type": "path", "default": CONFIG_FILE},
            # Set by the action plugin, from the description.
            "needs": {"type": "dict", "default": {}},
            "digest": {"type": "str", "default": ""},
            "version": {"type": "str", "default": ""},
            "revision": {"type": "str", "default": ""},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            # Documented under the alias, because ansible-doc lists names with an underscore first.
            "_contents": {"type": "str", "no_log": True, "aliases": ["private_contents"]},
        },
        supports_check_mode=True,
    )
    module.params["scripts"] = scripts.join_contents(module.params["scripts"], module.params["_contents"])
    record = read_record(module)
    try:
        systemd = module.params["service_manager"] == "systemd"
        present = DirectorState(module.run_command, module.params["path"], systemd=systemd)
        parts = list(differing(module, record, present)) if module.params["digest"] else ["file"]
    except (
        OSError,
        service.ServiceError,
        commands.UnitError,
        linux_io.HostError,
        RecordError,
        ConflictError,
        ValueError,
        KeyError,
    ):
        parts = ["service"]  # the task that changes the service reports the error
        present = None
    own = own_addresses(module)
    summary = {
        "engine": present.engine if present else None,
        "holds": [address for address in module.params["needs"].get("addresses", ()) if address in own],
        "real_server_of": owners(record),
    }
    standing = read_standing(present, own)
    module.exit_json(
        changed=False,
        settled=not parts,
        differs=parts,
        director=summary,
        standing=standing and standing.dump(),
        revision=module.params["revision"],
        leaves=module.params["state"] == "absent",
    )


if __name__ == "__main__":
    main()
