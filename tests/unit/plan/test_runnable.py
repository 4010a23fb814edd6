# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left of a document where this machine does not run its scripts."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine, Refusal

from lvs_agent.plan import runnable

TEXT = """
global_defs {
    notify_fifo /run/f
    notify_fifo_script /gone/reader
}
vrrp_script good {
    script /bin/true
}
vrrp_script bad {
    script "/gone/check -x"
}
vrrp_script named {
    script "killall -0 nginx"
}
vrrp_instance V {
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {
        10.0.0.9
    }
    track_script {
        good
        bad weight 5
        named
    }
    notify "killall -1 x"
    notify_master /gone/master
    notify_deleted /gone/deleted
}
vrrp_sync_group G {
    group {
        V
    }
    track_script {
        bad
    }
    notify_fault /gone/fault
}
virtual_server 10.0.0.9 80 {
    protocol TCP
    quorum_up /gone/up
    real_server 10.0.0.2 80 {
        notify_down /gone/down
        MISC_CHECK {
            misc_path "/gone/check 1"
        }
        TCP_CHECK {
        }
    }
    real_server 10.0.0.3 80 {
        MISC_CHECK {
            misc_path "killall -0 y"
        }
    }
}
"""


class FakeMachine(Machine):
    """Nothing below /gone is there, killall is on PATH."""

    def runs(self, script, owner, *, secure):
        if script.argv[0].startswith("/gone"):
            return Refusal("gone")
        if script.argv[0] == "killall":
            return type(script)(("/usr/bin/killall", *script.argv[1:]))
        return script


def test_what_would_run_a_refused_script_is_left_out_and_said():
    left, refused = runnable.filter_runnable(read(TEXT, "k.conf").document, FakeMachine())
    assert [each.name for each in left.vrrp_scripts] == ["good", "named"]
    instance = left.vrrp_instances[0]
    assert [each.name for each in instance.track_script] == ["good", "named"]
    assert (instance.notify_master, instance.notify_deleted.argv) == (None, ()), "DELETED is told to the pipes still"
    group = left.vrrp_sync_groups[0]
    assert (group.track_script, group.notify_fault) == ((), None)
    server = left.virtual_servers[0]
    assert (server.quorum_up, server.real_servers[0].notify_down) == (None, None)
    checks = [[check.keyword for check in each.checks] for each in server.real_servers]
    assert checks == [["TCP_CHECK"], ["MISC_CHECK"]]
    assert left.global_defs.notify_fifo_script is None
    assert left.global_defs.notify_fifo is not None
    assert refused[0] == "notify_fifo_script /gone/reader: gone"
    assert "V: notify_master /gone/master: gone" in refused
    assert len(refused) == 8


def test_a_bare_command_is_run_from_where_it_is():
    left, _refused = runnable.filter_runnable(read(TEXT, "k.conf").document, FakeMachine())
    assert left.vrrp_scripts[1].script.argv == ("/usr/bin/killall", "-0", "nginx")
    assert left.vrrp_instances[0].notify.argv == ("/usr/bin/killall", "-1", "x")
    assert left.virtual_servers[0].real_servers[1].checks[0].misc_path.argv == ("/usr/bin/killall", "-0", "y")


def test_nothing_refused_changes_nothing():
    document = read(TEXT.replace("killall", "/bin/kill").replace("/gone", "/bin"), "k.conf").document
    assert runnable.filter_runnable(document, FakeMachine()) == (document, ())
    assert runnable.filter_runnable(document, FakeMachine())[0] is document


def test_a_backup_server_loses_its_refused_script_too():
    backup = "backup_real_server 10.0.0.4 80 {\nnotify_down /gone/down\n}"
    text = f"virtual_server 10.0.0.9 80 {{\nprotocol TCP\nreal_server 10.0.0.2 80 {{\n}}\n{backup}\n}}\n"
    left, (refused,) = runnable.filter_runnable(read(text, "k.conf").document, FakeMachine())
    assert [each.notify_down for each in left.virtual_servers[0].backup_real_servers] == [None]
    assert "notify_down /gone/down: gone" in refused


def test_each_notify_script_that_is_left_out_is_a_problem():
    problems = runnable.list_unrunnable_notifiers(read(TEXT, "k.conf").document, FakeMachine())
    keywords = {problem.text.partition(" /")[0].split()[-1] for problem in problems}
    assert keywords == {
        "notify_fifo_script",
        "notify_master",
        "notify_deleted",
        "notify_fault",
        "quorum_up",
        "notify_down",
    }
