# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns one host's hand-written keepalived setup into its variables and files, and lists what is left to do; pure."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.engine import alias
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import includes

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.host.keepalived_setup import Setup

_PASSWORD = re.compile(r"^\s*(?:@\S+\s+)?(?:auth_pass|password|passwd|secret|key|username|header)\s", re.MULTILINE)
_HAS_INCLUDE = re.compile(r"^\s*(?:@\S+\s+)*include[rmwba]?[ \t]", re.MULTILINE)
_PROCESS_BY_NAME = re.compile(r"^[^#\n]*\b(killall|pkill|pidof|pgrep)\b[^\n|;&]*\bkeepalived\b", re.MULTILINE)
_SCRIPT_NEEDS = (
    (re.compile(r"^[^#\n]*\bsudo\b", re.MULTILINE), "uses sudo, whose rules are not carried over"),
    (
        re.compile(r"^[^#\n]*\b(dmesg|hwclock|ntpdate|strace|swapon|swapoff)\b", re.MULTILINE),
        "runs {}, which the agent's unit forbids: `systemctl cat lvs-agent` says how to allow it",
    ),
)


class Director(NamedTuple):
    """variables: the text of its host_vars. files: texts by their path in the new inventory's folder."""

    document: model.Document
    variables: str
    files: dict[str, str]
    findings: list[str]


def adopt_director(host: str, config_id: str, setup: Setup) -> Director:
    """Raises ValueError if the roles could not install the file with its includes."""
    content = setup["content"]
    variables = f"director_config: {unsafe(content)}"
    findings = [f"{host}: {path} is not carried over: {reason}" for path, reason in setup["left"].items()]
    text = content
    if _HAS_INCLUDE.search(content):
        if posixpath.dirname(setup["path"]) != posixpath.dirname(includes.MAIN):
            content = _with_absolute_includes(content, posixpath.dirname(setup["path"]))
        try:
            text = includes.text_of(includes.join({"content": content, "includes": setup["includes"]}, config_id))
        except ValueError as error:
            raise ValueError(f"{host}: {error}") from None
        entries = "".join(f"    {json.dumps(path)}: {unsafe(each, 4)}" for path, each in setup["includes"].items())
        variables = f"director_config:\n  content: {unsafe(content, 2)}  includes:{'' if entries else ' {}'}\n{entries}"
        findings.append(
            f"{host}: the play joins keepalived.conf and its includes into one file. From then on, change and add"
            f" included files in host_vars/{host}.yml: those on the host are no longer read"
        )
    if setup["path"] != includes.MAIN:
        findings.append(f"{host}: the roles write {includes.MAIN}, not {setup['path']}: remove keepalived's option -f")
    if _PASSWORD.search(text):
        findings.append(f"host_vars/{host}.yml has passwords of its keepalived.conf: ansible-vault encrypt it")
    findings += [f"{host}: scripts run as {user}, a user that the roles do not create" for user in setup["users"]]
    document = conf.read(text, f"{host}:{includes.MAIN}", config_id=config_id).served
    findings += _list_file_findings(host, setup, text, document)
    scripts = [
        {"src": f"{host}{path}", "dest": path, "mode": each["mode"], "owner": each["owner"], "group": each["group"]}
        for path, each in setup["files"].items()
    ]
    if scripts:
        variables += yaml.safe_dump({"director_scripts": json.loads(json.dumps(scripts))}, sort_keys=False)
    files = {f"files/{host}{posixpath.normpath(path)}": each["content"] for path, each in setup["files"].items()}
    return Director(document, variables, files, findings)


def _with_absolute_includes(content: str, folder: str) -> str:
    return re.sub(
        rf"({_HAS_INCLUDE.pattern}[ \t]*)(?=[^/$\s])", lambda match: f"{match[1]}{folder}/", content, flags=re.MULTILINE
    )


def _list_file_findings(host: str, setup: Setup, text: str, document: model.Document) -> Iterator[str]:
    has_process_name = document.global_defs is not None and document.global_defs.process_name == "keepalived"
    scripts = {path: each["content"] for path, each in setup["files"].items() if each["role"] == "script"}
    for path, script in {"keepalived.conf": text, **scripts}.items():
        by_name = _PROCESS_BY_NAME.search(script)
        if by_name and not has_process_name:
            yield (
                f"{host}: {path} looks for a process keepalived with {by_name[1]}: before a switch to the agent, use"
                " systemctl there, or write `process_name keepalived` in global_defs"
            )
        for pattern, message in _SCRIPT_NEEDS:
            match = pattern.search(script)
            if match:
                yield f"{host}: {path} {message.format(*match.groups())}"
    for path, each in setup["files"].items():
        if each["role"] == "key file":
            yield f"files/{host}{path} is a key file: keep it out of version control"
        elif path.startswith(alias.DROP_IN_FOLDER):
            drop_in = {posixpath.basename(path): each["content"]}
            yield from (f"{host}: {warning}" for warning in alias.drop_in_warnings(drop_in, []))


def unsafe(text: str, indent: int = 0) -> str:
    """The text as a YAML value that Ansible does not template. indent: that of its key."""
    if re.search(r"[^\n\t\x20-\x7e\u00a0-\ud7ff]", text) or not text.endswith("\n") or text.endswith("\n\n"):
        return f"!unsafe {json.dumps(text)}\n"
    lines = text.splitlines(keepends=True)
    return "!unsafe |2\n" + "".join(line if line == "\n" else f"{' ' * indent}  {line}" for line in lines)
