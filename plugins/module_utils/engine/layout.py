# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The paths of the agent's files on a director, and the contents of the small ones; pure.

Each version has its own directory in `TOP`, whose name is the digest of its archive. The link `current` points to the
version that the next start uses. A running agent continues to use the directory from which it was started.

The restrictions in the agent's systemd unit, and the reasons for them.

They also apply to the users' scripts, which can mount storage, restart services, write to any directory, and use sudo.
So there is no restriction that gives the service its own view of files, devices or mounts, or that prevents sudo.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..paths import AGENT_STATE, UNIT_FOLDER
from ..text import octets
from . import service_options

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


TOP = "/usr/local/lib/lvs-agent"
CURRENT = f"{TOP}/current"
PACKAGED_TOP = "/usr/lib/lvs-agent"
"""The same as TOP, for the Debian package."""
LAUNCHER = "/usr/local/sbin/lvs-agent"
COMMAND = "/usr/local/sbin/keepalived"
"""The command `keepalived` for exporters and scripts, on hosts where keepalived is not installed."""
DISTRIBUTIONS = ("/usr/sbin/keepalived", "/usr/bin/keepalived")
"""The paths of keepalived in distributions."""
BUS_POLICY = "/etc/dbus-1/system.d/lvs-agent.conf"
NEEDRESTART = "/etc/needrestart/conf.d/lvs-cluster.conf"
"""Ubuntu restarts services after each unattended upgrade. The Debian package has its own file, with another name."""
NEEDRESTART_TEXT = r"""# Written by the Ansible collection lvs.cluster; changes here are lost.
# A restart by systemd would be a failover. `lvs-agent restart` loads new libraries without one.
$nrconf{override_rc}{qr(^lvs-agent\.service$)} = 0;
1;
"""
RED_HAT_RELEASE = "/etc/redhat-release"
SUDO_LAUNCHER = "/usr/sbin/lvs-agent"
"""A second launcher on Enterprise Linux, where sudo does not search /usr/local."""
PROGRAMS = (LAUNCHER, COMMAND, SUDO_LAUNCHER)
SERVICE = "lvs-agent.service"
UNIT = f"{UNIT_FOLDER}/{SERVICE}"
PROGRAM_DROP_IN = f"{UNIT}.d/zzz-lvs-cluster.conf"
"""It is applied after keepalived's drop-ins, and exists only if one of them would replace the program."""
STATE = AGENT_STATE
"""The state that the agent keeps across reboots, such as drained real servers."""
STEP_PROGRAM = "step"
"""The program in the directory of a version that runs the steps of plays, see steps/program_io.py."""
SYSTEM_PYTHON = "/usr/bin/python3"
OLDEST_PYTHON = (3, 9)


def version_directory(digest: str) -> str:
    """The directory of the version with this digest, which is hexadecimal, like the `digest` of the archive."""
    return f"{TOP}/{digest}"


def launcher(python: str) -> str:
    """The program `lvs-agent`.

    It uses the Python with which the files were compiled, or the system's Python if an upgrade of the distribution has
    removed that one. -I ignores environment variables and user packages. -S ignores site packages, because the archive
    contains everything. -B writes no compiled files, because they exist already. -X utf8 makes sure that scripts and
    files get the same bytes as in the configuration, whatever the locale.
    """
    return f"""\
#!/bin/sh
# Written by the Ansible collection lvs.cluster; changes here are lost. LVS_AGENT_PYTHON may name another Python.
python=${{LVS_AGENT_PYTHON:-{python}}}
[ -x "$python" ] || python={SYSTEM_PYTHON}
case $0 in keepalived|*/keepalived) set -- keepalived "$@" ;; esac
exec "$python" -ISB -X utf8 {CURRENT}/start.py "$@"
"""


def step_program(python: str, digest: str) -> str:
    """The text of STEP_PROGRAM. python: the one with which this version was compiled."""
    return f"""\
#!{python} -ISB
import sys

sys.path.insert(0, "{version_directory(digest)}")
from ansible_collections.lvs.cluster.plugins.module_utils.steps.program_io import main

main()
"""


def command() -> str:
    """The program `keepalived`. It runs the distribution's keepalived if that was installed later, otherwise the
    agent."""
    return f"""\
#!/bin/sh
# Written by the Ansible collection lvs.cluster; changes here are lost.
for own in {" ".join(DISTRIBUTIONS)}; do
  [ ! -x "$own" ] || exec "$own" "$@"
done
exec {LAUNCHER} keepalived "$@"
"""


