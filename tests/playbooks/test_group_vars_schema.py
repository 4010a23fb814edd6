# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema for editors accepts what the plays accept, and marks a mistake at its place."""

from __future__ import annotations

import json
import re
import textwrap
from pathlib import Path

import hypothesis
import jsonschema
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings
from conf import strategies

ROOT = Path(__file__).parents[2]
SCHEMA = json.loads((ROOT / "docs/group_vars.schema.json").read_text())
VALIDATOR = jsonschema.Draft7Validator(SCHEMA)


def load(text):
    return yaml.safe_load(text.replace("!vault", "").replace("!unsafe", ""))


def list_places(variables):
    return [error.json_path.removeprefix("$.") for error in VALIDATOR.iter_errors(variables)]


def find_variables(item):
    """Yield the mappings with our variables, also from inventories and plays."""
    if isinstance(item, dict) and settings.list_names().union(settings.read_options("drill")).intersection(item):
        yield item
    elif isinstance(item, (dict, list)):
        for inner in item.values() if isinstance(item, dict) else item:
            yield from find_variables(inner)


def list_examples():
    for page in sorted([ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("roles/*/README.md")]):
        for text in re.findall(r"```yaml\n(.*?)```", page.read_text(), re.DOTALL):
            for variables in find_variables(load(textwrap.dedent(text))):
                yield pytest.param(variables, id=page.stem)


def misspell_each_key(item):
    """Yield a copy for each key, with its last letter doubled."""
    if isinstance(item, list):
        for inner in item:
            yield from ([changed] for changed in misspell_each_key(inner))
    elif isinstance(item, dict):
        for key, inner in item.items():
            yield {**item, key + key[-1]: inner}
            if key not in ("by_director", "includes"):
                yield from ({**item, key: changed} for changed in misspell_each_key(inner))


EXAMPLES = list(list_examples())


def test_the_schema_is_valid():
    VALIDATOR.check_schema(SCHEMA)


def test_the_examples_are_found():
    assert len(EXAMPLES) >= 25


def test_it_has_every_setting():
    assert settings.list_names() <= set(SCHEMA["properties"])


@pytest.mark.parametrize("variables", EXAMPLES)
def test_an_example_of_the_manual_is_accepted(variables):
    assert list_places(variables) == []


@pytest.mark.parametrize("variables", [each for each in EXAMPLES if "lvs_cluster" in each.values[0]])
def test_each_misspelt_key_of_an_example_is_rejected(variables):
    for changed in misspell_each_key({"lvs_cluster": variables["lvs_cluster"]}):
        assert not VALIDATOR.is_valid(changed), changed


@pytest.mark.parametrize("role", ["director", "real_server", "drill"])
def test_the_defaults_of_a_role_are_accepted(role):
    assert list_places(load((ROOT / "roles" / role / "defaults/main.yml").read_text())) == []


@hypothesis.settings(max_examples=15, deadline=None, suppress_health_check=list(hypothesis.HealthCheck))
@hypothesis.given(strategies.documents)
def test_any_document_is_accepted(document):
    assert list_places({"director_config": mapping.to_mapping(document)}) == []


@pytest.mark.parametrize(
    "text",
    [
        "",
        "{nginx_port: 80, lvs_vip: a, lvs_real_servers: [a], lvs_address6: a, lvm_cluster: a, directory: a}",
        "{director_engine: '{{ a }}', director_watch: '20', director_force: 'yes', director_scripts: '{{ a }}'}",
        "director_config: 'global_defs { }'",
        "director_config: {content: include a, includes: {a: ''}}",
        "lvs_cluster: {vrrp_instances: '{{ a }}', virtual_servers: [{port: '{{ b }}', protocol: '{{ c }}'}]}",
        "lvs_cluster: {vrrp_instances: [{by_director: {d1: {priority: {by_director: {d1: 9}}}, others: null}}]}",
        "lvs_cluster: {virtual_server: {lb_algo: mh, mh-port: 'on', protocol: tcp, TCP_CHECK: null, floor: 50%}}",
        "lvs_cluster: {virtual_servers: [{real_servers: [a, {group: b, TCP_CHECK: false}], checks: [TCP_CHECK]}]}",
        "lvs_cluster: {vip: 192.0.2.80, services: [{type: http, real_servers: web, path: /, delay_loop: 2}]}",
        "lvs_cluster: {vip: [192.0.2.80, {address: '::1', priority: 9}], unicast_peer: directors, track: haproxy}",
        "lvs_cluster: {vip: 192.0.2.80, track: {port: 5432, patroni: true, fall: 3}, virtual_servers: []}",
        "lvs_cluster: {virtual_servers: [{weight: by_order}], vrrp_instances: [{interface: auto}]}",
    ],
)
def test_a_form_that_the_plays_read_is_accepted(text):
    assert list_places(load(text)) == []


@pytest.mark.parametrize(
    ("text", "place"),
    [
        ("lvs_protect_service: true", "lvs_protect_service"),
        ("lsv_cluster: {}", "lsv_cluster"),
        ("director_egnine: agent", "director_egnine"),
        ("director_engine: keepalive", "director_engine"),
        ("director_watch: 20s", "director_watch"),
        ("lvs_open_ports: ture", "lvs_open_ports"),
        ("director_scripts: [{scr: a}]", "director_scripts[0]"),
        ("lvs_fwmarks: [{adresses: []}]", "lvs_fwmarks[0]"),
        ("lvs_real_server: {wieght: 2}", "lvs_real_server"),
        ("real_server_load_agent_settings: {prot: 1}", "real_server_load_agent_settings"),
        ("lvs_cluster: {vrrp_instances: [], priority: 9}", "lvs_cluster"),
        ("lvs_cluster: {vip: a, virtual_router_id: 256}", "lvs_cluster.virtual_router_id"),
        ("lvs_cluster: {vip: {by_director: {d1: {adress: a}}}}", "lvs_cluster.vip.by_director.d1"),
        ("lvs_cluster: {track: {unti: a}}", "lvs_cluster.track"),
        ("lvs_cluster: {services: [{type: htpp}]}", "lvs_cluster.services[0].type"),
        ("lvs_cluster: {services: [{lvs_method: dr}]}", "lvs_cluster.services[0].lvs_method"),
        ("lvs_cluster: {services: [{delay_loop: 5s}]}", "lvs_cluster.services[0].delay_loop"),
        ("lvs_cluster: {virtual_servers: [{type: http}]}", "lvs_cluster.virtual_servers[0]"),
    ],
)
def test_a_mistake_is_marked_at_its_place(text, place):
    assert list_places(load(text)) == [place]
