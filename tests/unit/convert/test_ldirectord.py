# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""ldirectord.cf: what ldirectord makes of it, and what becomes of that."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.convert import conversion, ldirectord
from lvs_agent.convert.names import Names
from lvs_agent.convert.source import RefusedError, Source

HOSTS, PORTS = {"web1": "10.0.0.7"}, {"www": 80, "domain": 53}
NAMES = Names(lambda name, _family: HOSTS.get(name), lambda name, _protocol: PORTS.get(name))
WEB = "virtual=10.0.0.1:80\n\treal=10.0.0.2:80 gate\n"


def understood(text: str):
    findings: list = []
    return ldirectord.read(Source("ldirectord.cf", text, findings), NAMES), findings


def converted(text: str, **options):
    result = conversion.convert([("ldirectord.cf", text)], NAMES, **options)
    assert result.description is not None, [finding.render() for finding in result.findings]
    document = read(result.conf(), "made.conf")
    assert not document.errors, result.conf()
    return result, document.document.virtual_servers


@pytest.mark.parametrize(
    ("text", "line", "says"),
    [
        ("quiescent=yes # keep\n" + WEB, 1, "'yes' or 'no' to the end"),
        ("logfile=/var/log/x\n" + WEB, 1, "does not recognize 'logfile"),
        ("checktimeout=0\n", 1, "greater than 0"),
        (WEB + "\n\tservice=http\n", 4, "as part of a section"),
        (WEB + "\t\t\n\tservice=http\n", 4, "as part of a section"),
        (WEB + "\tautoreload=no\n", 3, "in a section"),
        ("scheduler=rr\n", 1, "for all services"),
        (WEB + '\treceive=""\n', 3, "does not recognize 'receive"),
        ("virtual=10.0.0.1:80\n\treal=10.0.0.2:80\n", 2, "gate, masq or ipip"),
        (WEB + WEB, 3, "line 1 has the same virtual service"),
        ('virtual=10.0.0.1:80\n\treal=10.0.0.2:80 gate 1 "own.html"\n', 2, "does not understand"),
        ("virtual=10.0.0.1:80\n\treal=nobody:80 gate\n", 2, "cannot be resolved"),
        ("virtual=10.0.0.1:80\n\treal=10.0.0.9->10.0.0.2:80 gate\n", 2, "not a range"),
        ("[vip]\nservice=ssh\n", 1, "does not recognize '[vip]'"),
    ],
)
def test_what_ldirectord_refuses(text: str, line: int, says: str) -> None:
    findings: list = []
    with pytest.raises(RefusedError):
        ldirectord.read(Source("x", text, findings), NAMES)
    assert (findings[-1].line, findings[-1].level) == (line, "error")
    assert says in findings[-1].message


@pytest.mark.parametrize(
    ("real", "want", "warned"),
    [
        ("10.0.0.2:80 gate", ("10.0.0.2", 80, "gate", 1, 0, 0), ""),
        ("web1:www masq 5", ("10.0.0.7", 80, "masq", 5, 0, 0), ""),
        ("10.0.0.2 ipip -w 7", ("10.0.0.2", 80, "ipip", 7, 0, 0), ""),
        ("10.0.0.2 masq", ("10.0.0.2", 80, "masq", 1, 0, 0), "keeps port 0"),
        ("10.0.0.2:80 gate 5 l:50 u:100", ("10.0.0.2", 80, "gate", 5, 50, 100), ""),
        ("10.0.0.2:80 gate 5 u:100 l:50", ("10.0.0.2", 80, "gate", 5, 50, 0), "drops u:100"),
        ('10.0.0.2:80 gate 5 "/up", "ok" l:1 u:9', ("10.0.0.2", 80, "gate", 5, 0, 0), "drops a server's own request"),
        ("192.168.6.2::5060 gate", ("0.0.19.196", 0, "gate", 1, 0, 0), "two colons"),
    ],
)
def test_a_server(real: str, want: tuple, warned: str) -> None:
    config, findings = understood(f"virtual=10.0.0.1:80\n\treal={real}\n")
    server = config.sections[0].servers[0]
    assert (server.address, server.port, server.forward, server.weight, server.lower, server.upper) == want
    warnings = [finding.message for finding in findings if finding.level == "warning"]
    assert warned in "".join(warnings) if warned else not warnings


def test_a_range_is_a_server_each() -> None:
    config, _findings = understood("virtual=10.0.0.1:80\n\treal=10.0.0.254->10.0.1.1:8080 masq 2\n")
    assert [(each.address, each.port, each.weight) for each in config.sections[0].servers] == [
        ("10.0.0.254", 8080, 2), ("10.0.0.255", 8080, 2), ("10.0.1.0", 8080, 2), ("10.0.1.1", 8080, 2),
    ]  # fmt: skip


def test_an_address_without_a_port_is_a_firewall_mark() -> None:
    config, findings = understood("virtual=10.0.0.1\n\treal=10.0.0.2 gate\n")
    assert (config.sections[0].mark, config.sections[0].protocol, config.sections[0].service) == (10, "fwm", "none")
    assert "firewall mark 10" in findings[0].message


@pytest.mark.parametrize(
    ("for_all", "own", "want"),
    [
        ("", "", (5, 30)),
        ("checktimeout=3\n", "", (3, 3)),
        ("negotiatetimeout=8\n", "", (8, 8)),
        ("checktimeout=3\nnegotiatetimeout=8\n", "", (3, 8)),
        ("checktimeout=3\nnegotiatetimeout=8\n", "\tchecktimeout=2\n", (2, 2)),
        ("", "\tnegotiatetimeout=6\n", (6, 6)),
    ],
)
def test_each_timeout_is_the_others_default(for_all: str, own: str, want: tuple) -> None:
    config, _findings = understood(for_all + WEB + own)
    assert config.timeouts(config.sections[0]) == want


