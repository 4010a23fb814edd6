# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restrictions in the agent's systemd unit, and the reasons for them; pure.

They also apply to the users' scripts, which can mount storage, restart services, write to any directory, and use sudo.
So there is no restriction that gives the service its own view of files, devices or mounts, or that prevents sudo.
"""

from __future__ import annotations

SANDBOX = """\
# What neither the agent nor the scripts that it runs need is taken from them. `systemctl edit` lifts a limit for a
# script that needs more: an empty assignment, as SystemCallFilter=
# Left are the capabilities for addresses, VRRP, pings, nftables and the IPVS table (NET_*), real-time priority and
# locked memory (SYS_NICE, IPC_LOCK, SYS_RESOURCE), modprobe ip_vs (SYS_MODULE), net_namespace and scripts that mount
# (SYS_ADMIN), and for what scripts do: run as others, also with sudo (SET*, AUDIT_*), change files of others (DAC_*,
# CHOWN, F*, MKNOD, LINUX_IMMUTABLE), look for processes and end them (SYS_PTRACE, KILL), reboot (SYS_BOOT).
CapabilityBoundingSet=~CAP_SYS_TIME CAP_WAKE_ALARM CAP_BLOCK_SUSPEND CAP_SYS_RAWIO CAP_SYSLOG CAP_SYS_PACCT
CapabilityBoundingSet=~CAP_SYS_TTY_CONFIG CAP_MAC_ADMIN CAP_MAC_OVERRIDE CAP_LEASE CAP_IPC_OWNER
# Packet sockets send gratuitous ARP, netlink programs the kernel.
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK AF_PACKET
# Namespaces are left: net_namespace enters one, and scripts look into containers (podman exec).
# Not in the list: @module for modprobe, @mount and @reboot for scripts, @resources for real-time priority.
SystemCallFilter=~@clock @cpu-emulation @debug @obsolete @raw-io @swap
SystemCallErrorNumber=EPERM
SystemCallArchitectures=native
LockPersonality=yes
KeyringMode=private
"""
"""Lines for the [Service] section."""
