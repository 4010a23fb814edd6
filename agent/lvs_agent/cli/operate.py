# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that send requests to the running agent: status, reload, restart and others."""

from __future__ import annotations

import argparse
import contextlib
import gc
import json
import os
import socket
import sys
import time
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Callable, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable_within

from ..control import agents, unix
from ..pool.idle import IdleWatch, Packets
from .commands import CommandError
from .output import has_colour
from .parser import add_format, parse_duration, parser

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.drain.named_servers import Target
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

DONE, LEFT, REFUSED, UNREADABLE = 0, 1, 2, 3
_STATUS = '{"ok":true,"status":'
SERVER_HELP = "NAME, NAME:PORT, SERVICE/NAME, ADDRESS, ADDRESS:PORT, or as in status: [192.0.2.11]:tcp:80"
_T = TypeVar("_T")
RESTART_TIMEOUT = 120.0
"""Seconds to wait for the processes of a restarted agent: as long as the parent lets a child compute at its start."""


def request_parser(name: str, text: str) -> argparse.ArgumentParser:
    """Make the parser for a command that sends requests to the agent."""
    p = parser(name, text)
    which = p.add_mutually_exclusive_group()
    which.add_argument("--agent", metavar="NAME", help="one of several agents: its pid file, instance or namespace")
    which.add_argument("--socket", metavar="PATH", help=f"control socket (default: {unix.PATH})")
    p.set_defaults(complete=_choose_socket)
    return p


def add_reason(p: argparse.ArgumentParser) -> None:
    """Add --reason to the parser of a command that the agent records."""
    text = f"why, in at most {signature.MAX_REASON} characters; the status and the log show it with your name"
    p.add_argument("--reason", metavar="TEXT", default=os.environ.get(signature.REASON_VARIABLE), help=text)


def sign_request(request: Mapping[str, object], options: argparse.Namespace) -> dict[str, object]:
    """Return the request with its user and reason."""
    return {**request, "user": signature.find_user()[: signature.MAX_USER], "reason": options.reason}


def _choose_socket(options: argparse.Namespace) -> None:
    """Set `socket` to that of the agent for which the command is meant."""
    if options.agent is not None:
        try:
            options.socket = agents.find_named_socket(options.agent)
        except LookupError as error:
            print(f"lvs-agent: {error}", file=sys.stderr)
            sys.exit(UNREADABLE)
    elif options.socket is None:
        options.socket = agents.find_default_socket(getattr(options, "file", None) or "")


def find_running_file(path: str = "") -> tuple[str, str | None]:
    """Return the running agent's file and its --config-id; the defaults if none responds. path: the control socket."""
    try:
        config = unix.ask({"command": "status"}, path or agents.find_default_socket())["status"]["config"]
        return str(config["file"]), config.get("config_id") or None
    except (OSError, ValueError, LookupError, TypeError):
        return CONFIG_FILE, None


def send_request(request: Mapping[str, object], path: str, timeout: float = 10.0) -> dict[str, Any] | None:
    """Send a request and return the answer, printing its error. Without an answer print why and return None."""
    answer: dict[str, Any] | None = signature.send_to_any_version(
        lambda attempt: _try_request(unix.ask, attempt, path, timeout), request
    )
    if answer is not None and not answer.get("ok") and "error" in answer:
        print(f"lvs-agent: {answer['error']}", file=sys.stderr)
    return answer


def require_answer(answer: _T | None) -> _T:
    """Return the answer to a request, or end the command if there is none."""
    if answer is None:
        raise CommandError(UNREADABLE)
    return answer


def require_success(answer: dict[str, Any] | None) -> dict[str, Any]:
    """As `require_answer`, and also end the command after a refusal. Print the answer's notes."""
    answer = require_answer(answer)
    if not answer["ok"]:
        raise CommandError(REFUSED)
    for note in answer.get("notes", ()):
        print(f"lvs-agent: {note}", file=sys.stderr)
    return answer


def wait_for_status(path: str, is_awaited: Callable[[Status], bool], timeout: float) -> Status | None:
    """Return the first status that is awaited, or the last within `timeout` seconds; None without a response."""
    deadline = time.monotonic() + timeout
    while True:
        status: Status | None = (send_request({"command": "status"}, path) or {}).get("status")
        if status is None or is_awaited(status) or time.monotonic() >= deadline:
            return status
        time.sleep(min(0.25, max(0.0, deadline - time.monotonic())))


def send_server_request(
    request: Mapping[str, object], server: str, path: str
) -> tuple[dict[str, Any] | None, list[Target]]:
    """As `send_request`, for the server that a name or address stands for. Also return its addresses and ports."""
    from .server_requests import request_for_server  # noqa: PLC0415 - status does not need it

    try:
        return request_for_server(request, server, lambda each: send_request(each, path))
    except ValueError as error:
        print(f"lvs-agent: {error}", file=sys.stderr)
        return {"ok": False}, []


