# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracked scripts: found or not, allowed or not, and what their verdicts do."""

from __future__ import annotations

from ..row import ROOT, SECURE, OnPurpose, Row, block, script, tracked, vrrp

TRACK = vrrp(tracked("script", "chk"))
FILE = "/usr/bin/test -e /run/good"
GOOD, BAD = "touch /run/good", "rm /run/good"
PRIORITIES = block("global_defs", "vrrp_notify_priority_changes")
AS_KEEPALIVED_SCRIPT = "#!/bin/sh\nid -un >/run/user\nchmod 644 /run/user\n"

ROWS = (
    Row(
        "script-fails",
        "A tracked script fails, then is fine",
        ROOT + script(FILE) + TRACK,
        (f"{GOOD}; start", BAD, GOOD),
        quick=True,
    ),
    Row("script-fails-first", "It fails from the start, then is fine", ROOT + script(FILE) + TRACK, ("start", GOOD)),
    Row("script-init-fail", "The same with init_fail", ROOT + script(FILE, "init_fail") + TRACK, ("start", GOOD)),
    Row(
        "script-weight",
        "With weight -30 the priority falls and comes back",
        ROOT + PRIORITIES + script(FILE, "weight -30") + TRACK,
        (f"{GOOD}; start", BAD, GOOD),
        quick=True,
    ),
    Row(
        "script-weight-up",
        "A tracked script with weight 30 succeeds",
        ROOT + PRIORITIES + script(FILE, "weight 30") + TRACK,
        (f"{GOOD}; start", BAD, GOOD),
        differs=OnPurpose(
            "the scripts' first results count before the first state is notified", ("states",), always=False
        ),
    ),
    Row(
        "script-rise-fall",
        "fall 3 and rise 2: one failure alone does not count",
        ROOT + script("/run/flaky", "fall 3", "rise 2") + TRACK,
        ("start", "touch /run/once; patiently test ! -e /run/once", "touch /run/bad", "rm /run/bad"),
        files={"flaky": "#!/bin/sh\n[ ! -e /run/bad ] || exit 1\n[ ! -e /run/once ] || { rm /run/once; exit 1; }\n"},
        quiet=4,
    ),
    Row(
        "script-hangs",
        "It hangs, with timeout 1",
        ROOT + script("/run/hang", "timeout 1") + TRACK,
        ("start", "touch /run/bad", "rm /run/bad"),
        files={"hang": "#!/bin/sh\n[ ! -e /run/bad ] || exec sleep 60\n"},
        quiet=4,
    ),
    Row(
        "script-untracked-name",
        "track_script names a script that is not declared",
        ROOT + vrrp(tracked("script", "other")),
    ),
    Row("script-missing", "The script's file is not there", ROOT + script("/run/none") + TRACK),
    Row(
        "script-missing-comes",
        "It is not there; then it is written, and the engine reloads",
        ROOT + script("/run/later") + TRACK,
        ("start", "printf '#!/bin/sh\\nexit 1\\n' >/run/later; chmod 755 /run/later", "reload"),
    ),
    Row(
        "script-not-executable",
        "It may not be executed",
        ROOT + script("/run/plain") + TRACK,
        files={"plain": "exit 0\n"},
    ),
    Row(
        "script-loses-permission",
        "It is fine, and loses its permission",
        ROOT + script("/run/fine") + TRACK,
        ("start", "chmod 644 /run/fine", "chmod 755 /run/fine"),
        files={"fine": "#!/bin/sh\nexit 0\n"},
    ),
    Row(
        "script-deleted",
        "It is fine, is deleted, and comes back",
        ROOT + script("/run/fine") + TRACK,
        ("start", "mv /run/fine /run/away", "mv /run/away /run/fine"),
        files={"fine": "#!/bin/sh\nexit 0\n"},
    ),
    Row(
        "script-without-shebang",
        "It has no shebang line",
        ROOT + script("/run/bare") + TRACK,
        ("chmod 755 /run/bare; start",),
        files={"bare": "exit 0\n"},
    ),
    Row(
        "script-shell-words",
        "A line of shell for a script: [[ -f /tmp/x ]] && exit 1 || exit 0",
        SECURE + script("[[ -f /tmp/x ]] && exit 1 || exit 0") + TRACK,
    ),
    Row("script-bare-command", "A bare command: pidof sleep", ROOT + script("pidof sleep") + TRACK),
    Row(
        "script-bare-command-secure",
        "The same with enable_script_security",
        SECURE + script("pidof sleep") + TRACK,
    ),
    Row(
        "script-no-user",
        "script_user names nobody",
        block("global_defs", "script_user nosuchuser") + script("/bin/false") + TRACK,
    ),
    Row(
        "script-no-user-secure",
        "The same with enable_script_security",
        block("global_defs", "enable_script_security", "script_user nosuchuser") + script("/bin/false") + TRACK,
    ),
    Row(
        "security-no-user",
        "enable_script_security, no script_user, and no user keepalived_script",
        # with another line before this one keepalived has found its default user already
        block("global_defs", "enable_script_security", "notify_fifo /run/notify.fifo root")
        + script("/run/who")
        + TRACK,
        ("start", "cat /run/user"),
        files={"who": AS_KEEPALIVED_SCRIPT},
        plain=True,
    ),
    Row(
        "security-user",
        "The same where that user is there",
        block("global_defs", "enable_script_security") + script("/run/who") + TRACK,
        ("user keepalived_script; touch /run/user; chmod 666 /run/user; start", "cat /run/user"),
        files={"who": "#!/bin/sh\nid -un >/run/user\n"},
    ),
    Row(
        "no-security-user",
        "No script_user and no security, and the user keepalived_script is there",
        script("/run/who") + TRACK,
        ("user keepalived_script; touch /run/user; chmod 666 /run/user; start", "cat /run/user"),
        files={"who": "#!/bin/sh\nid -un >/run/user\n"},
    ),
    Row(
        "security-writable",
        "enable_script_security, root, and a script that everybody may write",
        SECURE + script("/run/open") + TRACK,
        ("chmod 777 /run/open; start",),
        files={"open": "#!/bin/sh\nexit 1\n"},
    ),
    Row(
        "security-writable-folder",
        "The same where its folder is one that somebody else may write",
        SECURE + script("/run/ours/chk") + TRACK,
        ("chown 1000 /run/ours; start",),
        files={"ours/chk": "#!/bin/sh\nexit 1\n"},
    ),
    Row(
        "no-security-writable",
        "Without enable_script_security",
        ROOT + script("/run/open") + TRACK,
        ("chmod 777 /run/open; start",),
        files={"open": "#!/bin/sh\nexit 1\n"},
    ),
    Row("script-below-link", "A script's directory is a link: /bin/false", ROOT + script("/bin/false") + TRACK),
    Row("script-below-link-secure", "The same with enable_script_security", SECURE + script("/bin/false") + TRACK),
    Row(
        "script-user-word",
        "user of the script itself",
        ROOT + script("/run/who", "user nobody") + TRACK,
        ("touch /run/user; chmod 666 /run/user; start", "cat /run/user"),
        files={"who": "#!/bin/sh\nid -un >/run/user\n"},
    ),
    Row(
        "script-environment",
        "What a script has of the environment",
        ROOT + script("/run/environment") + TRACK,
        ("export SITE=one; start", "cat /run/has"),
        files={"environment": '#!/bin/sh\necho "SITE=$SITE PATH=${PATH:+set}" >/run/has\n'},
    ),
    Row(
        "script-folder",
        "Which folder and umask a script has",
        ROOT + script("/run/folder") + TRACK,
        ("start", "cat /run/has"),
        files={"folder": '#!/bin/sh\necho "$(pwd) $(umask)" >/run/has\n'},
    ),
    Row(
        "script-readable",
        "A script that only asks whether a file can be opened: </run/good",
        ROOT + script("</run/good") + TRACK,
        (f"{GOOD}; start", BAD, GOOD),
    ),
    Row(
        "script-arguments",
        "Arguments with blanks in quotes",
        ROOT + block("vrrp_script chk", "script \"/run/arguments 'a b' c\"", "interval 1") + TRACK,
        ("start", "cat /run/has"),
        files={"arguments": '#!/bin/sh\nprintf "<%s>" "$@" >/run/has\n'},
    ),
    Row("script-no-command", "A vrrp_script without a script", ROOT + block("vrrp_script chk", "interval 1") + TRACK),
    Row(
        "scripts-two",
        "Two scripts are tracked, and only the one without a weight can cause FAULT",
        ROOT
        + PRIORITIES
        + script("/usr/bin/test -e /run/one", "weight -20", name="one")
        + script("/usr/bin/test -e /run/two", name="two")
        + vrrp(tracked("script", "one", "two")),
        ("touch /run/one /run/two; start", "rm /run/one", "rm /run/two", "touch /run/one /run/two"),
        differs=OnPurpose(
            "the scripts' first results count before the first state is notified", ("states",), always=False
        ),
    ),
)
