# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages of director_commit survive JSON, and a preview finds an edit by hand."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import install_io, messages
from ansible_collections.lvs.cluster.plugins.module_utils.change.director_io import Change
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import ExpectedState
from ansible_collections.lvs.cluster.plugins.module_utils.steps import commit_io

TEXT = "# \u00e4 \udcff\r\n"
TARGET = messages.Target("ab", "cd", {"modules": ["ip_vs"]})
WATCH = messages.WatchPlan(4, ExpectedState("agent", ("192.0.2.1",)), ["eth0"], "/code")


def send(message):
    return json.loads(json.dumps(message.dump()))


@pytest.mark.parametrize(
    "request_",
    [
        messages.PreviewRequest(TARGET, reads_table=True),
        messages.ApplyRequest(TARGET, "0f"),
        messages.ApplyRequest(TARGET, "0f", WATCH, "12", "/archive", messages.Payload(TEXT, [{"content": TEXT}]), "/p"),
    ],
)
def test_a_request_arrives(request_):
    assert messages.load_request(send(request_)) == request_


@pytest.mark.parametrize(
    "response",
    [
        messages.ApplyResult("ab", DirectorStanding("ab")),
        messages.ApplyResult(rejection=[]),
        messages.Preview(
            changed=True, orders=["a"], before=TEXT, stored=TEXT, diffs=[], warnings=[],
            hand_edit=messages.HandEdit(["/a"], TEXT, "b"), table=messages.KernelTable(None, []),
        ),
    ],
)  # fmt: skip
def test_a_response_arrives_as_valid_utf_8(response):
    json.dumps(response.dump(), ensure_ascii=False).encode()
    assert type(response).load(send(response)) == response


def revision(name, file, script=b"exit 0"):
    return Revision(name, "/conf", "agent", {"/conf": install_io.make_file(file), "/sh": install_io.make_file(script)})


@pytest.mark.parametrize(
    ("present", "wanted", "paths"),
    [
        (revision("a", b"1"), revision("b", b"2"), None),
        (revision("edit", b"0"), revision("a", b"1"), ["/conf"]),
        (revision("edit", b"0"), revision("b", b"0"), None),
        (revision("edit", b"1", b"exit 1"), revision("b", b"2"), ["/sh"]),
    ],
    ids=["no edit", "replaced", "the inventory has it too", "a script"],
)
def test_an_edit_that_is_replaced_is_found_and_kept(present, wanted, paths):
    change = Change(present, wanted, (revision("a", b"1"),))
    assert commit_io.find_hand_edit(change) == (paths and messages.HandEdit(paths, "1", "edit"))
    assert change.next_history[1] == present
