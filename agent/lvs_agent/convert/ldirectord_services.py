# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts ldirectord's configuration to virtual servers in the YAML description. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .ldirectord_checks import Checks
from .source import DIFFERENT, LOST, MEANING, UNUSED, Source

if TYPE_CHECKING:
    from .ldirectord import Configuration, DeclaredServer, Section
    from .yaml_types import Settings

METHODS = {"gate": "DR", "masq": "NAT", "ipip": "TUN"}
FLAGS = {name: name.replace("-", "_") for name in ("sh-port", "sh-fallback", "mh-port", "mh-fallback")}
FLAGS.update({f"flag-{number}": f"flag_{number}" for number in (1, 2, 3)})
UNSUPPORTED = {
    "autoreload": "to reload, run lvs-agent reload, or the play that writes the file",
    "callback": "the play writes the file on every director",
    "execute": "write the other file's services here, or use include",
    "maintenancedir": "only lvs-agent has maintenance_dir: convert without --engine keepalived",
    "readdquiescent": "",
    "emailalertfreq": "every change is mailed once",
    "emailalertstatus": "every change is mailed once",
    "monitorfile": "log_all_failures logs the failures",
    "load": "ldirectord does not use it either",
}
SERVICE_MANAGER_DIRECTIVES = {"supervised", "fork", "logfile"}


def convert_configuration(source: Source, configuration: Configuration, *, keepalived: bool) -> Settings:
    """The document as a mapping."""
    settings: Settings = {}
    for word, at in configuration.lines.items():
        if word in SERVICE_MANAGER_DIRECTIVES:
            source.note(UNUSED, at, f"{word} is left to the service manager")
        elif word == "maintenancedir" and configuration.options[word] and not keepalived:
            settings["maintenance_dir"] = configuration.options[word]
        elif word in UNSUPPORTED and configuration.options.get(word, "") not in ("", "no", "0"):
            source.warn(LOST, at, f"nothing here does what {word} does", UNSUPPORTED[word])
        elif word == "cleanstop" and configuration.options[word] == "no":
            source.warn(DIFFERENT, at, "a stop removes the services here", "a reload or restart keeps them")
    settings.update(_convert_mail(source, configuration))
    result: Settings = {"global_defs": settings} if settings else {}
    for section in (each for each in configuration.sections if not each.servers):
        source.warn(LOST, section.line, "this service has no real servers, so it is left out", "add its servers")
    result["virtual_servers"] = [
        _convert_service(source, configuration, each, keepalived) for each in configuration.sections if each.servers
    ]
    return result


def _convert_mail(source: Source, configuration: Configuration) -> Settings:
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
    words: Settings = {"notification_email": list(dict.fromkeys(recipients))}
    if options.get("emailalertfrom"):
        words["notification_email_from"] = options["emailalertfrom"]
    words["smtp_server"] = options.get("smtp", "127.0.0.1")
    words["smtp_alert_checker"] = True
    return words


def _convert_service(source: Source, configuration: Configuration, section: Section, keepalived: bool) -> Settings:
    options = section.options
    block: Settings = {"fwmark": section.mark} if section.mark else {"address": section.address}
    if not section.mark:
        block["port"] = section.port
    elif section.is_ipv6:
        block["ip_family"] = "inet6"
    methods = [server.forward for server in section.servers] or ["gate"]
    default_method = max(dict.fromkeys(methods), key=methods.count)
    if not section.mark:
        block["protocol"] = "UDP" if section.protocol == "udp" else "TCP"
    block["lvs_sched"] = options.get("scheduler") or "wrr"
    block["lvs_method"] = METHODS[default_method]
    block["delay_loop"] = interval = configuration.interval(section)
    if int(options.get("checkinterval", interval)) != interval:
        source.warn(MEANING, section.lines["checkinterval"], "without fork=yes ldirectord ignores this interval")
    if options.get("persistent") == "0":
        source.warn(
            MEANING, section.lines["persistent"], "ipvsadm does not accept a persistence of 0 s: it is left out"
        )
    elif options.get("persistent"):
        block["persistence_timeout"] = int(options["persistent"])
        if options.get("netmask") and options["netmask"] != "255.255.255.255":
            block["persistence_granularity"] = options["netmask"]
    if options.get("ops") == "yes" and section.protocol == "udp":
        block["ops"] = True
    for flag in options.get("schedflags", "").replace(",", " ").split():
        if flag in FLAGS:
            block[FLAGS[flag]] = True
        else:
            source.warn(LOST, section.lines["schedflags"], f"no scheduler has the flag '{flag}'")
    if configuration.option(section, "quiescent", "no") == "yes":
        block["inhibit_on_failure"] = True
    if options.get("servicename"):
        block["snmp_name"] = options["servicename"].replace(" ", "_")
    for word, remedy in UNSUPPORTED.items():
        if word in section.lines and options[word] != "0":
            source.warn(LOST, section.lines[word], f"nothing here does what {word} does", remedy)
    _convert_fallback(source, configuration, section, block, default_method)
    checks = Checks(source, configuration, section, keepalived=keepalived)
    block["real_servers"] = servers = [
        _convert_server(each, section, default_method, checks) for each in section.servers
    ]
    if any(server.get("checks") for server in servers):
        block["alpha"] = True  # ldirectord adds a server to the table after its first successful check
    if section.checktype == "off":
        source.warn(
            DIFFERENT, section.lines["checktype"], "ldirectord leaves these servers out: their weight is 0 here"
        )
    return block


def _convert_fallback(
    source: Source, configuration: Configuration, section: Section, block: Settings, default_method: str
) -> None:
    fallback: DeclaredServer | None = section.fallback or configuration.fallbacks.get(6 if section.is_ipv6 else 4)
    if fallback is not None and section.mark and section.fallback is None:
        source.warn(LOST, section.line, "the fallback of all services has no effect on a firewall mark in ldirectord")
    elif fallback is not None:
        block["sorry_server"] = f"{fallback.address} {fallback.port or section.port}"
        if fallback.forward != default_method:
            block["sorry_server_lvs_method"] = METHODS[fallback.forward]
    command = configuration.option(section, "fallbackcommand")
    if command:
        protocol = "fwm" if section.mark else section.protocol
        service = str(section.mark) if section.mark else f"{section.address}:{section.port}"
        block["quorum_down"] = [command, "start", service, protocol]
        block["quorum_up"] = [command, "stop", service, protocol]


def _convert_server(server: DeclaredServer, section: Section, default_method: str, checks: Checks) -> Settings:
    block: Settings = {"address": server.address, "port": server.port or section.port}
    block["weight"] = 0 if section.checktype == "off" else server.weight
    if server.forward != default_method:
        block["lvs_method"] = METHODS[server.forward]
    if server.upper:
        block["uthreshold"] = server.upper
    if server.lower and server.upper:
        block["lthreshold"] = server.lower
    server_checks = checks.convert(server)
    if server_checks:
        block["checks"] = server_checks
    return block
