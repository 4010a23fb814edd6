# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director in its unit's sandbox: all that the agent and users' scripts do there works; and -vvv shows no secret.

`make safe`. Prints the exposure that systemd-analyze sees.
"""

from __future__ import annotations

import json

import director_plays
import plays
import pytest
from marker import shows
from netns import wait

pytestmark = pytest.mark.hosts

VIP, SECRET = "10.9.0.80", "GEHEIM77"
# What notify scripts do out there: storage, another user, other processes, files anywhere.
SCRIPT = """#!/bin/sh -e
[ "$3" = MASTER ] || exit 0
mkdir -p /srv/shared; mount -t tmpfs shared /srv/shared
runuser -u nobody -- id -un >/srv/shared/user
pidof sshd >/srv/shared/sshd
nft add table bridge lab
touch /etc/told /home/told /tmp/told
echo "$@" >/srv/shared/done
"""
CHECK = "#!/bin/sh\ntouch /var/tmp/checked; ping -c 1 -W 5 $1 >/dev/null\n"
CONFIG = f"""
global_defs {{
    script_user root
    enable_script_security
    smtp_server 10.9.0.11
    @lvs_agent smtp_starttls
    @lvs_agent smtp_auth_user lvs
    @lvs_agent smtp_auth_pass {SECRET}
}}
vrrp_instance V {{
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {{
        {VIP}/24
    }}
    notify /usr/local/sbin/told
}}
virtual_server {VIP} 80 {{
    lvs_sched wrr
    lvs_method DR
    protocol TCP
    delay_loop 2
    real_server 10.9.0.11 80 {{
        MISC_CHECK {{
            misc_path "/usr/local/sbin/checked 10.9.0.11"
        }}
        PING_CHECK {{
        }}
    }}
}}
"""


def inventory(folder, config):
    path = folder / "inventory.yml"
    path.write_text(json.dumps({"all": {"children": {"directors": {"hosts": {"d1": {"director_config": config}}}}}}))
    return path


@pytest.fixture(scope="module")
def played(tmp_path_factory):
    """(cluster, what Ansible said at -vvv)."""
    cluster = plays.up(tmp_path_factory.mktemp("sandbox") / "lab", ("d1", "r1"), ("r1",))
    for name, text in (("told", SCRIPT), ("checked", CHECK)):
        cluster.ssh("d1", f"printf '%s' {plays.quoted(text)} >/usr/local/sbin/{name}; chmod 755 /usr/local/sbin/{name}")
    play = plays.Play(cluster, inventory(tmp_path_factory.mktemp("inventory"), CONFIG), "-vvv")
    assert play.good, play.output[-5000:]
    yield cluster, play.output
    cluster.down()


def status(cluster):
    return json.loads(cluster.ssh("d1", "lvs-agent status --json").stdout)


def test_scripts_checks_and_the_packet_filter_work(played):
    cluster, _ = played
    assert wait(lambda: cluster.ssh("d1", "cat /srv/shared/done", check=False).stdout, 60, 0.5), "notify"
    result = cluster.ssh(
        "d1", "cat /srv/shared/user /srv/shared/sshd; ls /etc/told /home/told /tmp/told /var/tmp/checked"
    )
    assert result.stdout.startswith("nobody\n")
    assert "table bridge lab" in cluster.ssh("d1", "nft list ruleset").stdout
    up = wait(lambda: all(each["alive"] for each in status(cluster)["checker"]["services"][0]["servers"]), 60, 0.5)
    assert up is not None, status(cluster)["checker"]
    policy = cluster.ssh("d1", "for p in $(pgrep lvs-vrrp); do chrt -p $p; grep VmLck /proc/$p/status; done").stdout
    assert "SCHED_FIFO" in policy, policy


def test_the_limits_are_there_and_a_restart_keeps_the_address(played):
    cluster, _ = played
    limits = cluster.ssh("d1", "grep -E 'Seccomp:|CapBnd' /proc/$(pgrep -o lvs-agent)/status").stdout
    assert "000001ffffffffff" not in limits
    assert "Seccomp:\t2" in limits, limits
    for unit in ("lvs-agent", "keepalived"):
        print(cluster.ssh("d1", f"systemd-analyze security --no-pager {unit}", check=False).stdout.splitlines()[-1])
    cluster.ssh("d1", "lvs-agent restart")
    log_command = "journalctl -u lvs-agent -o cat"  # until then the program before answers for its children
    resumed = wait(lambda: "INIT -> MASTER: resumed" in cluster.ssh("d1", log_command).stdout, 60, 0.5)
    assert resumed is not None, cluster.ssh("d1", log_command).stdout[-3000:]
    assert f" {VIP}/" in cluster.ssh("d1", "ip -o address").stdout
    assert status(cluster)["vrrp"]["instances"]["V"]["state"] == "MASTER"


def test_nothing_that_ansible_says_shows_a_secret(played):
    assert not shows(played[1], SECRET)


def test_the_way_back_leaves_the_secrets_on_the_director(played, tmp_path):
    cluster, _ = played
    changed = plays.Play(cluster, inventory(tmp_path, CONFIG.replace(SECRET, "ANDERES88")), "-vvv")
    assert changed.good, changed.output[-5000:]
    assert "# only secrets differ" in changed.output
    back = director_plays.Play(cluster, "rollback", "-vvv", inventory=tmp_path / "inventory.yml")
    assert back.good, back.output[-5000:]
    assert SECRET in cluster.ssh("d1", "cat /etc/keepalived/keepalived.conf").stdout
    for output in (changed.output, back.output):
        assert not shows(output, SECRET)
        assert not shows(output, "ANDERES88")
