# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the agent reports to monitoring: Prometheus metrics, the status page, traffic, and keepalived's dumps."""
