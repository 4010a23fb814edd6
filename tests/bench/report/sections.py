# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runs of `make bench`, in their order: first those with targets."""

from __future__ import annotations

from typing import NamedTuple

MAX_MINUTES = 68
"""For all together. What does not fit is run by hand, and ../results.md names its command."""


class Section(NamedTuple):
    """name: of its place in the page. seconds: about what it takes on a quiet machine with two cores. quick: options that
    follow the command's and replace them, to see only that it works."""

    name: str
    seconds: int
    command: str
    quick: str


_MATRIX = "fault_matrix.py --kernel new"
_PEERS = "--contenders agent,hash,defaults,haproxy"
_DAILY = "--contenders agent,previous,defaults,haproxy --method DR --faults daily --rounds 3"
"""NAT would make the run too long. The page has its command."""
_ONE_TRIAL = "--faults crash --rounds 1 --young --results .cache/bench/quick/matrix"
SECTIONS = (
    Section("daily", 650, f"{_MATRIX} {_DAILY}", _ONE_TRIAL),
    Section("matrix", 750, f"{_MATRIX} {_PEERS} --method DR --faults frequent,rare", _ONE_TRIAL),
    Section(
        "matrix-methods",
        135,
        f"{_MATRIX} --contenders agent,defaults --method NAT,TUN --faults power,crash --young",
        _ONE_TRIAL,
    ),
    Section(
        "crashes",
        270,
        f"{_MATRIX} --contenders agent,keepalived --faults crash --kinds web,pool --rounds 10 --load 2 --young"
        " --results .cache/bench/crashes",
        _ONE_TRIAL,
    ),
    Section("floating", 140, "floating_matrix.py", "--faults reload"),
    Section("sync-cost", 60, "sync_cost.py", "--connections 100 --rounds 2"),
    Section("planned-stop", 140, "planned_stop.py --rounds 3", "--rounds 1 --rate 20"),
    Section("large-table", 280, "large_table.py --sizes 10000,100000", "--sizes 500 --rate 5"),
    Section(
        "large-table-new",
        230,
        "large_table.py --kernel new --sizes 1000,100000,1000000",
        "--sizes 20,200,2000 --rate 5",
    ),
    Section("data-path", 90, "data_path.py --entries 1000,1000000", "--entries 100,1000 --requests 10 --rounds 2"),
    Section("many-routers", 100, "vrrp_many.py --interfaces 256", "--interfaces 4"),
    Section("steady", 70, "vrrp_steady.py --minutes 0.2", "--minutes 0.02 --instances 4 --load 0"),
    Section("ipvs", 130, "ipvs_scale.py --sizes 1000,10000", "--sizes 20,40 --reloads 1 --deaths 1"),
    Section("growth", 330, "agent_growth.py", "--vips 2 --directors 0 --servers 10 --seconds 1"),
    Section("failover", 170, "vrrp_failover.py --rounds 1", "--only v3-0.1 --times 1"),
    Section("takeover", 55, "vrrp_takeover.py --rounds 1 --times 4", "--times 1 --vips 2"),
    Section("checks", 35, "checks_tcp.py --servers 5000 --seconds 5 --rounds 1", "--servers 100 --seconds 2"),
    Section("shared-checks", 40, "checks_shared.py --seconds 5 --rounds 1", "--services 2 --seconds 1"),
    Section("commands", 60, "command_times.py --rounds 1 --play-servers 0", "--servers 2 --only check|own"),
    Section("load-agents", 35, "agent_polls.py --rounds 1 --seconds 6", "--servers 10 --seconds 1"),
    Section("storm", 30, "check_storm.py", "--servers 20 --hanging 2"),
    Section("monitoring", 65, "monitoring.py --seconds 2 --questions 3", "--routers 2 --seconds 1 --questions 1"),
    Section("plays", 180, "play_guests.py --rounds 1 . stock", ""),
)
