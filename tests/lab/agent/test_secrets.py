# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A marker as every secret that a file can have, played through all that a running agent and its commands give out."""

from __future__ import annotations

import signal
import subprocess

import pytest
from marker import shows
from netns import wait
from speaker import Speaker

pytestmark = pytest.mark.netns(limit=300)

MARK = "GEHEIM77"
CONFIG = f"""
$PW={MARK}
global_defs {{
    router_id lab
    smtp_server 192.0.2.9
    @lvs_agent smtp_starttls
    @lvs_agent smtp_auth_user lvs
    @lvs_agent smtp_auth_pass {MARK}
    @lvs_agent metrics 127.0.0.1 9650
}}
vrrp_instance V {{
    interface eth0
    virtual_router_id 5
    authentication {{
        auth_type PASS
        auth_pass ${{PW}}
    }}
    virtual_ipaddress {{
        192.0.2.80
    }}
}}
virtual_server 192.0.2.80 3306 {{
    lvs_sched rr
    lvs_method NAT
    protocol TCP
    delay_loop 1
    real_server 192.0.2.2 3306 {{
        @lvs_agent MYSQL_CHECK {{
        @lvs_agent     login lvs
        @lvs_agent     passwd {MARK}
        @lvs_agent }}
        @lvs_agent GRPC_CHECK {{
        @lvs_agent     connect_ip 127.0.0.1
        @lvs_agent     connect_port 9650
        @lvs_agent     header authorization "Bearer {MARK}"
        @lvs_agent }}
        HTTP_GET {{
            connect_ip 127.0.0.1
            connect_port 9650
            url {{
                path /
                @lvs_agent header X-Token {MARK}
                @lvs_agent username {MARK}
                @lvs_agent password {MARK}
            }}
        }}
        @lvs_agent IMAP_CHECK {{
        @lvs_agent     login lvs
        @lvs_agent     passwd {MARK}
        @lvs_agent }}
    }}
}}
"""
WRONG = (
    f"auth_pass: {MARK}",
    f"auth_pass={MARK}",
    f"auth_pass {MARK} two",
    f"auth_pass {MARK}#x",
    f'auth_pass "{MARK}',
    f"auth_pas {MARK}",
    f"smtp_password {MARK}",
)
COMMANDS = (
    ("check", "{conf}"),
    ("check", "--format", "json", "{conf}"),
    ("dump", "--mask", "{conf}"),
    ("dump", "--mask", "--format", "conf", "{conf}"),
    ("status", "--verbose"),
    ("status", "--json"),
    ("reload",),
    ("drain",),
)


@pytest.fixture(scope="module")
def agent():
    """An agent that serves this file, its checks failing; and all that it was heard to say."""
    speaker = Speaker("secrets", "lvs-agent")
    speaker.batch("link add eth0 type veth peer name eth1", "link set eth0 up", "link set eth1 up")
    speaker.batch("address add 192.0.2.1/24 dev eth0")
    speaker.conf.write_text(CONFIG)
    words = ("run", "-n", "-l", "-D", "-f", str(speaker.conf))
    speaker.program = speaker.start(
        "env", f"TMPDIR={speaker.folder}", *speaker.agent(*words), log=f"{speaker.folder}/log"
    )
    assert wait(speaker.child, 60, 0.2), speaker.log()
    yield speaker
    speaker.down()
    speaker.close()


def output_of(host, *words: str) -> str:
    """What a command prints, whatever it thinks of the file."""
    line = [word.format(conf=host.conf) for word in words]
    command = host.agent(*line) if words[0] in ("status", "reload", "drain") else host.agent(*line)[:-2]
    with host:
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert "Traceback" not in done.stderr, done.stderr
    return done.stdout + done.stderr


def test_a_file_that_serves(agent) -> None:
    for words in COMMANDS:
        assert not shows(output_of(agent, *words), MARK), words
    with agent:
        metrics = subprocess.run(["curl", "-s", "http://127.0.0.1:9650/metrics"], capture_output=True, check=False)
    assert b"lvs_agent_" in metrics.stdout
    assert not shows(metrics.stdout, MARK)
    assert not shows(agent.log(), MARK)


@pytest.mark.parametrize("line", WRONG)
def test_a_file_that_is_refused_or_odd(agent, line) -> None:
    agent.conf.write_text(CONFIG.replace("auth_pass ${PW}", line))
    try:
        for words in (("check", "{conf}"), ("reload",), ("status",), ("status", "--json")):
            text = output_of(agent, *words)
            assert not shows(text, MARK), words
            assert words[0] != "check" or ":16:" in text, "the mistake has its place and its reason"
    finally:
        agent.conf.write_text(CONFIG)
    assert not shows(agent.log(), MARK)


def test_what_signals_write(agent) -> None:
    agent.program.send_signal(signal.SIGUSR1)
    for name in ("status.json", "keepalived.data", "keepalived_check.data", "keepalived_parent.data"):
        file = agent.folder / name
        assert wait(file.exists, 20, 0.2) is not None, list(agent.folder.iterdir())
        assert not shows(file.read_bytes(), MARK), name
