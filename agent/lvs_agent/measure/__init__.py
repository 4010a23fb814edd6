# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures with the client probe whether clients are served, for `doctor` and for linked directors.

plan.py says what may be sent, and host_io.py sends it. For failed requests, failures.py collects the facts that
module_utils/client_probe/judge.py weighs, with those about real clients from clients.py. record.py follows a probe over
time, passes.py beyond a restart, and messages.py has what the directors tell each other.
"""
