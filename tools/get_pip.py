# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands where ansible-test looks for its cached get-pip script, which it would otherwise download.

The packages come from the configured index. The pip of the base interpreter installs them. If there is none, or it is
too old for that, the bundled pip is installed first, which triples the time for each of a dozen environments.
"""

import subprocess
import sys

words = [word for word in sys.argv[1:] if word not in ("--no-setuptools", "--no-wheel")]
base_pip = [sys._base_executable, "-m", "pip", "--python", sys.executable]  # noqa: SLF001 - as the module venv does
if subprocess.call([*base_pip, "install", *words], stderr=subprocess.DEVNULL) == 0:
    sys.exit()
# In a process of its own: ensurepip takes the PIP_* settings (and the CA bundle among them) out of the environment.
subprocess.check_call([sys.executable, "-m", "ensurepip", "--default-pip"])
sys.exit(subprocess.call([sys.executable, "-m", "pip", "install", *words]))
