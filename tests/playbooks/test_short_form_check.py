# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form in `lvs.cluster.check`, with an inventory that has no group of real servers."""

from __future__ import annotations

import pytest
from test_change_plays import VERSIONS
from test_repositories import INVENTORY, read_review, run, write

HOSTS = {"all": INVENTORY["all"], "directors": INVENTORY["directors"], "web": INVENTORY["real_servers"]}
SHORT = """\
lvs_cluster:
  vip: 192.0.2.80
  services:
    - {type: http, real_servers: web, delay_loop: 2}
    - type: mysql
      real_servers: web
      login: lvs
      password: "{{ vault_db }}"
      same_data: false
lvs_ignore_findings: [unreachable-from-servers]
"""
CHECK = ("-ihosts.yml", "lvs.cluster.check", "-evault_db=hunter22")


@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_written_long_form_gives_the_same_files(tmp_path, oldest):
    write(tmp_path / "short", {"hosts.yml": HOSTS, "group_vars/all.yml": SHORT})
    output = run(tmp_path / "short", *CHECK, oldest=oldest)
    assert "WARNING" not in output
    assert "interfaces and prefix lengths are assumed" in output
    assert "GET / every 2 s" in output
    files = read_review(tmp_path / "short")
    assert "hunter22" not in str(files)
    del files["review/d2/long-form.yml"]
    write(tmp_path / "long", {"hosts.yml": HOSTS, "group_vars/all.yml": files.pop("review/d1/long-form.yml")})
    run(tmp_path / "long", *CHECK, oldest=oldest)
    assert read_review(tmp_path / "long") == files


@pytest.mark.parametrize("oldest", VERSIONS)
def test_an_error_names_the_line(tmp_path, oldest):
    write(
        tmp_path, {"hosts.yml": HOSTS, "group_vars/all.yml": SHORT.replace("login: lvs", "login: lvs\n      rise: x")}
    )
    output = run(tmp_path, *CHECK, oldest=oldest, status=2)
    assert "lvs_cluster.services[1].rise: error[" in output
    assert "group_vars/all.yml:8" in output


@pytest.mark.parametrize(
    "variables",
    [
        pytest.param(SHORT.replace('password: "{{ vault_db }}"', 'port: [80, "{{ vault_db }}"]'), id="a vault's value"),
        pytest.param(SHORT.replace("{{ vault_db }}", "{{hunter22!"), id="a password that is no template"),
        pytest.param(
            'db: {password: hunter22, login: "{{ typo }}"}\nlvs_cluster: {vip: 192.0.2.80, services: ["{{ db }}"]}',
            id="an undefined variable beside it",
        ),
    ],
)
@pytest.mark.parametrize("oldest", VERSIONS)
def test_an_error_shows_no_password(tmp_path, variables, oldest):
    write(tmp_path, {"hosts.yml": HOSTS, "group_vars/all.yml": variables})
    output = run(tmp_path, *CHECK, oldest=oldest, status=2)
    assert "help:" in output
    assert "hunter22" not in output
