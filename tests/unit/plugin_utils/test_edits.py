# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The words of a play's summary for the differences between two files."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.edits import list_edits
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check

from .inventories import CLUSTER, ROUTER, SERVICE, inventory

WEB = "service TCP 192.0.2.80:80"


def read(router=(), **service):
    description = {"vrrp_instances": [{**ROUTER, **dict(router)}], "virtual_servers": [{**SERVICE, **service}]}
    return check.check_all(inventory(description)).documents["d1"]


def test_a_first_file_names_its_vips_and_services():
    assert list_edits(None, check.check_all(inventory(CLUSTER)).documents["d1"]) == [
        "virtual router V added, with 192.0.2.80",
        f"{WEB} added, with r1, r2",
    ]


@pytest.mark.parametrize(
    ("changes", "edits"),
    [
        ({"real_servers": ["r2", "r1"]}, []),
        ({"real_servers": ["r1"]}, [f"{WEB}: server r2 (192.0.2.12:80) removed"]),
        (
            {"real_servers": ["r1", {"host": "r2", "weight": 5}]},
            [f"{WEB}, server r2 (192.0.2.12:80): weight not set -> 5"],
        ),
        ({"port": 81}, [f"{WEB} removed", "service TCP 192.0.2.80:81 added, with r1, r2"]),
        ({"lvs_method": "TUN"}, [f"{WEB}: lvs_method DR -> TUN"]),
        ({"router": {"priority": 150}}, ["virtual router V: priority 200 -> 150"]),
        (
            {"router": {"virtual_ipaddress": ["192.0.2.80/24", "192.0.2.81"]}},
            ["virtual router V: VIP 192.0.2.81 added"],
        ),
    ],
)
def test_an_edit_is_named_by_its_service_and_server(changes, edits):
    assert list_edits(read(), read(**changes)) == edits


def test_a_new_password_is_not_shown():
    (edit,) = list_edits(read(), read({"authentication": {"auth_type": "PASS", "auth_pass": "sesame"}}))
    assert edit == "virtual router V: authentication not set -> {auth_type: PASS, auth_pass: ********}"


@pytest.mark.parametrize(
    "make_check",
    [
        lambda word: {"MISC_CHECK": {"misc_path": f"/usr/bin/mysqladmin -p{word} ping"}},
        lambda word: {"HTTP_GET": {"url": [{"path": f"/health?token={word}"}]}},
    ],
    ids=["argument", "query"],
)
def test_a_secret_in_a_command_or_a_query_is_not_shown(make_check):
    edits = list_edits(read(**make_check("sesame1")), read(**make_check("sesame2")))
    assert edits
    assert "sesame" not in "".join(edits)
