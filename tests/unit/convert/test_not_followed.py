# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A script's table is what bash makes of it, or the line that is not followed is named."""

from __future__ import annotations

import gzip

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import fold, read

from lvs_agent.convert import conversion
from lvs_agent.convert.names import NO_RESOLVER

HEAD = (
    "I=/sbin/ipvsadm; $I -A -t 192.0.2.80:80; add() { $I -a -t 192.0.2.80:80 -r 192.0.2.$1; }; add 9\n"
    "drop() { $I -d -t 192.0.2.80:80 -r 192.0.2.9; }; outer() { drop; }; two() { n=2; }; show() { $I -Ln; }; n=1\n"
)


def convert(script: str) -> conversion.Conversion:
    return conversion.convert([("lvs.sh", f"{HEAD}{script}\n")], NO_RESOLVER)


def levels(result: conversion.Conversion) -> list[str]:
    return [one.level for one in result.findings if one.line == 3]


@pytest.mark.parametrize(
    "script",
    [
        *("eval add 1", "eval 'outer'", "f=drop; eval '$f'", "eval two; add $n", 'eval "$(cat /etc/lvs)"'),
        *("eval exit; add 1", "builtin eval drop", "command exit; add 1", "eval 'add() { :; }'; add 1"),
        *("trap drop EXIT", "trap late 0; late() { outer; }", "trap two DEBUG; n=1; add $n"),
        "trap '$J -C' EXIT; J=ipvsadm",
        *("x=$(drop)", 'echo "`outer`"', "local x=$(add 1)", ": ${x:-$(drop)}", "x=$($I -C)", "x=($(drop))"),
        *("for x in $(drop); do :; done", "case $(drop) in x) ;; esac", "cat <<< $(drop)", "{ :; } > $(drop)"),
        *("cat <<E\n$(drop)\nE", "daemon drop", "coproc drop", "bash -c outer", "echo $I -C | sh", "$0 stop"),
        *("$(echo drop)", "$(cat /etc/program) -C", "alias x='ipvsadm -C'", "unset -f drop", "add 1 &"),
        *("shopt -s lastpipe", "declare -n m=n; m=2; add $n", "export $(cat /etc/lvs); add $n", "set -n; add 1"),
        *("[ -e /x ] && add() { :; }; add 1", "while read x; do [ $x ] && continue; drop; done"),
        *("read $name; add $n", "eval '((n++))'; add $n", "trap exit ERR; add 1", "x=$($I -t 192.0.2.80:80 -D)"),
        "echo -C | xargs ipvsadm",
        *("[ -e /x ] && exit; add 1", "f() { [ -e /x ] && return 0; add 1; }; f"),
    ],
)
def test_what_is_not_followed_and_may_reach_the_table_is_named_at_its_line(script: str) -> None:
    result = convert(script)
    assert (result.status, levels(result)) == (1, ["warning"]), [one.render() for one in result.findings]


@pytest.mark.parametrize(
    ("script", "hosts"),
    [
        ("case a in a) add 1;& b) add 2;; c) add 3;; esac", [1, 2]),
        ("case a in a) add 1;;& b) add 2;; *) add 3;; a) add 4;; esac", [1, 3]),
        ("case a in '*') add 1;; \"?\") add 2;; \\*) add 3;; *) add 4;; esac", [4]),
        ("p='a*'; case ab in \"$p\") add 1;; $p) add 2;; esac", [2]),
        ("case 'a*b' in 'a*'?) add 1;; esac", [1]),
        ("exec $I -a -t 192.0.2.80:80 -r 192.0.2.1; drop", [1]),
        ("exec sleep 1; drop", []),
        ("exec >/dev/null 2>&1; add 1", [1]),
        ("(exec true; drop); add 1", [1]),
        ("n=2 & add $n", [1]),
        ("{ two; exit; } & add $n", [1]),
        ("f() ( two ); f; time -p add $n", [1]),
        ("f() { local R=(3); add $R; }; R=(1); f; add $R", [3, 1]),
        ("i=$(id -u); seen[$i]=1; add 1", [1]),
        ("{ n=2; } >/dev/null & add $n", [1]),
        ("{ n=2; } 2>&1 | cat; add $n", [1]),
        ("(add() { :; }); add 1", [1]),
        ("x=$(show); y=$(two); echo drop '$(drop)'; service x drop; add $n", [1]),
        ("trap 'rm -f /run/x; exit 1' INT; trap show EXIT; eval show; sleep 1 & add 1", [1]),
        ("i=0; while [ $i -lt 5 ]; do [ -e /x ] && break; i=$((i+1)); done; add 1", [1]),
        ("add 1; [ -e /x ] || exit 1", [1]),
    ],
)
def test_what_is_followed_or_harmless_gets_no_finding(script: str, hosts: list[int]) -> None:
    result = convert(script)
    assert result.description, [one.render() for one in result.findings]
    servers = result.description["virtual_servers"][0]["real_servers"]
    assert ([one["address"] for one in servers], levels(result)) == ([f"192.0.2.{host}" for host in (9, *hosts)], [])


@pytest.mark.parametrize(
    "script",
    [
        "case $(id) in a) n=2;& b) add $n;; esac",
        "i=0; n[$i]=2; add $n",
        "readonly n; n=2; add $n",
        "while read x; do [ $x ] && break; two; done; add $n",
    ],
)
def test_a_variable_that_may_have_changed_is_unknown(script: str) -> None:
    result = convert(script)
    assert (result.status, result.findings[0].message) == (2, "only a run of the script can tell $n")


@pytest.mark.parametrize("pattern", ["$(cat /x)", "[[:digit:]]", "[^a]", '[0"-"2]'])
def test_a_pattern_that_is_not_read_is_a_condition(pattern: str) -> None:
    assert "whether line 3 lets" in convert(f"case 1 in {pattern}) add 1;; esac").findings[0].message


def test_guards_are_one_note() -> None:
    guards = "[ $UID = 0 ] || exit 1\n[ -x /sbin/ipvsadm ] || exit 0\n"
    result = conversion.convert([("lvs.sh", f"{guards}{HEAD}ping x || exit 3\nadd 1\n")], NO_RESOLVER)
    (note,) = [one for one in fold(result.findings) if "assumed not" in one.message]
    assert (note.level, note.line, note.also) == ("note", 1, (2, 5))


@pytest.mark.parametrize(
    "script",
    [
        "set -e; add 1",
        "set -u; add 1",
        ": ${x:?}; add 1",
        "kill $$; add 1",
        "f() { add 1; [ $? = 0 ] && return 0; }; f; add 2",
        "f() { ping x && return; :; }; f; add 1",
        "[ $UID = 0 ] || exec sudo x; add 1",
    ],
)
def test_other_ways_to_end_early_get_a_note(script: str) -> None:
    assert levels(convert(script)) == ["note"]


@pytest.mark.parametrize("content", [b"\x7fELF\2\1\1" + bytes(9) + b"\3\0>\0\1" + bytes(99), bytes(512)])
def test_a_binary_file_is_not_called_utf_16(content: bytes) -> None:
    text = content.decode(errors="surrogateescape")
    for findings in (conversion.convert([("x", text)], NO_RESOLVER).findings, read(text, "x").findings):
        assert [one.message for one in findings] == ["the file is binary, not text"]


def test_a_compressed_file_is_binary() -> None:
    text = gzip.compress(bytes(range(256)), mtime=1 << 30).decode(errors="surrogateescape")
    assert "binary" in conversion.convert([("x", text)], NO_RESOLVER).findings[0].message
