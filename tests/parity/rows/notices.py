# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is told of a change of state: notify scripts, FIFOs, mails."""

from __future__ import annotations

from ..row import RECORDER, ROOT, SECURE, OnPurpose, Row, block, script, tracked, vrrp

ALL = (
    "\n".join(f'notify_{state} "{RECORDER} {state}"' for state in ("master", "backup", "fault", "stop"))
    + f"\nnotify {RECORDER}"
)
DOWN, UP = "ip link set eth0 down", "ip link set eth0 up"
MAIL = block(
    "global_defs",
    "router_id lab",
    "notification_email {",
    "ops@lab.example",
    "}",
    "notification_email_from lvs@lab.example",
    "smtp_server 10.0.0.9",
    "smtp_alert",
)
TWO = vrrp(name="V") + vrrp(name="W", vrid=52, addresses="10.0.0.101/24")
FAILS = "/usr/bin/test -e /run/good"

ROWS = (
    Row(
        "notify",
        "All notify scripts of an instance: start, link down, link up, stop",
        ROOT + vrrp(ALL),
        ("start", DOWN, UP, "stop"),
    ),
    Row(
        "notify-arguments",
        "A notify script with arguments, without quotes",
        ROOT + vrrp(f"notify_master {RECORDER} one two"),
    ),
    Row(
        "notify-user",
        "notify with a user behind it",
        ROOT + vrrp("notify /run/who nobody"),
        ("touch /run/user; chmod 666 /run/user; start", "cat /run/user"),
        files={"who": "#!/bin/sh\nid -un >/run/user\n"},
    ),
    Row("notify-missing", "A notify script that is not there", ROOT + vrrp("notify /run/none")),
    Row(
        "notify-no-shebang",
        "A notify script without a shebang line",
        ROOT + vrrp("notify /run/bare"),
        ("chmod 755 /run/bare; start",),
        files={"bare": "echo bare >>/run/calls\n"},
    ),
    Row("notify-bare", "A notify script that is a bare command on PATH", ROOT + vrrp("notify told")),
    Row(
        "notify-security",
        "enable_script_security and a notify script that everybody may write",
        SECURE + vrrp("notify /run/open"),
        ("chmod 777 /run/open; start",),
        files={"open": "#!/bin/sh\necho open >>/run/calls\n"},
        quick=True,
    ),
    Row(
        "notify-slow",
        "A notify script that takes 2 s, and quick changes",
        ROOT + vrrp("notify /run/slow"),
        ("start", f"{DOWN}; sleep 0.5; {UP}; sleep 2; {DOWN}"),
        files={"slow": '#!/bin/sh\necho "begin $3" >>/run/calls\nsleep 2\necho "end $3" >>/run/calls\n'},
        quiet=4,
        differs=OnPurpose(
            "the scripts of one instance run one after the other, in the order of the events", ("calls",)
        ),
    ),
    Row(
        "notify-never-ends",
        "A notify script never ends; the engine stops",
        ROOT + vrrp("notify /run/never"),
        ("start", "stop; sleep 1; pgrep -fc 'sleep 4321'"),
        files={"never": "#!/bin/sh\nexec sleep 4321\n"},
        quick=True,
    ),
    Row(
        "notify-script-first-run",
        "Notices when a tracked script fails its first run",
        ROOT + script(FAILS) + vrrp(f"{ALL}\n{tracked('script', 'chk')}"),
        ("start", "touch /run/good"),
        quick=True,
    ),
    Row(
        "notify-priority",
        "notify_priority_changes: the FIFO hears of a weight",
        ROOT + script(FAILS, "weight 20") + vrrp(f"notify_priority_changes true\n{tracked('script', 'chk')}"),
        ("start", "touch /run/good", "rm /run/good"),
    ),
    Row(
        "notify-lower-priority",
        "notify_master_rx_lower_pri, and another router with a lower priority wakes up",
        ROOT + vrrp(f'priority 150\nnotify_master_rx_lower_pri "{RECORDER} lower"\nlower_prio_no_advert'),
        ("start", "lan: rival rival.conf\nsleep 1; lan: kill $(cat /run/rival)"),
        files={"rival.conf": vrrp("priority 50")},
    ),
    Row(
        "fifo-made",
        "The engine creates its notify_fifo, which is examined after the start and after the stop",
        block("global_defs", "notify_fifo /run/own.fifo") + vrrp(),
        ("start; stat -c '%a %U' /run/own.fifo", "stop; ls /run/own.fifo"),
        plain=True,
        quick=True,
        differs=OnPurpose("when the agent stops, it removes the FIFO that it created", ("said",)),
    ),
    Row(
        "fifo-vrrp",
        "vrrp_notify_fifo beside notify_fifo",
        block("global_defs", "vrrp_notify_fifo /run/own.fifo") + vrrp(),
        ("mkfifo /run/own.fifo; cat <>/run/own.fifo >/run/calls &\nstart", "stop"),
    ),
    Row(
        "fifo-script",
        "notify_fifo_script reads the FIFO",
        ROOT + block("global_defs", "vrrp_notify_fifo /run/own.fifo", "vrrp_notify_fifo_script /run/reader") + vrrp(),
        ("start", "stop; sleep 1; pgrep -c reader"),
        files={"reader": '#!/bin/sh\nwhile read -r line; do echo "$line" >>/run/calls; done <"$1"\n'},
        differs=OnPurpose("the agent also tells the script that the instance has stopped", ("calls",)),
    ),
    Row(
        "fifo-is-file",
        "A regular file with the text `mine` is at the path of the FIFO",
        block("global_defs", "notify_fifo /run/own.fifo") + vrrp(),
        ("echo mine >/run/own.fifo; start", "cat /run/own.fifo"),
        plain=True,
        differs=OnPurpose("the agent does not overwrite a file that is not a FIFO", ("said",)),
    ),
    Row(
        "fifo-no-reader",
        "Nobody reads the FIFO",
        block("global_defs", "notify_fifo /run/own.fifo") + vrrp(),
        ("start", DOWN, UP, "stop"),
        plain=True,
    ),
    Row(
        "mail",
        "Mails of an instance: start, link down, link up, stop",
        ROOT + MAIL + vrrp(),
        ("lan: mailbox\nstart", DOWN, UP, "stop"),
        differs=OnPurpose("the agent also delivers the mail about its stop", ("mails",)),
    ),
    Row(
        "mail-group",
        "Mails of a sync group",
        ROOT + MAIL + block("vrrp_sync_group G", "group {", "V", "W", "}", "smtp_alert") + TWO,
        ("lan: mailbox\nstart", DOWN, UP, "stop"),
        differs=OnPurpose("the agent also delivers the mails about its stop", ("mails",)),
    ),
    Row(
        "mail-no-faults",
        "no_email_faults",
        ROOT + MAIL + block("global_defs", "no_email_faults") + vrrp(),
        ("lan: mailbox\nstart", DOWN, UP),
    ),
    Row("mail-no-server", "Nobody answers at smtp_server", ROOT + MAIL + vrrp(), ("start", DOWN, UP, "stop")),
)
