# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every process may need of the operating system: namespaces, users, signals, pid files, systemd, inotify."""
