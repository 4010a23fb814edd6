# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the command `ansible` many times and imports it once: each run is a fork of this process.

Importing Ansible and the collection and packing a module take two thirds of a run. The forks share Ansible's local
temporary folder, and so its cache of packed modules, as the tasks of one play do.

A line of stdin is a request in JSON: `arguments`, `namespace` (the path of a network namespace), `action` (a Python module
to import first, if it exists), and the files for `stdout` and `stderr`. A line on stdout says that the run has ended.
"""

from __future__ import annotations

import contextlib
import ctypes
import gc
import importlib
import json
import os
import sys
import traceback
import warnings

from ansible.cli.adhoc import AdHocCLI
from ansible.plugins.loader import init_plugin_loader

CLONE_NEWNET = 0x40000000


def run_ansible(request):
    """In the fork. It never returns: the handlers of a normal exit would remove the shared folder."""
    status = 1
    try:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(os.open(request["stdout"], os.O_WRONLY | os.O_CREAT), 1)
        os.dup2(os.open(request["stderr"], os.O_WRONLY | os.O_CREAT), 2)
        if ctypes.CDLL(None, use_errno=True).setns(os.open(request["namespace"], os.O_RDONLY), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "setns")
        warnings.filterwarnings("ignore", "AnsibleCollectionFinder has already been configured")  # by main()
        sys.argv = ["ansible", *request["arguments"]]
        AdHocCLI.cli_executor(sys.argv)
    except SystemExit as end:
        status = int(end.code)
    except Exception:  # shown in the test's failure
        traceback.print_exc()
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(status)


def main():
    init_plugin_loader()
    for line in sys.stdin:
        request = json.loads(line)
        with contextlib.suppress(ModuleNotFoundError):
            importlib.import_module(request["action"])
        gc.freeze()  # or a collection in the fork would copy every page
        pid = os.fork()
        if not pid:
            run_ansible(request)
        print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), flush=True)


if __name__ == "__main__":
    main()
