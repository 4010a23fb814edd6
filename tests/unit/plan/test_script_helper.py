# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files need the helper for scripts before anything happens, and which need none."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.plan import script_helper
from lvs_agent.plan import vrrp as plan_vrrp

TEXT = """
global_defs {{
    {glob}
}}
{top}
vrrp_instance V {{
    interface eth0
    virtual_router_id 5
    virtual_ipaddress {{
        10.0.0.5
    }}
    {instance}
}}
virtual_server 10.0.0.5 80 {{
    protocol TCP
    {service}
    real_server 10.0.0.6 80 {{
        {server}
    }}
}}
"""
MAIL = "smtp_server 10.0.0.9\nsmtp_alert\nnotification_email {\na@example.org\n}"


@pytest.mark.parametrize(
    ("parts", "by_vrrp", "by_checker"),
    [
        ({}, False, False),
        ({"instance": "notify /bin/true"}, True, False),
        ({"instance": "notify_stop /bin/true"}, True, False),
        ({"instance": "no_accept"}, True, False),
        ({"instance": "acquire /bin/true"}, True, False),
        ({"instance": "reset_connections"}, True, False),
        ({"top": "vrrp_script s {\nscript /bin/true\n}", "instance": "track_script {\ns\n}"}, True, False),
        ({"top": "vrrp_sync_group G {\ngroup {\nV\n}\nnotify_master /bin/true\n}"}, True, False),
        ({"glob": "vrrp_cpu_affinity 0"}, True, False),
        ({"glob": "checker_priority -5"}, False, True),
        ({"glob": "notify_fifo /run/f\nnotify_fifo_script /bin/true"}, True, True),
        ({"glob": MAIL}, True, True),
        ({"service": "quorum_down /bin/true"}, False, True),
        ({"server": "notify_down /bin/true"}, False, True),
    ],
)
def test_who_needs_it(parts: dict, by_vrrp: bool, by_checker: bool) -> None:
    empty = dict.fromkeys(("glob", "top", "instance", "service", "server"), "")
    document = conf.read(TEXT.format(**{**empty, **parts}), "a.conf").document
    assert script_helper.is_needed_by_vrrp(plan_vrrp.plan(document)) == by_vrrp
    assert script_helper.is_needed_by_checker(document) == by_checker
