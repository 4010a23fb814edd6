# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the rules that the ipvsadm commands of a script or of a saved table leave in the kernel. Pure."""

from __future__ import annotations

import getopt
import re
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint, format_host

from ..ipvs.restore import LONG, WITH_VALUE
from ..ipvs.save import TUNNEL_FLAGS
from . import shell_run
from .names import Names, is_address, parse_port
from .shell_words import UNKNOWN, ShellError
from .source import LOST, MEANING, OPEN, RefusedError, Source

if TYPE_CHECKING:
    from .shell_run import Command, Remark
    from .yaml_types import Settings

ADD_COMMAND = r"(?:\bipvsadm|\$\{?\w+\}?\"?)[ \t]+(?:-[Aa](?:[ \t]*-?[tuf]|[ \t]+--)|--add-se)"
"""A regular expression for a command that adds a service or a server."""
_LONG = {
    **LONG, "--edit-service": "-E", "--delete-service": "-D", "--edit-server": "-e", "--delete-server": "-d",
    "--clear": "-C", "--restore": "-R", "--numeric": "-n",
    **{name: name for name in ("--sctp-service", "--pe", "--tun-type", "--tun-port", *TUNNEL_FLAGS.values())},
}  # fmt: skip
_SHORT_OPTIONS = "AaEeDdCRn6ogmit:u:f:s:p:M:b:r:w:x:y:"
_LONG_OPTIONS = [name[2:] + "=" * (short in WITH_VALUE or short == "-p") for name, short in _LONG.items()]
_WITHOUT_EFFECT = re.compile(r"-[nc]*[LlSZhv]\w*|--(?:list|save|zero|help|version|stop-daemon|stats|rate)")
_SERVICE = ("-t", "-u", "--sctp-service", "-f", "-6")
_BEFORE_COMMAND = re.compile(r"(?:\S*/)?sudo|-[EnHu]|root|command|exec|time|nohup|eval|\w+=.*")
_HOST_COMMANDS = ("ifconfig", "ip", "route", "iptables", "ip6tables", "nft", "sysctl", "arping")
_SYSCTL_FILE = re.compile(r"(?:>|\btee[ \t])[ \t\"']*/proc/sys/")
_LIBRARY = re.compile(r".*/(?:(?:init-)?functions|rc\.status|profile|vars\.sh|sysconfig/network)")
"""Files of the system that init scripts read, and that say nothing about the table."""
Options = dict[str, str]


class Rule(NamedTuple):
    """One service or server: the line that adds it, and its options in their short form."""

    line: int
    options: Options


def read_rules(source: Source, names: Names) -> tuple[list[Rule], Settings]:
    """(each service followed by its servers, global_defs). Raises RefusedError if the table cannot be known."""
    table = _Table(source, names)
    try:
        commands, remarks = shell_run.read_script(source.text)
        if not any(map(_arguments, commands)):  # a copied session in which root's prompt is a bare #
            commands, remarks = shell_run.read_script(re.sub(r"(?m)^# ?(?=(?:\S*/)?ipvsadm )", "", source.text))
            if any(map(_arguments, commands)):
                source.warn(OPEN, 1, "all ipvsadm commands begin with #, which is taken for a prompt")
    except ShellError as error:
        raise source.refuse(error.line, error.message, "save the running table instead: ipvsadm -S -n") from None
    for command in commands:
        table.run(command)
    _report_unconverted(source, commands, table.lines, _report_remarks(source, commands, remarks))
    if table.incomplete:
        raise RefusedError("the table cannot be determined without running the script")
    _report_sourced_files(source, commands)
    table_rules = [rule for service, servers in table.services.values() for rule in (service, *servers.values())]
    if not table_rules:
        raise source.refuse(
            1, "called with start, this leaves no service in the table", "ipvsadm -S -n saves the table"
        )
    return table_rules, table.global_defs


def _arguments(command: Command) -> list[str] | None:
    """The arguments of an ipvsadm command, or of a line of a saved table. None for another command."""
    words = list(command.words)
    while words and _BEFORE_COMMAND.fullmatch(words[0]) and not (words[0][0] == "-" and words == command.words):
        words.pop(0)
    program = words[0].rpartition("/")[2] if words else ""
    if program in ("ipvsadm", "ipvsadm-restore"):
        return words[1:] if program == "ipvsadm" else ["-C", "-R"]
    if UNKNOWN in program and ("ipvs" in program.lower() or re.match(ADD_COMMAND, " ".join(["ipvsadm", *words[1:]]))):
        return words[1:]  # such as $(which ipvsadm)
    return words if words and re.fullmatch(r"-[AaEeDdC][tuf]?|--(?:add|edit|delete|clear|set)\S*", words[0]) else None


