# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: sandbox
short_description: Run tasks on a host of the sandbox (internal)
version_added: 1.2.0
description:
  - This connection is internal to M(lvs.cluster.sandbox), and may change.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - ansible.builtin.connection_pipelining
options:
  pid:
    description: The first process of the host.
    type: int
    vars:
      - name: lvs_sandbox_pid
"""

import shlex
import subprocess
from pathlib import Path

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.connection import ConnectionBase
from ansible_collections.lvs.cluster.plugins.module_utils.paths import SEARCH_PATH
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.plays_io import DIRECTORY


class Connection(ConnectionBase):
    """Enters the namespaces of a host. localhost is the sandbox's controller."""

    transport = "lvs.cluster.sandbox"
    has_pipelining = True

    def _connect(self) -> Connection:
        return self

    def exec_command(self, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> tuple[int, bytes, bytes]:
        """Run a shell command, and return its exit status and outputs."""
        del sudoable
        pid, address = self.get_option("pid"), self._play_context.remote_addr  # type: ignore[no-untyped-call]
        if not DIRECTORY.is_dir():  # elsewhere the ID would be that of an unrelated process
            raise AnsibleConnectionFailure("this connection works only inside the playbook lvs.cluster.sandbox")
        words = ["/bin/sh", "-c", cmd]
        if pid:
            enter = ["nsenter", f"--target={pid}", "--mount", "--uts", "--ipc", "--net", "--pid"]
            words = [*enter, "/usr/bin/env", "-i", f"PATH={SEARCH_PATH}", "HOME=/root", "LANG=C.UTF-8", *words]
        elif address not in ("localhost", "127.0.0.1", "::1"):
            raise AnsibleConnectionFailure(f"{address} is not a host of the sandbox, which has no route out")
        done = subprocess.run(words, input=in_data or b"", capture_output=True, check=False)
        return done.returncode, done.stdout, done.stderr

    def put_file(self, in_path: str, out_path: str) -> None:
        """Copy a file to the host."""
        self._transfer(f"cat >{shlex.quote(out_path)}", Path(in_path).read_bytes())

    def fetch_file(self, in_path: str, out_path: str) -> None:
        """Copy a file from the host."""
        Path(out_path).write_bytes(self._transfer(f"cat <{shlex.quote(in_path)}", b""))

    def close(self) -> None:
        """Nothing stays open."""

    def _transfer(self, command: str, data: bytes) -> bytes:
        status, output, error = self.exec_command(command, data)
        if status:
            raise AnsibleError(error.decode(errors="replace"))
        return output