CHECKS = [
    ("", "HttpGet", {"retry": 0, "connect_timeout": 30.0}),
    ("\tchecktype=connect\n", "TcpCheck", {"connect_timeout": 5.0}),
    ("\tchecktype=ping\n\tfailurecount=3\n", "PingCheck", {"retry": 2, "delay_before_retry": 10.0}),
    ("\tchecktype=connect\n\tprotocol=udp\n", "PingCheck", {}),
    ("\tservice=https\n\tcheckport=443\n", "SslGet", {"connect_port": 443}),
    ("\tservice=smtp\n", "SmtpCheck", {}),
    ('\tservice=dns\n\trequest="x.example"\n', "DnsCheck", {"name": "x.example", "type": "A"}),
    ('\tservice=imaps\n\tlogin="a"\n\tpasswd="b c"\n', "ImapCheck", {"login": "a", "passwd": "b c", "tls": True}),
    ('\tservice=mysql\n\tdatabase="d"\n\trequest="select 1"\n', "MysqlCheck", {"database": "d", "request": "select 1"}),
    ('\tservice=simpletcp\n\trequest="a"\n\treceive="^b"\n', "SimpletcpCheck", {"request": "a", "receive": "^b"}),
    ("\tservice=oracle\n", "TcpCheck", {}),
]


@pytest.mark.parametrize(("section", "kind", "words"), CHECKS)
def test_a_check(section: str, kind: str, words: dict) -> None:
    _result, servers = converted(WEB + section)
    (check,) = servers[0].real_servers[0].checks
    assert type(check).__name__ == kind
    assert {name: getattr(check, name) for name in words} == words


@pytest.mark.parametrize("service", ["ftp", "pop", "imap", "ldap", "nntp", "mysql", "pgsql", "sip", "simpletcp"])
def test_keepalived_is_given_only_its_own_words(service: str) -> None:
    result, servers = converted(WEB + f"\tservice={service}\n", keepalived=True)
    assert "@lvs_agent" not in result.conf()
    assert [type(check).__name__ for check in servers[0].real_servers[0].checks] == ["TcpCheck"]
    assert result.status == conversion.EXIT_DIFFERENT
    assert any("only a connection is tried" in finding.message for finding in result.findings)


def test_a_script_gets_what_ldirectord_gave_it() -> None:
    _result, servers = converted(WEB + "\tchecktype=external\n\tcheckcommand=/usr/local/bin/look\n")
    assert servers[0].real_servers[0].checks[0].misc_path.argv == (
        "/usr/local/bin/look", "10.0.0.1", "80", "10.0.0.2", "80",
    )  # fmt: skip


def test_connects_between_whole_checks() -> None:
    _result, servers = converted("checkinterval=2\n" + WEB + "\tchecktype=3\n")
    often, seldom = servers[0].real_servers[0].checks
    assert (type(often).__name__, type(seldom).__name__, seldom.delay_loop) == ("TcpCheck", "HttpGet", 8.0)


@pytest.mark.parametrize("text", [WEB + "\tchecktype=on\n", "virtual=7\n\treal=10.0.0.2 gate\n"])
def test_no_check_and_no_waiting_for_one(text: str) -> None:
    _result, servers = converted(text)
    assert not servers[0].alpha
    assert not servers[0].real_servers[0].checks


def test_a_whole_service() -> None:
    result, (server,) = converted(
        "quiescent=yes\nfallback=127.0.0.1:80 masq\nemailalert=a@example.net\n"
        "virtual=10.0.0.1:www\n\treal=10.0.0.2:80 ipip 5\n\treal=10.0.0.3:80 ipip\n\treal=10.0.0.4:80 gate\n"
        "\tscheduler=wlc\n\tpersistent=600\n\tnetmask=255.255.255.0\n\tfallbackcommand=/bin/sorry\n"
    )
    assert (server.lvs_sched, server.lvs_method.method, server.inhibit_on_failure, server.alpha) == (
        "wlc",
        "TUN",
        True,
        True,
    )
    assert (server.persistence_timeout, server.persistence_granularity) == (600, "255.255.255.0")
    assert (server.sorry_server.address, server.sorry_server_lvs_method.method) == ("127.0.0.1", "NAT")
    assert server.quorum_down.argv == ("/bin/sorry", "start", "10.0.0.1:80", "tcp")
    assert [real.lvs_method and real.lvs_method.method for real in server.real_servers] == [None, None, "DR"]
    assert "a@example.net" in result.conf()


def test_passwords_are_in_the_file_alone() -> None:
    text = WEB + '\tservice=radius\n\tlogin="u"\n\tpasswd="geheim"\n\tsecret="noch-geheimer"\n\tload="x"\n'
    result, _servers = converted(text)
    assert "geheim" in result.conf()
    assert "geheim" not in result.yaml()
    assert "{{ lvs_check_secret_1 }}" in result.yaml()
    findings: list = []
    source = Source("x", text, findings)
    source.warn("old-meaning", 5, "a message")
    assert findings[0].source_line == "\tpasswd=********"


def test_what_is_secret_is_said_by_the_language() -> None:
    router = {"auth_pass": "GEHEIM", "auth_hmac": {"keys": {1: "GEHEIM"}}, "interface": "eth0"}
    text = conversion.Conversion({"global_defs": {"smtp_auth_pass": "GEHEIM"}, "vrrp_instances": [router]}, ()).yaml()
    assert "GEHEIM" not in text
    assert text.count("{{ lvs_check_secret_") == 3
    assert "eth0" in text
