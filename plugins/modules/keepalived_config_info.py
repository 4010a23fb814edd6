# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: keepalived_config_info
short_description: Read a director's keepalived.conf as data, with its errors
version_added: 1.0.0
description:
  - Reads the file on the host, with the files that it includes, and returns it in the form of
    O(lvs.cluster.keepalived_config#module:config).
  - Passwords and keys are masked. Set them again before you write the result back.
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
  path:
    description: The path of the file on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  config_id:
    description: The name that lines such as C(@d1 priority 150) are compared with. By default the host's short name.
    type: str
seealso:
  - module: lvs.cluster.keepalived_config
"""

EXAMPLES = r"""
- name: Read what the director has
  lvs.cluster.keepalived_config_info:
  register: present

- name: Show its virtual routers
  ansible.builtin.debug:
    msg: "{{ present.config.vrrp_instances | default([]) | map(attribute='name') }}"
"""

RETURN = r"""
exists:
  description: Whether the file exists.
  type: bool
  returned: success
config:
  description:
    - The configuration as a mapping. If the file has errors, it contains the valid parts. Empty if there is no file.
  type: dict
  returned: success
  sample: {vrrp_instances: [{name: VI_1, virtual_router_id: 51, virtual_ipaddress: [{address: 192.0.2.80}]}]}
findings:
  description: The errors and warnings of the file.
  type: list
  elements: dict
  returned: success
  contains:
    level:
      description: The severity, V(error), V(warning) or V(note).
      type: str
    code:
      description: The code of the finding. C(lvs-agent explain CODE) describes it.
      type: str
    message:
      description: What is wrong.
      type: str
    help:
      description: How to fix it.
      type: str
    file:
      description: The path of the file, which can be an included one.
      type: str
    line:
      description: The line number, counted from 1.
      type: int
    column:
      description: The column, counted from 1.
      type: int
errors:
  description: The number of findings that are errors.
  type: int
  returned: success
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, files_io, mapping
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.output import finding_data, readable
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "path": {"type": "path", "default": CONFIG_FILE},
            "config_id": {"type": "str"},
        },
        supports_check_mode=True,
    )
    path = module.params["path"]
    if not os.path.exists(path):
        module.exit_json(changed=False, exists=False, config={}, findings=[], errors=0)
    try:
        text = files_io.read_text(path)
        reading = files_io.read_file(path, config_id=module.params["config_id"])
    except OSError as error:
        module.fail_json(msg=f"{path}: {error.strerror}")
    module.exit_json(
        changed=False,
        exists=True,
        config=readable(mapping.to_mapping(reading.document, mask=True)),
        findings=readable([finding_data(finding, text) for finding in reading.findings]),
        errors=sum(finding.level == ERROR for finding in reading.findings),
    )


if __name__ == "__main__":
    main()
