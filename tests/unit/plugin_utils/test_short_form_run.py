# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `run` stands for, what is tracked where beside it, and the habit that it replaces."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.substitutes import substitute

from lvs_agent.plan import vrrp

from .test_short_form_track import list_codes, read_document

TWO = "vip: [192.0.2.80, 192.0.2.81]"
NOTIFY = "notify_master: [/bin/systemctl, start, {0}], notify_backup: [/bin/systemctl, stop, {0}]"


@pytest.mark.parametrize(
    ("text", "units"),
    [
        ("run: postfix", ("postfix.service",)),
        ("run: [srv.mount, openvpn-server@vpn]", ("srv.mount", "openvpn-server@vpn.service")),
        (f"{TWO}, run: postfix", ("postfix.service",)),
        ("vip: [192.0.2.80, {address: 192.0.2.81, run: postfix}], track: 25", ("postfix.service",)),
    ],
)
def test_all_vips_that_move_together_have_the_units_and_no_connection_outlives_them(text, units):
    document = read_document(text)
    assert list_codes(text) == []
    assert {instance.units for instance in vrrp.plan(document).instances.values()} == {units}
    assert not any(instance.finish_timeout or instance.reset_connections for instance in document.vrrp_instances)
    assert set(expectations.derive(document)["units"]) == set(units)


@pytest.mark.parametrize(
    ("track", "is_only_on_holder", "codes"),
    [
        ("25", True, []),
        ("{port: 10025}", True, []),
        ("{port: 8200, path: /v1/sys/health}", True, []),
        ("mail", True, []),
        ("{script: /bin/true, fail_open: true}", True, []),
        ("{script: /bin/true, fail_open: false}", False, []),
        ("{script: /bin/true}", False, ["track-fails-closed"]),
        ("{process: master}", True, []),
        ("{interface: tun0}", False, ["track-fails-closed"]),
        ("haproxy", False, []),
        ("{port: 25, weight: -50}", False, []),
        ("{type: redis}", False, []),
    ],
)
def test_a_backup_is_not_judged_by_what_only_the_units_could_pass(track, is_only_on_holder, codes):
    text = f"run: mail, track: {track}"
    (instance,) = vrrp.plan(read_document(text)).instances.values()
    assert (len(instance.watched), len(instance.tracked)) == ((2, 0) if is_only_on_holder else (1, 1))
    assert list_codes(text) == codes


@pytest.mark.parametrize(
    ("text", "engine", "code"),
    [
        ("run: postfix", "keepalived", "agent-only"),
        ("run: /usr/sbin/postfix", "agent", "bad-run"),
        ("run: postfix, finish_timeout: 300", "agent", "bad-run"),
        ("run: postfix, active_active: true", "agent", "bad-run"),
        ("vip: [192.0.2.80, {address: 192.0.2.81, track: 80}], run: postfix", "agent", "bad-run"),
        (f"track: postfix, {NOTIFY.format('postfix')}", "agent", "started-by-notify"),
        (f"track: postfix, {NOTIFY.format('postfix.service')}", "keepalived", "started-by-notify"),
    ],
)
def test_what_cannot_work_is_named(text, engine, code):
    assert code in list_codes(text, engine)


def test_notify_scripts_may_start_what_is_not_tracked():
    assert "started-by-notify" not in list_codes(f"track: haproxy, {NOTIFY.format('postfix')}")


def test_a_sandbox_starts_no_unit():
    (instance,) = substitute(read_document("run: postfix"), ()).document.vrrp_instances
    assert instance.run is None
