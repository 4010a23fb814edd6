# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director sets for an address that all directors serve, by the states of its virtual router and by what it hears."""

from __future__ import annotations

from typing import Any, FrozenSet, Iterator, List

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.loop import Loop
from lvs_agent.peers_process import sharing
from lvs_agent.peers_process.sharing import Sharing
from lvs_agent.plan import shares as plan_shares
from lvs_agent.shares.agreement import CELLS, ShareState

VIP = "10.0.0.100"
FILE = """global_defs {
    @lvs_agent peer 127.0.0.2
    @lvs_agent peer_key 0123456789abcdef0123456789abcdef
}
vrrp_instance VI {
    interface eth0
    virtual_router_id 51
    priority 100
    @lvs_agent active_active
    virtual_ipaddress {
        10.0.0.100/24
    }
}
"""


class Kernel:
    """Notes what is set."""

    def __init__(self) -> None:
        self.trouble, self.heard, self.cells = "", True, frozenset[int]()
        self.log: List[str] = []

    def serve(self, one: Any) -> bool:
        self.log.append(f"serve {one.key}")
        return True

    def leave(self, one: Any) -> None:
        self.log.append(f"leave {one.key}")
        self.cells = frozenset()

    def accept(self, _one: Any, cells: FrozenSet[int]) -> bool:
        self.cells = cells
        return True

    def renew(self, _one: Any) -> bool:
        return not self.trouble

    def call(self, _one: Any) -> None:
        pass

    def hears(self, _one: Any) -> bool:
        return self.heard


@pytest.fixture
def director(monkeypatch: pytest.MonkeyPatch) -> Iterator[Sharing]:
    monkeypatch.setattr(sharing, "STEADY", 0.0)
    loop = Loop()
    made = Sharing(loop, lambda: frozenset({"127.0.0.2"}), lambda: None, lambda: None)
    made.kernel = Kernel()  # type: ignore[assignment]
    made.configure(plan_shares.plan(read(FILE, "x").document), ("127.0.0.2",))
    yield made
    loop.close()


def tell(director: Sharing, weight: int, view: str = "", *, master: bool = False) -> None:
    director.hear("127.0.0.2", {"name": "127.0.0.2", "shares": {VIP: ShareState(weight, view, master=master).told()}})


def test_alone_it_serves_all_as_master(director: Sharing) -> None:
    director.follow({"VI": "BACKUP"})
    assert director.kernel.log == []  # type: ignore[attr-defined]
    director.follow({"VI": "MASTER"})
    assert len(director.kernel.cells) == CELLS  # type: ignore[attr-defined]
    director.follow({"VI": "FAULT"})
    assert director.kernel.log == [f"serve {VIP}", f"leave {VIP}"]  # type: ignore[attr-defined]


def test_it_divides_when_the_other_one_agrees(director: Sharing) -> None:
    director.follow({"VI": "BACKUP"})
    tell(director, 1, master=True)
    assert not director.kernel.cells  # type: ignore[attr-defined]
    tell(director, 1, director.shares[VIP].stand.view, master=True)
    assert 0.45 < director.status()[VIP]["share"] < 0.55


def test_it_keeps_its_clients_when_another_one_comes_that_it_has_not_heard_yet(director: Sharing) -> None:
    director.follow({"VI": "MASTER"})
    director.kernel.heard = False  # type: ignore[attr-defined]
    tell(director, 0)
    tell(director, 1)
    assert 0.45 < director.status()[VIP]["share"] < 0.55


@pytest.mark.parametrize("why", ["standby", "not ready", "trouble", "deaf"])
def test_one_that_cannot_serve_gives_its_clients_away(director: Sharing, why: str) -> None:
    director.follow({"VI": "MASTER"})
    tell(director, 1, director.shares[VIP].stand.view)
    tell(director, 1, director.shares[VIP].stand.view)
    assert director.kernel.cells  # type: ignore[attr-defined]
    if why == "standby":
        director.requests = {"VI": ("standby", 1e9)}
    director.ready = why != "not ready"
    director.kernel.trouble = "no nft" if why == "trouble" else ""
    if why == "deaf":
        director.kernel.heard = False  # type: ignore[attr-defined]
        director._heard.clear()
    director.look()
    assert not director.kernel.cells  # type: ignore[attr-defined]
    assert director.shares[VIP].stand.weight == 0
    expected = {"trouble": "no nft", "deaf": "the switch does not send frames for 02:4c:56:53:04:33 to eth0"}
    assert director.status()[VIP]["trouble"].startswith(expected.get(why, ""))


def test_rules_that_another_program_removed_are_set_again(director: Sharing, monkeypatch: pytest.MonkeyPatch) -> None:
    director.follow({"VI": "MASTER"})
    director.kernel.cells = frozenset()  # type: ignore[attr-defined]
    monkeypatch.setattr(director.kernel, "renew", lambda _one: False)
    monkeypatch.setattr(sharing, "RENEW", 0.0)
    director.look()
    assert director.kernel.log == [f"serve {VIP}"] * 2  # type: ignore[attr-defined]
    assert len(director.kernel.cells) == CELLS  # type: ignore[attr-defined]


def test_it_takes_back_what_it_set(director: Sharing) -> None:
    director.follow({"VI": "MASTER"})
    director.close()
    assert director.kernel.log == [f"serve {VIP}", f"leave {VIP}"]  # type: ignore[attr-defined]


@pytest.mark.parametrize("told", [{"shares": []}, {"shares": {VIP: 1}, "name": "x"}, {"shares": {}}])
def test_another_form_is_refused(director: Sharing, told: Any) -> None:
    with pytest.raises(ValueError, match=r"form|mapping"):
        director.hear("127.0.0.2", told)
