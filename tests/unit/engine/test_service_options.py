# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options in the environment files of keepalived's service, as Debian and Red Hat install and operators write them."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine.service_options import named_file, other_file

DEBIAN = (
    '# Options to pass to keepalived\n\n# DAEMON_ARGS are appended to the keepalived command-line\nDAEMON_ARGS="{}"\n'
)
RED_HAT = '# --dump-conf  -d  Dump the configuration data.\n\nKEEPALIVED_OPTIONS="{}"\n'


@pytest.mark.parametrize(
    ("arguments", "file"),
    [
        ("", None),
        ("-D", None),
        ("-i lb1 -s red -V", None),
        ("-f /etc/lb.conf", "/etc/lb.conf"),
        ("-D -f/etc/lb.conf", "/etc/lb.conf"),
        ("-Df /etc/lb.conf -V", "/etc/lb.conf"),
        ("--use-file=/etc/lb.conf", "/etc/lb.conf"),
        ("--use-file /etc/lb.conf -D", "/etc/lb.conf"),
        ("-f /etc/a.conf -f /etc/b.conf", "/etc/b.conf"),
        ("-p /run/f -i f", None),
        ("-Mf -D", None),
    ],
)
def test_the_file_that_keepalived_runs(arguments: str, file) -> None:
    assert named_file({"/etc/default/keepalived": DEBIAN.format(arguments)}) == file
    assert named_file({"/etc/sysconfig/keepalived": RED_HAT.format(arguments)}) == file


@pytest.mark.parametrize(
    "text",
    [
        "",
        'DAEMON_ARGS="-f',
        "#DAEMON_ARGS=-f /etc/x",
        "OTHER=-f /etc/x",
        'DAEMON_ARGS="-f /etc/x"\nDAEMON_ARGS=""',
        'DAEMON_ARGS="-f"',
    ],
)
def test_what_names_none(text: str) -> None:
    assert named_file({"/etc/default/keepalived": text}) is None


def test_a_service_that_reads_another_file_is_told() -> None:
    texts = {"/etc/default/keepalived": DEBIAN.format("-D -f /etc/lb.conf")}
    assert other_file(texts, "/etc/lb.conf") is None
    assert other_file({}, "/etc/keepalived/keepalived.conf") is None
    message = other_file(texts, "/etc/keepalived/keepalived.conf")
    assert message is not None
    assert message.startswith("/etc/default/keepalived has the option -f /etc/lb.conf")
