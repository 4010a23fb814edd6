# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent ipvs list|stats|rate|conns|save|restore|zero`: the kernel's table in ipvsadm's formats.

`save` and `restore` use ipvsadm's own format. `restore` applies only the differences, instead of failing for existing
entries. `restore --clear` also removes entries that the input lacks, like `ipvsadm -C; ipvsadm -R` but without an
interruption.
"""

from __future__ import annotations

import contextlib
import json
import sys
from collections.abc import Iterable
from dataclasses import asdict
from typing import TYPE_CHECKING, Callable

from ..ipvs import listing, restore, save
from ..ipvs.diff import diff
from ..ipvs.netlink_io import Ipvs
from .parser import add_format, parser

if TYPE_CHECKING:
    import argparse

    from ..ipvs.stats import ServiceStats
    from ..ipvs.table import ServiceKey

Printer = Callable[[Iterable["ServiceStats"]], Iterable[str]]


def _services(ipvs: Ipvs, options: argparse.Namespace, printer: Printer) -> int:
    services = ipvs.stats()
    if options.key is not None:
        services = tuple(each for each in services if each.service.key == options.key)
        if not services:
            return _absent(options.key)
    if options.format == "json":
        print(json.dumps(listing.as_json(services), indent=1))
    else:
        if options.key is None:  # as ipvsadm
            print(listing.heading(ipvs.info()))
        print("\n".join(printer(services)))
    return 0


def _absent(key: ServiceKey) -> int:
    print(f"lvs-agent: the kernel has no service {listing.service_name(key)}", file=sys.stderr)
    return 2


def _list(ipvs: Ipvs, options: argparse.Namespace) -> int:
    if options.view == "timeout":
        values = ipvs.timeouts()
        print(json.dumps(asdict(values)) if options.format == "json" else listing.timeouts(values))
    elif options.view == "daemon":
        daemons = ipvs.daemons()
        if options.format == "json":
            print(json.dumps([listing.daemon_as_json(each) for each in daemons], indent=1))
        else:
            print("".join(f"{listing.daemon(each)}\n" for each in daemons), end="")
    else:
        return _services(ipvs, options, _VIEWS.get(options.view, listing.table))
    return 0


def _stats(ipvs: Ipvs, options: argparse.Namespace) -> int:
    return _services(ipvs, options, lambda services: listing.stats(services, exact=options.exact))


def _rate(ipvs: Ipvs, options: argparse.Namespace) -> int:
    return _services(ipvs, options, lambda services: listing.rate(services, exact=options.exact))


def _conns(ipvs: Ipvs, options: argparse.Namespace) -> int:
    if options.format == "json":
        print(json.dumps([listing.connection_as_json(entry) for entry in ipvs.connections()], indent=1))
    else:
        for line in listing.connections(ipvs.connections()):
            print(line)
    return 0


def _save(ipvs: Ipvs, options: argparse.Namespace) -> int:
    if options.format == "json":
        print(json.dumps(listing.as_json(ipvs.stats()), indent=1))
    else:
        print(save.write(ipvs.dump()), end="")
    return 0


def _restore(ipvs: Ipvs, options: argparse.Namespace) -> int:
    name = "<stdin>" if options.file == "-" else options.file
    try:
        with contextlib.nullcontext(sys.stdin.buffer) if options.file == "-" else open(options.file, "rb") as file:
            text = file.read().decode()
        desired = restore.read(text)
    except restore.SaveError as error:
        print(f"{name}:{error.line}:{error.column}: error: {error.message}", file=sys.stderr)
        print("  the table was not changed; `lvs-agent ipvs save` shows how a line is written", file=sys.stderr)
        return 2
    except UnicodeDecodeError as error:
        line, column = (
            error.object.count(b"\n", 0, error.start) + 1,
            error.start - error.object.rfind(b"\n", 0, error.start),
        )
        print(f"{name}:{line}:{column}: error: this is not valid UTF-8", file=sys.stderr)
        return 2
    except OSError as error:
        print(f"lvs-agent: cannot read {name}: {error.strerror}", file=sys.stderr)
        return 3
    current = ipvs.dump()
    if not options.clear:
        current = {key: entry for key, entry in current.items() if key in desired}
    failures = ipvs.apply(diff(current, desired))
    for failure in failures:
        print(f"lvs-agent: the kernel refuses {failure.text}", file=sys.stderr)
    return 2 if failures else 0


def _zero(ipvs: Ipvs, options: argparse.Namespace) -> int:
    try:
        ipvs.zero(options.key)
    except ProcessLookupError:
        return _absent(options.key)
    return 0


_VIEWS: dict[str, Printer] = {"thresholds": listing.thresholds, "persistent-conn": listing.persistent}


_ACTIONS: dict[str, Callable[[Ipvs, argparse.Namespace], int]] = {
    "list": _list,
    "stats": _stats,
    "rate": _rate,
    "conns": _conns,
    "save": _save,
    "restore": _restore,
    "zero": _zero,
}
_IPVSADM_OPTIONS = {
    "list": ("-L", "-l", "--list"),
    "stats": ("--stats",),
    "rate": ("--rate",),
    "conns": ("-c", "--connection"),
    "save": ("-S", "--save"),
    "restore": ("-R", "--restore"),
    "zero": ("-Z", "--zero"),
}


def _select_service(options: argparse.Namespace) -> ServiceKey | None:
    """The service in the options, or None. Raises ValueError."""
    service_options = {
        name: value for name, value in vars(options).items() if name.startswith("-") and value is not None
    }
    if not service_options:
        return None
    if options.action not in ("list", "stats", "rate", "zero"):
        raise ValueError(f"{options.action} applies only to the whole table")
    return restore.service_key(service_options)


def main(arguments: list[str]) -> int:
    """Run the command; exit status 0, 2 if something was refused, 3 if the table cannot be read."""
    p = parser("ipvs", "Show or load the kernel's IPVS table, in ipvsadm's formats.")
    p.add_argument("action", choices=tuple(_ACTIONS), nargs="?", help="what to do (default: list)")
    p.add_argument("file", nargs="?", default="-", help="restore: the file to read (default: standard input)")
    add_format(p, "print JSON (list, stats, rate, conns, save)")
    p.add_argument("--exact", action="store_true", help="print exact numbers, without K, M or G (stats, rate)")
    p.add_argument("--clear", action="store_true", help="restore: remove services that the file does not name")
    for view in (*_VIEWS, "timeout", "daemon"):
        p.add_argument(
            f"--{view}", action="store_const", const=view, dest="view", help=f"list: as `ipvsadm -L --{view}`"
        )
    one = p.add_argument_group("one service", "list, stats, rate and zero: only this service")
    for kind, *names in (
        ("TCP", "-t", "--tcp-service"),
        ("UDP", "-u", "--udp-service"),
        ("SCTP", "--sctp-service"),
        ("firewall mark", "-f", "--fwmark-service"),
    ):
        metavar = "MARK" if "-f" in names else "ADDRESS:PORT"
        one.add_argument(*names, dest=names[0], metavar=metavar, help=f"this {kind} service")
    one.add_argument("-6", "--ipv6", dest="-6", action="store_const", const="", help="with -f: the service is IPv6")
    ipvsadm = p.add_argument_group("ipvsadm's options", "in place of an action, as in -Ln, -Lnc or -Ln --stats")
    for action, flags in _IPVSADM_OPTIONS.items():
        ipvsadm.add_argument(*flags, dest="flagged", action="append_const", const=action, help=f"the action {action}")
    ipvsadm.add_argument("-n", "--numeric", action="store_true", help="has no effect: the output is always numeric")
    options = p.parse_args(arguments)
    actions = {options.action, *(options.flagged or ())} - {None}
    if actions & {"stats", "rate", "conns"}:
        actions.discard("list")
    if len(actions) > 1:
        p.error(f"{' and '.join(sorted(actions))} cannot be combined")
    options.action = actions.pop() if actions else "list"
    if options.view and options.action != "list":
        p.error(f"--{options.view} works only with list")
    try:
        options.key = _select_service(options)
    except ValueError as error:
        p.error(str(error))
    try:
        with Ipvs() as ipvs:
            return _ACTIONS[options.action](ipvs, options)
    except PermissionError:
        print("lvs-agent: only root may access the IPVS table; run this with sudo", file=sys.stderr)
    except OSError as error:
        print(f"lvs-agent: {error.strerror or error}", file=sys.stderr)
    return 3
