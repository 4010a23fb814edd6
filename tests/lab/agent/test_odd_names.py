# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A running agent whose file is full of names and passwords that are no ASCII, or no UTF-8: nothing dies, each place has
the name in its own way.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from netns import wait
from speaker import Speaker

pytestmark = pytest.mark.netns(limit=120)

OLD = b"M\xfcnchen"
"""A u with dots in Latin-1."""
NAMES = (OLD, "Zürich".encode(), "a\u00a0b\u202ec".encode(), b"100%s", b"it's{}", b"x" * 900)
CONFIG = b"""
global_defs {
    router_id K\xf6ln
    vrrp_process_name vrrp-\xfc
    checker_process_name check-\xfc
    vrrp_notify_fifo /run/odd/fifo
    script_user root
    @lvs_agent metrics 127.0.0.1 9650
}
%s
virtual_server 192.0.2.80 21 {
    protocol TCP
    lvs_method NAT
    delay_loop 1
    real_server 192.0.2.1 21 {
        @lvs_agent FTP_CHECK {
        @lvs_agent     login \xfcser
        @lvs_agent     passwd pa\xdfwort
        @lvs_agent }
        MISC_CHECK {
            misc_path "/bin/echo \xfc"
        }
    }
}
"""
INSTANCE = b"""
vrrp_instance "%s" {
    interface eth0
    virtual_router_id %d
    state MASTER
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass p\xe4\xdf%%
    }
    virtual_ipaddress {
        192.0.2.%d
    }
    notify /run/odd/told
}
"""


def instances() -> bytes:
    return b"".join(INSTANCE % (name, number, 100 + number) for number, name in enumerate(NAMES, 1))


@pytest.fixture(scope="module")
def agent():
    speaker = Speaker("odd", "lvs-agent")
    speaker.batch("link add eth0 type veth peer name eth1", "link set eth0 up", "link set eth1 up")
    speaker.batch("address add 192.0.2.1/24 dev eth0")
    speaker.conf.write_bytes(CONFIG.replace(b"%s", instances(), 1))
    script = Path("/run/odd/told")
    script.write_text('#!/bin/sh\nprintf "%s\\n" "$2" >>/run/odd/names.$3\n')
    script.chmod(0o755)
    speaker.program = speaker.start(
        *speaker.agent("run", "-n", "-l", "-D", "-f", str(speaker.conf)), log=f"{speaker.folder}/log"
    )
    assert wait(lambda: len(masters(speaker)) == len(NAMES), 60, 0.2) is not None, speaker.log()
    yield speaker
    speaker.down()
    speaker.close()


def masters(agent):
    try:
        by_name = agent.status()["instances"]
    except (RuntimeError, KeyError, TypeError, ValueError):
        return []
    return [name for name, each in by_name.items() if each["state"] == "MASTER"]


def processes(agent):
    """The agent's process ids: nobody was started anew while they are the same."""
    return set(agent.run("pgrep", "-s", str(agent.program.pid), "-f", "lvs_agent").split())


def test_nobody_dies_of_a_name(agent) -> None:
    before = processes(agent)
    assert len(before) >= 4, "the parent, its children, their helpers"
    with agent:
        done = subprocess.run(["curl", "-s", "http://127.0.0.1:9650/metrics"], capture_output=True, check=False)
    scraped = done.stdout.decode("utf-8").splitlines()
    assert len([line for line in scraped if "\\\\xfcnchen" in line]) > 3, scraped
    assert agent.run(*agent.agent("status")).replace("\n", "").isprintable()
    assert "M\\xfcnchen" in agent.run(*agent.agent("status"))
    agent.run(*agent.agent("reload"))
    # One more process writes the table for the next start, and ends.
    assert wait(lambda: processes(agent) <= before, 20, 0.2) is not None, agent.log()
    assert " died" not in agent.log()
    assert "Traceback" not in agent.log()
    assert "M\\xfcnchen" in agent.log()


def test_scripts_get_the_bytes_of_the_file(agent) -> None:
    file = Path("/run/odd/names.MASTER")
    assert wait(lambda: file.exists() and len(file.read_bytes().splitlines()) == len(NAMES), 20, 0.2) is not None
    assert sorted(file.read_bytes().splitlines()) == sorted(NAMES)


def test_processes_are_called_so(agent) -> None:
    names = {path.read_bytes().strip() for path in Path("/proc").glob("[0-9]*/comm")}
    assert {b"vrrp-\xfc", b"check-\xfc"} <= names, names
