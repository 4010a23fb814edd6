# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A task with `state=fetched` or `state=stored` needs `no_log`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: director_peer_key
short_description: (Role step) Create, read or store the key of the peer link
version_added: 1.1.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  state: {description: Internal., type: str, choices: [examined, fetched, stored], default: examined}
  key: {description: Internal., type: str}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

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
