# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line of `lvs-agent run`: keepalived's options, parsed as by getopt_long(3), so that the arguments in a
service file work unchanged: attached or separate values, combined short options, abbreviated long names.

Options that this agent has no use for (core patterns) are accepted and listed in one warning.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from types import SimpleNamespace
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

from ..system.signal_numbers import SIGNALS

DEFAULT_FILE = CONFIG_FILE
LOG_FILE = "/tmp/keepalived.log"  # noqa: S108 - keepalived's own default; never followed where it is a link
GENHASH = ("-T", "--genhash")
USAGE_ERROR = 1
"""The exit status of a wrong command line."""

FACILITIES = {"daemon": 3, "user": 1, **{f"{word}{n}": 16 + n for word in ("", "local") for n in range(8)}}
"""Syslog's facility numbers by the names that -S accepts."""


class Option(NamedTuple):
    """One option. value: its argument ('' for none, in brackets if optional). help: '' if the option is ignored."""

    short: str
    long: str
    name: str
    value: str = ""
    help: str = ""


OPTIONS = (
    Option("f", "use-file", "file", "FILE", f"configuration file (default: {DEFAULT_FILE})"),
    Option("P", "vrrp", "vrrp", "", "run only VRRP"),
    Option("C", "check", "check", "", "run only health checks and IPVS"),
    Option("", "all", "all", "", "run VRRP and health checks (default)"),
    Option("l", "log-console", "log_console", "", "log to the console"),
    Option("D", "log-detail", "log_detail", "", "log more details"),
    Option("S", "log-facility", "log_facility", "NAME", "syslog facility: daemon (default), user, local0-7 or 0-7"),
    Option("g", "log-file", "log_file", "[FILE]", f"log to this file too (default: {LOG_FILE})"),
    Option("G", "no-syslog", "no_syslog", "", "do not log to syslog or the journal"),
    Option("V", "dont-release-vrrp", "dont_release_vrrp", "", "keep the addresses when stopping"),
    Option("I", "dont-release-ipvs", "dont_release_ipvs", "", "keep the IPVS table when stopping"),
    Option("R", "dont-respawn", "dont_respawn", "", "stop when a child process dies, instead of restarting it"),
    Option("n", "dont-fork", "dont_fork", "", "stay in the foreground"),
    Option("d", "dump-conf", "dump_conf", "", "log the configuration as the agent reads it"),
    Option("p", "pid", "pid", "FILE", "pid file of the main process (default: /run/keepalived.pid)"),
    Option("r", "vrrp_pid", "vrrp_pid", "FILE", "pid file of the VRRP process (default: /run/keepalived_vrrp.pid)"),
    Option(
        "c", "checkers_pid", "checkers_pid", "FILE", "pid file of the checker (default: /run/keepalived_checkers.pid)"
    ),
    Option("b", "bfd_pid", "bfd_pid", "FILE", "pid file of the BFD process, if any (default: /run/keepalived_bfd.pid)"),
    Option("u", "umask", "umask", "MASK", "umask for new files, such as 022 (default: the keyword umask)"),
    Option("i", "config-id", "config_id", "ID", "the id of @ID lines (default: the short host name)"),
    Option("s", "namespace", "namespace", "NAME", "run in this network namespace"),
    Option("t", "config-test", "config_test", "[FILE]", "check the configuration and exit; findings go to FILE"),
    Option("", "signum", "signum", "NAME", f"print the number of a signal and exit: {', '.join(SIGNALS)}"),
    Option("x", "snmp", "snmp", "", "enable SNMP with all tables, regardless of the file"),
    Option(
        "A", "snmp-agent-socket", "snmp_agent_socket", "SOCKET", "snmpd's AgentX socket (default: /var/agentx/master)"
    ),
    Option("", "ignore-sigint", "ignore_sigint", "", "do not stop at SIGINT"),
    Option("T", "genhash", "genhash", "", "the options after it are those of lvs-agent genhash"),
    Option("", "socket", "socket", "PATH", "control socket (default: control.sock in or below /run/lvs-agent)"),
    Option("v", "version", "version", "", "print the version and exit"),
    Option("h", "help", "help", "", "print this and exit"),
    Option("", "flush-log-file", ""),  # every line is written at once
    Option("a", "address-monitoring", ""),
    Option("X", "release-vips", ""),
    Option("m", "core-dump", ""),
    Option("M", "core-dump-pattern", "", "[PATTERN]"),
    Option("B", "no_bfd", ""),
    Option("e", "all-config", ""),
)
_SHORT = {option.short: option for option in OPTIONS if option.short}


