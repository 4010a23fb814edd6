# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom the guard counts as a holder of a VIP, beside a proxy for every address, and on a starved host."""

from __future__ import annotations

import contextlib
import time

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import holders
from ansible_collections.lvs.cluster.plugins.module_utils.change.observer import Observer
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import SELF, ExpectedState
from netns import Host, becomes, bridge, plug

pytestmark = pytest.mark.netns(limit=60)

VIP, PROXY, RIVAL = "10.8.0.80", "02:00:00:00:00:01", "02:00:00:00:00:02"


def test_a_proxy_is_no_second_holder_and_hides_none():
    director, rival, proxy = Host("d1"), Host("d2"), Host("proxy")
    bridge("lan")
    for number, host in enumerate((director, rival, proxy), 1):
        plug(host, "eth0", "lan", f"10.8.0.{number}/24")
    proxy.batch(f"link set eth0 address {PROXY}", "route add local 10.8.0.0/25 dev lo")
    rival.batch(f"link set eth0 address {RIVAL}")
    with director:
        observer = Observer(ExpectedState(addresses=(VIP,)), ["eth0"])

    def observe():
        with director:
            return holders(observer.observe(0.5), VIP)

    with contextlib.closing(observer):
        becomes(observe, {PROXY})
        director.batch(f"address add {VIP}/24 dev eth0")
        becomes(observe, {SELF})
        rival.batch(f"address add {VIP}/24 dev eth0")
        becomes(observe, {SELF, RIVAL})


@pytest.mark.parametrize("count", [1, 100])
def test_a_starved_guard_still_sees_the_holder(monkeypatch, count):
    director, master = Host(f"d1-{count}"), Host(f"d2-{count}")
    bridge(f"lan{count}")
    for number, host in enumerate((director, master), 1):
        plug(host, "eth0", f"lan{count}", f"10.8.0.{number}/24")
    vips = tuple(f"10.8.0.{100 + number}" for number in range(count))
    master.batch(f"link set eth0 address {RIVAL}", *(f"address add {vip}/24 dev eth0" for vip in vips))
    with director:
        observer = Observer(ExpectedState(addresses=vips), ["eth0"])

    def observe():
        with director:
            view = observer.observe(0.5)
        return {holders(view, vip) for vip in vips}

    def stop_late(reason):
        time.sleep(1.3)
        stop(reason)

    with contextlib.closing(observer):
        becomes(observe, {frozenset({RIVAL})})
        stop = observer._loop.stop
        monkeypatch.setattr(observer._loop, "stop", stop_late)
        assert observe() == {frozenset({RIVAL})}
        master.batch("address flush dev eth0")
        observe()
        assert observe() == {frozenset()}
