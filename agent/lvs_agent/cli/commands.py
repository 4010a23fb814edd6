# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of commands. A command's module is imported when it runs, so that each starts fast."""

from __future__ import annotations

import sys
from functools import partial
from typing import Callable


class Command:
    """Where a command's function is, and its line in the usage message. shared: several commands have this function,
    which gets the command's name first.
    """

    def __init__(self, module: str, function: str, arguments: str, text: str, *, shared: bool = False) -> None:
        self.module, self.function, self.arguments, self.text, self.shared = module, function, arguments, text, shared

    def load(self, name: str) -> Callable[[list[str]], int]:
        """Import the function, which takes the arguments and returns the exit status."""
        module = __import__(f"lvs_agent.{self.module}", fromlist=[self.function])
        function: Callable[..., int] = getattr(module, self.function)
        return partial(function, name) if self.shared else function


COMMANDS: dict[str, Command] = {
    "run": Command("cli.run", "run", "-f FILE", "run the agent; takes keepalived's options."),
    "keepalived": Command(
        "cli.run", "keepalived", "...", "behave as the command `keepalived`, for monitoring and scripts that call it."
    ),
    "check": Command(
        "cli.check",
        "check",
        "FILE...",
        "check configuration files; exit status 0 valid, 1 warnings (--strict), 2 errors, 3 unreadable.",
    ),
    "explain": Command("cli.language", "explain", "CODE", "explain a finding in a file or a run-time problem."),
    "fmt": Command(
        "cli.language",
        "fmt",
        "FILE...",
        "print files with uniform indentation, and with their comments; -w rewrites them.",
    ),
    "dump": Command("cli.language", "dump", "FILE", "print the configuration as JSON, as the agent reads it."),
    "diff": Command(
        "cli.compare", "diff", "FILE", "show what loading FILE would change in the kernel's IPVS table now."
    ),
    "status": Command(
        "cli.operate", "status", "[--json]", "show the running agent's virtual routers and servers; --watch repeats it."
    ),
    "reload": Command(
        "cli.operate",
        "reload",
        "",
        "read the configuration file again; exit status 2 and the findings if it is refused.",
        shared=True,
    ),
    "restart": Command(
        "cli.operate",
        "reload",
        "",
        "reload, and run the installed version of the agent, without interrupting service.",
        shared=True,
    ),
    "takeover": Command(
        "cli.operate",
        "mastership",
        "[NAME...]",
        "make this director MASTER for a time, without an interruption; --end undoes it.",
        shared=True,
    ),
    "standby": Command(
        "cli.operate",
        "mastership",
        "[NAME...]",
        "hand the addresses to another director for a time, without an interruption; --end undoes it.",
        shared=True,
    ),
    "drain": Command(
        "cli.operate",
        "drain",
        "[SERVER]",
        "send a real server no new connections; without SERVER: list the drained ones.",
        shared=True,
    ),
    "undrain": Command(
        "cli.operate", "drain", "SERVER", "send a drained real server new connections again.", shared=True
    ),
    "weight": Command(
        "cli.weight", "main", "[SERVER N]", "give a real server another weight than the file does; --reset undoes it."
    ),
    "withdraw": Command(
        "cli.operate",
        "announcement",
        "",
        "make the routers use other directors; packets that still arrive are served.",
        shared=True,
    ),
    "announce": Command(
        "cli.operate", "announcement", "", "undo withdraw: let the routers use this director again.", shared=True
    ),
    "release": Command(
        "cli.release",
        "main",
        "FILE",
        "remove the addresses that a killed agent left on this host; the systemd unit calls it.",
    ),
    "segment": Command(
        "cli.compare",
        "segment",
        "[FILE]",
        "look for hosts that also have the virtual addresses; exit status 1 if there is a fault.",
    ),
    "doctor": Command(
        "cli.doctor", "main", "[FILE]", "name what keeps this host from serving, with the remedies; changes nothing."
    ),
    "genhash": Command(
        "checks.genhash",
        "main",
        "...",
        "print the digest of a page for HTTP_GET; takes the options of keepalived's genhash.",
    ),
    "prove": Command(
        "cli.prove", "main", "FILE", "find checks that cannot fail, by running each against servers with faults."
    ),
    "simulate": Command(
        "cli.simulate", "main", "FILE", "show how many clients move when a real server is drained, fails or is added."
    ),
    "convert": Command(
        "cli.convert",
        "main",
        "FILE...",
        "convert files of ldirectord, heartbeat, ipvsadm and piranha to keepalived.conf or YAML.",
    ),
    "ipvs": Command(
        "cli.ipvs",
        "main",
        "ACTION",
        "show or load the kernel's IPVS table as ipvsadm does: list stats rate conns save restore zero.",
    ),
    "man": Command("cli.manual", "man", "", "print the man page."),
    "completion": Command("cli.manual", "completion", "SHELL", "print a script for completion in bash or zsh."),
}

PORTABLE = ("check", "explain", "fmt", "dump", "convert", "simulate", "man", "completion")
"""The commands that only read files. All others need Linux."""


def is_available(name: str) -> bool:
    """Whether a command can run on this system."""
    return name in PORTABLE or sys.platform == "linux"
