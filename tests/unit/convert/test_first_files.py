# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that people give to `convert` first: of other programs, saved on Windows, or with settings that interact."""

from __future__ import annotations

import pytest

from lvs_agent.convert import conversion
from lvs_agent.convert.names import NO_RESOLVER

LDIRECTORD = """\
checkinterval=5
quiescent=yes
autoreload=no

virtual=192.0.2.80:80
    real=192.0.2.11:80 gate 2
    checktype=connect
    scheduler=wlc
    quiescent=no

"""
PIRANHA = """\
serial_no = 1
primary = 192.0.2.1
network = direct
virtual web {
    active = 1
    address = 192.0.2.80 eth0:1
    port = 80
    server one {
        address = 192.0.2.11
        active = 1
    }
}
"""
ROUTER = "vrrp_instance V {\ninterface eth0\nvirtual_router_id 5\n%s\nvirtual_ipaddress {\n192.0.2.80\n}\n}\n"
FOREIGN = {
    "resolv.conf": "nameserver 192.0.2.53\n",
    "resolv.conf with a domain": "search example.org\nnameserver 192.0.2.53\n",
    "haproxy.cfg": "global\n  node lb1\n  daemon\nbackend web\n  server a 192.0.2.11:80 check\n",
    "haproxy.cfg without a node": "backend web\n  server a 192.0.2.11:80 check\n",
    "nginx.conf": "upstream web {\n  server 192.0.2.11;\n  keepalive 32;\n}\n",
    "chrony.conf": "server 192.0.2.123 iburst\n",
    "interfaces": "auto eth0\niface eth0 inet static\n  address 192.0.2.2/24\n",
    "sshd_config": "Port 22\nListenAddress 192.0.2.2\n",
    "ip address": "2: eth0: <UP> mtu 1500\n    inet 192.0.2.2/24 scope global eth0\n",
}


def convert(text: str, name: str = "file", **options) -> conversion.Conversion:
    return conversion.convert([(name, text)], NO_RESOLVER, **options)


@pytest.mark.parametrize("name", FOREIGN)
def test_a_file_of_another_program_is_refused(name):
    result = convert(FOREIGN[name])
    assert result.status == conversion.EXIT_REFUSED
    assert "is not recognized" in result.findings[-1].message


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("file", "lb1 192.0.2.80\n"),
        ("file", "lb1 \\\r\n IPaddr2::192.0.2.80/24/eth0 httpd # web\r\nlb2 192.0.2.81\r\n"),
        ("/etc/ha.d/haresources", "server 192.0.2.80\n"),
    ],
)
def test_haresources_is_recognised_by_content_or_name(name, text):
    assert "192.0.2.80" in convert(text, name).conf()


@pytest.mark.parametrize(("end", "named"), [("\r\n", "CRLF"), (" \n", "space"), ("    \n", "space"), ("\t\n", "tab")])
@pytest.mark.parametrize("text", [LDIRECTORD, PIRANHA], ids=["ldirectord", "piranha"])
def test_white_space_at_line_ends_gives_the_same_result_and_a_note(text, end, named):
    clean, result = convert(text), convert(text.replace("\n", end))
    assert (result.conf(), result.status) == (clean.conf(), clean.status)
    (note,) = [finding for finding in result.findings if finding not in clean.findings]
    assert note.level == "note"
    assert named in note.message


def test_the_maintenance_directory_is_converted_for_the_agent_only():
    text = f'maintenancedir=/etc/ha.d/out\nemailalert="a@example.org"\n{LDIRECTORD}'
    result = convert(text)
    settings = result.file().document.global_defs
    assert (settings.maintenance_dir, settings.notification_email) == ("/etc/ha.d/out", ("a@example.org",))
    assert not [finding for finding in result.findings if "maintenance" in finding.message]
    result = convert(text, keepalived=True)
    assert "maintenance_dir" not in result.conf()
    assert [finding.level for finding in result.findings if "maintenancedir" in finding.message] == ["warning"]


@pytest.mark.parametrize("keyword", ["nopreempt", "preempt_delay 30"])
def test_state_master_stays_where_it_disables_a_keyword(keyword):
    result = convert(ROUTER % f"state MASTER\npriority 100\n{keyword}", describe=True, node="d1")
    assert result.description["vrrp_instances"][0]["state"] == {"by_director": {"d1": "MASTER"}}
    assert any("disables nopreempt and preempt_delay" in finding.message for finding in result.findings)


def test_a_misspelt_agent_prefix_is_no_director():
    result = convert(ROUTER % "@lvs-agent advert_int 2", describe=True, node="d1")
    assert result.nodes() == ("d1",)
    assert any("is not @lvs_agent" in finding.message for finding in result.findings)


@pytest.mark.parametrize("text", ["lb1 192.0.2.80\n", PIRANHA.replace("network =", "backup = 192.0.2.2\nnetwork =")])
def test_a_router_id_is_chosen_and_not_taken(text):
    assert any("virtual_router_id 51 was chosen" in finding.message for finding in convert(text).findings)
