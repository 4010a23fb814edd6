# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: keepalived_config
short_description: Check a director's keepalived.conf and write it
version_added: 1.0.0
description:
  - Checks the text on the controller, before the host changes, and fails with all errors at once.
  - Then replaces the file in one step, readable by root only.
  - The text must be complete. An C(include) of a file that exists only on the director cannot be checked and is an
    error. Use Jinja's include on the controller instead.
  - Passwords such as C(auth_pass) are masked in diffs and messages.
  - Returns the kernel modules and sysctls that the file needs, for M(lvs.cluster.director_kernel).
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
options:
  content:
    description: The text of the file. O(state=present) requires one of O(content), O(config) and O(description).
    type: str
  config:
    description:
      - The configuration as a mapping with the keywords of C(keepalived.conf). Blocks that can occur several times
        are lists, with the plural as their name. C(docs/reference.md) lists all keywords,
        C(docs/keepalived.schema.json) is for editors.
      - Errors are reported with their path, such as C(config.virtual_servers[2].real_servers[0].weight).
    type: dict
  description:
    description:
      - The cluster configuration, the same for all directors, like the variable C(lvs_cluster) of
        the role P(lvs.cluster.director#role); or the text of a C(keepalived.conf).
      - Unlike in O(config), values that follow from the inventory can be left out, and names of hosts and groups
        can replace addresses.
    type: raw
  path:
    description: The path of the file on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  engine:
    description:
      - The program that will run the file.
      - With V(agent), keywords that the agent does not support are errors.
      - With V(keepalived), the host's own C(keepalived --config-test) tests the file before it is used. Errors
        with which keepalived would still run (exit status 5) are only warnings, because the check on the controller
        is stricter.
    type: str
    choices: [agent, keepalived]
    default: agent
  backup:
    description: Keep the old file beside the new one, with the date in its name.
    type: bool
    default: false
  state:
    description:
      - V(present) writes the file. If the host had another C(keepalived.conf) before the first run, that is kept in
        C(/var/lib/lvs-cluster/before).
      - V(absent) restores that file with its mode and owner. If there was none, it removes the file, and its
        directory if that did not exist either. A file that this collection never wrote stays as it is.
    type: str
    choices: [present, absent]
    default: present
  private_digest:
    description:
      - Set by the action plugin; do not set it.
      - The digest of the new file, which is compared with that of the current one.
    aliases: [_digest]
    type: str
  private_source:
    description:
      - Set by the action plugin; do not set it.
      - The path of the new file on the host.
    aliases: [_source]
    type: path
"""

EXAMPLES = r"""
- name: Write the configuration of a director
  lvs.cluster.keepalived_config:
    content: "{{ lookup('ansible.builtin.template', 'keepalived.conf.j2') }}"
  register: config

- name: Write the configuration from YAML
  lvs.cluster.keepalived_config:
    config:
      vrrp_instances:
        - name: VI_1
          interface: eth0
          virtual_router_id: 51
          priority: 150
          virtual_ipaddress: [192.0.2.80/24]
      virtual_servers:
        - address: 192.0.2.80
          port: 80
          lvs_sched: wlc
          lvs_method: DR
          protocol: TCP
          real_servers:
            - address: 192.0.2.11
              port: 80
              TCP_CHECK: {connect_timeout: 3}

- name: Reload the engine
  lvs.cluster.director_engine:
    reload: "{{ config is changed }}"
"""

RETURN = r"""
findings:
  description: The warnings about the configuration.
  type: list
  elements: str
  returned: O(state=present)
needs:
  description: The kernel modules, sysctls and firewall rules that the configuration needs.
  type: dict
  returned: O(state=present)
  contains:
    modules:
      description: The kernel modules.
      type: list
      elements: str
    sysctls:
      description: The sysctls and their values.
      type: dict
    firewall:
      description: The senders of VRRP and connection synchronisation, for M(lvs.cluster.director_firewall).
      type: dict
  sample: {modules: [ip_vs, ip_vs_wrr], sysctls: {net.ipv4.ip_forward: "1"}}
backup_file:
  description: The path of the backup.
  type: str
  returned: changed and O(backup=true)
  sample: /etc/keepalived/keepalived.conf.4711.2026-01-31@12:00:00~
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import (
    file_io,
    original_state,
    output,
    validate,
)
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets


def encode_for_diff(data: bytes) -> str:
    """The masked text for the diff of the action plugin. It is in hexadecimal, because Ansible would otherwise find and
    hide the option `content` in it."""
    return octets(output.masked(from_octets(data))).hex()


def write(module: AnsibleModule) -> None:
    """Compare the current file with the digest. If the action plugin has copied the new file, test it and install
    it."""
    path, source = module.params["path"], module.params["_source"]
    before, original = file_io.content(path), original_state.read_file_state(path)
    differ = before is None or file_io.digest(before) != module.params["_digest"]
    if before is not None and not differ and file_io.is_private(path):
        module.exit_json(changed=False)
    result: dict[str, object] = {"changed": True, "_before": encode_for_diff(before or b""), "_differ": differ}
    if module.check_mode or source is None:
        module.exit_json(**result)
    data = file_io.consume(source)
    staged = file_io.stage(path, data)
    try:
        text = from_octets(data)
        refused, warnings = validate.refusals(module.run_command, staged, path, text, module.params["engine"])
        for warning in warnings:
            module.warn(warning)
        if refused:
            module.fail_json(msg="\n".join(refused))
        if module.params["backup"] and before is not None:
            result["backup_file"] = file_io.keep(path, before)
        original_state.remember(path, original)
        os.replace(staged, path)
    finally:
        if os.path.exists(staged):
            os.unlink(staged)
    module.exit_json(**result)


def remove(module: AnsibleModule) -> None:
    """Restore the original file. A file that this collection never changed stays as it is."""
    path = module.params["path"]
    original, before = original_state.file(path), file_io.content(path)
    if original is None:
        module.exit_json(changed=False)
    result = {
        "changed": True,
        "_before": encode_for_diff(before or b""),
        "_after": encode_for_diff(original.data or b""),
    }
    result["_differ"] = before != original.data
    if not module.check_mode:
        if module.params["backup"] and before is not None:
            result["backup_file"] = file_io.keep(path, before)
        original_state.put_back(path)
    module.exit_json(**result)


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            # The action plugin converts these to one text and copies it as a file (_source), because Ansible prints all
            # arguments with -vvv. They are only declared here.
            "content": {"type": "str"},
            "config": {"type": "dict"},
            "description": {"type": "raw"},
            "path": {"type": "path", "default": CONFIG_FILE},
            "engine": {"type": "str", "choices": ["agent", "keepalived"], "default": "agent"},
            "backup": {"type": "bool", "default": False},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            # Documented under the alias, because ansible-doc lists names with an underscore first.
            "_digest": {"type": "str", "aliases": ["private_digest"]},
            "_source": {"type": "path", "aliases": ["private_source"]},
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    try:
        if module.params["state"] == "present":
            write(module)
        remove(module)
    except OSError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
