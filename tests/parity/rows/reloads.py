# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reload (SIGHUP) with each kind of change, over a director that is MASTER."""

from __future__ import annotations

from ..row import RECORDER, ROOT, OnPurpose, Row, block, script, tracked, vrrp
from .groups import inside

NOTIFY = f"notify {RECORDER}"
TWO = vrrp() + vrrp(name="W", vrid=52, addresses="10.0.0.101/24")
FAILS = "/usr/bin/test -e /run/good"
OTHERWISE = vrrp(name="W") + vrrp(vrid=52, addresses="10.0.0.101/24")
"""The same with the names exchanged."""
SECOND = vrrp("version 2\nadvert_int 1").replace("version 3\n    advert_int 0.2", "")


def change(name: str, what: str, before: str, after: str, before_start: str = "", **more: object) -> Row:
    """A row of one reload from one file to another."""
    files, steps = {"new.conf": after}, (f"{before_start}start", "become new.conf")
    return Row(f"reload-{name}", what, before, steps, files=files, **more)  # type: ignore[arg-type]


ROWS = (
    Row("reload-nothing", "Nothing has changed", ROOT + vrrp(NOTIFY), ("start", "reload"), quick=True),
    Row("reload-twice", "Two at once", ROOT + vrrp(NOTIFY), ("start", "signal HUP; reload")),
    Row(
        "reload-fifo-states",
        "fifo_write_vrrp_states_on_reload",
        block("global_defs", "fifo_write_vrrp_states_on_reload") + vrrp(),
        ("start", "reload"),
        differs=OnPurpose("at a reload, the agent also writes the state of a master to the FIFO", ("states",)),
    ),
    change("address-more", "An address more", vrrp(), vrrp(addresses="10.0.0.100/24\n10.0.0.101/24"), quick=True),
    change("address-less", "An address less", vrrp(addresses="10.0.0.100/24\n10.0.0.101/24"), vrrp(), quick=True),
    change("address-other", "Another address in its place", vrrp(), vrrp(addresses="10.0.0.102/24")),
    change("address-prefix", "The same address with another prefix", vrrp(), vrrp(addresses="10.0.0.100/32")),
    change("priority", "Another priority", ROOT + vrrp(NOTIFY), ROOT + vrrp(f"{NOTIFY}\npriority 50"), quick=True),
    change("interval", "Another advert_int", vrrp(), vrrp().replace("0.2", "0.4")),
    change(
        "vrid",
        "Another virtual_router_id",
        ROOT + vrrp(NOTIFY),
        ROOT + vrrp(NOTIFY, vrid=77),
    ),
    change(
        "interface",
        "Another interface",
        vrrp(),
        vrrp().replace("eth0", "eth1"),
    ),
    change("instance-more", "An instance more", vrrp(), TWO),
    change(
        "instance-less",
        "An instance less",
        ROOT
        + vrrp(f"{NOTIFY}\nnotify_deleted {RECORDER}")
        + vrrp(f'{NOTIFY}\nnotify_deleted "{RECORDER} deleted"', name="W", vrid=52, addresses="10.0.0.101/24"),
        ROOT + vrrp(NOTIFY),
    ),
    change("instance-renamed", "An instance has another name", vrrp(), vrrp(name="W")),
    change(
        "all-gone",
        "The file is empty",
        vrrp(),
        "# nothing\n",
    ),
    change("route-more", "A virtual route more", vrrp(), vrrp("virtual_routes {\n10.9.0.0/24 via 10.0.0.9\n}")),
    change("route-less", "A virtual route less", vrrp("virtual_routes {\n10.9.0.0/24 via 10.0.0.9\n}"), vrrp()),
    change(
        "script-more",
        "A tracked script more, and it fails",
        ROOT + vrrp(),
        ROOT + script(FAILS) + vrrp(tracked("script", "chk")),
    ),
    change(
        "script-less",
        "The tracked script that fails is taken out",
        ROOT + script(FAILS) + vrrp(tracked("script", "chk")),
        ROOT + vrrp(),
    ),
    change(
        "group",
        "Two instances are put into a sync group",
        TWO,
        block("vrrp_sync_group G", "group {", "V", "W", "}") + TWO,
    ),
    change(
        "group-new-member",
        "A reload enlarges a sync group",
        block("vrrp_sync_group G", "group {", "V", "}") + vrrp(),
        block("vrrp_sync_group G", "group {", "V", "W", "}") + TWO,
        differs=OnPurpose("a master keeps serving when its group gets a new member", ("lost", "states")),
    ),
    change(
        "group-fault",
        "A master is put into a sync group with an instance in FAULT",
        vrrp() + inside(),
        block("vrrp_sync_group G", "group {", "V", "W", "}") + vrrp() + inside(),
        before_start="ip link set eth1 down; ",
    ),
    change(
        "group-less",
        "The sync group is gone, and one of its members is in FAULT",
        block("vrrp_sync_group G", "group {", "V", "W", "}") + vrrp() + inside(),
        vrrp() + inside(),
        before_start="ip link set eth1 down; ",
    ),
    change("version", "Another version of VRRP", vrrp(), SECOND, quiet=5),
    change("names", "Two instances exchange their names", TWO, OTHERWISE),
    change(
        "unicast",
        "A reload adds unicast_peer",
        vrrp(),
        vrrp("unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.9\n}"),
        differs=OnPurpose("the instance is still the same virtual router, so it stays master", ("lost", "states")),
    ),
    change(
        "vmac",
        "use_vmac is added",
        vrrp(),
        vrrp("use_vmac"),
        quiet=3,
    ),
    change(
        "vmac-less",
        "use_vmac is taken out",
        vrrp("use_vmac"),
        vrrp(),
        quiet=3,
    ),
    change("unknown-word", "An unknown keyword", vrrp(), vrrp("no_such_word")),
    change("unclosed", "A closing brace is missing", vrrp(), vrrp().rstrip().removesuffix("}")),
    change(
        "address-wrong",
        "Reload with an invalid address",
        vrrp(),
        vrrp(addresses="10.0.0.300/24"),
        differs=OnPurpose("a reload never ends the engine", ("status",)),
    ),
    change(
        "interface-missing",
        "Reload with a missing interface",
        vrrp(),
        vrrp().replace("eth0", "eth7"),
        differs=OnPurpose(
            "a reload never ends the engine: the instance waits for its interface",
            ("addresses", "lost", "states", "status"),
        ),
    ),
    Row(
        "reload-file-gone",
        "Reload without the file",
        vrrp(),
        ("start", 'rm "$conf"; reload'),
        differs=OnPurpose("a file that cannot be read changes nothing", ("addresses", "lost", "states")),
    ),
    Row(
        "reload-check",
        "reload_check_config, and a file with a mistake",
        block("global_defs", "reload_check_config") + vrrp(),
        ("start", "become new.conf"),
        files={
            "new.conf": block("global_defs", "reload_check_config")
            + vrrp("no_such_word\npriority 50", addresses="10.0.0.101/24")
        },
    ),
    Row(
        "reload-as-fault", "While in FAULT", vrrp(), ("start", "ip link set eth0 down", "reload", "ip link set eth0 up")
    ),
    Row(
        "reload-delay",
        "vrrp_startup_delay: an instance that a reload adds does not wait",
        block("global_defs", "vrrp_startup_delay 3") + vrrp(),
        ("start", "become new.conf; sleep 2; ip -o addr | grep -c 10.0.0.101"),
        files={"new.conf": block("global_defs", "vrrp_startup_delay 3") + TWO},
        quiet=4,
    ),
)
