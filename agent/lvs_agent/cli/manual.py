# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent man` and `completion`: a man page and shell completion, made from the commands' own help."""

from __future__ import annotations

import argparse
import contextlib
import io
import re
from typing import Callable

from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE, CONTROL_SOCKET

from .. import __version__
from .commands import COMMANDS, is_available
from .parser import parser
from .usage import SUMMARY

_OPTIONS_OF_A_LINE = re.compile(r"^(?: {2}| {6})(-\S.*?)(?:  |$)", re.MULTILINE)
_OPTION = re.compile(r"(?:^|, )(--?\w[\w-]*)")
_ACTIONS = re.compile(r"^  \{([\w,]+)\}", re.MULTILINE)
_DESCRIPTION = """\
lvs-agent is a replacement for keepalived. It reads keepalived.conf, moves virtual IPs (VIPs) between hosts by VRRP,
checks real servers (backends), and maintains the kernel's IPVS table.
The command run starts it, as root; status shows its state and problems.
Commands that only read a file, such as check and fmt, need neither root nor a running agent."""
_FILES = {
    CONFIG_FILE: "the configuration, in keepalived's format",
    CONTROL_SOCKET: "the socket through which commands reach the running agent",
}


def command_help(name: str) -> str:
    """What `lvs-agent NAME --help` prints."""
    if not is_available(name):
        return "Needs Linux."
    with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.suppress(SystemExit):
        COMMANDS[name].load(name)(["--help"])
    return output.getvalue()


def _list_words(name: str) -> str:
    """One line with the actions of a command, and one with its options."""
    text = command_help(name)
    options = sorted({option for line in _OPTIONS_OF_A_LINE.findall(text) for option in _OPTION.findall(line)})
    actions = sorted({action for choice in _ACTIONS.findall(text) for action in choice.split(",")})
    return f"{' '.join(actions)}\n{' '.join(options)}"


def man(arguments: list[str]) -> int:
    """Print the man page in roff."""
    parser("man", "Print the man page. To read it: lvs-agent man | man -l -").parse_args(arguments)
    lines = [f'.TH LVS-AGENT 8 "" "lvs-agent {__version__}"', ".SH NAME"]
    lines += [rf"lvs-agent \- {SUMMARY}", ".SH SYNOPSIS"]
    lines += [".B lvs-agent", ".I COMMAND", ".RI [ OPTION ...]"]
    lines += [".SH DESCRIPTION", _escape_roff(_DESCRIPTION), ".SH COMMANDS"]
    for name, command in COMMANDS.items():
        lines += [f".SS {name}", _escape_roff(command.text[0].upper() + command.text[1:])]
        if name != "keepalived":  # it has the options of `run`
            lines += [".PP", ".nf", _escape_roff(command_help(name).strip()), ".fi"]
    lines.append(".SH FILES")
    for path, purpose in _FILES.items():
        lines += [".TP", _escape_roff(path), purpose]
    print(*lines, ".SH SEE ALSO", ".BR keepalived.conf (5),", ".BR ipvsadm (8)", sep="\n")
    return 0


def _escape_roff(text: str) -> str:
    return re.sub(r"^(?=[.'])", r"\\&", text.replace("\\", r"\e").replace("-", r"\-"), flags=re.MULTILINE)


def _bash_completion() -> str:
    """The script asks for a command's words when it needs them: loading all commands would delay each shell."""
    return f"""\
_lvs_agent() {{
  local words="{" ".join(COMMANDS)}" actions= options=
  if [ "$COMP_CWORD" -gt 1 ]; then
    words=$("${{COMP_WORDS[0]}}" completion bash --words="${{COMP_WORDS[1]}}" 2>/dev/null)
    {{ read -r actions; read -r options; }} <<< "$words"
    words=
    [ "$COMP_CWORD" -gt 2 ] || words=$actions
    [ -z "${{COMP_WORDS[COMP_CWORD]}}" ] || words="$actions $options"
  fi
  COMPREPLY=($(compgen -W "$words" -- "${{COMP_WORDS[COMP_CWORD]}}"))
}}
complete -o default -F _lvs_agent lvs-agent"""


def _zsh_completion() -> str:
    return f"autoload -U +X bashcompinit && bashcompinit\n{_bash_completion()}"


_SHELLS: dict[str, Callable[[], str]] = {"bash": _bash_completion, "zsh": _zsh_completion}


def completion(arguments: list[str]) -> int:
    """Print the script that completes commands and options in a shell."""
    p = parser("completion", 'Print a script for shell completion. To use it: eval "$(lvs-agent completion bash)"')
    p.add_argument("shell", choices=tuple(_SHELLS), help="the shell to complete in")
    p.add_argument("--words", choices=tuple(COMMANDS), help=argparse.SUPPRESS)
    options = p.parse_args(arguments)
    print(_list_words(options.words) if options.words else _SHELLS[options.shell]())
    return 0
