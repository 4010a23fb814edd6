# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts ldirectord's configuration to virtual servers in the YAML description. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from .ldirectord_checks import Checks
from .source import DIFFERENT, LOST, MEANING, UNUSED, Source

if TYPE_CHECKING:
    from .ldirectord import Configuration, Section, Server

METHODS = {"gate": "DR", "masq": "NAT", "ipip": "TUN"}
FLAGS = {name: name.replace("-", "_") for name in ("sh-port", "sh-fallback", "mh-port", "mh-fallback")}
FLAGS.update({f"flag-{number}": f"flag_{number}" for number in (1, 2, 3)})
NOTHING_DOES_IT = {
    "autoreload": "a reload is asked for: lvs-agent reload, or the play that writes the file",
    "callback": "the play writes the file on every director",
    "execute": "write the other file's services here, or use include",
    "maintenancedir": "@lvs_agent maintenance_dir has the same files, and lvs-agent drain does it without one",
    "readdquiescent": "",
    "emailalertfreq": "every change is mailed once",
    "emailalertstatus": "every change is mailed once",
    "monitorfile": "log_all_failures logs the failures",
    "load": "ldirectord does not use it either",
}
WITHOUT_LOSS = {"supervised", "fork", "logfile"}


def description(source: Source, configuration: Configuration, *, keepalived: bool) -> dict[str, Any]:
    """The document as a mapping."""
    for word, at in configuration.lines.items():
        if word in WITHOUT_LOSS:
            source.note(UNUSED, at, f"{word} is the service manager's matter")
        elif word in NOTHING_DOES_IT and configuration.options.get(word, "") not in ("", "no", "0"):
            source.warn(LOST, at, f"nothing here does what {word} does", NOTHING_DOES_IT[word])
        elif word == "cleanstop" and configuration.options[word] == "no":
            source.warn(DIFFERENT, at, "a stop removes the services here", "a reload or restart keeps them")
    found: dict[str, Any] = _mails(source, configuration)
    for section in (each for each in configuration.sections if not each.servers):
        source.warn(LOST, section.line, "this service has no real servers, so it is left out", "add its servers")
    found["virtual_servers"] = [
        _service(source, configuration, each, keepalived) for each in configuration.sections if each.servers
    ]
    return found


def _mails(source: Source, configuration: Configuration) -> dict[str, Any]:
    options = configuration.options
    recipients = [
        address.strip()
        for text in dict.fromkeys(
            [options.get("emailalert", ""), *(each.options.get("emailalert", "") for each in configuration.sections)]
        )
        for address in text.split(",")
        if address.strip()
    ]
    if not recipients:
        return {}
    if any(each.options.get("emailalert") for each in configuration.sections):
        at = next(each.lines["emailalert"] for each in configuration.sections if each.options.get("emailalert"))
        source.warn(DIFFERENT, at, "mails of all services go to all recipients", "there is one list for the whole file")
    words: dict[str, Any] = {"notification_email": list(dict.fromkeys(recipients))}
    if options.get("emailalertfrom"):
        words["notification_email_from"] = options["emailalertfrom"]
    words["smtp_server"] = options.get("smtp", "127.0.0.1")
    words["smtp_alert_checker"] = True
    return {"global_defs": words}


def _service(source: Source, configuration: Configuration, section: Section, keepalived: bool) -> dict[str, Any]:
    options = section.options
    found: dict[str, Any] = {"fwmark": section.mark} if section.mark else {"address": section.address}
    if not section.mark:
        found["port"] = section.port
    elif section.six:
        found["ip_family"] = "inet6"
    ways = [server.forward for server in section.servers] or ["gate"]
    usual = max(dict.fromkeys(ways), key=ways.count)
    if not section.mark:
        found["protocol"] = "UDP" if section.protocol == "udp" else "TCP"
    found["lvs_sched"] = options.get("scheduler") or "wrr"
    found["lvs_method"] = METHODS[usual]
    found["delay_loop"] = configuration.interval(section)
    if int(options.get("checkinterval", found["delay_loop"])) != found["delay_loop"]:
        source.warn(MEANING, section.lines["checkinterval"], "without fork=yes ldirectord ignores this interval")
    if options.get("persistent") == "0":
        source.warn(MEANING, section.lines["persistent"], "ipvsadm takes no persistence of 0 s: it is left out")
    elif options.get("persistent"):
        found["persistence_timeout"] = int(options["persistent"])
        if options.get("netmask") and options["netmask"] != "255.255.255.255":
            found["persistence_granularity"] = options["netmask"]
    if options.get("ops") == "yes" and section.protocol == "udp":
        found["ops"] = True
    for flag in options.get("schedflags", "").replace(",", " ").split():
        if flag in FLAGS:
            found[FLAGS[flag]] = True
        else:
            source.warn(LOST, section.lines["schedflags"], f"no scheduler has the flag '{flag}'")
    if configuration.option(section, "quiescent", "no") == "yes":
        found["inhibit_on_failure"] = True
    if options.get("servicename"):
        found["snmp_name"] = options["servicename"].replace(" ", "_")
    for word, mend in NOTHING_DOES_IT.items():
        if word in section.lines and options[word] != "0":
            source.warn(LOST, section.lines[word], f"nothing here does what {word} does", mend)
    _fallback(source, configuration, section, found, usual)
    checks = Checks(source, configuration, section, keepalived=keepalived)
    found["real_servers"] = [_server(each, section, usual, checks) for each in section.servers]
    if any(server.get("checks") for server in found["real_servers"]):
        found["alpha"] = True  # ldirectord adds a server to the table after its first successful check
    if section.checktype == "off":
        source.warn(
            DIFFERENT, section.lines["checktype"], "ldirectord leaves these servers out: their weight is 0 here"
        )
    return found


def _fallback(
    source: Source, configuration: Configuration, section: Section, found: dict[str, Any], usual: str
) -> None:
    fallback: Server | None = section.fallback or configuration.fallbacks.get(6 if section.six else 4)
    if fallback is not None and section.mark and section.fallback is None:
        source.warn(LOST, section.line, "the fallback of all services has no effect on a firewall mark in ldirectord")
    elif fallback is not None:
        found["sorry_server"] = f"{fallback.address} {fallback.port or section.port}"
        if fallback.forward != usual:
            found["sorry_server_lvs_method"] = METHODS[fallback.forward]
    command = configuration.option(section, "fallbackcommand")
    if command:
        protocol = "fwm" if section.mark else section.protocol
        where = str(section.mark) if section.mark else f"{section.address}:{section.port}"
        found["quorum_down"] = [command, "start", where, protocol]
        found["quorum_up"] = [command, "stop", where, protocol]


def _server(server: Server, section: Section, usual: str, checks: Checks) -> dict[str, Any]:
    found: dict[str, Any] = {"address": server.address, "port": server.port or section.port}
    found["weight"] = 0 if section.checktype == "off" else server.weight
    if server.forward != usual:
        found["lvs_method"] = METHODS[server.forward]
    if server.upper:
        found["uthreshold"] = server.upper
    if server.lower and server.upper:
        found["lthreshold"] = server.lower
    made: list[Mapping[str, Any]] = list(checks.of(server))
    if made:
        found["checks"] = made
    return found
