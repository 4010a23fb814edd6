# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the agent's processes talk to each other: messages, their channel, a child's loop, the handover file."""