def report_lost_master(path: str, targets: list[Target]) -> bool:
    """Return whether this is a backup whose link reaches no master, so that a command has no effect yet. Say so."""
    from .server_requests import is_master_of  # noqa: PLC0415 - status does not need it

    response = send_request({"command": "status"}, path) or {}
    present = response.get("status", {})
    directors = (present.get("peers") or {}).get("directors", {})
    silent = [name for name, director in directors.items() if not director["answers"]]
    if not silent or any(director["answers"] and director["master"] for director in directors.values()):
        return False
    if is_master_of(present, targets):
        return False
    text = f"it is stored here, but the link does not reach the master: repeat it on {', '.join(silent)}"
    print(f"lvs-agent: {text}", file=sys.stderr)
    return True


def _try_request(
    send: Callable[[Mapping[str, object], str, float], _T],
    request: Mapping[str, object],
    path: str,
    timeout: float = 10.0,
) -> _T | None:
    """The answer; without one print why and return None."""
    try:
        return send(request, path, timeout)
    except PermissionError:
        print(f"lvs-agent: only root and members of socket_group may use {path}", file=sys.stderr)
        return None
    except (TimeoutError, socket.timeout):  # two errors until Python 3.10
        print(f"lvs-agent: the agent at {path} does not respond; see journalctl -u lvs-agent", file=sys.stderr)
        return None
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or error
        others = [record for record in agents.list_running() if not path.startswith(record.socket_path)]
        advice = agents.format_choices(others) or "; see systemctl status lvs-agent"
        print(f"lvs-agent: no agent responds at {path} ({reason}){advice}", file=sys.stderr)
        return None


def is_master(arguments: list[str]) -> int:
    """Return the agent's verdict as the exit status. A backup prints nothing, because cron would mail it."""
    p = request_parser("is-master", "Tell by the exit status whether this host is master. Any user may ask.")
    p.epilog = "exit status: 0 master; 1 not master; 2 NAME is unknown or needed; 3 the agent does not respond"
    p.add_argument("name", nargs="?", default="", help="a VIP, instance or sync group; needed if VIPs move separately")
    options = p.parse_args(arguments)
    request = {"command": "is-master", "name": options.name}
    path = os.path.realpath(options.socket) + unix.PUBLIC_SUFFIX  # the default one may be a link
    answer = require_answer(_try_request(unix.ask, request, path))
    verdict: int = answer.get("verdict", UNREADABLE)
    if verdict in (REFUSED, UNREADABLE):
        raise CommandError(verdict, answer.get("text") or answer["error"])
    return verdict


def status(arguments: list[str]) -> int:
    """Print the status once, or repeatedly: on a terminal as a refreshed screen, else one after the other."""
    p = request_parser("status", "Show the running agent's problems, the directors and the servers.")
    p.epilog = (
        "exit status: 0 the agent responded, also if it has problems; 3 it did not."
        " With --check: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN (no response)"
    )
    p.add_argument("--check", action="store_true", help="act as a Nagios plugin: print only the problems")
    p.add_argument("-v", "--verbose", action="store_true", help="also show checks that pass, priorities and internals")
    add_format(p, "print JSON; with --watch, one document on each line")
    p.add_argument(
        "--watch",
        nargs="?",
        type=_period,
        const=2.0,
        metavar="DURATION",
        help="repeat until interrupted (default: every 2 seconds)",
    )
    options = p.parse_args(arguments)
    as_json = options.format == "json"
    if options.check and (as_json or options.watch is not None):
        print("LVS UNKNOWN - --check cannot be combined with --json or --watch")
        return UNREADABLE
    if options.check:
        return _check(options.socket)
    if options.watch is not None:
        return _watch(options.socket, options.watch, as_json=as_json, verbose=options.verbose)
    return _print_status(options.socket, as_json=as_json, verbose=options.verbose)


def _print_status(path: str, *, as_json: bool, verbose: bool) -> int:
    gc.disable()  # the answer may be long, and the process ends soon
    if as_json and not sys.stdout.isatty():  # for programs: as received
        text = require_answer(_try_request(unix.ask_text, {"command": "status"}, path))
        print(text.strip()[len(_STATUS) : -1] if text.startswith(_STATUS) else text)
        return DONE
    answer = require_answer(send_request({"command": "status", "traffic": not as_json}, path))
    print(json.dumps(answer["status"], indent=1) if as_json else _screen(answer["status"], verbose=verbose))
    return DONE


def _check(path: str) -> int:
    """Print the problems as a Nagios plugin, which must say everything on standard output."""
    from ..monitoring import problems  # noqa: PLC0415 - as in _screen
    from . import status_check  # noqa: PLC0415

    try:
        listed = problems.read(unix.ask({"command": "status"}, path)["status"])
    except (OSError, ValueError, LookupError, TypeError) as error:
        print(f"LVS UNKNOWN - no status from {path}: {getattr(error, 'strerror', None) or error}")
        return UNREADABLE
    exit_status, text = status_check.summarize(listed)
    print(text)
    return exit_status


