# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action director_commit against a scripted director: what it sends, and what it reports."""

from __future__ import annotations

import json
import subprocess
from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.lvs.cluster.plugins.action import director_commit
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, messages, state_io, views
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding

OLD = "virtual_server 192.0.2.1 80 {\nlvs_sched wrr\nprotocol TCP\nreal_server 10.0.0.1 80 {\nweight 1\nTCP_CHECK {\n}\n}\n}\n"
NEW = OLD.replace("weight 1", "weight 2")
PREVIEW = messages.Preview(
    changed=True, revision="b", engine="keepalived", orders=["reload keepalived"], before=OLD, file_differs=True
)
TOKEN = "0ff1"
CONFIRMED = json.dumps({"state": "confirmed", "reasons": [], "token": TOKEN})
SUDO = "sudo: unable to resolve host d2: Temporary failure in name resolution\r\n"


class Director(director_commit.ActionModule):
    """The action with a director under keepalived. Nothing reaches a host."""

    def __init__(self, *results, preview=PREVIEW, output=CONFIRMED):
        task = MagicMock(async_val=0, check_mode=False, diff=False)
        super().__init__(task, MagicMock(), MagicMock(), DataLoader(), Templar(DataLoader()), None)
        self.results, self.preview, self.output, self.requests = list(results), preview, output, []

    def commit(self, text=NEW, accepted=(), state="present", **args):
        self._task.args = {"state": state, "engine": "keepalived", "content": text, **args}
        self.preview = replace(self.preview, stored=text)
        variables = {"inventory_hostname": "d1", "lvs_accept_regressions": list(accepted)}
        return self.run(task_vars=variables)

    def _execute_module(self, module_name=None, module_args=None, task_vars=None):
        if module_name == "ansible.legacy.command":
            done = subprocess.run(
                module_args["argv"], input=module_args["stdin"], capture_output=True, text=True, check=True
            )
            return {"stdout": done.stdout}
        assert [name for name in module_args if name.startswith(("_", "private_"))] == [messages.REQUEST]
        self.requests.append(messages.load_request(json.loads(json.dumps(module_args[messages.REQUEST]))))
        if isinstance(self.requests[-1], messages.PreviewRequest):
            return {messages.RESPONSE: self.preview.dump()}
        result = self.results.pop(0) if self.results else messages.ApplyResult("b", DirectorStanding("b"))
        return {messages.RESPONSE: result.dump()}

    def _low_level_execute_command(self, command, sudoable):
        if isinstance(self.output, Exception):
            raise self.output
        return {"stdout": self.output, "stderr": ""}


@pytest.fixture(autouse=True)
def stay_on_the_controller(monkeypatch):
    monkeypatch.setattr(director_commit.ansible_private, "send_file", lambda _action, _data, name: name)
    monkeypatch.setattr(director_commit.archive, "build", lambda: SimpleNamespace(compress=bytes))
    monkeypatch.setattr(director_commit.secrets, "token_hex", lambda _length: TOKEN)


@pytest.mark.parametrize(
    ("old", "new", "code"), [("CHECK {", "CHECK {\nconnect_port 81", "checks.zip.gz"), ("weight 1", "weight 2", "")]
)
def test_keepalived_gets_the_code_only_for_a_changed_check(old, new, code):
    director = Director()
    director.commit(OLD.replace(old, new), ["10.0.0.1"])
    plan = director.requests[-1].watch
    assert (plan.trial_code, plan.expected.accepted) == (code, ("10.0.0.1",))


def test_an_invalid_name_changes_nothing():
    director = Director()
    assert "'r1' names no service or real server" in director.commit(OLD, ["r1"])["msg"]
    assert director.requests == []


@pytest.mark.parametrize(("state", "codes"), [("present", ["kernel-refuses"]), ("previous", [])])
def test_a_confirmed_revision_may_return_with_its_problems(state, codes):
    director = Director()
    director.commit(state=state)
    expected = director.requests[-1].watch.expected
    before = views.View(expected.engine, problems=())
    after = views.View(expected.engine, problems=(make_finding("kernel-refuses", "", "a scheduler"),))
    assert [complaint.code for complaint in judge.complaints(before, after, after, expected)] == codes


def test_the_text_is_no_option_and_earlier_private_options_have_no_effect():
    director = Director()
    result = director.commit(_step="look", private_table=False, change={"token": "t"})
    assert (result["changed"], result["token"], result["standing"]["revision"]) == (True, "t", "b")
    assert (director.requests[-1].payload, director.requests[-1].payload_path) == (None, "sent")


