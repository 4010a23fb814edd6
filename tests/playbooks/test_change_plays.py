# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real playbooks site, upgrade, rollback and verify, on stand-ins for the hosts (stand_in.py).

The cluster `a` has the directors a1 and a2 and the servers r1 and r2; `b` has b1, b2, r2 and r3. a1 and b1 are master.

Long because all tests begin from one first play, which takes as long as any of them.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from stand_in import NAMES

from testrun.oldest_ansible import build_playbook_command, needs_oldest_ansible

ROOT = Path(__file__).parents[2]
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate(("a1", "a2", "b1", "b2", "r1", "r2", "r3"), 1)}
CONFIGURATION = {
    "vrrp_instances": [
        {
            "name": "V",
            "interface": "{{ interface | default('eth0') }}",
            "virtual_router_id": "{{ vrid }}",
            "virtual_ipaddress": ["{{ vip }}/24"],
        }
    ],
    "virtual_servers": [
        {
            "address": "{{ vip }}",
            "port": "{{ port | default(80) }}",
            "protocol": "TCP",
            "lvs_sched": "rr",
            "lvs_method": "DR",
            "real_servers": "{{ servers }}",
            "TCP_CHECK": {"connect_timeout": 3},
        }
    ],
}
VERSIONS = [pytest.param(False, id="newest"), pytest.param(True, id="oldest", marks=needs_oldest_ansible)]


