# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads ldirectord.cf as ldirectord does: the lines of a section belong to the `virtual=` above them. Pure.

A section's lines are indented by a tab or four blanks; an empty line ends it. Long because every directive has its rule
here.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Address

from .names import Names, is_address, parse_port
from .source import MEANING, Source, without_secret

GLOBAL_NUMBERS = {"checktimeout", "negotiatetimeout", "checkinterval", "checkcount", "failurecount", "emailalertfreq"}
SECTION_NUMBERS = {*GLOBAL_NUMBERS, "checkport", "persistent"}
MAY_BE_ZERO = {"emailalertfreq", "persistent"}
CHECKTYPES = {"connect", "negotiate", "ping", "off", "on", "external", "external-perl"}
GLOBAL_CHOICES = {"autoreload", "fork", "supervised", "quiescent", "readdquiescent", "cleanstop"}
SECTION_CHOICES = {"quiescent", "cleanstop", "ops"}
GLOBAL_QUOTED = {"logfile", "callback"}
SECTION_QUOTED = {"request", "receive", "login", "passwd", "database", "secret", "load"}
GLOBAL_TEXTS = {
    "execute", "fallbackcommand", "maintenancedir", "emailalert", "emailalertfrom", "emailalertstatus", "smtp",
}  # fmt: skip
SECTION_TEXTS = {
    "checktype", "service", "checkcommand", "httpmethod", "virtualhost", "fallbackcommand", "scheduler", "netmask",
    "protocol", "schedflags", "monitorfile", "emailalert", "emailalertstatus", "smtp", "servicename", "comment",
}  # fmt: skip
SERVICES = {
    21: "ftp", 25: "smtp", 53: "dns", 80: "http", 110: "pop", 119: "nntp", 143: "imap", 389: "ldap", 443: "https",
    587: "submission", 636: "ldaps", 993: "imaps", 995: "pops", 1521: "oracle", 1812: "radius", 3128: "http_proxy",
    3306: "mysql", 5060: "sip", 5432: "pgsql",
}  # fmt: skip
FORWARDS = ("gate", "masq", "ipip")
MAX_RANGE_SIZE = 4096
"""The most servers in one range."""


@dataclass(frozen=True)
class DeclaredServer:
    """One real server. request, receive: its own ones, '' for the section's."""

    line: int
    address: str
    port: int
    forward: str = "gate"
    weight: int = 1
    request: str = ""
    receive: str = ""
    lower: int = 0
    upper: int = 0
    has_port: bool = True


@dataclass
class Section:
    """One `virtual=`. mark: the firewall mark, if any; address is then '' and port 0. options: by directive."""

    line: int
    address: str
    port: int
    mark: int = 0
    is_ipv6: bool = False
    options: dict[str, str] = field(default_factory=dict)
    lines: dict[str, int] = field(default_factory=dict)
    servers: list[DeclaredServer] = field(default_factory=list)
    fallback: DeclaredServer | None = None

    @property
    def protocol(self) -> str:
        """tcp, udp or fwm."""
        return "fwm" if self.mark else self.options.get("protocol") or ("udp" if self.port == 53 else "tcp")

    @property
    def service(self) -> str:
        """The protocol of the check; "none" if ldirectord counts every server as up."""
        return self.options.get("service") or SERVICES.get(self.port, "none")

    @property
    def checktype(self) -> str:
        """negotiate, connect, ping, external, external-perl, on, off, or a number of connects."""
        return self.options.get("checktype", "negotiate")

    def check_port(self, server: DeclaredServer) -> int:
        """The port that ldirectord checks: checkport, the server's own, or the usual one of the service. 0 if none."""
        default_port = next((port for port, service in SERVICES.items() if service == self.service), 0)
        return int(self.options.get("checkport") or (server.port if server.has_port else default_port))


@dataclass(frozen=True)
class Configuration:
    """The parsed configuration."""

    options: Mapping[str, str]
    lines: Mapping[str, int]
    fallbacks: Mapping[int, DeclaredServer]
    """The global fallback servers by address family."""
    sections: tuple[Section, ...]

    def timeouts(self, section: Section) -> tuple[int, int]:
        """(checktimeout, negotiatetimeout) in seconds; each is the default for the other."""
        own, all_ = section.options.get, self.options.get
        check = own("checktimeout") or own("negotiatetimeout") or all_("checktimeout") or all_("negotiatetimeout")
        negotiate = own("negotiatetimeout") or own("checktimeout") or all_("negotiatetimeout") or all_("checktimeout")
        return int(check or 5), int(negotiate or 30)

    def interval(self, section: Section) -> int:
        """The seconds between two checks. A section's own checkinterval counts only with fork=yes."""
        forks = self.options.get("fork") == "yes"
        return int(self.option(section, "checkinterval", "10") if forks else self.options.get("checkinterval", "10"))

    def option(self, section: Section, name: str, default: str = "") -> str:
        """The value of a directive in the section, else the global one."""
        return section.options.get(name, self.options.get(name, default))


