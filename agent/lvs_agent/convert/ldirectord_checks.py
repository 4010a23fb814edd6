# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts ldirectord's checks to those of keepalived and of the agent, for the YAML description. Pure."""

from __future__ import annotations

import re
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from .names import is_address
from .source import DIFFERENT, LOST, MEANING, OPEN, Source
from .yaml_types import Settings

if TYPE_CHECKING:
    from .ldirectord import Configuration, DeclaredServer, Section

Check = dict[str, Settings]

DNS_ID = "4c56"
AGENT_CHECKS = {
    "ftp": "FTP_CHECK", "pop": "POP_CHECK", "pops": "POP_CHECK", "imap": "IMAP_CHECK", "imaps": "IMAP_CHECK",
    "ldap": "LDAP_CHECK", "ldaps": "LDAP_CHECK", "nntp": "NNTP_CHECK", "mysql": "MYSQL_CHECK", "pgsql": "PGSQL_CHECK",
    "radius": "RADIUS_CHECK", "sip": "SIP_CHECK", "simpletcp": "SIMPLETCP_CHECK",
}  # fmt: skip
"""Services whose check only the agent has."""
CHECK_OPTIONS = {
    "FTP_CHECK": ("login", "passwd", "request"),
    "POP_CHECK": ("login", "passwd"),
    "IMAP_CHECK": ("login", "passwd"),
    "LDAP_CHECK": ("login", "passwd", "request", "receive"),
    "NNTP_CHECK": ("request",),
    "MYSQL_CHECK": ("login", "passwd", "database", "request"),
    "PGSQL_CHECK": ("login", "passwd", "database", "request"),
    "RADIUS_CHECK": ("login", "passwd", "secret"),
    "SIP_CHECK": ("login",),
    "SIMPLETCP_CHECK": ("request", "receive"),
}


def command_of(section: Section, server: DeclaredServer) -> list[str]:
    """The command line of an external check for a server."""
    command = section.options.get("checkcommand", "/bin/true")
    words = ["/usr/bin/perl", command] if section.checktype == "external-perl" else [command]
    service = [str(section.mark), "0"] if section.mark else [section.address, str(section.port)]
    return [*words, *service, server.address, str(server.port)]


