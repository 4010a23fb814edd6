# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the output of ``save.write`` and ``ipvsadm -S -n``, and hand-written input for ``ipvsadm -R``.

It accepts -A and -a lines with short or long options; addresses and ports must be numeric. Empty lines and lines that
begin with # are ignored. Errors are reported with line and column.
"""

from __future__ import annotations

import re
import shlex
from ipaddress import IPv4Address, ip_address
from socket import AF_INET, AF_INET6, IPPROTO_SCTP, IPPROTO_TCP, IPPROTO_UDP

from lvs_agent.ipvs.save import FLAG_BITS, OTHER_FLAGS, SCHEDULER_FLAGS, TUNNEL_FLAGS
from lvs_agent.ipvs.table import F_ONEPACKET, Destination, Entry, Forward, Service, ServiceKey, Table, Tunnel

LONG = {
    "--add-service": "-A",
    "--add-server": "-a",
    "--tcp-service": "-t",
    "--udp-service": "-u",
    "--fwmark-service": "-f",
    "--ipv6": "-6",
    "--scheduler": "-s",
    "--persistent": "-p",
    "--netmask": "-M",
    "--ops": "-o",
    "--sched-flags": "-b",
    "--real-server": "-r",
    "--gatewaying": "-g",
    "--masquerading": "-m",
    "--ipip": "-i",
    "--weight": "-w",
    "--u-threshold": "-x",
    "--l-threshold": "-y",
}
SERVICE_PROTOCOLS = {"-t": IPPROTO_TCP, "-u": IPPROTO_UDP, "--sctp-service": IPPROTO_SCTP}
FORWARDS = {"-g": Forward.DR, "-m": Forward.MASQ, "-i": Forward.TUN}
WITH_VALUE = {"-t", "-u", "--sctp-service", "-f", "-s", "-M", "--pe", "-b", "-r", "-w", "-x", "-y"} | {
    "--tun-type",
    "--tun-port",
}
SWITCHES = {"-A", "-a", "-6", "-o", "-g", "-m", "-i", *TUNNEL_FLAGS.values()}
_BYTE = r"(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)"
_SERVER = re.compile(rf"-a (-[tu] \S+) -r ({_BYTE}(?:\.{_BYTE}){{3}}):(\d{{1,5}}) (-[gim]) -w (\d{{1,9}})", re.ASCII)
"""A fast path for the form of nearly all lines in a long table."""
_QUOTED = re.compile(r"['\"\\]")
DEFAULT_SCHEDULER = "wlc"
DEFAULT_PERSISTENCE = 360  # seconds, for -p without a value


MAX_NAME_LENGTH = 15  # the kernel's limit in bytes for the name of a scheduler or persistence engine


class SaveError(ValueError):
    """An invalid line: ``line`` and ``column`` count from 1, ``message`` describes the error."""

    def __init__(self, line: int, column: int, message: str) -> None:
        super().__init__(f"{line}:{column}: {message}")
        self.line, self.column, self.message = line, column, message


class _OptionError(ValueError):
    """An error in an option of a line, or in the line as a whole if ``option`` is ''."""

    def __init__(self, option: str, message: str) -> None:
        super().__init__(message)
        self.option = option


def read(text: str) -> Table:
    """Parse the text to a table. Raises SaveError for the first invalid line."""
    services: dict[ServiceKey, Service] = {}
    destinations: dict[ServiceKey, dict[tuple[str, int], Destination]] = {}
    by_text: dict[str, dict[tuple[str, int], Destination]] = {}  # the same, by the service as -a lines name it
    for number, line in enumerate(text.splitlines(), 1):
        server = _SERVER.fullmatch(line)
        if server and server[1] in by_text:
            service, address, port, forward, weight = server.groups()
            place = (address, int(port))
            if place[1] <= 65535 and place not in by_text[service]:
                by_text[service][place] = Destination(*place, FORWARDS[forward], int(weight))
                continue
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        columns = {"": len(line) - len(line.lstrip()) + 1}
        try:
            options = _parse_options(line, columns)
            _add_line(options, services, destinations)
        except _OptionError as error:
            raise SaveError(number, columns.get(error.option, columns[""]), str(error)) from None
        if server:
            by_text[server[1]] = destinations[service_key(options)]
    return {key: Entry(service, tuple(destinations[key].values())) for key, service in services.items()}


def _add_line(
    options: dict[str, str],
    services: dict[ServiceKey, Service],
    destinations: dict[ServiceKey, dict[tuple[str, int], Destination]],
) -> None:
    """Add the service or destination of one line."""
    key = service_key(options)
    if "-A" in options:
        if key in services:
            raise _OptionError("-A", "this service already exists")
        services[key] = _service(key, options)
        destinations[key] = {}
    elif key not in services:
        raise _OptionError("-a", "its service has no -A line above")
    else:
        destination = _destination(options)
        if destination.key in destinations[key]:
            raise _OptionError("-r", "this destination already exists")
        destinations[key][destination.key] = destination


def _parse_options(line: str, columns: dict[str, int]) -> dict[str, str]:
    """Parse one line to {short option: value or ''}; write the column of each value (or option) to `columns`."""
    options: dict[str, str] = {}
    words: list[str] = []
    places: list[int] = []
    for match in re.finditer(r"\S+", line):
        places.append(match.start() + 1)
        try:
            word = match.group()
            words.append("".join(shlex.split(word)) if _QUOTED.search(word) else word)
        except ValueError:
            columns["?"] = places[-1]
            raise _OptionError("?", f"{match.group()}: the closing quote is missing") from None
    rest = iter(range(len(words)))
    for position in rest:
        option = LONG.get(words[position], words[position])
        columns[option] = places[position]
        following = words[position + 1] if position + 1 < len(words) else ""
        takes = option in WITH_VALUE or (option == "-p" and following.isdigit())
        if option not in SWITCHES and option not in WITH_VALUE and option != "-p":
            raise _OptionError(option, f"unknown option {words[position]!r}")
        if takes:
            if not following:
                raise _OptionError(option, f"{words[position]} needs a value")
            columns[option] = places[next(rest)]
        options[option] = following if takes else ""
    if ("-A" in options) == ("-a" in options):
        raise _OptionError("", "expected one service (-A) or one destination (-a)")
    return options


def _number(options: dict[str, str], option: str, default: int, maximum: int) -> int:
    value = options.get(option)
    if value is None:
        return default
    if not re.fullmatch(r"\d{1,10}", value) or int(value) > maximum:
        raise _OptionError(option, f"{option} {value}: expected a number up to {maximum}")
    return int(value)


def _name(options: dict[str, str], option: str, default: str) -> str:
    value = options.get(option, default)
    if not value.isascii() or len(value) > MAX_NAME_LENGTH:
        raise _OptionError(option, f"{option} {value}: the kernel allows at most {MAX_NAME_LENGTH} bytes")
    return value


def _endpoint(options: dict[str, str], option: str) -> tuple[str, int]:
    """Parse address and port; a missing port is 0."""
    value = options[option]
    match = re.fullmatch(
        r"\[(?P<six>[0-9A-Fa-f:.]+)\](?::(?P<port6>\d+))?|(?P<four>[0-9.]+)(?::(?P<port4>\d+))?", value
    )
    if match is None:
        raise _OptionError(option, f"{value!r} is not a numeric address:port")
    port = int((match["port6"] or match["port4"] or "0")[:6])
    if port > 65535:
        raise _OptionError(option, f"port {port} is above 65535")
    try:
        return str(ip_address(match["six"] or match["four"])), port
    except ValueError as error:
        raise _OptionError(option, str(error)) from None


def service_key(options: dict[str, str]) -> ServiceKey:
    """The key of the service in ipvsadm's options such as {"-t": "192.0.2.1:80"}. Raises ValueError with the reason."""
    names = [option for option in (*SERVICE_PROTOCOLS, "-f") if option in options]
    if len(names) != 1:
        raise _OptionError("", "exactly one of -t, -u, --sctp-service and -f is required")
    if names == ["-f"]:
        mark = _number(options, "-f", 0, 0xFFFFFFFF)
        if not mark:
            raise _OptionError("-f", "-f 0: a firewall mark must be above 0")
        return ServiceKey(AF_INET6 if "-6" in options else AF_INET, fwmark=mark)
    address, port = _endpoint(options, names[0])
    return ServiceKey(AF_INET6 if ":" in address else AF_INET, SERVICE_PROTOCOLS[names[0]], address, port)


