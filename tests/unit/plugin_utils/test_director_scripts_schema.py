# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`director_scripts` as users write it: what is accepted, and each error with its place."""

from __future__ import annotations

import itertools

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.director_scripts import find_crlf, list_errors


@pytest.mark.parametrize(
    "text",
    [
        "",
        "[]",
        "[{src: check.sh}]",
        "[{src: check.sh, dest: ~/check.sh, owner: 0, group: adm, mode: '0750'}]",
        "[{content: '', dest: /etc/keepalived/key, mode: 400}, {src: a, mode: 755}, {src: b, mode: '4755'}]",
        "[{src: check.sh, content: null, owner: null, mode: __omit_place_holder__0123}]",
        "[{src: a, content: ''}, {src: '', content: b, dest: /b}]",
        "[{src: a}, {src: ./a, dest: /etc/keepalived/a, mode: 755, owner: 0, group: root}]",
    ],
)
def test_accepted(text) -> None:
    assert list_errors(yaml.safe_load(text)) == []


@pytest.mark.parametrize(
    ("text", "path", "message", "help_text"),
    [
        ("{src: a}", "", "a mapping does not belong here", "a list of scripts"),
        ("[check.sh]", "[0]", "a string does not belong here", "src: check.sh"),
        ("[{src: a}, {dest: /a}]", "[1]", "a script needs src or content", "src: "),
        ("[{content: secret}]", "[0]", "a script with content needs dest", "dest: "),
        ("[{src: a, dest: a}]", "[0].dest", "'a' is not an absolute path", "/etc/keepalived/"),
        ("[{scr: a}]", "[0].scr", "'scr' is not a valid key here", "src"),
        ("[{src: [a]}]", "[0].src", "a list does not belong here", "a file on the controller"),
        ("[{src: a, owner: no}]", "[0].owner", "a boolean does not belong here", "a user"),
        ("[{src: a, mode: u+x}]", "[0].mode", "'u+x' is not a valid file mode", '"0755"'),
        ("[{src: a, mode: 0755}]", "[0].mode", "YAML reads 0755 as the number 493", 'write "0755"'),
        ("[{src: a, mode: 0644}]", "[0].mode", "YAML reads 0644 as the number 420", 'write "0644"'),
        ("[{src: a, mode: 0500}]", "[0].mode", "YAML reads 0500 as the number 320", 'write "0500"'),
        ("[{src: a, mode: 0770}]", "[0].mode", "YAML reads 0770 as the number 504", 'write "0770"'),
        ("[{src: a, mode: 04755}]", "[0].mode", "YAML reads 04755 as the number 2541", 'write "04755"'),
        ("[{src: a, mode: 789}]", "[0].mode", "'789' is not a valid file mode", '"0755"'),
        ("[{src: a, content: secret}]", "[0]", "a script has both src and content", "remove one"),
        ("[{content: {a: secret}, dest: /a}]", "[0].content", "a mapping does not belong here", "to_json"),
        ("[{src: a, dest: /etc/}]", "[0].dest", "'/etc/' is a directory", "name of the file"),
        ("[null]", "[0]", "the value is missing", "src: check.sh"),
    ],
)
def test_an_error_has_place_reason_and_remedy(text, path, message, help_text) -> None:
    (error,) = list_errors(yaml.safe_load(text))
    assert (error.path, error.message) == (f"director_scripts{path}", message)
    assert help_text in error.help
    assert "secret" not in error.render()


def test_the_errors_of_all_scripts_come_at_once() -> None:
    errors = list_errors([{"src": "a", "mode": "x", "dest": "y"}, {"src": "b", "mode": "z"}], "")
    assert [error.path for error in errors] == ["[0].mode", "[0].dest", "[1].mode"]


def test_no_usual_octal_mode_passes_as_another() -> None:
    """Except 0764 and 0776: as numbers they are the modes 500 and 510, which earlier versions installed."""
    rights = (0, 1, 4, 5, 6, 7)
    for special, owner, group, others in itertools.product(range(8), (4, 5, 6, 7), rights, rights):
        if not (group | others) & ~owner and f"{special}{owner}{group}{others}" not in ("0764", "0776"):
            text = f"[{{src: a, mode: 0{special}{owner}{group}{others}}}]"
            assert list_errors(yaml.safe_load(text)), text


@pytest.mark.parametrize(
    "mode", [400, 440, 444, 500, 510, 550, 555, 600, 640, 644, 655, 660, 664, 700, 750, 770, 777, 2755, 4755]
)
def test_a_number_with_one_sensible_reading_is_a_mode(mode) -> None:
    assert list_errors([{"src": "a", "mode": mode}]) == []


@pytest.mark.parametrize(
    ("other", "differs"),
    [
        ("{src: b/a}", "src"),
        ("{src: a, mode: '0700'}", "mode"),
        ("{src: a, owner: adm}", "owner"),
        ("{content: secret, dest: /etc/keepalived//a}", "src, content"),
    ],
)
def test_two_scripts_for_one_file(other, differs) -> None:
    (error,) = list_errors(yaml.safe_load(f"[{{src: a}}, {{src: b}}, {other}]"))
    assert error.path == "director_scripts[2]"
    assert error.message == f"the scripts [0] and [2] both go to /etc/keepalived/a, and differ in {differs}"
    assert "dest" in error.help


@pytest.mark.parametrize(
    ("start", "is_broken"),
    [
        ("#!/bin/sh\r\n", True),
        ("#!/usr/bin/env python3\r\n", True),
        ("#!/bin/bash -e\r\n", True),
        ("#!/usr/bin/perl -w\r\n", False),
        ("#!/bin/sh\necho '\r'\r\n", False),
    ],
)
def test_a_script_with_crlf_is_an_error_only_if_it_is_tracked(start, is_broken):
    scripts = [{"dest": "/etc/used", "content": start}, {"dest": "/etc/other", "content": start}]
    errors, warnings = find_crlf(scripts, ["/etc/used"])
    assert ["/etc/used has Windows line ends" in error for error in errors] == [True] * is_broken
    assert ["/etc/other has Windows line ends" in warning for warning in warnings] == [True] * is_broken
