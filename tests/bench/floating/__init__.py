# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A floating IP through every ordinary fault and planned move. ../floating_matrix.py is the command.

files.py     what the engines and the applications are given
site.py      two hosts with their applications, a back end and a client
backend.py   the web site behind the proxies
clients.py   the workloads
faults.py    the faults
trial.py     one fault on a new site, and what is counted
"""
