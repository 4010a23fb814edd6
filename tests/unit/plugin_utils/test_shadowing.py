# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The words for a variable that has another value beside the playbook than in the inventory."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.shadowing import UNSET, describe_difference

USERS = [
    {"authentication": {"auth_pass": 1111}, "port": 80, "HTTP_GET": {"header": ["Authorization: Bearer t0k3n"]}},
    "authentication {\n  auth_pass sesame\n}\nvirtual_server 192.0.2.80 80 {\n}",
]


@pytest.mark.parametrize(
    ("name", "earlier", "used", "text"),
    [
        ("http_port", 80, 8080, "http_port is 8080 beside the playbook, and 80 in the inventory"),
        ("http_port", "80", 80, ""),
        ("http_port", UNSET, 1, "http_port is 1 beside the playbook, and not set in the inventory"),
        (
            "shop",
            {"ports": [80]},
            {"ports": [80, 81]},
            "shop.ports[1] is 81 beside the playbook, and not set in the inventory",
        ),
        ("shop", 1, {"pw": "x"}, "shop is a mapping beside the playbook, and 1 in the inventory"),
    ],
)
def test_both_values_are_named(name, earlier, used, text):
    assert describe_difference(name, earlier, used, USERS) == text


@pytest.mark.parametrize(
    ("name", "earlier", "used"),
    [
        ("db_password", "a", "b"),
        ("db", {"passwd": "a"}, {"passwd": "b"}),
        ("pin", 1111, 2222),
        ("bearer", "old", "t0k3n"),
        ("word", "sesame", "new"),
    ],
)
def test_a_secret_is_known_by_its_name_or_by_its_use(name, earlier, used):
    text = describe_difference(name, earlier, used, USERS)
    assert text.endswith("has a secret value beside the playbook, and another in the inventory")


@pytest.mark.parametrize("use", [{"auth_pass": "sesame12"}, {"script": ["redis-cli", "-a", "sesame1234"]}])
def test_a_text_that_is_no_whole_setting_is_not_shown(use):
    text = describe_difference("auth", "sesame5678", "sesame1234", [use])
    assert text == "auth has one value beside the playbook, and another in the inventory"


def test_a_text_that_is_a_whole_setting_is_shown():
    text = describe_difference("page", "/health", "/ping", [{"services": [{"path": "/ping"}]}])
    assert text == "page is '/ping' beside the playbook, and '/health' in the inventory"
