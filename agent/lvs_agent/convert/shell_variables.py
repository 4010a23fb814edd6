# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How assignments and the shell's own commands change the variables of a script. Pure."""

from __future__ import annotations

import re

from .shell_words import UNKNOWN, expand, unknown

Variables = dict[str, list[str]]
"""The items of each variable. A plain one has one item."""
ASSIGNMENT = re.compile(r"([A-Za-z_]\w*)(?:\[(\d{1,3})\])?(\+?)=(.*)", re.DOTALL)
POSITIONS = (*"123456789", "@")
_NAME = r"(?<![\w$-])[A-Za-z_]\w*"
_SETS = {
    **dict.fromkeys(("read", "unset", "let", "mapfile", "readarray", "getopts"), _NAME),
    "eval": rf"{_NAME}(?=\+?=)",
    "printf": r"(?<=^-v )\w+",
}
"""For each command, a regular expression for the variables among its arguments that it sets."""
_ARITHMETIC = re.compile(r"\$\(\((.*)\)\)|\$\[(.*)\]|\$\{\w+\[(.*)\]", re.DOTALL)
_CHANGED = re.compile(rf"({_NAME})\s*(?:\+\+|--|[-+*/%&|^]?=(?!=))|(?:\+\+|--)([A-Za-z_]\w*)")
_DEFAULT = re.compile(r"\$\{(\w+):?=")


def set_by_expansion(words: tuple[str, ...], variables: Variables) -> Variables:
    """The variables that change when these words are expanded, as in $((n++)) and ${n:=1}. They become unknown."""
    names: list[str] = []
    for word in (word for word in words if "$" in word):
        names += [name for name in _DEFAULT.findall(word) if not any(variables.get(name, ()))]
        for arithmetic in _ARITHMETIC.findall(word):
            names += map("".join, _CHANGED.findall("".join(arithmetic)))
    return {name: [unknown(f"${name}")] for name in names}


def apply_assignment(match: re.Match[str], variables: Variables) -> Variables:
    """The variable that a match of ASSIGNMENT sets, with its new items."""
    name, index, plus, word = match.groups()
    if word.startswith("$'"):
        word = word[1:].replace("\\n", "\n").replace("\\t", "\t")
    items, at = list(variables.get(name, ())), int(index or 0)
    items += [""] * (at + 1 - len(items))
    items[at] = (items[at] if plus else "") + expand(word, variables, split=False)[0]
    return {name: items}


def positional(arguments: list[str]) -> Variables:
    """$1 to $9 and $@ for these arguments."""
    return {**{str(number): arguments[number - 1 : number] for number in range(1, 10)}, "@": arguments}


def set_by(words: list[str], variables: Variables) -> Variables:
    """The variables that a command sets, with their new items."""
    name, arguments = words[0], words[1:]
    element = re.match(r"([A-Za-z_]\w*)\[.*\]\+?=", name)
    if element:  # its index is no plain number
        return {element[1]: [unknown(f"${element[1]}")]}
    if name in _SETS:
        return {
            variable: [unknown(f"${variable} after {name}")]
            for variable in re.findall(_SETS[name], " ".join(arguments))
        }
    if name == "shift":
        count = arguments[0] if arguments else "1"
        positionals, arguments = variables["@"], [UNKNOWN]
        if re.fullmatch(r"[0-9]{1,3}", count) and UNKNOWN not in "".join(positionals):
            arguments = positionals[int(count) :] if int(count) <= len(positionals) else positionals
    elif name == "set" and arguments[:1] == ["--"]:
        arguments = arguments[1:]
    elif name != "set" or not arguments or arguments[0].startswith(("-", "+")):
        return {}
    if UNKNOWN in "".join(arguments):
        return {variable: [unknown(f"${variable} after {name}")] for variable in POSITIONS}
    return positional(arguments)
