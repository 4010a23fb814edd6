# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes keepalived.service a second name of the agent's unit, and undoes that, as shell commands; pure.

Commands, dependencies and drop-ins that name keepalived then apply to the agent. The steps are shell commands because
the script that reverts a change after a power cut needs them too. Each can be repeated after an interruption.

The link is not in /etc, where `Alias=` would put it: systemd refuses `enable` for an alias there, and `disable` deletes
it, so that the next `systemctl start keepalived` would start the other engine.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping

from ..paths import CONTROL_SOCKET, UNIT_FOLDER
from . import layout

NAME = "keepalived.service"
LINK = f"/usr/local/lib/systemd/system/{NAME}"
LOCAL_UNIT = f"{UNIT_FOLDER}/{NAME}"
"""The place of an administrator's own unit or mask, which takes precedence over LINK."""
SAVED_SUFFIX = ".before-lvs-agent"
"""A unit file that would hide the alias has this suffix for as long as the agent is the engine."""
ORIGINAL_UNITS = (
    LOCAL_UNIT + SAVED_SUFFIX,
    LINK + SAVED_SUFFIX,
    f"/usr/lib/systemd/system/{NAME}",
    f"/lib/systemd/system/{NAME}",
    "/etc/init.d/keepalived",
)
"""The files from which systemd makes keepalived's own unit when the alias is gone."""
POLICY = "/usr/sbin/policy-rc.d"
POLICY_CALLER = "/usr/bin/deb-systemd-invoke"
POLICY_TEXT = """\
#!/bin/sh
# Written by the Ansible collection lvs.cluster; here only while keepalived.service is lvs-agent.
# The scripts of the package keepalived must not stop or restart the agent.
[ "$DPKG_MAINTSCRIPT_PACKAGE" != keepalived ] || exit 101
# As without this file, invoke-rc.d does not start a disabled service. It marks that case with parentheses.
case $* in *"("*) exit 101 ;; esac
exit 0
"""
DROP_IN_FOLDER = f"{LOCAL_UNIT}.d"
_PROGRAM_SETTING = re.compile(r"^\s*(ExecStart|ExecStop|ExecReload|Type|PIDFile|KillMode)\s*=", re.MULTILINE)
_WANTED = f"{UNIT_FOLDER}/multi-user.target.wants/{NAME}"
CLAIM = f"{CONTROL_SOCKET.rpartition('/')[0]}/succession.json.claim"
"""While the process that this file names runs, the agent's children serve without a parent (ipc/handover_file.py)."""


def add_script() -> list[str]:
    """The shell lines that add the alias. keepalived must be stopped and disabled; the agent may run.

    At the reload, systemd may overwrite the state of a running agent with that of the stopped keepalived, and systemd
    252 then crashes when the agent's main process ends. So the unit has no main process at that moment: the parent is
    killed and started again, while its children go on serving. They wait for as long as this shell runs, because the
    reload can take longer than they would wait by themselves. If a step fails, the parent is started all the same.
    """
    return [
        *(
            f"if [ -f {path} ] && ! [ {path} -ef {layout.UNIT} ]; then"
            f" mv --backup=numbered {path} {path}{SAVED_SUFFIX}; fi"
            for path in (LOCAL_UNIT, LINK)
        ),
        f"if [ -x {POLICY_CALLER} ] && ! [ -e {POLICY} ] && ! [ -L {POLICY} ]; then",
        f"  printf %s {shlex.quote(POLICY_TEXT)} >{POLICY}.new; chmod 755 {POLICY}.new; sync {POLICY}.new",
        f"  mv {POLICY}.new {POLICY}",
        "fi",
        f"parent=$(systemctl show --property=MainPID --value {layout.SERVICE})",
        f'[ "$(systemctl show --property=Id --value {NAME})" != {layout.SERVICE} ] || parent=0',
        'if [ "${parent:-0}" != 0 ]; then',
        f"  echo $$ $(sed 's/.*) //' /proc/$$/stat | cut -d' ' -f20) >{CLAIM} || :",
        f"  trap 'systemctl start {layout.SERVICE}' EXIT",
        f'  kill -KILL "$parent" || :; systemctl stop --job-mode=ignore-dependencies {layout.SERVICE}',
        "fi",
        f"(umask 022; mkdir -p {LINK.rpartition('/')[0]}); ln -sfn {layout.UNIT} {LINK}",
        "systemctl daemon-reload",
        f'[ "${{parent:-0}}" = 0 ] || {{ trap - EXIT; systemctl start {layout.SERVICE}; }}',
    ]


def remove_script() -> list[str]:
    """The shell lines that give the name back to keepalived, which is then disabled. The agent must be stopped."""
    return [
        f"if [ {LINK} -ef {layout.UNIT} ] || ! [ -e {LINK} ] && [ -L {LINK} ]; then rm -f {_WANTED} {LINK}; fi",
        *(
            f"if [ -e {path}{SAVED_SUFFIX} ] && ! [ -e {path} ]; then mv {path}{SAVED_SUFFIX} {path}; fi"
            for path in (LOCAL_UNIT, LINK)
        ),
        f"rmdir {LINK.rpartition('/')[0]} {LINK.rsplit('/', 2)[0]} 2>/dev/null || :",
        f"if grep -qs 'collection lvs.cluster; here only' {POLICY}; then rm {POLICY}; fi",
        "systemctl daemon-reload",
    ]


def program_settings(drop_in: str) -> list[str]:
    """The settings of a drop-in that say how keepalived's program is run, and so must not apply to the agent."""
    return sorted(set(_PROGRAM_SETTING.findall(drop_in)))


def drop_in_warnings(drop_ins: Mapping[str, str], own_names: list[str]) -> list[str]:
    """What does not carry over from keepalived's drop-ins. drop_ins: text by file name; own_names: the agent's."""
    warnings = []
    for name, text in sorted(drop_ins.items()):
        if name in own_names:
            warnings.append(
                f"{DROP_IN_FOLDER}/{name} and {layout.UNIT}.d/{name} have the same name, so systemd applies only one"
                " of them to lvs-agent. Rename one."
            )
        if program_settings(text):
            warnings.append(
                f"{DROP_IN_FOLDER}/{name} sets {', '.join(program_settings(text))}, which lvs-agent does not take over;"
                " its other settings apply. Put options into /etc/default/keepalived or /etc/sysconfig/keepalived."
            )
    return warnings
