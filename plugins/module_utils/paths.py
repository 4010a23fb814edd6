# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Paths on a director that several programs have to agree on. Shared with the agent."""

from __future__ import annotations

CONFIG_FILE = "/etc/keepalived/keepalived.conf"
PID_FILE = "/run/keepalived.pid"
"""The pid file of keepalived, and of an agent."""
CONTROL_SOCKET = "/run/lvs-agent/control.sock"
AGENT_STATE = "/var/lib/lvs-agent"
"""The folder of what the agent keeps across reboots, such as drained real servers."""
REVISION_FILE = "/var/lib/lvs-cluster/revision"
"""A change writes the id of its revision here, and the agent reports it."""
SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
"""PATH for users' scripts, as systemd sets it."""
SYSTEM_SEARCH_PATH = "/usr/sbin:/sbin:/usr/bin:/bin"
"""PATH for the distribution's own programs, such as nft and ip."""
SETTINGS_FOLDER = "/etc/lvs-cluster"
"""The folder of the files that the roles write for their own units."""
DIRECTOR_SYSCTL_FILE = "/etc/sysctl.d/zz-lvs-director.conf"
"""It is read after the files of hardening guides (60-netipv4_sysctl.conf)."""
FIREWALL_SYSCTL_FILE = "/etc/sysctl.d/zz-lvs-director-firewall.conf"
UNIT_FOLDER = "/etc/systemd/system"
SYSTEMD_MARKER = "/run/systemd/system"
"""It exists if systemd runs this host, as sd_booted(3) tests it."""
UNDO_SCRIPT = "/var/lib/lvs-cluster/unconfirmed/take-back"
"""It exists while a change of a director is not confirmed."""
DRAINED_WEIGHTS_FILE = "/run/lvs-cluster/drained.json"
"""With keepalived: the weights that drained servers had."""
MAINTENANCE_FILE = "/var/lib/lvs-cluster/maintenance.json"
"""With keepalived: the tracked files that keep servers out of service."""
