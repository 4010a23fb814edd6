# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulator of two to five linked directors in virtual time, from one seed.

The agent's own code decides: the VRRP machine, the return, the operator's requests, the fallback, and the peers process
down to its streams. Sockets, the kernel, the parent's relay and the checker's results are models (`machine.py`,
`network.py`). `schedule.py` draws and shrinks faults, `guarantees.py` judges by what clients get, `defects.py` puts
faults back into the agent. `tools/simulate` runs many seeds.
"""