class OptionError(ValueError):
    """An error in an option."""


def split(words: Sequence[str]) -> Iterator[tuple[Option | None, str]]:
    """The options of a command line with their values, in order; None with a word that belongs to no option.

    Raises OptionError.
    """
    rest = list(words)
    while rest:
        word = rest.pop(0)
        if word == "--":
            yield from ((None, each) for each in rest)
            return
        if word.startswith("--"):
            name, equals, value = word[2:].partition("=")
            option = _long(name)
            if equals and (not option.value or (not value and option.value[0] != "[")):
                raise OptionError(f"--{option.long} takes {'a' if option.value else 'no'} value")
            yield option, value if equals else _next(option, f"--{option.long}", rest)
        elif word.startswith("-") and word != "-":
            yield from _cluster(word[1:], rest)
        else:
            yield None, word


def _long(name: str) -> Option:
    """Find a long option by its name or a unique abbreviation."""
    matching = [option for option in OPTIONS if option.long == name]
    matching = matching or [option for option in OPTIONS if option.long.startswith(name)]
    if len(matching) != 1:
        many = ", ".join(f"--{option.long}" for option in matching)
        raise OptionError(f"--{name} is ambiguous: it may be {many}" if matching else f"unknown option --{name}")
    return matching[0]


def _cluster(letters: str, rest: list[str]) -> Iterator[tuple[Option | None, str]]:
    """Parse combined short options: -nlD, -f/etc/x."""
    while letters:
        option = _SHORT.get(letters[0])
        if option is None:
            raise OptionError(f"unknown option -{letters[0]}")
        letters = letters[1:]
        if option.value and letters:
            yield option, letters
            return
        yield option, _next(option, f"-{option.short}", rest)


def _next(option: Option, option_text: str, rest: list[str]) -> str:
    """The value of an option without an attached one: the next word, if it needs a value."""
    if not option.value or option.value[0] == "[":
        return ""
    if not rest:
        raise OptionError(f"{option_text} takes a value")
    return rest.pop(0)


def parse(arguments: Sequence[str]) -> SimpleNamespace:
    """Parse a command line. For a wrong one print the error and exit with status 1; --signum exits with 0."""
    options = SimpleNamespace(**{option.name: None if option.value else False for option in OPTIONS if option.name})
    options.file, options.log_facility, options.ignored = DEFAULT_FILE, FACILITIES["daemon"], []
    options.as_keepalived = False
    try:
        for option, value in split(arguments):
            if option is None:
                print(f"unexpected argument {value}: ignored (-f names a file)", file=sys.stderr)
            elif option.help:
                _set_option(options, option, value)
            elif option.long != "flush-log-file":
                options.ignored.append(f"--{option.long}")
    except OptionError as error:
        print(f"lvs-agent run: {error}; --help lists the options", file=sys.stderr)
        sys.exit(USAGE_ERROR)
    return options


def _set_option(options: SimpleNamespace, option: Option, value: str) -> None:
    """Set one option. An invalid value is reported and otherwise ignored, as in keepalived."""
    parsed: object = value if option.value else True
    if option.name == "log_facility":
        parsed = FACILITIES.get(value)
    elif option.name == "umask":
        parsed = _number(value)
    elif option.name == "log_file":
        parsed = value or LOG_FILE
    elif option.name == "signum" and value not in SIGNALS:
        raise OptionError(f"no signal {value}; there are {', '.join(SIGNALS)}")
    elif option.name == "help":
        print(usage())
        sys.exit(0)
    if parsed is None:
        print(f"--{option.long} {value}: not understood, ignored", file=sys.stderr)
    else:
        setattr(options, option.name, parsed)


def _number(text: str) -> int | None:
    """Parse permission bits in C's notation: 0x12, 022 or 18."""
    base = 16 if text[:2].lower() == "0x" else 8 if text.startswith("0") else 10
    try:
        number = int(text, base)
    except ValueError:
        return None
    return number if 0 <= number <= 0o777 else None


def usage() -> str:
    """The text for --help."""
    lines = ["usage: lvs-agent run [OPTION...]", "", "Run the agent: VRRP and health checks of one file.", ""]
    for option in OPTIONS:
        if option.help:
            short = f"-{option.short}, " if option.short else "    "
            value = f"[={option.value[1:]}" if option.value[:1] == "[" else f"={option.value}" if option.value else ""
            lines.append(f"  {short}--{option.long + value:<26} {option.help}")
    ignored = " ".join(f"--{option.long}" for option in OPTIONS if not option.help)
    return "\n".join([*lines, "", f"Accepted for compatibility with keepalived, and ignored: {ignored}"])
