# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A secret in the wrong place, or in the wrong shape, appears in no message, diff or file for a review."""

from __future__ import annotations

import copy
import itertools

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import quoting
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, settings
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys

from .inventories import ROUTER, SERVICE, inventory

SECRET = "Kx93mw71"
GROUPS = {"all": ["d1", "r1", "r2"], "directors": ["d1"], "real_servers": ["r1", "r2"]}
MISPLACED = {
    "block": {"login": "monitor", "password": SECRET},
    "deep block": {"postgresql": {"passwd": SECRET}},
    "list of blocks": [{"auth_pass": SECRET}],
    "wrong key": {"pw": SECRET},
    "block in a list in a list": [[{"pw": SECRET}]],
    "continued line": f"mysql password {SECRET}",
    "block as text": f"{{'password': '{SECRET}'}}",
    "url": f"mysql://monitor:{SECRET}@db",
    "key with its value": {f"password={SECRET}": None},
}
MISSHAPEN = [[SECRET], [[SECRET]], {SECRET: None}, {"text": SECRET}, f"{SECRET}\n{SECRET}", f'"{SECRET}', SECRET * 300]
DATABASE = {"type": "postgresql", "real_servers": ["r1"], "login": "monitor", "password": "right"}
SHORT = {
    "vip": [{"address": "192.0.2.80/24", "interface": "eth0"}],
    "track": {"unit": "haproxy", "port": 80, "path": "/", "script": "/bin/true"},
    "services": [DATABASE, {"type": "http", "real_servers": [{"host": "r2"}]}],
}
LONG = {
    "global_defs": {"lvs_sync_daemon": {"interface": "eth0", "instance": "V"}},
    "vrrp_instances": [{**ROUTER, "authentication": {"auth_type": "PASS", "auth_pass": "right"}}],
    "virtual_servers": [{**SERVICE, "real_servers": [{"host": "r1"}], "HTTP_GET": {"url": [{"path": "/"}]}}],
}
ROUTED = {
    "announce": {"as": 65001, "routers": [{"address": "192.0.2.254", "as": 65000}]},
    "virtual_servers": [SERVICE],
}
PLACES = [
    (SHORT, (), [*keys.OF_CLUSTER, "peer_link", "directors", "unicast_peer", "interface"]),
    (SHORT, ("vip", 0), [*keys.OF_VIP, "name", "virtual_router_id"]),
    (SHORT, ("track",), [*keys.OF_TRACK, "name", "unit"]),
    (SHORT, ("services", 0), [*keys.OF_SERVICE, "real_servers", "ports", "protocol", "address"]),
    (SHORT, ("services", 1), ["path", "status_code"]),
    (SHORT, ("services", 1, "real_servers", 0), ["host", "group"]),
    (LONG, (), ["by_director", "content", "vrrp_instances", "virtual_servers"]),
    (LONG, ("vrrp_instances", 0), ["directors", "unicast_peer", "virtual_ipaddress"]),
    (LONG, ("global_defs", "lvs_sync_daemon"), ["interface", "id"]),
    (ROUTED, ("announce",), ["as", "routers", "bfd", "hold_time", "password"]),
    (ROUTED, ("announce", "routers", 0), ["address"]),
]
PLACES.append(({"vip": SHORT["vip"], "track": SHORT["track"]}, ("track",), ["path", "name", "unit"]))
BLOCKS = [
    (SHORT, (), model.VrrpInstance),
    (SHORT, ("track",), model.VrrpTrackCheck),
    (SHORT, ("services", 0), model.VirtualServer),
    (LONG, (), model.Document),
    (LONG, ("global_defs",), model.GlobalDefs),
    (LONG, ("vrrp_instances", 0), model.VrrpInstance),
    (LONG, ("virtual_servers", 0), model.VirtualServer),
    (LONG, ("virtual_servers", 0, "real_servers", 0), model.RealServer),
    *((LONG, ("virtual_servers", 0, block.keyword), block) for block in model.CHECKS),
]


