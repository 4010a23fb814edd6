# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests that undo a harmful move of `upgrade`, on three directors whose master has the lowest priority."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.hand_over import Departure, Results
from netns import becomes
from vrrp_segment import VIP, Director, segment

pytestmark = pytest.mark.netns(limit=120)

TEXT = (
    "vrrp_instance V {{\ninterface eth0\nvirtual_router_id 51\nversion 3\nadvert_int 0.5\nnopreempt\npriority {}\n"
    "virtual_ipaddress {{\n{}/24\n}}\n}}\n"
)
MOVE = {"host": "d1", "command": "takeover", "instances": ["V"], "successor": "d1", "rivals": [["d2", "V"]]}


def test_the_vip_returns_to_keepalived_and_not_to_the_other_backup():
    with segment() as hosts:
        master = Director(3)
        directors = {"d1": hosts.d1, "d2": hosts.d2, "d3": master}

        def list_holders():
            return [name for name, director in directors.items() if director.has(VIP)]

        def carry_out(requests):
            for request in requests:
                director, command = directors[request.host], "takeover" if request.state == "master" else "standby"
                director.run(*director.agent(command, "--for", str(request.duration), *request.routers))

        try:
            master.engine = "keepalived"
            master.conf.write_text(TEXT.format(180, VIP))
            master.up()
            becomes(list_holders, ["d3"])
            for director, priority in ((hosts.d1, 200), (hosts.d2, 190)):
                director.serve(TEXT.format(priority, VIP))
                becomes(lambda director=director: bool(director.child()), expected=True)
                becomes(lambda director=director: director.status()["instances"]["V"]["master"], "10.0.0.3")
            departure = Departure([MOVE], list(directors), {})
            carry_out(departure.plan_moves())
            becomes(list_holders, ["d1"])
            carry_out(departure.plan_undo(Results()))
            becomes(list_holders, ["d3"], limit=3)
        finally:
            master.close()
