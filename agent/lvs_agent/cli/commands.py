# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of commands. A command's module is imported when it runs, so that each starts fast."""

from __future__ import annotations

import sys
from functools import partial
from typing import Callable


class CommandError(Exception):
    """Ends a command with this exit status. The message is printed; none is needed if the reason was printed before."""

    def __init__(self, status: int, message: str = "") -> None:
        super().__init__(message)
        self.status, self.message = status, message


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


GROUPS: dict[str, dict[str, Command]] = {
    "Status and troubleshooting": {
        "status": Command("cli.operate", "status", "", "show problems, VRRP states and real servers."),
        "is-master": Command("cli.operate", "is_master", "[NAME]", "exit with 0 only on the master, for cron jobs."),
        "doctor": Command("cli.doctor", "main", "[FILE]", "find what keeps this host from serving, with remedies."),
        "segment": Command("cli.compare", "segment", "[FILE]", "look for split brain and other hosts with the VIPs."),
        "ipvs": Command("cli.ipvs", "main", "[ACTION]", "list, save or restore the IPVS table, like ipvsadm."),
        "explain": Command("cli.language", "explain", "[CODE]", "explain a finding in a file or a run-time problem."),
    },
    "Maintenance of a real server (backend)": {
        "drain": Command(
            "cli.drain_io", "drain", "[SERVER]", "send it no new connections, or list drained servers.", shared=True
        ),
        "undrain": Command("cli.drain_io", "drain", "SERVER", "send it new connections again.", shared=True),
        "weight": Command("cli.weight", "main", "[SERVER N]", "override its weight until --reset."),
        "elect": Command("cli.elect", "main", "SERVER", "make it the primary, if the databases do not tell."),
    },
    "Failover and maintenance of a director": {
        "takeover": Command(
            "cli.mastership", "mastership", "[NAME...]", "move the VIPs to this director for a time.", shared=True
        ),
        "standby": Command(
            "cli.mastership", "mastership", "[NAME...]", "give the VIPs away, for maintenance.", shared=True
        ),
        "withdraw": Command("cli.operate", "announcement", "", "stop advertising the VIPs by BGP.", shared=True),
        "announce": Command("cli.operate", "announcement", "", "advertise the VIPs by BGP again.", shared=True),
    },
    "Configuration": {
        "check": Command("cli.check", "check", "[FILE...]", "validate keepalived.conf or a YAML configuration."),
        "diff": Command("cli.compare", "diff", "[FILE]", "show what a reload would change in the IPVS table."),
        "dump": Command("cli.language", "dump", "[FILE]", "print the configuration as the agent reads it."),
        "fmt": Command("cli.language", "fmt", "[FILE...]", "indent a file uniformly, and keep its comments."),
        "prove": Command("cli.prove", "main", "[FILE]", "find health checks that pass for a broken server."),
        "simulate": Command("cli.simulate", "main", "[FILE]", "show how many clients move when servers change."),
        "genhash": Command("cli.genhash", "main", "...", "print the digest of a page for HTTP_GET."),
    },
    "Migration": {
        "convert": Command("cli.convert", "main", "FILE...", "convert ldirectord, heartbeat, ipvsadm, piranha files."),
        "keepalived": Command("cli.run", "keepalived", "...", "behave as the command keepalived, for scripts."),
    },
    "The service": {
        "run": Command("cli.run", "run", "-f FILE", "run the agent; takes keepalived's options."),
        "reload": Command(
            "cli.operate", "reload", "", "read the file again; one with errors changes nothing.", shared=True
        ),
        "restart": Command(
            "cli.operate", "reload", "", "run the installed version, without an interruption.", shared=True
        ),
        "release": Command("cli.release", "main", "FILE", "remove the VIPs that a killed agent left behind."),
        "unit": Command("cli.unit", "main", "[FILE]", "print a systemd unit for this installation."),
    },
    "Help": {
        "man": Command("cli.manual", "man", "", "print the man page."),
        "completion": Command("cli.manual", "completion", "SHELL", "print a completion script for bash or zsh."),
    },
}
"""The commands by task, in the order of the usage message."""
COMMANDS = {name: command for group in GROUPS.values() for name, command in group.items()}

PORTABLE = ("check", "explain", "fmt", "dump", "convert", "simulate", "man", "completion")
"""The commands that only read files. All others need Linux."""


def is_available(name: str) -> bool:
    """Whether a command can run on this system."""
    return name in PORTABLE or sys.platform == "linux"