def put_value(description, steps, value):
    inner = changed = copy.deepcopy(description)
    for step in steps[:-1]:
        inner = inner.setdefault(step, {}) if isinstance(inner, dict) else inner[step]
    inner[steps[-1]] = value
    return changed


def list_shown_lines(description, *, with_diff=True, **variables):
    """Return the lines with the secret among all that `check` and a diff would show."""
    try:
        outcome = check.check_all(inventory(description, GROUPS, d1=variables, r1=variables))
    except ValueError as error:
        outcome = check.Outcome([str(error)], [], {}, {}, {})
    shown = [*outcome.errors, *check.fold_warnings(outcome)]
    if with_diff and not outcome.errors:
        shown += [output.diff("keepalived.conf", "", text)["after"] for text in outcome.texts.values()]
    return [line for line in "\n".join(shown).splitlines() if SECRET.lower() in line.lower()]


def find_leaks(description, steps, words, shapes=tuple(MISPLACED), **variables):
    """A text can be a valid name or path, which then stands in the file. Only a URL is known to hold a secret there."""
    leaks = {}
    for word, shape in itertools.product(words, shapes):
        changed = put_value(description, (*steps, word), MISPLACED[shape])
        with_diff = shape == "url" or not isinstance(MISPLACED[shape], str)
        if lines := list_shown_lines(changed, with_diff=with_diff, **variables):
            leaks[word, shape] = lines[0]
    return leaks


@pytest.mark.parametrize(("description", "steps", "words"), PLACES)
def test_a_block_under_a_key_that_the_controller_reads(description, steps, words):
    assert find_leaks(description, steps, words, ["wrong key"]) == {}


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
@pytest.mark.parametrize(("description", "steps", "words"), PLACES)
def test_every_shape_under_a_key_that_the_controller_reads(description, steps, words, engine):
    assert find_leaks(description, steps, words, director_engine=engine) == {}


@pytest.mark.parametrize(("description", "steps", "block"), BLOCKS)
def test_every_shape_under_every_keyword(description, steps, block):
    assert find_leaks(description, steps, [*find_keys(block).heads, *find_keys(block).by_name]) == {}


@pytest.mark.parametrize("name", sorted(name for name in settings.list_names() if name.startswith("lvs_")))
def test_every_shape_in_another_setting(name):
    leaks = {shape: list_shown_lines(SHORT, with_diff=False, **{name: value}) for shape, value in MISPLACED.items()}
    assert {shape: lines for shape, lines in leaks.items() if lines} == {}


@pytest.mark.parametrize("value", MISSHAPEN, ids=range(len(MISSHAPEN)))
@pytest.mark.parametrize(
    ("description", "steps"),
    [
        (SHORT, ("services", 0, "password")),
        (SHORT, ("services", 0, "passwrd")),
        (LONG, ("vrrp_instances", 0, "authentication", "auth_pass")),
        (LONG, ("global_defs", "peer_key")),
        (ROUTED, ("announce", "password")),
    ],
)
def test_a_secret_in_the_wrong_shape(description, steps, value):
    assert list_shown_lines(put_value(description, steps, value)) == []


def test_a_password_that_also_stands_under_another_key():
    assert list_shown_lines({**SHORT, "services": [{**DATABASE, "password": SECRET, "port": [80, SECRET]}]}) == []


@pytest.mark.parametrize(
    ("value", "quoted"),
    [
        ("htp", "'htp'"),
        (70000, "70000"),
        ({"a": 1}, "a mapping"),
        (["a"], "a list"),
        ("mysql://me:p@ss@db/shop", "'mysql://me:********@db/shop'"),
        ("mysql password: two words", "'mysql password: ********'"),
    ],
)
def test_a_message_still_shows_a_harmless_value(value, quoted):
    assert quoting.quote_value(value) == quoted


def test_a_password_that_is_a_common_word_spoils_no_sentence():
    message = "the director's check 'check' needs a check"
    assert quoting.mask_quoted(message, ["check"]) == "the director's check '********' needs a check"
