# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that runs each vrrp_track_check, so that no check delays an advert."""
