# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated histories of databases behind `one_primary`. The judge is the client's list of acknowledged rows.

databases.py has the models, histories.py the events and the judge, and directors.py the two ways to run the directors.
"""