def _report_sourced_files(source: Source, commands: list[Command]) -> None:
    for line, words, _condition, _stdin in commands:
        if words[0] in (".", "source") and words[1:] and not _LIBRARY.fullmatch(words[1]):
            message = f"{words[1].replace(UNKNOWN, '')} is not read: it may set other values or change the table"
            source.warn(OPEN, line, message, "put its text in place of this line, or compare: convert --prove")


def _report_remarks(source: Source, commands: list[Command], remarks: list[Remark]) -> set[int]:
    """Report where a run may differ. Returns the lines with code that is not followed."""
    calls = {at: words for at, words in enumerate(map(_arguments, commands)) if words is not None}
    changes = [at for at, words in calls.items() if words and not any(map(_WITHOUT_EFFECT.fullmatch, words[:2]))]
    first_added = next((at for at in changes if re.match(r"-[AaR]|--add|--restore", calls[at][0])), len(commands))
    skipped: set[int] = set()
    for line, position, kind, subject in remarks:
        if kind in ("abort", "end"):
            if changes and position <= changes[-1]:
                report = source.warn if kind == "end" and position > first_added else source.note
                report(OPEN, line, f"only a run can tell whether {subject} is taken: it is assumed not to be")
        elif line not in skipped and (kind == "code" or position not in calls):
            skipped.add(line)
            message = f"{subject} is not followed, and the table may depend on it"
            source.warn(LOST, line, message, "write plain commands, or convert ipvsadm -S -n")
    return skipped


def _report_unconverted(source: Source, commands: list[Command], converted_lines: set[int], skipped: set[int]) -> None:
    reason = "only code that is not followed may run" if skipped else "a call with start does not run"
    for at, line in enumerate(source.lines, 1):
        code = "" if line.lstrip().startswith("#") else line.partition(" #")[0]
        if at not in converted_lines and at not in skipped and re.search(ADD_COMMAND, code):
            source.warn(LOST, at, f"{reason} this command, so it is not converted")
    for command in commands:
        writes_sysctl = _SYSCTL_FILE.search(source.lines[command.line - 1].partition(" #")[0])
        if writes_sysctl or any(word.rpartition("/")[2] in _HOST_COMMANDS for word in command.words[:2]):
            help_text = "a VIP belongs in vrrp_instances or the host's network settings"
            source.warn(LOST, command.line, "addresses, routes, filter rules and sysctls are not converted", help_text)


