# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises files that are given to a command by mistake, in place of a keepalived.conf. Pure."""

from __future__ import annotations

import re

from ..convert.conversion import detect_format

PLAY = "ansible-playbook -i INVENTORY lvs.cluster.check"
_EXAMINED_CHARACTERS = 65536
_YAML = re.compile(r"\s*(?:---|-|[\w.-]+:)(?:\s|$)")
_COMMENTS_AND_STRINGS = re.compile(r'"[^"\n]*"|[#!].*')
_CONVERTIBLE = ("ldirectord", "piranha", "ipvsadm")
"""The other formats of `convert` can be lines of a broken or included file."""


def describe_foreign_file(text: str) -> str:
    """Like `describe_other_format`, but '' for a file with blocks of keepalived.conf, whose findings are of use."""
    return "" if detect_format(text[:_EXAMINED_CHARACTERS]) == "keepalived" else describe_other_format(text)


def describe_other_format(text: str) -> str:
    """What a file is, or which command reads it; '' if it may be a keepalived.conf or a part of one."""
    text = text[:_EXAMINED_CHARACTERS].removeprefix("\ufeff")
    statements = "\n".join(line for line in _COMMENTS_AND_STRINGS.sub("", text).splitlines() if line.strip())
    name = detect_format(statements)
    if name == "description":
        return f"it is a cluster configuration in YAML; run: {PLAY}"
    if _YAML.match(statements):
        return "its first line is YAML"
    if re.match(r'\s*\{\s*"', text):
        return "it is JSON; lvs-agent dump --format conf FILE.json converts a dump back"
    if name != "keepalived" and re.search(r"^(?:frontend|backend|listen)[ \t]+\S+[ \t]*$", statements, re.MULTILINE):
        return "it is a configuration of HAProxy"
    if name in _CONVERTIBLE:
        return "lvs-agent convert reads it"
    return "it is a script" if re.match(r"#! ?/(?:usr/)?(?:local/)?bin/", text) and name != "keepalived" else ""
