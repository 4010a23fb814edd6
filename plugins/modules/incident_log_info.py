# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: incident_log_info
short_description: (Playbook step) Read what a director logged during an incident
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  since: {description: Internal., type: str, default: -1h}
  until: {description: Internal., type: str, default: now}
  lines: {description: Internal., type: int, default: 100000}
  mebibytes: {description: Internal., type: int, default: 256}
  path: {description: Internal., type: path, default: /etc/keepalived/keepalived.conf}
  captures: {description: Internal., type: list, elements: str, default: []}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

import base64
import json
import os
import time
import zlib
from typing import TYPE_CHECKING

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.output import readable
from ansible_collections.lvs.cluster.plugins.module_utils.incident import (
    capture_io,
    changes_io,
    journal,
    journal_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE
from ansible_collections.lvs.cluster.plugins.module_utils.segment import observe

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.incident.host_log import HostLog

BOOT = "/proc/sys/kernel/random/boot_id"


def own_addresses(module: AnsibleModule) -> list[str]:
    """This host's addresses, so that its name can be shown for them in captures."""
    try:
        return [address for address, _interface in observe.list_own_addresses(module.run_command)]
    except observe.ObserveError:
        return []


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "since": {"type": "str", "default": "-1h"},
            "until": {"type": "str", "default": "now"},
            "lines": {"type": "int", "default": journal_io.LINES},
            "mebibytes": {"type": "int", "default": journal_io.MEBIBYTES},
            "path": {"type": "path", "default": CONFIG_FILE},
            "captures": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    params = module.params
    try:
        since, until = int(float(params["since"])), int(float(params["until"])) + 1
    except ValueError:
        module.fail_json(msg="since and until: the action plugin of this module gives them as seconds since 1970")
    try:
        with open(BOOT, encoding="ascii") as file:
            boot = file.read().strip().replace("-", "")
        bounds = journal_io.Bounds(params["lines"], params["mebibytes"] << 20)
        window = [f"--since=@{since}", f"--until=@{until}"]
        entries = journal_io.read(window, journal.ENGINES, bounds)
        before = journal_io.before(since, 1000, journal.STATES)
        kernel = journal_io.read(window, journal.KERNEL, bounds, journal.is_relevant)
        now: journal.Moment = {"at": time.time(), "mono": time.clock_gettime(time.CLOCK_MONOTONIC), "boot": boot}
        starts = journal_io.starts([*entries, *kernel], since, now)
    except (OSError, journal_io.JournalError) as error:
        module.fail_json(msg=str(error))
    if os.geteuid():
        bounds.left_out.append("lines that only root may read: the play runs without become")
    texts, served = changes_io.texts(params["path"]), changes_io.document(params["path"])
    hide = changes_io.make_masker(texts, served)
    log: HostLog = {
        "now": now,
        "entries": journal.without_secrets(entries, hide),
        "kernel": journal.without_secrets(kernel, hide),
        "before": journal.without_secrets(before, hide),
        "starts": starts,
        "left_out": bounds.left_out,
        "changes": changes_io.history(params["path"], texts),
        "routers": changes_io.known_routers(served),
        "addresses": own_addresses(module),
        "captures": capture_io.read_stored(params["captures"], since, bounds.left_out),
    }
    packed = base64.b64encode(zlib.compress(json.dumps(readable(log)).encode(), 6)).decode()
    module.exit_json(changed=False, log=packed, lines=len(entries) + len(kernel))


if __name__ == "__main__":
    main()