def write_namesakes(folder):
    """Give the user a failing file with the name of each of our task files. Ansible also searches the working directory."""
    for path in [*ROOT.glob("playbooks/tasks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]:
        for directory in (folder, folder / "tasks", folder / "stages", folder / "tasks/stages"):
            directory.mkdir(exist_ok=True)
            (directory / path.name).write_text("- {hosts: all, name: A playbook of the user}\n")


class Site:
    """variables: by host or group; they stay from one play to the next."""

    def __init__(self, folder, *, oldest=False):
        self.folder, self.oldest = folder, oldest
        self.collection = folder / "ansible_collections/lvs/cluster"
        (self.collection / "plugins/action").mkdir(parents=True)
        paths = [ROOT / name for name in ("agent", "galaxy.yml", "meta", "playbooks", "roles")]
        paths += [*ROOT.glob("plugins/[!a]*"), *ROOT.glob("plugins/action/*.py")]
        targets = {path.relative_to(ROOT): path for path in paths}
        targets.update({Path(f"plugins/action/{name}.py"): Path(__file__).with_name("stand_in.py") for name in NAMES})
        for link, target in targets.items():
            (self.collection / link).symlink_to(target)
        write_namesakes(folder)
        self.variables = {host: {"lvs_address": address} for host, address in ADDRESSES.items()}
        self.variables["a"] = {"lvs_cluster_name": "a", "vrid": 1, "vip": "192.0.2.80", "servers": ["r1", "r2"]}
        self.variables["b"] = {"lvs_cluster_name": "b", "vrid": 2, "vip": "192.0.2.90", "servers": ["r2", "r3"]}
        self.output, self.calls = "", []

    def set(self, name, **variables):
        self.variables[name].update(variables)

    def play(self, name, *arguments):
        """Return the exit status."""

        def group(*hosts):
            return {host: self.variables[host] for host in hosts}

        clusters = {name: {"hosts": group(f"{name}1", f"{name}2"), "vars": self.variables[name]} for name in "ab"}
        groups = {
            "directors": {"children": clusters, "vars": {"lvs_cluster": CONFIGURATION}},
            "real_servers": {"hosts": group(*(name for name in self.variables if name.startswith("r")))},
        }
        # Any other module fails, so nothing can change this machine.
        shared = {"ansible_connection": "local", "ansible_python_interpreter": "/nowhere"}
        inventory = {"all": {"children": groups, "vars": {**shared, "stand_in_folder": str(self.folder)}}}
        (self.folder / "inventory.json").write_text(json.dumps(inventory))
        (self.folder / "calls").write_text("")
        settings = {"ANSIBLE_NOCOLOR": "1", "ANSIBLE_STRATEGY": "free", "ANSIBLE_COLLECTIONS_PATH": str(self.folder)}
        playbook = name if name.endswith(".yml") else f"lvs.cluster.{name}"
        done = subprocess.run(
            [*build_playbook_command(oldest=self.oldest), "-i", "inventory.json", playbook, *arguments],
            cwd=self.folder,
            env={**os.environ, **settings, "PYTHONPATH": ""},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        self.output = done.stdout
        self.calls = [line.split() for line in (self.folder / "calls").read_text().splitlines()]
        print(self.output)
        return done.returncode

    def list_commits(self):
        return [
            f"{host} {state}"
            for host, module, state in self.calls
            if module == "director_commit" and state not in ("confirmed", "finished")
        ]

    def list_tasks(self):
        """The names of the tasks and of the included files, in order."""
        found = re.findall(r"^TASK \[(.*)\]|^included: \S*/tasks/(\S+)", self.output, re.MULTILINE)
        return [name or file for name, file in found]

    def read(self, host):
        return json.loads((self.folder / f"{host}.json").read_text())

    def list_vips(self):
        """The last number of each VIP on r1, r2 and r3."""
        return [[vip.rpartition(".")[2] for _name, vip in self.read(host)["addresses"]] for host in ("r1", "r2", "r3")]


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    """The state of each host after the first play."""
    site = Site(tmp_path_factory.mktemp("installed"))
    assert site.play("site") == 0
    assert site.list_vips() == [["80"], ["80", "90"], ["90"]]
    assert not re.findall(r"(?im)^(?:TASK|PLAY) .*(?:remov|roll.*back|revert|reject).*", site.output)
    assert site.output.index("What the cluster does by itself") < site.output.index("Summary of the change:")
    assert site.output.index("Summary of the change:") < site.output.rindex("verdict on")
    assert site.output.count("skipping: [r1]") <= 2, "each skipped task costs a fork for each real server"
    return {host: site.read(host) for host in ADDRESSES}


@pytest.fixture
def site(installed, tmp_path):
    for host, state in installed.items():
        (tmp_path / f"{host}.json").write_text(json.dumps(state))
    return Site(tmp_path)


def test_an_unchanged_play_is_short(site):
    assert site.play("site") == 0
    assert "What the cluster does by itself" not in site.output
    assert {module for _host, module, _state in site.calls} == {"cluster_health_info", "director_drift_info"}
    assert len(site.calls) == 7 + 4
    assert "verdict on a1 a2 b1 b2 r1 r2 r3" in site.output
    assert "WARNING" not in site.output


@pytest.mark.parametrize("oldest", VERSIONS)
def test_one_cluster_is_changed_and_rolled_back_beside_dead_and_broken_hosts(site, oldest):
    site.oldest = oldest
    site.set("a", vip="192.0.2.81")
    site.set("b2", stand_in_fault="dead")
    site.set("r3", stand_in_fault="broken")
    assert site.play("site") == 4
    assert site.list_commits()[:2] == ["a2 None", "a1 None"]
    assert "a2 (held), then a1" in site.output
    assert site.list_vips() == [["81"], ["81", "90"], ["90"]]
    assert site.play("rollback", "--limit", "a,r1,r2") == 0
    assert site.list_vips() == [["80"], ["80", "90"], ["90"]]
    assert "verdict on a1 a2 r1 r2" in site.output


@pytest.mark.parametrize("oldest", VERSIONS)
@pytest.mark.parametrize("fault", ["rejects", "harms", "fails-requests"])
def test_a_rejection_reverts_its_own_cluster_only_and_is_reported_once(site, installed, fault, oldest):
    site.oldest = oldest
    site.set("a1", stand_in_fault=fault)
    site.set("a", servers=["r1", "r3"])
    site.set("b", servers=["r3"])
    assert site.play("site") == 2
    assert [site.read(host) == installed[host] for host in ("a1", "a2", "b1", "b2")] == [True, True, False, False]
    assert site.list_vips() == [["80"], ["80"], ["90"]]
    assert site.output.count("fatal: ") == site.output.count("fatal: [a1]")
    assert site.output.count("{{ 1 + 1 }}") == 1
    error = site.output.rpartition("TASK [")[2]
    assert re.search(r"a1 rejected the change: [a-z ]* \{\{ 1 \+ 1 \}\}", error)
    assert "verdict on b1 b2 r1 r2 r3" in error
    assert site.output.count("rejected the change:") == 1


@pytest.mark.parametrize("oldest", VERSIONS)
def test_four_and_twelve_hosts_run_the_same_tasks_in_a_change_and_in_a_revert(tmp_path, oldest):
    tasks = {}
    for count in (4, 12):
        site = Site(tmp_path / str(count), oldest=oldest)
        servers = {f"r{number}": {"lvs_address": f"192.0.2.{100 + number}"} for number in range(1, count - 1)}
        site.variables.update(servers)
        site.set("a", servers=list(servers))
        hosts = ["a1", "a2", *servers]
        command = ("site", "--limit", ",".join(hosts))
        assert site.play(*command) == 0

        site.set("a", vip="192.0.2.81")
        assert site.play(*command) == 0
        tasks[count] = site.list_tasks()
        changed = {host: site.read(host) for host in hosts}
        for host in servers:
            assert dict(changed[host]["addresses"])["a"] == "192.0.2.81"

        site.set("a", vip="192.0.2.82")
        site.set("a1", stand_in_fault="harms")
        assert site.play(*command) == 2
        tasks[count] += site.list_tasks()
        assert "a1 rejected the change: its clients fail" in site.output
        assert {host: site.read(host) for host in hosts} == changed
    assert "stages/revert.yml" in tasks[12]
    assert tasks[4] == tasks[12]


def test_the_director_that_rejects_is_the_one_that_fails(site):
    site.set("a2", stand_in_fault="rejects")
    site.set("a", port=81)
    assert site.play("site") == 2
    assert re.findall(r"^fatal: \[(\w+)\]", site.output, re.MULTILINE) == ["a2", "a2"], "its turn and the result"


def test_the_master_confirms_after_the_requests(site):
    site.set("a", port=81)
    assert site.play("site") == 0
    applied = site.calls.index(["a1", "director_commit", "None"])
    assert site.calls[applied + 1] == ["a2", "cluster_health_info", "None"]
    assert site.calls[applied + 2] == ["a1", "director_commit", "confirmed"]


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_master_keeps_its_engine_if_its_successor_fails_the_clients(site, oldest):
    site.oldest = oldest
    site.set("a1", stand_in_fault="harms")
    site.set("a", port=81)
    assert site.play("upgrade") == 2
    assert "a1 None" not in site.list_commits()
    assert "a2 previous" in site.list_commits()
    assert "clients failed at a2: its clients fail {{ 1 + 1 }}" in site.output


def test_an_error_in_one_configuration_blocks_no_other(site):
    site.set("a", port="eighty")
    site.set("b", servers=["r3"])
    assert site.play("site") == 2
    assert site.list_commits() == ["b2 None", "b1 None"]
    assert site.list_vips() == [["80"], ["80"], ["90"]]
    assert "cluster a: No director was changed" in site.output
    assert site.play("verify", "--limit", "b") == 0
    assert site.play("verify") == 2
    assert "eighty" in site.output


def test_two_clusters_cannot_have_one_vip(site):
    site.set("b", vip="192.0.2.80")
    assert site.play("site") == 2
    assert "error[clusters-collide]" in site.output
    assert not site.calls


def test_a_new_server_that_is_dead_gets_no_clients(site):
    site.set("a", servers=["r1", "r2", "r3"])
    site.set("r3", stand_in_fault="dead")
    assert site.play("site") == 2
    assert "not prepared for them: r3 (unreachable or broken)" in site.output
    assert not site.list_commits()


def test_directors_follow_real_servers_that_an_earlier_play_has_prepared(site):
    site.set("a", servers=["r1", "r2", "r3"])
    assert site.play("upgrade") == 2
    assert "r3 (left out of this play)" in site.output
    assert site.play("site", "--tags", "real_servers") == 0
    assert not site.list_commits()
    assert site.play("site", "--limit", "a2") == 0
    assert site.list_commits() == ["a2 None"]


def test_a_server_is_restored_only_when_no_director_uses_it(site):
    site.set("b2", stand_in_fault="dead")
    restore = ("site", "--limit", "r1", "-e", "real_server_state=absent")
    assert site.play(*restore) == 2
    assert "refused for r1: it is still a real server on a1, a2" in site.output
    site.set("a", servers=["r2"])
    assert site.play("site", "--limit", "a") == 0
    assert site.list_vips()[0] == ["80"]
    assert site.play(*restore) == 0
    assert site.list_vips()[0] == []


@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_play_waits_for_a_server_that_has_left_the_inventory(site, oldest):
    site.oldest = oldest
    del site.variables["r1"]
    site.set("a", servers=["r2"])
    site.set("a1", stand_in_fault="cuts")
    assert site.play("site") == 0
    assert "a1: cut 3 connections of the removed server 192.0.2.5:80" in " ".join(site.output.split())


@pytest.mark.parametrize("is_known", [True, False])
def test_a_play_that_a_rollback_has_displaced_takes_no_settings_from_a_server(site, is_known):
    site.set("a", servers=["r2"])
    site.set("a1", stand_in_fault="cuts")
    if is_known:
        site.set("a2", stand_in_fault="displaced")
    else:
        site.set("a", stand_in_silent=True)
    assert site.play("site") == 2
    assert ("a2: resumed" if is_known else "No director responds") in " ".join(site.output.split())
    assert site.list_vips()[0] == ["80"]


def test_the_firewall_closes_for_a_removed_nat_server_after_the_wait(site):
    service = {**CONFIGURATION["virtual_servers"][0], "lvs_method": "NAT", "snat": True, "drain_timeout": 9}
    site.set("a", lvs_cluster={**CONFIGURATION, "virtual_servers": [service]}, servers=["r1"])
    site.set("a1", stand_in_fault="cuts")
    assert site.play("site") == 0
    calls = [call[1:] for call in site.calls if call[0] == "a1" and call[1].startswith("director")]
    assert calls[-2:] == [["director_commit", "finished"], ["director_firewall", "None"]]


def test_a_rollback_of_several_changed_clusters_needs_a_name(site):
    site.set("a", port=81)
    site.set("b", port=81)
    assert site.play("site") == 0
    assert site.play("rollback") == 2
    assert "-e lvs_clusters=a" in site.output
    assert site.play("rollback", "-e", "lvs_clusters=b") == 0
    assert site.list_commits() == ["b2 previous", "b1 previous"]


@pytest.mark.parametrize("oldest", VERSIONS)
@pytest.mark.parametrize("command", ["site --limit a1,r1", "rollback", "maintain", "maintain -e maintain_servers=r1"])
def test_a_play_that_does_not_get_the_lock_examines_no_host(site, command, oldest):
    site.oldest = oldest
    site.set("a2", stand_in_fault="locked")
    assert site.play(*command.split()) == 2
    assert "a2: locked" in site.output
    assert {module for _host, module, _state in site.calls} <= {"director_info"}


def test_a_refused_lock_stops_the_real_servers_though_a_director_has_failed_before(site):
    """Ansible ends a playbook by itself only if all hosts of a play fail in that play."""
    own_play = {"hosts": "a1,b1", "gather_facts": False, "tasks": [{"fail": {}, "when": "inventory_hostname == 'b1'"}]}
    (site.folder / "own.yml").write_text(json.dumps([own_play, {"import_playbook": "lvs.cluster.site"}]))
    site.set("a2", stand_in_fault="locked")
    assert site.play("own.yml") == 2
    assert "a2: locked" in site.output
    assert not site.calls


def test_only_its_id_brings_back_a_revision_that_was_rolled_back(site):
    site.set("a", port=81)
    assert site.play("site") == 0
    rejected = site.read("a1")["history"][0]["id"]
    assert site.play("rollback") == 0
    assert (site.play("rollback"), site.list_commits()) == (2, [])
    assert f"-e rollback_revision={rejected} undoes that rollback" in site.output
    assert site.play("rollback", "-e", f"rollback_revision={rejected}") == 0
    assert site.read("a1")["history"][0]["id"] == rejected


@pytest.mark.parametrize(
    "variables", [{"lvs_open_ports": True}, {"lvs_fwmarks": [{"fwmark": 5, "addresses": ["192.0.2.80"]}]}]
)
def test_a_change_of_the_firewall_alone_is_a_revision(site, variables):
    before = site.read("a1")["history"][0]["id"]
    site.set("a", **variables)
    assert site.play("site") == 0
    assert [entry["id"] for entry in site.read("a1")["history"][1:]] == [before]


def test_a_rollback_is_not_meant_for_a_cluster_of_1_1_that_has_only_got_its_new_id(site):
    for host in ("b1", "b2"):
        state = site.read(host)
        state["history"][0]["id"] = "512c8b2c16b7"  # what 1.0 and 1.1 call this cluster with keepalived
        (site.folder / f"{host}.json").write_text(json.dumps(state))
    site.set("b", director_engine="keepalived")
    site.set("a", port=81)
    assert site.play("site") == 0
    assert len(site.read("b1")["history"]) == 2
    assert site.play("rollback") == 0
    assert site.list_commits() == ["a2 previous", "a1 previous"]


def list_turns(site):
    """Return the commits of cluster a, and the requests to move its VIPs."""
    calls = [(host, state) for host, module, state in site.calls if module in ("director_commit", "director_standby")]
    return [
        f"{host} {state}"
        for host, state in calls
        if host.startswith("a") and state not in ("confirmed", "settled", "finished")
    ]


def test_upgrade_goes_on_with_a_warning_if_the_vips_do_not_move(site):
    site.set("a", port=81)
    site.set("a2", stand_in_fault="cannot-move")
    assert site.play("upgrade", "--limit", "a") == 0
    assert site.list_commits() == ["a2 None", "a1 None"]
    warning = "on a2 did not move the addresses, so an ordinary failover follows: no director took over {{ 1 + 1 }}"
    assert warning in " ".join(site.output.split())


@pytest.mark.parametrize("oldest", VERSIONS)
def test_upgrade_moves_the_vips_before_the_turn_of_the_master(site, oldest):
    site.oldest = oldest
    site.set("a", port=81)
    assert site.play("upgrade") == 0
    assert list_turns(site) == ["a2 None", "a2 master", "a1 None", "a1 elected", "a2 elected"]
    assert not [call for call in site.calls if call[0].startswith("r")]


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_director_without_its_facts_is_skipped(site, oldest):
    site.oldest = oldest
    site.set("a", interface="{{ ansible_facts.system | replace('Linux', 'eth0') }}")
    site.set("a1", ansible_python_interpreter=sys.executable)  # for Ansible's module setup
    site.set("a2", stand_in_fault="dead")
    assert site.play("verify") == 0
    assert "verdict on a1 b1 b2" in site.output
    site.set("a", port=81)
    assert site.play("site", "--limit", "a1") == 0
    assert site.list_commits() == ["a1 None"]


def test_the_change_of_an_interrupted_play_ends_first(site, installed):
    state = installed["a2"]
    hold = {"instances": ["V"], "holder": "a1", "expects": "other adverts", "seconds": 150}
    pending = {**state, "hold": hold, "history": [{**state["history"][0], "id": "pending"}, *state["history"]]}
    (site.folder / "a2.json").write_text(json.dumps(pending))
    assert site.play("site") == 0
    assert site.list_commits() == ["a2 settled"]
    assert site.read("a2") == state


@pytest.mark.parametrize("oldest", VERSIONS)
@pytest.mark.parametrize("command", ["site --limit a1", "rollback --limit a"])
def test_requests_watch_the_master_under_a_limit_and_in_a_rollback(site, command, oldest):
    site.oldest = oldest
    site.set("a", port=81)
    if command.startswith("rollback"):
        assert site.play("site", "--limit", "a") == 0
    site.set("a1", stand_in_fault="fails-requests")
    assert site.play(*command.split()) == 2
    assert "a1 rejected the change: its requests fail" in site.output


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_director_that_fails_its_second_inspection_stops_no_later_stage(site, installed, oldest):
    """It is the only host of its stage, so nobody else could plan the next. Tags must reach included files."""
    site.oldest = oldest
    state = installed["a2"]
    hold = {"instances": ["V"], "holder": "a1", "expects": "other adverts", "seconds": 150}
    pending = {**state, "hold": hold, "history": [{**state["history"][0], "id": "pending"}, *state["history"]]}
    (site.folder / "a2.json").write_text(json.dumps(pending))
    site.set("a2", stand_in_fault="breaks-when-settled")
    site.set("a", servers=["r1", "r2", "r3"])
    assert site.play("site", "--tags", "directors,real_servers") == 2
    assert site.list_vips()[2] == ["80", "90"]
    assert ["a1", "director_commit", "confirmed"] in site.calls