def _period(text: str) -> float:
    try:
        seconds = parse_duration(text)
    except argparse.ArgumentTypeError:
        seconds = 0.0
    if not 0.1 <= seconds <= 3600:
        raise argparse.ArgumentTypeError(f"{text} is not a number of seconds from 0.1 to 3600")
    return seconds


def _screen(document: Status, *, verbose: bool) -> str:
    from . import status_text  # noqa: PLC0415 - status alone needs it

    return status_text.render(printable_within(document), colour=has_colour(sys.stdout), verbose=verbose)


def _watch(path: str, seconds: float, *, as_json: bool, verbose: bool) -> int:
    """Repeat the status until ^C; wait for an agent that does not answer."""
    from . import status_text  # noqa: PLC0415 - as in _screen

    redraws = sys.stdout.isatty() and not as_json
    print(status_text.CLEAR if redraws else "", end="")
    try:
        while True:
            now = time.strftime("%H:%M:%S")
            try:
                document = unix.ask({"command": "status", "traffic": not as_json}, path)["status"]
            except (OSError, ValueError) as error:
                text = json.dumps({"error": str(error)}) if as_json else f"no agent responds at {path}: {error}"
            else:
                text = json.dumps(document, separators=(",", ":")) if as_json else _screen(document, verbose=verbose)
            if redraws:
                import shutil  # noqa: PLC0415 - the screen alone needs it

                size = shutil.get_terminal_size()
                heading = f"{now}  every {seconds:g} s, ^C ends it"
                print(status_text.render_frame(text, heading, size.lines, size.columns), end="", flush=True)
            else:
                print(text if as_json else f"{now}\n{text}\n", flush=True)
            time.sleep(seconds)
    except KeyboardInterrupt:
        return DONE
    finally:
        print(status_text.RESTORE if redraws else "", end="", flush=True)


def reload(kind: str, arguments: list[str]) -> int:
    """Run reload or restart; exit status 2 and the findings if the file is refused, 3 if the agent does not return."""
    text, success_text = {
        "reload": ("Read the file again; a file with errors changes nothing.", "reloaded"),
        "restart": (
            "Run the installed version of the agent without interrupting service. A file with errors changes nothing.",
            "restarting",
        ),
    }[kind]
    p = request_parser(kind, text)
    p.epilog = "exit status: 0 done, 2 refused, 3 the agent does not respond"
    path = p.parse_args(arguments).socket
    answer = require_answer(send_request({"command": kind}, path))
    for line in answer["findings"]:
        print(line, file=sys.stderr)
    if not answer["ok"]:
        print(f"refused: the running {'program' if 'error' in answer else 'configuration'} stays")
        return REFUSED
    print(success_text, flush=True)
    if kind == "restart" and not _await_readiness(path):
        print(f"lvs-agent: not ready after {RESTART_TIMEOUT:g} s; see journalctl -u lvs-agent", file=sys.stderr)
        return UNREADABLE
    return DONE


def _await_readiness(path: str) -> bool:
    """Wait for the processes of the new program. The old one answers no request after that for the restart."""
    deadline = time.monotonic() + RESTART_TIMEOUT
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError, ValueError, LookupError):
            if all(each.get("ready") for each in unix.ask({"command": "status"}, path)["status"]["processes"].values()):
                return True
        time.sleep(0.2)
    return False


def announcement(kind: str, arguments: list[str]) -> int:
    """Run withdraw or announce; exit status 2 if it was refused, 1 if packets still came after --wait."""
    text = {
        "withdraw": "Withdraw all VIPs from BGP, so that routers use other directors. Packets are still served.",
        "announce": "Advertise every VIP that this director can serve by BGP again.",
    }[kind]
    p = request_parser(kind, f"{text} This persists across restarts.")
    if kind == "withdraw":
        p.add_argument(
            "--wait",
            type=parse_duration,
            default=0.0,
            metavar="DURATION",
            help="the longest time to wait for packets to stop arriving (default: 0)",
        )
    options = p.parse_args(arguments)
    answer = require_success(send_request({"command": kind}, options.socket))
    ends, quiet = time.monotonic() + getattr(options, "wait", 0.0), False
    watch = IdleWatch(Packets(answer["packets"], answer.get("all_packets")), time.monotonic())
    while time.monotonic() < ends and not quiet:
        time.sleep(0.2)
        answer = require_answer(send_request({"command": "announced"}, options.socket))
        quiet = watch.is_idle(Packets(answer["packets"], answer.get("all_packets")), time.monotonic())
    for address, word in answer["announced"]["addresses"].items():
        print(f"{address}  {word}")
    return LEFT if getattr(options, "wait", 0.0) and not quiet else DONE