class _Table:
    """The table while the commands change it. incomplete: a command has a value that only a run can tell."""

    def __init__(self, source: Source, names: Names) -> None:
        self.source, self.names = source, names
        self.services: dict[tuple[str | None, ...], tuple[Rule, dict[str, Rule]]] = {}
        self.global_defs: Settings = {}
        self.lines: set[int] = set()
        self.incomplete = False

    def run(self, command: Command) -> None:
        words, at = _arguments(command), command.line
        if not words or any(map(_WITHOUT_EFFECT.fullmatch, words[:2])):
            return
        self.lines.add(at)
        if {"-R", "--restore"} & set(words):
            self._restore(command, clear="-C" in words)
        elif UNKNOWN in "".join(words):
            if self.services or words[0][:2] not in ("-D", "-d"):
                self._refuse_unknown(at, " ".join(words))
        elif words[0] == "--set":
            timeouts = [f"{name} {value}" for name, value in zip(("tcp", "tcpfin", "udp"), words[1:]) if value != "0"]
            self.global_defs.update({"lvs_timeouts": " ".join(timeouts)} if timeouts else {})
        elif any(word.startswith("--start-daemon") for word in words):
            self.source.warn(LOST, at, "the sync daemon is not converted", "global_defs has lvs_sync_daemon for it")
        else:
            self._change(command, self._options(at, words))

    def _refuse_unknown(self, at: int, text: str) -> None:
        self.incomplete = True
        message = f"only a run of the script can tell {text.split(UNKNOWN)[1]}"
        self.source.refuse(at, message, "write the value here, or save the running table: ipvsadm -S -n", code=OPEN)

    def _restore(self, command: Command, *, clear: bool) -> None:
        first, text = command.stdin or (command.line, f"{UNKNOWN}its input{UNKNOWN}")
        if clear:
            self.services.clear()
        for at, line in enumerate(text.split("\n"), first):
            if UNKNOWN in line:
                self._refuse_unknown(at, line)
            elif not line.lstrip().startswith("#"):
                self.run(command._replace(line=at, words=line.split(), stdin=None))

    def _options(self, at: int, words: list[str]) -> Options:
        """The options of a command, with numbers for names."""
        plain = []
        for before, word, following in zip(["", *words], words, [*words[1:], ""]):
            if word in ("pe", "ops") and before not in ("-s", "--scheduler", "--pe"):  # as 1.26 and 1.27 wrote them
                plain.append({"pe": "--pe", "ops": "-o"}[word])
            else:  # the value of -p is optional
                plain += [word, ""] if word in ("-p", "--persistent") and not following.isdigit() else [word]
        try:
            pairs, rest = getopt.gnu_getopt(plain, _SHORT_OPTIONS, _LONG_OPTIONS)
        except getopt.GetoptError as error:
            raise self.source.refuse(at, f"ipvsadm refuses this command: {error.msg}") from None
        options = {_LONG.get(name, name): value for name, value in pairs if _LONG.get(name, name) != "-n"}
        if rest or len({"-g", "-m", "-i"} & set(options)) > 1:
            reason = f"'{rest[0][:40]}' belongs to no option" if rest else "it has several forwarding methods"
            raise self.source.refuse(at, f"ipvsadm refuses this command: {reason}")
        for name in {"-t", "-u", "--sctp-service", "-r"} & set(options):
            options[name] = self._endpoint(at, options[name], "udp" if "-u" in options else "tcp")
        return options

    def _endpoint(self, at: int, word: str, protocol: str) -> str:
        match = re.fullmatch(r"\[?([^\]]*?)\]?(?::([^:\]]+))?", word) if not is_address(word) else None
        if match is None:
            return format_host(word) if is_address(word) else word
        host, port = match[1], match[2]
        remedy = "write the address, or save the table with numbers: ipvsadm -S -n"
        if not is_address(host):
            address = self.names.host(host, 4) or self.names.host(host, 6)
            if address is None:
                raise self.source.refuse(at, f"the name '{host}' cannot be resolved on this host", remedy)
            self.source.warn(MEANING, at, f"'{host}' currently resolves to {address} on this host", remedy)
            host = address
        if port is not None and parse_port(port) is None:
            port_number = self.names.port(port, protocol)
            if port_number is None:
                raise self.source.refuse(at, f"'{port}' is not a valid port")
            port = str(port_number)
        return format_host(host) if port is None else format_endpoint(host, port)

    def _change(self, command: Command, options: Options) -> None:
        at = command.line
        action = next((name for name in ("-C", "-A", "-E", "-D", "-a", "-e", "-d") if name in options), "")
        removes = action in ("-C", "-D", "-d")
        if not action:
            raise self.source.refuse(at, "ipvsadm refuses this command: it has none of -A, -E, -D, -a, -e, -d and -C")
        if command.condition and (self.services or not removes):
            message = f"only a run can tell whether line {command.condition} lets this command run"
            self.source.warn(OPEN, at, f"{message}: it is taken as {'not ' * removes}run", "compare: convert --prove")
            if removes:
                return
        key = tuple(options.get(name) for name in _SERVICE)
        rest = {name: value for name, value in options.items() if name != action}
        if action == "-C":
            self.services.clear()
        elif action == "-D":
            self.services.pop(key, None)
        elif (key in self.services) == (action == "-A"):
            if not removes:
                self._report_failure(
                    at, "the service already exists" if action == "-A" else "the service does not exist"
                )
        elif action in ("-A", "-E"):
            servers = self.services[key][1] if action == "-E" else {}
            self.services[key] = (Rule(at, {"-A": "", **rest}), servers)
        else:
            self._change_server(at, action, rest, self.services[key][1])

    def _change_server(self, at: int, action: str, options: Options, servers: dict[str, Rule]) -> None:
        service = options.get("-t") or options.get("-u") or options.get("--sctp-service") or ""
        port, server_option = _port(service), options.get("-r", "")
        server_port = _port(server_option)
        address = server_option[: -len(server_port) - 1] if server_port else server_option
        if server_port and port and server_port != port and "-m" not in options and action != "-d":
            message = f"without -m the port cannot change: ipvsadm takes {port} for {server_port}"
            self.source.warn(MEANING, at, message, "-m (NAT) forwards to another port")
            server_port = port
        name = f"{address}:{server_port or port}" if server_port or port else address
        if action == "-d":
            servers.pop(name, None)
        elif (name in servers) == (action == "-a"):
            self._report_failure(at, "the server already exists" if action == "-a" else "the server does not exist")
        else:
            servers[name] = Rule(at, {"-a": "", **options, **({"-r": name} if server_option else {})})

    def _report_failure(self, at: int, reason: str) -> None:
        self.source.warn(MEANING, at, f"this command fails, as {reason}: it is left out")


def _port(endpoint: str) -> str:
    match = re.search(r":(\d+)$", endpoint)
    return match[1] if match else ""