def _service(key: ServiceKey, options: dict[str, str]) -> Service:
    scheduler = _name(options, "-s", DEFAULT_SCHEDULER)
    flags = F_ONEPACKET if "-o" in options else 0
    flag_names = SCHEDULER_FLAGS.get(scheduler, OTHER_FLAGS)
    if options.get("-b"):
        for name in options["-b"].split(","):
            if name in flag_names:
                flags |= FLAG_BITS[flag_names.index(name)]
            elif name in OTHER_FLAGS:
                flags |= FLAG_BITS[OTHER_FLAGS.index(name)]
            else:
                raise _OptionError("-b", f"-b {name}: scheduler {scheduler} has {', '.join(flag_names)}")
    timeout = (
        (_number(options, "-p", 0, 86400 * 31) if options["-p"] else DEFAULT_PERSISTENCE) if "-p" in options else 0
    )
    return Service(key, scheduler, flags, timeout, _netmask(key, options), _name(options, "--pe", ""))


def _netmask(key: ServiceKey, options: dict[str, str]) -> int:
    if "-M" not in options:
        return 128
    if key.family == AF_INET6:
        return _number(options, "-M", 128, 128)
    try:
        mask = int(IPv4Address(options["-M"]))
    except ValueError as error:
        raise _OptionError("-M", str(error)) from None
    prefix = bin(mask).count("1")
    return prefix if mask == 0xFFFFFFFF << (32 - prefix) & 0xFFFFFFFF else -mask


def _destination(options: dict[str, str]) -> Destination:
    if "-r" not in options:
        raise _OptionError("", "a destination needs -r address:port")
    address, port = _endpoint(options, "-r")
    forward = next((FORWARDS[option] for option in FORWARDS if option in options), Forward.DR)
    kind = options.get("--tun-type", "ipip")
    if kind.upper() not in Tunnel.__members__:
        raise _OptionError("--tun-type", f"--tun-type {kind}: expected ipip, gue or gre")
    return Destination(
        address,
        port,
        forward,
        _number(options, "-w", 1, 0x7FFFFFFF),
        _number(options, "-x", 0, 0x7FFFFFFF),
        _number(options, "-y", 0, 0x7FFFFFFF),
        Tunnel[kind.upper()],
        _number(options, "--tun-port", 0, 65535),
        next((flag for flag, option in TUNNEL_FLAGS.items() if option in options), 0),
    )
