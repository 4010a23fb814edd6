# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated web sites: what clients lose with the short form, beside keepalived's usual file, and what `status` says.

sites.py writes both files, and faults.py and schedule.py draw what happens. applications.py, clients.py and networks.py
have the models, and boundary.py connects the agent's real processes to them. judge.py has the rules and their exceptions.
"""
