# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words with characters that few expect: written as they are, or refused with their path."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping, model, read, write


def described(**changed: object) -> mapping.Described:
    instance = {"name": "V", "interface": "eth0", "virtual_router_id": 1, "virtual_ipaddress": ["192.0.2.1"]}
    return mapping.described({"vrrp_instances": [{**instance, **changed}]})


@pytest.mark.parametrize("name", ["a\u00a0b", "a\u202eb", "a\x1b[2Jb", "mü%s", "\udcfc", "$a {"])
def test_an_odd_name_is_written(name) -> None:
    text = described(name=name).text
    assert read(text, "k.conf").document.vrrp_instances[0].name == name


@pytest.mark.parametrize("name", ['a"b', "a\nb", "a\rb", "a\0b", "${_PWD}"])
def test_a_name_that_the_file_cannot_hold_is_a_finding_with_its_path(name) -> None:
    rendering = described(name=name)
    assert rendering.text is None
    assert [(finding.level, finding.path) for finding in rendering.findings] == [("error", "vrrp_instances[0].name")]


def test_a_password_with_a_dollar_is_the_text_itself() -> None:
    rendering = described(authentication={"auth_type": "PASS", "auth_pass": "pa${X}"})
    reading = read(rendering.text, "k.conf")
    assert not reading.errors
    assert reading.document.vrrp_instances[0].authentication.auth_pass == "pa${X}"


def test_without_quotes_an_undefined_variable_is_an_error() -> None:
    assert read("vrrp_script s {\n    script ${X}\n}\n", "k.conf").errors


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        (r'"/bin/x \xc3\xa9"', "é"),
        (r'"/bin/x \xe9"', "\udce9"),
        (r'"/bin/x \351a"', "\udce9a"),
        (r'"/bin/x a\0b"', "a"),
        ('"/bin/x é\\x20"', "é "),
    ],
)
def test_escapes_in_a_script_are_bytes(written, meant) -> None:
    script = read(f"vrrp_script s {{\n    script {written}\n}}\n", "k.conf").document.vrrp_scripts[0].script
    assert script.argv == ("/bin/x", meant)
    document = model.Document(vrrp_scripts=(model.VrrpScript("s", script=script),))
    assert read(write(document), "k.conf").document == document