def read(source: Source, names: Names) -> Configuration:
    """Parse the file. Raises RefusedError if ldirectord would refuse it."""
    source.strip_line_ends("ldirectord")
    return _Reader(source, names).read()


class _Reader:
    """Parses the lines in one pass."""

    def __init__(self, source: Source, names: Names) -> None:
        self.source, self.names = source, names
        self.options: dict[str, str] = {}
        self.lines: dict[str, int] = {}
        self.fallbacks: dict[int, DeclaredServer] = {}
        self.sections: list[Section] = []

    def read(self) -> Configuration:
        section: Section | None = None
        for at, line in enumerate(self.source.lines, 1):
            if line.lstrip().startswith("#"):
                continue
            indented = re.match(r"(?: *\t| {4})(.+)", line, re.DOTALL)
            if section is not None and indented:
                text, comment, _rest = indented[1].partition("#")
                if text.strip() or not comment:
                    self._read_section_line(section, at, text)
                continue
            section = None
            if not line.strip():
                continue
            if line[0] in " \t":
                remedy = "indent the section's lines by a tab or four blanks, without an empty line between them"
                masked_line = without_secret(line.strip())
                raise self.source.refuse(at, f"ldirectord does not read '{masked_line}' as part of a section", remedy)
            section = self._read_global_line(at, line)
        self._refuse_repeated()
        return Configuration(self.options, self.lines, self.fallbacks, tuple(self.sections))

    def _refuse_repeated(self) -> None:
        first: dict[tuple[object, ...], int] = {}
        for each in self.sections:
            line = first.setdefault((each.protocol, each.address, each.port, each.mark, each.is_ipv6), each.line)
            if line != each.line:
                remedy = "put the real servers of both into one section"
                raise self.source.refuse(each.line, f"line {line} has the same virtual service", remedy)

    def _read_global_line(self, at: int, line: str) -> Section | None:
        word, equals, value = line.partition("=")
        word, value = word.strip(), value.lstrip(" \t")
        if equals and word in ("virtual", "virtual6"):
            self.sections.append(self._virtual(at, value.strip(), is_ipv6=word.endswith("6")))
            return self.sections[-1]
        if word == "supervised" and not equals:
            self.options[word] = "yes"
        elif equals and word in ("fallback", "fallback6"):
            is_ipv6 = word.endswith("6")
            self.fallbacks[6 if is_ipv6 else 4] = self._server(
                at, value, Section(at, "", 0, is_ipv6=is_ipv6), fallback=True
            )
        elif not equals or not self._store_directive(at, word, value, self.options, (
            GLOBAL_NUMBERS, GLOBAL_CHOICES, GLOBAL_QUOTED, GLOBAL_TEXTS
        )):  # fmt: skip
            raise self._refuse_unknown(
                at, word, line, "for all services" if word in SECTION_TEXTS | SECTION_QUOTED else ""
            )
        self.lines[word] = at
        return None

    def _read_section_line(self, section: Section, at: int, text: str) -> None:
        text = text.lstrip(" \t") if text.strip() else text
        word, equals, value = text.partition("=")
        word, value = word.strip(), value.lstrip(" \t")
        suffix = "6" if section.is_ipv6 else ""
        if equals and word == f"real{suffix}":
            section.servers += self._servers(at, value, section)
        elif equals and word == f"fallback{suffix}":
            section.fallback = self._server(at, value, section, fallback=True)
        elif not equals or not self._store_directive(at, word, value, section.options, (
            SECTION_NUMBERS, SECTION_CHOICES, SECTION_QUOTED, SECTION_TEXTS
        )):  # fmt: skip
            global_words = GLOBAL_TEXTS | GLOBAL_QUOTED | GLOBAL_CHOICES
            raise self._refuse_unknown(at, word, text, "in a section" if word in global_words else "")
        if word == "protocol" and section.options[word] not in (("fwm",) if section.mark else ("tcp", "udp")):
            raise self.source.refuse(
                at, f"protocol must be {'fwm for a firewall mark' if section.mark else 'tcp or udp'}"
            )
        section.lines[word] = at

    def _refuse_unknown(self, at: int, word: str, line: str, where: str) -> Exception:
        if where:
            return self.source.refuse(at, f"ldirectord does not recognize '{word}' {where}")
        remedy = "quotes are needed" if word in GLOBAL_QUOTED | SECTION_QUOTED else ""
        if line.count('"') % 2 and "#" in self.source.lines[at - 1]:
            remedy = "# begins a comment for ldirectord, also between quotes: use a value without it"
        return self.source.refuse(at, f"ldirectord does not recognize '{without_secret(line.strip())[:60]}'", remedy)

    def _store_directive(self, at: int, word: str, value: str, into: dict[str, str], kinds: tuple[object, ...]) -> bool:
        """Store a directive's value if it has a valid form; return whether it has."""
        numbers, choices, quoted, texts = (kind if isinstance(kind, set) else set() for kind in kinds)
        if word in numbers:
            match = re.search(r"(\d{1,9})", value)
            if not match or not (int(match[1]) or word in MAY_BE_ZERO):
                raise self.source.refuse(at, f"{word} must be a number greater than 0")
            into[word] = str(int(match[1]))
        elif word in choices:
            if value not in ("yes", "no"):
                raise self.source.refuse(at, f"{word} must be 'yes' or 'no' to the end of the line")
            into[word] = value
        elif word in quoted:
            match = re.match(r'"(.+)"', value)
            if not match:
                return False
            into[word] = match[1]
        elif word in texts:
            into[word] = self._text(word, value)
            if word == "service" and into[word] not in {*SERVICES.values(), "simpletcp", "none"}:
                raise self.source.refuse(at, f"ldirectord has no check of the service '{into[word]}'")
            if word == "checktype" and not (into[word].isdigit() or into[word] in CHECKTYPES):
                raise self.source.refuse(at, f"ldirectord has no checktype '{into[word]}'")
        else:
            return False
        return True

    @staticmethod
    def _text(word: str, value: str) -> str:
        if word == "scheduler":
            match = re.search(r"[a-z]+", value)
            return match[0] if match else ""
        if word in ("checktype", "service", "protocol", "httpmethod"):
            match = (word == "checktype" and re.search(r"\d+", value)) or re.search(r"[\w-]+", value)
            return match[0] if match else ""
        text = value.rstrip()
        return text[1:-1] if len(text) > 1 and text[0] == text[-1] == '"' else text

    def _virtual(self, at: int, value: str, *, is_ipv6: bool) -> Section:
        host, port = _split(value)
        if port is None or not host:
            mark = re.match(r"\d+", value)
            if not mark:
                raise self.source.refuse(at, f"'{value}' is neither ADDRESS:PORT nor a firewall mark")
            if not value.partition("#")[0].strip().isdigit():
                self.source.warn(
                    MEANING, at, f"without a port '{value}' is the firewall mark {mark[0]} to ldirectord",
                    f"write {value}:PORT where the address was meant",
                )  # fmt: skip
            return Section(at, "", 0, mark=int(mark[0]), is_ipv6=is_ipv6)
        section = Section(at, self._host(at, host, is_ipv6=is_ipv6), 0, is_ipv6=is_ipv6)
        section.port = self._port(at, port, "tcp")
        for other in self.sections:
            if (other.address, other.port, other.protocol) == (section.address, section.port, "tcp") and not other.mark:
                section.options.setdefault("protocol", "")  # the other protocol follows in the section
        return section

    def _host(self, at: int, host: str, *, is_ipv6: bool) -> str:
        if is_address(host):
            if (":" in host) != is_ipv6:
                raise self.source.refuse(at, f"{host} belongs to the other address family")
            return host
        address = self.names.host(host, 6 if is_ipv6 else 4)
        if address is None:
            remedy = "convert on the director, or write the address"
            raise self.source.refuse(
                at, f"the name '{host}' cannot be resolved on this host, and ldirectord looks it up", remedy
            )
        self.source.note(
            MEANING, at, f"'{host}' currently resolves to {address} on this host; the result keeps that address"
        )
        return address

    def _port(self, at: int, port: str, protocol: str) -> int:
        port_number = parse_port(port)
        if port_number is None:
            port_number = self.names.port(port, protocol)
        if port_number is None:
            raise self.source.refuse(at, f"'{port}' is no port")
        return port_number

    def _servers(self, at: int, value: str, section: Section) -> list[DeclaredServer]:
        first, arrow, rest = value.partition("->")
        if not arrow or section.is_ipv6:
            return [self._server(at, value, section)]
        last = re.match(r"[^\s:]+", rest)
        start, end = (
            self._host(at, first.strip(), is_ipv6=False),
            self._host(at, last[0] if last else "", is_ipv6=False),
        )
        template = self._server(at, start + rest[len(last[0]) if last else 0 :], section)
        count = int(IPv4Address(end)) - int(IPv4Address(start)) + 1
        if not 0 < count <= MAX_RANGE_SIZE:
            raise self.source.refuse(at, f"{start}->{end} is not a range of 1 to {MAX_RANGE_SIZE} servers")
        return [
            DeclaredServer(**{**vars(template), "address": str(IPv4Address(start) + step)}) for step in range(count)
        ]

    def _server(self, at: int, value: str, section: Section, *, fallback: bool = False) -> DeclaredServer:
        match = re.match(r"(\[[^\]]*\]|[^\s:]+)(?::(\S*))?(?:\s+(.*))?$", value.rstrip(), re.DOTALL)
        if not match:
            raise self.source.refuse(at, f"'{value.strip()}' is not a valid server")
        host, port, rest = match[1].strip("[]"), match[2], (match[3] or "").strip()
        forward = next((method for method in FORWARDS if re.match(rf"{method}\b", rest)), "")
        if not forward and (rest or not fallback):
            raise self.source.refuse(at, "the forwarding method is missing: gate, masq or ipip")
        if port is not None and port.startswith(":"):
            self.source.warn(
                MEANING, at, f"two colons: ldirectord takes '{port.strip(':')}' for the server, without a port",
                f"write {host}:{port.strip(':')}",
            )  # fmt: skip
            host, port = port.strip(":"), "0"
            if host.isdigit():
                host = str(IPv4Address(int(host)))
        address = self._host(at, host, is_ipv6=section.is_ipv6)
        if port:
            number_ = self._port(at, port, "tcp")
        else:
            number_ = 0 if forward == "masq" else section.port
            if forward == "masq" and section.port:
                self.source.warn(
                    MEANING,
                    at,
                    "masq without a port keeps port 0, where nobody answers",
                    f"write {host}:{section.port}",
                )
                number_ = section.port
        options = self._server_options(at, rest[len(forward) :].strip()) if not fallback else {}
        return DeclaredServer(at, address, number_, forward or "gate", has_port=bool(port and number_), **options)  # type: ignore[arg-type]

    def _server_options(self, at: int, rest: str) -> dict[str, object]:
        """The weight, request and thresholds of one server."""
        outside = re.sub(r'"[^"]*"', " ", rest)
        weight = re.match(r"(?:-w\s*)?(\d+)", outside)
        texts = re.findall(r'"([^"]*)"', rest)
        if not weight and any(re.search(r"\s\d", text) for text in texts):
            raise self.source.refuse(at, "ldirectord takes a number in the quotes for the weight", "write the weight")
        options: dict[str, object] = {"weight": int(weight[1]) if weight else 1}
        if texts and texts[0].startswith("/"):
            self.source.warn(
                MEANING, at, "ldirectord drops a server's own request that begins with '/', and the rest of the line",
                "its section's request is sent instead; to send this one, remove the slash",
            )  # fmt: skip
            return options
        unparsed = _unparsed_rest(f" {rest}")
        if unparsed:
            remedy = 'after the method come: weight "request", "receive" l:NUMBER u:NUMBER; each may be left out'
            raise self.source.refuse(at, f"ldirectord does not understand '{unparsed[:60]}' here", remedy)
        options.update(zip(("request", "receive"), texts))
        lower, upper = re.search(r"\bl:(\d+)", outside), re.search(r"\bu:(\d+)", outside)
        if lower:
            options["lower"] = int(lower[1])
        if upper and lower and upper.start() < lower.start():
            self.source.warn(
                MEANING, at, f"ldirectord drops u:{upper[1]}, because it comes before l:", "write l: first"
            )
        elif upper:
            options["upper"] = int(upper[1])
        return options


def _unparsed_rest(words: str) -> str:
    """What is left of the words after a server's method. ldirectord looks for each part behind the one before."""
    for part in (r"\s\d+", r'\s"[^"]*"[, ]\s*"[^"]*"', r"\sl:\d+", r"\su:\d+"):
        match = re.search(part, words)
        words = words[match.end() :] if match else words
    return words.strip()


def _split(value: str) -> tuple[str, str | None]:
    """Split HOST:PORT or [HOST]:PORT; the port is None if missing. ldirectord ignores what follows."""
    match = re.match(r"(?:\[([^\]]+)\]|([\w.+-]+)):([\w-]+)", value)
    return (match[1] or match[2], match[3]) if match else (value, None)
