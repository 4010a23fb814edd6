# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`finish_timeout`: the former master of a floating IP finishes its TCP connections, and the new one passes their
packets on to it. Pure; peers_process/finishing.py and passing.py are the two sides.

No step of a move waits for this, so it serves every kind of move:

1. While another host claims a VIP, a backup's kernel sends no resets from it (commands.py).
2. The VIP moves. The former master keeps it for its open connections only (commands.py), and lists them for all
   linked hosts (messages.py). A moment later it ends its claim.
3. The others forward the packets of exactly these connections (commands.py). The responses go directly to the clients.
4. The former master watches the connections, and resets those that cannot finish (departure.py).
"""
