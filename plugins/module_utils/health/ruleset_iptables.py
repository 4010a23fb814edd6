# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the output of iptables-save and ip6tables-save; pure. What it does not know matches possibly."""

from __future__ import annotations

import shlex

from .ruleset import ACCEPT, DNAT, DROP, GOTO, JUMP, MARK, MARK_BITS, NOTRACK, RETURN, SNAT, UNKNOWN, Match, Rule, Table

_TARGETS = {
    "ACCEPT": ACCEPT,
    "NFQUEUE": ACCEPT,
    "QUEUE": ACCEPT,
    "SYNPROXY": ACCEPT,
    "DROP": DROP,
    "REJECT": DROP,
    "RETURN": RETURN,
    "NOTRACK": NOTRACK,
    "DNAT": DNAT,
    "REDIRECT": DNAT,
    "TPROXY": DNAT,
    "NETMAP": DNAT,
    "SNAT": SNAT,
    "MASQUERADE": SNAT,
}
_FIELDS = {
    "-p": "protocol",
    "--src-range": "saddr",
    "--match-set": "saddr",
    "-d": "daddr",
    "-s": "saddr",
    "-o": "oif",
    "-i": "iif",
    "--dport": "dport",
    "--dports": "dport",
    "--sport": "sport",
    "--sports": "sport",
    "--state": "states",
    "--ctstate": "states",
}


def parse(text: str, family: int, suffix: str = "") -> list[Table]:
    """The tables of one IP version. Raises ValueError for a line with an unclosed quote.

    suffix: `-legacy` or `-nft`, if the text comes from that variant of the program.
    """
    program = "ip6tables" if family == 6 else "iptables"
    tables: list[Table] = []
    for line in text.splitlines():
        if line.startswith("*"):
            tables.append(Table(f"{program} table {line[1:]}", (family,), [], {}, program + suffix))
        elif line.startswith(":") and tables:
            chain, policy = line[1:].split()[:2]
            tables[-1].chains[chain] = []
            if policy != "-":
                tables[-1].hooks.append((chain.lower(), chain, policy.lower()))
        elif line.startswith("-A ") and tables:
            _append, chain, *words = shlex.split(line) if '"' in line else line.split()
            rule = _parse_rule(words, tables[-1])
            if rule is not None:
                tables[-1].chains.setdefault(chain, []).append(rule)
    return tables


def _parse_rule(words: list[str], table: Table) -> Rule | None:
    """None for a rule that neither decides nor changes anything that matters here."""
    end = next((at for at, word in enumerate(words[:-1]) if word in ("-j", "-g")), None)
    if end is None:
        return None
    if "connmark" in words[:end]:  # its option has the same name as that for the packet's mark
        words = ["--connmark" if word == "--mark" else word for word in words]
    matches = tuple(
        _parse_match(word, words[at + 1], negated=at > 0 and words[at - 1] == "!")
        for at, word in enumerate(words[:end])
        if word.startswith("-") and word not in ("-m", "--comment")
    )
    target, options = words[end + 1], words[end + 2 :]
    if target in table.chains:
        return Rule(matches, JUMP if words[end] == "-j" else GOTO, target)
    if target == "MARK":
        return Rule(matches, MARK, options[1].partition("/")[0])
    if target == "HMARK" or "--restore-mark" in options:
        return Rule(matches, MARK)
    action = NOTRACK if "--notrack" in options else _TARGETS.get(target)
    return None if action is None else Rule(matches, action)


def _parse_match(option: str, value: str, *, negated: bool) -> Match:
    if option == "--mark" and "/" in value:
        return Match(MARK_BITS, tuple(value.split("/")), negated)
    field = _FIELDS.get(option, UNKNOWN)
    if field in ("dport", "sport"):
        value = value.replace(":", "-")
    return Match(field, tuple((value.lower() if field == "states" else value).split(",")), negated)
