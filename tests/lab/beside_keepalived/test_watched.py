# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What watches keepalived finds the same in the agent: both run one file side by side, Debian's keepalived is the judge.

D-Bus by busctl, notifications at snmptrapd, a restart of snmpd. test_watched_tables.py and test_watched_services.py compare
the tables.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Callable

import pytest
from monitored_director import KEEPALIVED, Watched, pair
from netns import wait

if TYPE_CHECKING:
    Event = Callable[[Watched], object]

pytestmark = pytest.mark.netns(limit=300)

NAME = "org.keepalived.Vrrp1"
DAEMON, INSTANCE = "/org/keepalived/Vrrp1/Vrrp", "/org/keepalived/Vrrp1/Instance/eth0/51/IPv4"
CONF = """
global_defs {
    router_id lab
    enable_snmp_vrrp
    enable_snmp_rfc
    enable_traps
    enable_dbus
    snmp_socket @HERE@/agentx
    vrrp_garp_master_delay 1
}
vrrp_sync_group G {
    group {
        V
        W
    }
}
vrrp_instance V {
    interface eth0
    state MASTER
    virtual_router_id 51
    priority 150
    track_interface {
        eth1
    }
    virtual_ipaddress {
        10.0.0.80/24
    }
}
vrrp_instance W {
    interface eth0
    virtual_router_id 52
    version 3
    advert_int 0.5
    virtual_ipaddress {
        10.0.0.90
    }
}
"""


def states(each: Watched) -> list[str]:
    """The states of both virtual routers, as SNMP has them."""
    return list(each.walk(f"{KEEPALIVED}.2.3.1.4").values())


MASTERS, FAULTS = ["INTEGER: 2", "INTEGER: 2"], ["INTEGER: 3", "INTEGER: 3"]


@pytest.fixture(scope="module")
def both() -> Iterator[tuple[Watched, Watched]]:
    directors = pair()
    for each in directors:
        each.trapd()
        each.dbus()
        each.up(CONF.replace("@HERE@", str(each.folder)))
    for each in directors:
        assert wait(lambda each=each: states(each) == MASTERS, 60) is not None, each.log.read_text()
    yield directors
    for each in directors:
        each.close()


def test_nothing_can_be_set(both) -> None:
    output = both[1].ask("snmpset", f"{KEEPALIVED}.2.3.1.7.1", "i", "7", community="private")
    assert "notWritable" in output


def test_the_bus_has_the_same_objects(both) -> None:
    outputs: list[list[str]] = []
    for each in both:
        replies = [
            each.busctl("tree", "--list", NAME),
            each.busctl("get-property", NAME, INSTANCE, f"{NAME}.Instance", "State"),
            each.busctl("get-property", NAME, INSTANCE, f"{NAME}.Instance", "Name"),
        ]
        for path in (DAEMON, INSTANCE):
            lines = each.busctl("introspect", NAME, path).splitlines()
            replies += sorted(" ".join(line.split()) for line in lines)
        outputs.append(replies)
    assert outputs[0] == outputs[1]
    assert outputs[1][1] == '(us) 2 "Master"\n'


def test_a_call_writes_the_data(both) -> None:
    for each in both:
        assert each.busctl("call", NAME, DAEMON, f"{NAME}.Vrrp", "PrintData") == ""
        assert " VRRP Instance = V\n" in (each.folder / "keepalived.data").read_text()


def test_the_same_signals_and_notifications_for_the_same_events(both) -> None:
    """A tracked link goes and comes back, the file is read again, the daemon ends."""
    events: dict[str, tuple[Event, Callable[[Watched], bool]]] = {
        "link down": (lambda each: each.batch("link set eth1 down"), lambda each: states(each) == FAULTS),
        "link up": (lambda each: each.batch("link set eth1 up"), lambda each: states(each) == MASTERS),
        "reload": (Watched.reload, lambda each: any("VrrpReloaded" in signal for signal in each.signals)),
        "stop": (Watched.down, lambda each: any("VrrpStopped" in signal for signal in each.signals)),
    }
    before = [(len(each.traps), len(each.signals)) for each in both]

    def notifications(place: int) -> tuple[list[tuple[str, ...]], list[str]]:
        """What one has sent since. Which of two virtual routers was a moment earlier does not count."""
        traps, signals = before[place]
        return sorted(both[place].traps[traps:]), sorted(both[place].signals[signals:])

    for name, (event, over) in events.items():
        for each in both:
            event(each)
        for each in both:
            assert wait(lambda each=each, over=over: over(each), 60) is not None, (name, each.log.read_text())
        wait(lambda: notifications(0) == notifications(1), 20)
        assert notifications(0) == notifications(1), name


def test_a_snmpd_that_is_restarted_has_the_tables_back_in_ten_seconds(both) -> None:
    ours = both[1]
    ours.up(CONF.replace("@HERE@", str(ours.folder)))
    assert wait(lambda: states(ours) == MASTERS, 60) is not None
    assert ours.snmpd_program is not None
    ours.stop(ours.snmpd_program)
    ours.snmpd()
    assert wait(lambda: states(ours) == MASTERS, 10) is not None
