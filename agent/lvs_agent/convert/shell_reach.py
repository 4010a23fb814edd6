# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether shell code that is not followed could matter to the table. Pure.

It searches the text of the code and of each function and variable named in it, so it errs towards yes.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from .shell_words import UNKNOWN

if TYPE_CHECKING:
    from .shell_tree import Node
    from .shell_variables import Variables

PRINTS = ("echo", "printf", "logger")
RUNS_COMMANDS = ("xargs", "sh", "bash", "dash", "ssh", "eval", "su", "timeout", "flock", "env", "nsenter", "docker")
_TAKES_NO_FUNCTION = ("[", "[[", "test", "service", "systemctl", "grep", "touch", "rm", "type", ":")
_RUNS_IN_THIS_SHELL = ("eval", "trap", "builtin", "command")
_OTHER_PROGRAM = re.compile(r"\b(?:which|command -v|type -[pP]) |/[\w.-]+$")
_ACTION = r"(?:-[AaEeDdCR]|--(?:add|edit|delete|clear|restore|set))"
_CHANGES = re.compile(
    rf"\bipvsadm-restore|(?i:ipvs(?:adm)?)[)}}`\"'\0]*[ \t]+(?:(?:-[^\n|;&)]{{0,200}}[ \t])?{_ACTION}|[\"']?[$`\0])"
    r"|(?:\$\w+|[}\0])\"?[ \t]+(?:-[AaEeDd][ \t]*-?[tuf]\b|-C[ \t]*$|--(?:add|edit|delete)-se)",
    re.MULTILINE,
)
_VARIABLE = re.compile(r"\$\{?([A-Za-z_]\w*)(?:\[[^\]]*\])?\}?")
_ASSIGNS = re.compile(
    r"(?<![\w$-])([A-Za-z_]\w*)(?:\[[^\]]*\])?[+:]?=|(?:\b(?:read|unset|let|mapfile|getopts|for|printf -v)\b|\(\()(.*)"
)
_CONTROL_FLOW = re.compile(r"\b(?:exit|return|break|continue|exec|shift|set|source|function)\b|\w\s*\(\)|^\. ")
_NAME = re.compile(r"[\w:.-]+")


def text_of(node: Node) -> str:
    """The words of a command and of all commands in it, a line for each."""
    return "\n".join(map(_line, _walk(node)))


def _walk(node: Node) -> Iterator[Node]:
    yield node
    for part in node.parts:
        yield from _walk(part)


def _line(node: Node) -> str:
    head = {"array": f"{node.words[:1] and node.words[0]}=", "for": "for "}.get(node.kind, "")
    return head + " ".join([*node.words, *node.targets, *([node.stdin.text] if node.stdin else [])])


class Reach:
    """The possible effects of pieces of one script."""

    def __init__(self, script: Node) -> None:
        self.bodies: dict[str, str] = {}
        """The text of each function, with that of all its definitions."""
        for node in _walk(script):
            if node.kind == "function":
                self.bodies[node.words[0]] = f"{self.bodies.get(node.words[0], '')}\n{text_of(node.parts[0])}"
        self.used = {"IFS", *_VARIABLE.findall(text_of(script))}

    def expand_code(self, code: str, variables: Variables, *, calls: bool = True) -> str:
        """The code with the values of its variables, and with the functions that it names."""
        texts, seen = [code], set[str]()
        for text in texts:
            expanded = _VARIABLE.sub(lambda match: " ".join(variables.get(match[1], [match[0]])), text)
            names = sorted(self.bodies.keys() & set(_NAME.findall(f"{text} {expanded}")) - seen) if calls else []
            seen.update(names)
            texts += [self.bodies[name] for name in names]
            code += f"\n{text}\n{expanded}"
        return code

    def changes_table(self, code: str, variables: Variables) -> bool:
        """Whether the code can get to an ipvsadm command that changes something."""
        return bool(_CHANGES.search(self.expand_code(code, variables)))

    def list_assigned(self, code: str, variables: Variables) -> set[str]:
        """The variables that the code can set and that the script uses."""
        matches = _ASSIGNS.findall(self.expand_code(code, variables))
        return self.used & {name for names in matches for name in re.findall(r"\w+", " ".join(names))}

    def find_hidden_effect(self, words: list[str], stdin: str, variables: Variables) -> str:
        """The possible hidden effect of a command that is no function of the script, as the subject of a message; or
        ''.
        """
        name, code = words[0], " ".join(words[1:])
        program = next((word for word in words[:2] if word.rpartition("/")[2] in RUNS_COMMANDS), "")
        if name in PRINTS or name.rpartition("/")[2] == "ipvsadm" or name.startswith("-"):
            return ""
        if re.match(r"\w+\[.*\]\+?=", name):  # an assignment
            return ""
        if name in ("shopt", "enable") or (name == "set" and re.match(r"-[a-z]*[nt]|-o noexec", code)):
            return f"this setting of {name}"
        if name in ("read", "unset", "mapfile", "readarray") and words[-1].startswith(UNKNOWN):
            return f"the variable that {name} changes"
        if name == f"{UNKNOWN}$0{UNKNOWN}":
            return "this call of the script itself"
        if UNKNOWN in name and not _OTHER_PROGRAM.search(name):
            any_code = " ".join([f"ipvsadm {code}\n" * bool(code), *self.bodies])
            return f"the command {name.replace(UNKNOWN, '')}" * self.changes_table(any_code, variables)
        if name in _RUNS_IN_THIS_SHELL and not re.match(r"-[vV] ", code) and self._affects_flow(name, code, variables):
            return f"the argument of {name}"
        calls = bool(program) or not ("/" in name or name in _TAKES_NO_FUNCTION)
        input_text = f" $arguments\n{stdin}" if program == "xargs" else f"\n{stdin}" if program else ""
        if _CHANGES.search(self.expand_code(code + input_text, variables, calls=calls)):
            return f"the argument of {(program or name).replace(UNKNOWN, '')}"
        return ""

    def _affects_flow(self, name: str, code: str, variables: Variables) -> bool:
        """Whether code that runs in the script's own shell can change what the following commands do."""
        if name != "trap" or re.search(r"\b(?:DEBUG|ERR|RETURN)\b", code):
            return UNKNOWN in code or bool(
                _CONTROL_FLOW.search(self.expand_code(code, variables)) or self.list_assigned(code, variables)
            )
        return code.startswith(UNKNOWN) or bool(self.list_assigned(code, variables))