class Checks:
    """Makes a section's checks. keepalived: use only keywords that keepalived knows. Reports each difference once."""

    def __init__(self, source: Source, configuration: Configuration, section: Section, *, keepalived: bool) -> None:
        self.source, self.configuration, self.section, self.keepalived = source, configuration, section, keepalived
        self.check_timeout, self.negotiate_timeout = configuration.timeouts(section)
        self._reported: list[str] = []
        self.port: dict[str, int] = {}

    def convert(self, server: DeclaredServer) -> list[Check]:
        """The checks of one server; none if ldirectord always counts it as up."""
        kind = self.section.checktype
        connects = re.match(r"\d+", kind)
        if kind in ("on", "off"):
            return []
        if kind == "ping":
            times = self._times(self.check_timeout)
            tries = int(self.configuration.option(self.section, "checkcount", "1"))
            return [{"PING_CHECK": {**times, "retry": (times["retry"] + 1) * tries - 1}}]
        if kind in ("external", "external-perl"):
            return [self._script(server)]
        connects_only = kind == "connect" or bool(connects)
        has_port = (connects_only and self.section.protocol != "udp") or self.section.service != "none"
        if has_port and not self._choose_port(server):
            return []
        if kind == "connect" or (connects and self.section.service == "none"):
            if self.section.protocol == "udp":
                return [{"PING_CHECK": {**self._times(self.check_timeout)}}]
            return [{"TCP_CHECK": {**self.port, **self._times(self.check_timeout)}}]
        return self._negotiate_checks(server, int(connects[0]) if connects else 0)

    def _warn_once(self, code: str, directive: str, message: str, remedy: str = "") -> None:
        if message not in self._reported:
            self._reported.append(message)
            self.source.warn(code, self.section.lines.get(directive, self.section.line), message, remedy)

    def _times(self, timeout: int) -> dict[str, int]:
        failures = int(self.configuration.option(self.section, "failurecount", "1"))
        interval = self.configuration.interval(self.section)
        return {"connect_timeout": timeout, "retry": failures - 1, "delay_before_retry": interval}

    def _choose_port(self, server: DeclaredServer) -> bool:
        """Set the port of the server's checks. Returns whether there is one."""
        implied, port = server.port or self.section.port, self.section.check_port(server)
        explicit = "checkport" in self.section.options
        self.port = {"connect_port": port} if port and (explicit or port != implied) else {}
        if port and implied and port != implied and not explicit:
            message = f"ldirectord checks a server without a port at port {port}, the usual one of its service"
            self._warn_once(MEANING, "real", message, f"write the servers with :{implied} if that was meant")
        elif not port:
            result = f"port {implied} is checked" if implied else "the server gets no check"
            self._warn_once(
                OPEN,
                "real",
                f"ldirectord has no port to check, so the server was always down: {result}",
                "set checkport",
            )
        return bool(port or implied)

    def _dns(self, options: dict[str, str], base: Settings) -> Check:
        name = options.get("request", "").strip("/")
        self._warn_once(DIFFERENT, "receive", "the address or name in the answer is not compared")
        if self.section.protocol == "tcp":
            self._warn_once(DIFFERENT, "service", "the query goes by UDP, not by TCP")
        if not is_address(name):
            return {"DNS_CHECK": {"type": "A", "name": name, **base} if name else base}
        self._warn_once(
            DIFFERENT,
            "request",
            "DNS_CHECK has no type PTR: a UDP_CHECK sends the query and passes unless an error comes back",
        )
        labels = ip_address(name).reverse_pointer.split(".")
        question = "".join(f"{len(label):02x}{label.encode().hex()}" for label in labels)
        reply: Settings = {
            "require_reply": f"{DNS_ID}8xx0",
            "max_reply_length": 512,
        }  # RFC 1035 4.1.1: a response, RCODE 0
        return {"UDP_CHECK": {"payload": f"{DNS_ID}01000001000000000000{question}00000c0001", **reply, **base}}

    def _script(self, server: DeclaredServer) -> Check:
        times = self._times(self.check_timeout)
        timeout = times.pop("connect_timeout")
        return {"MISC_CHECK": {"misc_path": command_of(self.section, server), "misc_timeout": timeout, **times}}

    def _negotiate_checks(self, server: DeclaredServer, connects: int) -> list[Check]:
        service = self.section.service
        options = {**self.section.options}
        if server.request or server.receive:
            options.update(request=server.request or options.get("request", ""))
            options.update(receive=server.receive or options.get("receive", ""))
        if service == "none":
            if "service" not in options:
                remedy = "name the service, or check that a connection is accepted: TCP_CHECK"
                self._warn_once(
                    MEANING,
                    "checktype",
                    "ldirectord checks nothing here: it has no default check for this port",
                    remedy,
                )
            return []
        base: Settings = {**self.port, **self._times(self.negotiate_timeout)}
        if service in ("http", "https", "http_proxy"):
            check = self._http_check(service, options, base)
        elif service in ("smtp", "submission"):
            if (server.port or self.section.port) == 465:
                self._warn_once(
                    MEANING, "service", "ldirectord speaks plain text to port 465, so this server was always down"
                )
            check = {"SMTP_CHECK": base}
        elif service == "dns":
            check = self._dns(options, base)
        elif service == "simpletcp" and self.section.protocol == "udp":
            payload = octets(options.get("request", "").removeprefix("/").replace("\\n", "\n")).hex()
            if options.get("receive"):
                self._warn_once(
                    DIFFERENT, "receive", "any answer counts: it is not compared", "require_reply takes its first bytes"
                )
            check = {"UDP_CHECK": {**({"payload": payload} if payload else {}), "require_reply": "", **base}}
        elif service == "oracle" or (self.keepalived and service in AGENT_CHECKS):
            remedy = "a script in a MISC_CHECK can test more"
            self._warn_once(
                LOST, "service", f"only a connection is tried, whereas ldirectord used the {service} protocol", remedy
            )
            check = (
                {"PING_CHECK": {**self._times(self.check_timeout)}}
                if self.section.protocol == "udp"
                else {"TCP_CHECK": base}
            )
        else:
            return [self._agent_check(service, options, base, connects)]
        if not connects:
            return [check]
        return self._alternate(check, connects)

    def _alternate(self, full_check: Check, connects: int) -> list[Check]:
        """For N connects followed by one full check: two checks, the full one at every N+1st interval."""
        interval = self.configuration.interval(self.section)
        for words in full_check.values():
            words["delay_loop"] = interval * (connects + 1)
        return [{"TCP_CHECK": {**self.port, **self._times(self.check_timeout)}}, full_check]

    def _http_check(self, service: str, options: dict[str, str], base: Settings) -> Check:
        request = options.get("request", "")
        url: Settings = {"path": request if service == "http_proxy" else "/" + request.lstrip("/")}
        url["status_code"] = "200-299"
        if options.get("receive"):
            url["regex"] = options["receive"]
        host = options.get("virtualhost", "")
        if service == "http_proxy":
            match = re.match(r"\w+://([^/:]+)", request)
            host = host or (match[1] if match else "")
        if host:
            url["virtualhost"] = host
        if options.get("httpmethod", "GET").upper() == "HEAD":
            self._warn_once(DIFFERENT, "httpmethod", "the page is requested with GET, not with HEAD")
        self._warn_once(
            DIFFERENT, "service", "ldirectord follows redirects, this check does not: 301 is a failure",
            "request a page that returns 200, or add its status_code",
        )  # fmt: skip
        return {"SSL_GET" if service == "https" else "HTTP_GET": {**base, "urls": [url]}}

    def _agent_check(self, service: str, options: dict[str, str], base: Settings, connects: int) -> Check:
        name = AGENT_CHECKS[service]
        words = {word: options[word] for word in CHECK_OPTIONS[name] if options.get(word)}
        if "request" in words and name != "FTP_CHECK":
            words["request"] = words["request"].removeprefix("/")
        if options.get("receive") and name == "FTP_CHECK":
            self._warn_once(DIFFERENT, "receive", "the file must exist, but its content is not compared")
        if service in ("pops", "imaps", "ldaps"):
            words["tls"] = "true"
        if name == "SIMPLETCP_CHECK":
            words.setdefault("receive", ".")
        extra: Settings = {**words, **base}
        if "tls" in extra:
            extra["tls"] = True
        if connects and name != "RADIUS_CHECK":
            extra["connects"] = connects
        if name == "RADIUS_CHECK" and not {"login", "passwd", "secret"} <= set(words):
            self._warn_once(LOST, "service", "RADIUS needs login, passwd and secret; without them only a ping is tried")
            return {"PING_CHECK": {**self._times(self.check_timeout)}}
        return {name: extra}