@pytest.mark.parametrize(("is_outdated", "requests"), [(False, 1), (True, 3)])
def test_a_preview_from_before_the_turn_is_used_while_it_holds(is_outdated, requests):
    earlier = replace(PREVIEW, digest=digest(NEW.encode()), fingerprint="12", warnings=["earlier"])
    director = Director(messages.ApplyResult("b", is_outdated=is_outdated))
    result = director.commit(change={"preview": earlier.dump(), "revision": "b"})
    assert (director.requests[0].fingerprint, len(director.requests)) == ("12", requests)
    assert ("earlier" in result["warnings"]) != is_outdated


@pytest.mark.parametrize("before", ["", SUDO, "Welcome", '{"motd": 1}\r\n{ {"state": "back"} '])
@pytest.mark.parametrize("after", ["", "\r\n", "Goodbye {user}\r\n", '{"state": "logged out"}'])
def test_the_confirmation_survives_the_output_of_a_login(before, after):
    assert not Director(output=before + CONFIRMED + after).commit().get("failed")


@pytest.mark.parametrize(
    ("output", "cause"),
    [
        (SUDO + '{"state": "back", "reasons": ["two masters"]}\r\n', "automatically: two masters"),
        (SUDO + CONFIRMED.replace(TOKEN, "ffff"), "another play took over"),
        ("banner\r\n" * 2000 + "sh: no such file", "no such file"),
    ],
    ids=["reverted", "another token", "no state"],
)
def test_a_failed_confirmation_has_its_cause_in_the_first_line(output, cause):
    result = Director(output=output).commit()
    assert result["failed"]
    assert cause in result["msg"].splitlines()[0]
    assert len(json.dumps(result)) < 800


def test_a_module_confirms_if_the_private_method_fails(tmp_path, monkeypatch):
    monkeypatch.setattr(state_io, "CONFIRM", str(tmp_path / "confirm"))
    monkeypatch.setattr(state_io, "STATE", str(tmp_path / "state"))
    (tmp_path / "state").write_text(CONFIRMED)
    assert not Director(output=AttributeError("gone")).commit().get("failed")
    assert (tmp_path / "confirm").read_text() == TOKEN


def test_a_lost_connection_is_a_result():
    result = Director(output=AnsibleConnectionFailure("timeout")).commit(change={"token": "t"})
    assert (result["failed"], result["lost"], result["token"]) == (True, True, "t")


def test_a_rejection_is_small_and_keeps_cause_and_remedy():
    reasons = [*(f"TCP 192.0.2.1:{port} has no server any more" for port in range(200)), "the remedy"]
    result = Director(messages.ApplyResult(rejection=reasons)).commit()
    lines = result["msg"].splitlines()
    assert lines[0].endswith(reasons[0])
    assert lines[-1].endswith("the remedy")
    assert "and 191 more" in result["msg"]
    assert {"diff", "findings", "standing"}.isdisjoint(result)
    assert len(json.dumps(result)) < 1500


def test_an_edit_by_hand_is_shown_without_diff():
    edit = messages.HandEdit(["/etc/keepalived/keepalived.conf"], OLD, "file1234")
    preview = replace(PREVIEW, before=OLD.replace("weight 1", "weight 0"), hand_edit=edit)
    warning = Director(preview=preview).commit(OLD)["warnings"][-1]
    assert "real_servers[10.0.0.1 80].weight = 0 (was 1)" in warning
    assert "`lvs.cluster.rollback --limit d1` restores it as revision file1234" in warning


def test_a_playbook_gets_a_rejection_as_a_result():
    director = Director(messages.ApplyResult("a", None, rejection=["worse"]))
    result = director.commit(change={"token": "t", "returns_rejection": True})
    assert result["failed"]
    assert "worse" not in result["msg"]
    assert "worse" in result["diff"]["rejection"]


@pytest.mark.parametrize(("vrid", "peers", "is_refused"), [(52, ["d2"], True), (52, [], False), (51, ["d2"], False)])
def test_a_director_alone_refuses_a_joint_change(vrid, peers, is_refused):
    text = "vrrp_instance V {\ninterface eth0\nvirtual_router_id %d\nvirtual_ipaddress {\n192.0.2.1\n}\n}\n"
    turn = director_commit.Turn.read(replace(PREVIEW, before=text % 51), "keepalived.conf", "d1", text % vrid + NEW)
    with pytest.raises(director_commit.TurnError, match="together with d2") if is_refused else nullcontext():
        turn.check_alone(peers)


@pytest.mark.parametrize("differs", [False, True])
def test_the_diff_shows_a_file_that_changes_only_its_permissions(differs):
    """The summary says that the configuration file changes, as it does in the first play after `adopt`."""
    preview = replace(PREVIEW, file_differs=False, mode_differs=differs)
    shown = director_commit.Turn.read(preview, "keepalived.conf", "d1", None).list_diffs()
    assert ({"prepared": "keepalived.conf gets the owner root and the mode 0640\n"} in shown) is differs