def bus_policy(note: str = "Written by the Ansible collection lvs.cluster; changes here are lost. ") -> str:
    """The D-Bus policy for keepalived's name on the system bus. Only root can own it and call methods; all users can
    read."""
    name = "org.keepalived.Vrrp1"
    read_rules = "".join(
        f'    <allow send_destination="{name}" send_interface="org.freedesktop.DBus.{interface}"/>\n'
        for interface in ("Introspectable", "Peer", "Properties")
    )
    return f"""\
<!DOCTYPE busconfig PUBLIC "-//freedesktop//DTD D-BUS Bus Configuration 1.0//EN"
 "http://www.freedesktop.org/standards/dbus/1.0/busconfig.dtd">
<!-- {note}For enable_dbus of keepalived.conf. -->
<busconfig>
  <policy user="root">
    <allow own="{name}"/>
    <allow send_destination="{name}"/>
  </policy>
  <policy context="default">
{read_rules}  </policy>
</busconfig>
"""


def unit(config_file: str) -> str:
    """The systemd unit that the roles write."""
    note = (
        f"Written by the Ansible collection lvs.cluster; changes here are lost (systemctl edit {SERVICE} keeps yours)"
    )
    return f"# {note}.\n{format_agent_unit(LAUNCHER, config_file)}"


def format_agent_unit(program: str, config_file: str) -> str:
    """Return lvs-agent.service. program: the command `lvs-agent`, escaped for a unit."""
    file = argument(config_file)
    return f"""\
[Unit]
Description=LVS director (lvs-agent)
Wants=network-online.target
After=network-online.target systemd-modules-load.service systemd-sysctl.service
# One engine at a time drives the virtual addresses and the IPVS table. While keepalived.service is an alias of this
# unit, systemd drops the conflict, but versions before 243 find the alias and its drop-ins only through this line.
Conflicts=keepalived.service

{format_service(f"{program} run -n {service_options.ARGUMENTS} -f {file}", f"{program} release {file}")}"""


def format_service(start: str, release: str) -> str:
    """Return the sections [Service] and [Install] of a unit with these commands.

    It does not restart the agent after exit statuses 2 and 6 (configuration refused or missing), because another start
    would not help.
    """
    return f"""\
[Service]
Type=notify
# The options of keepalived's own service go on counting.
Environment={" ".join(f"{name}=" for name in service_options.FILES.values())}
{service_options.ENVIRONMENT}
ExecStart={start}
ExecReload=/bin/kill -HUP $MAINPID
# After a hard death nothing may stay on a host that no longer advertises; children that still serve see to that
# themselves, or are succeeded by the next start within 10 s.
ExecStopPost=-{release}
KillMode=process
TimeoutStopSec=30
Restart=on-failure
RestartSec=1
RestartPreventExitStatus=2 6
WatchdogSec=30
RuntimeDirectory=lvs-agent
RuntimeDirectoryPreserve=yes
{SANDBOX}
[Install]
WantedBy=multi-user.target
"""


def program_drop_in(config_file: str) -> str:
    """The drop-in that restores how the agent is started, reloaded and stopped."""
    settings = ("Type=", "ExecStart=", "ExecReload=", "KillMode=")
    lines = "".join(f"{line}\n" for line in unit(config_file).splitlines() if line.startswith(settings))
    return f"""\
# Written by the Ansible collection lvs.cluster: a drop-in of keepalived.service would otherwise replace the program.
[Service]
PIDFile=
ExecStart=
ExecStop=
ExecReload=
{lines}"""


def argument(word: str) -> str:
    """An argument of a command in a unit, with special characters such as % and $ escaped (systemd.service(5))."""
    escaped = word.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%").replace("$", "$$").replace("\n", "\\n")
    escaped = "".join(map(_escape_unprintable, escaped))
    return escaped if word and escaped == word and not re.search(r"[\s';]", word) else f'"{escaped}"'


def _escape_unprintable(character: str) -> str:
    """systemd ends a line at a carriage return too, and refuses some other characters. A quoted tab is text."""
    if character.isprintable() or character == "\t":
        return character
    return "".join(f"\\x{octet:02x}" for octet in octets(character))


def list_outdated(names: Iterable[str], current: str, previous: str | None) -> list[str]:
    """The names in `TOP` that can be removed: all except the current and the previous version, and the link."""
    keep = {current, previous, CURRENT.rsplit("/", 1)[1]}
    return sorted(name for name in names if name not in keep)
