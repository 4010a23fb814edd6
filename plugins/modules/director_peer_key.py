# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_peer_key
short_description: (Role step) Create, read or store the key of the peer link
version_added: 1.1.0
description:
  - The role P(lvs.cluster.director#role) uses it to give all directors of a cluster with C(peer_link) the same key,
    in C(/var/lib/lvs-cluster/peer.key). This module is internal to that role, and may change.
  - Set C(no_log) on a task with O(state=fetched) or O(state=stored).
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: The key is never shown.
    support: none
options:
  state:
    description:
      - V(examined) only returns the fingerprint.
      - V(fetched) returns the key, and creates one if the host has none.
      - V(stored) makes O(key) the key of the host.
    type: str
    choices: [examined, fetched, stored]
    default: examined
  key:
    description: The key for O(state=stored), 32 to 64 characters.
    type: str
"""

EXAMPLES = r"""
- name: Read the fingerprint of the key
  lvs.cluster.director_peer_key:
  register: result
"""

RETURN = r"""
fingerprint:
  description: Equal on hosts with the same key, and empty without a key. The key cannot be derived from it.
  type: str
  returned: success
key:
  description: The key. In check mode, a host without a key returns a new one that is not stored.
  type: str
  returned: O(state=fetched)
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import peer_key_io
from ansible_collections.lvs.cluster.plugins.module_utils.paths import PEER_KEY_FILE


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "state": {"type": "str", "choices": ["examined", "fetched", "stored"], "default": "examined"},
            "key": {"type": "str", "no_log": True},
        },
        supports_check_mode=True,
    )
    state, wanted = module.params["state"], module.params["key"] or ""
    if state == "stored" and not peer_key_io.is_key(wanted):
        module.fail_json(msg="the key is missing, or does not have 32 to 64 characters")
    try:
        key, changed = peer_key_io.read_key(), False
        if state == "fetched" and not key:
            key, changed = "0" * 64 if module.check_mode else peer_key_io.create_key(), True
        elif state == "stored" and (key != wanted or not peer_key_io.is_private()):
            key, changed = wanted, True
            if not module.check_mode:
                peer_key_io.write_key(key)
    except OSError as error:
        module.fail_json(msg=f"{PEER_KEY_FILE}: {error.strerror}")
    secret = {"key": key} if state == "fetched" else {}
    module.exit_json(changed=changed, fingerprint=peer_key_io.make_fingerprint(key), **secret)


if __name__ == "__main__":
    main()
