# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which services and tracks of the short form follow one primary. A wrong yes would leave all servers but one idle."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.expansion import expand

ROLE = "SIMPLETCP_CHECK: {request: INFO, receive: 'role:master'}"
EITHER = {
    "type: postgresql, patroni: true": True,
    "type: postgresql, login: lvs": True,
    "type: mysql, login: lvs": True,
    "type: redis": True,
    "type: redis, password: secret": True,
    f"type: tcp, port: 6379, {ROLE}": True,
    "type: tcp, port: 5432, HTTP_GET: {connect_port: 8008, url: [{path: /primary}]}": True,
    "type: tcp, port: 9000, one_primary: true": True,
    "type: redis, one_primary: false": False,
    "type: mysql, MYSQL_CHECK: {}": False,
    "type: mysql, login: lvs, MYSQL_CHECK: {request: select 1}": False,
    "type: mysql, HTTP_GET: {connect_port: 9200}": False,
    "type: postgresql, patroni: true, HTTP_GET: {url: [{path: /replica}]}": False,
    "type: http": False,
}
SERVICES = {
    "type: http, path: /master": False,
    "type: mysql, login: lvs, lvs_sched: wlc": False,
    "type: mysql, login: lvs, floor: 1": False,
    "type: mysql, login: lvs, backup_real_servers: spare": False,
}
TRACKS = {
    "port: 8008, path: /primary": True,
    "script: /bin/is-primary, one_primary: true": True,
    "script: /bin/is-primary": False,
    "type: redis, fail_open: true": False,
    "type: redis, weight: -20": False,
}


def expand_block(key, text, *, has_keepalived=False):
    block = yaml.safe_load(f"{{{text}}}")
    value = [{"real_servers": "db", **block}] if key == "services" else block
    return expand({"vip": "192.0.2.80", key: value}, "lvs_cluster", has_keepalived=has_keepalived)


@pytest.mark.parametrize(("text", "is_wanted"), {**EITHER, **SERVICES}.items())
def test_a_service(text, is_wanted):
    expansion = expand_block("services", text)
    (server,) = expansion.config["virtual_servers"]
    assert expansion.errors == []
    assert bool(server.get("one_primary")) is is_wanted
    if is_wanted:
        assert server["reset_connections"]
        assert server.keys().isdisjoint(("floor", "fail_open", "inhibit_on_failure"))


@pytest.mark.parametrize(("text", "is_wanted"), {**EITHER, **TRACKS}.items())
def test_a_track(text, is_wanted):
    expansion = expand_block("track", text)
    (tracked,) = [*expansion.config.get("vrrp_track_checks", ()), *expansion.config.get("vrrp_scripts", ())]
    assert expansion.errors == []
    assert bool(tracked.get("one_primary")) is is_wanted
    if is_wanted:
        assert expansion.config["vrrp_instances"][0]["reset_connections"]


@pytest.mark.parametrize("key", ["services", "track"])
def test_keepalived_cannot_ask_redis(key):
    (error,) = expand_block(key, "type: redis", has_keepalived=True).errors
    assert "keepalived does not run REDIS_CHECK" in error.message


@pytest.mark.parametrize("key", ["services", "track"])
def test_mysql_draws_no_warning_before_its_account_is_tested(key):
    assert not expand_block(key, "type: mysql, login: lvs").warnings


def test_a_script_beside_a_database_does_not_let_its_replica_have_the_vip():
    config = expand_block("track", "type: mysql, login: lvs, script: /bin/has-space").config
    blocks = (config[word][0] for word in ("vrrp_track_checks", "vrrp_scripts"))
    assert [block.get("one_primary") for block in blocks] == [True, None]
