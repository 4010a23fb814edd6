# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows a shell script as if it was called with `start`, and lists its commands. Pure: nothing is executed.

A condition that only a run can decide is followed on both branches. The commands inside are marked as conditional, and
a variable that the branches set differently is unknown afterwards. Code that is not followed and could matter gets a
remark.
"""

from __future__ import annotations

import re
from fnmatch import fnmatchcase
from itertools import takewhile
from typing import NamedTuple

from .shell_reach import Reach, text_of
from .shell_tree import MAX_DEPTH, Node, parse
from .shell_variables import ASSIGNMENT, Variables, apply_assignment, positional, set_by, set_by_expansion
from .shell_words import UNKNOWN, ShellError, expand, expand_pattern, list_substitutions, tokenize, unknown

MAX_STEPS = 200_000
_ARGUMENT = unknown("$1")
_DECLARATIONS = ("export", "local", "readonly", "declare", "typeset")
_PLAIN_DECLARATION = re.compile(r"-[agirx]+$|[A-Za-z_]\w*(?:\+?=|$)")
_PROMPT = re.compile(
    r"[ \t]*(?:\[[^\]\n]*\][ \t]*[#$]|[\w.-]+@[\w.-]+[^#$\n]*[#$]|[\w.-]+:[~/]\S* ?[#$]|[$%>](?= ))[ \t]*"
)


class Command(NamedTuple):
    """One command with its variables replaced. condition: the line of what decides whether it runs, or 0.

    stdin: (first line, text) of what it reads, if anything.
    """

    line: int
    words: list[str]
    condition: int
    stdin: tuple[int, str] | None


class Remark(NamedTuple):
    """A place where a run may differ from the list of commands. position: the number of commands before it.

    kind: `command` for the command at this position and `code` for other code that is not followed; `end` for an end
    that is assumed not to be taken, or `abort` if it is a failure or skips no change. subject: its name in a message.
    """

    line: int
    position: int
    kind: str
    subject: str


def read_script(text: str) -> tuple[list[Command], list[Remark]]:
    """Follow a script, or the lines with a prompt in a copied terminal session. Raises ShellError."""
    lines = text.replace("\r\n", "\n").replace(UNKNOWN, "").lstrip("\ufeff").split("\n")
    prompts = [_PROMPT.match(line) for line in lines]
    if any(prompt and "ipvsadm" in line for prompt, line in zip(prompts, lines)):
        continued = [False, *(line.endswith("\\") for line in lines)]
        lines = [
            line[prompt.end() :] if prompt else line if is_continued else ""
            for prompt, line, is_continued in zip(prompts, lines, continued)
        ]
    try:
        script = parse(tokenize("\n".join(lines)))
        run = _Run(Reach(script))
        run.follow(script, 0)
    except RecursionError:
        raise ShellError(1, "too many commands are nested") from None
    for line, words, _condition, _stdin in run.commands:  # a trap sees the variables of a later time
        if words[0] == "trap":
            run.skip(line, " ".join(words[1:]), "the argument of trap")
    return run.commands, run.remarks


class _Run:
    def __init__(self, reach: Reach) -> None:
        self.reach = reach
        self.remarks: list[Remark] = []
        self.end = Remark(0, 0, "", "")
        """The last exit, exec or return."""
        self.variables: Variables = {"1": [_ARGUMENT], "@": [_ARGUMENT], "IFS": [" \t\n"]}
        self.scopes: list[dict[str, list[str] | None]] = []
        """For each function that runs, the outer values of its local variables."""
        self.functions: dict[str, Node] = {}
        self.integers: set[str] = set()
        """The variables of `declare -i`. An assignment to one of them is arithmetic."""
        self.constants: set[str] = set()
        """The read-only variables. What an assignment to one of them does depends on the shell."""
        self.commands: list[Command] = []
        self.jump = ""
        """exit, return, break or continue, while the commands that it skips are passed."""
        self.levels = 0
        """The number of loops that a break or continue still applies to."""
        self.steps = self.loops = 0

    def words(self, words: tuple[str, ...]) -> list[str]:
        return [field for word in words for field in expand(word, self.variables)]

    def remark(self, line: int, kind: str, subject: str) -> None:
        self.remarks.append(Remark(line, len(self.commands), kind, subject))

    def skip(self, line: int, code: str, subject: str) -> None:
        """Remark on code that is not followed, if it can change the table."""
        if self.reach.changes_table(code, self.variables):
            self.remark(line, "code", subject)

    def skip_substitutions(self, node: Node) -> None:
        for word in (*node.words, *node.targets, node.stdin.text if node.stdin else ""):
            if re.search(r"\$\{\w+:?\?", word):
                self.remark(node.line, "abort", "this exit")
            if "$(" in word or "`" in word:
                for code in list_substitutions(word):
                    self.skip(node.line, code, "the code in a command substitution")

    def follow(self, node: Node, condition: int) -> bool | None:
        """Follow one command. Returns whether it succeeds, None if only a run can tell."""
        self.steps += 1
        if self.steps > MAX_STEPS or len(self.scopes) > MAX_DEPTH:
            raise ShellError(node.line, "the script is too long to be followed")
        if self.jump:
            return None
        if node.kind == "command":
            return self.command(node, condition, None)
        self.skip_substitutions(node)
        if node.kind == "subshell":
            return self.subshell(node.parts[0], condition)
        if node.kind == "!":
            result = self.follow(node.parts[0], condition)
            return None if result is None else not result
        if node.kind == "list":
            return [None, *(self.follow(part, condition) for part in node.parts)][-1]
        if node.kind in ("&&", "||"):
            return self.chain(node, condition)
        steps = {"if": self.branch, "while": self.repeat, "for": self.loop, "case": self.case, "pipe": self.pipe}
        if node.kind in steps:
            steps[node.kind](node, condition)
        elif node.kind == "array":
            name = node.words[0]
            before = self.variables.get(name[:-1], []) if name.endswith("+") else []
            self.variables[name.rstrip("+")] = [*before, *self.words(node.words[1:])]
        elif node.kind == "&":
            self.skip(node.line, text_of(node), "the timing of this background command")
            self.subshell(node.parts[0], condition)
        else:
            name = node.words[0]
            if condition and (
                self.reach.list_assigned(name, self.variables) or self.reach.changes_table(name, self.variables)
            ):
                self.remark(node.line, "code", f"the condition for this definition of {name}")
            self.functions[name] = node.parts[0]
        return None

    def follow_branches(self, branches: list[Node | None], line: int) -> None:
        """Follow each branch, because only a run can tell which one is taken."""
        before, results, exits, ends = self.variables, [], [], []
        for branch in branches:
            self.variables = dict(before)
            if branch is not None:
                self.follow(branch, line)
            if self.jump != "exit":
                results.append(self.variables)
            exits.append(self.jump)
            ends += [self.end] if self.jump in ("exit", "return") else []
            self.jump = ""
        if {"break", "continue"} & set(exits):
            raise ShellError(line, "only a run can tell how far this loop goes")
        self.jump = "" if "" in exits else "return" if "return" in exits else "exit"
        if len(set(exits)) > 1:
            self.remarks += [end._replace(position=len(self.commands)) for end in ends]
        self.variables = {
            name: values if all(other.get(name) == values for other in results) else [unknown(f"${name}")]
            for result in results
            for name, values in result.items()
        }

    def chain(self, node: Node, condition: int) -> bool | None:
        first, second = node.parts
        result = self.follow(first, condition)
        if result is None:
            self.follow_branches([second, None], node.line)
            return None
        return self.follow(second, condition) if result == (node.kind == "&&") else result

    def branch(self, node: Node, condition: int) -> None:
        test, then, otherwise = node.parts
        result = self.follow(test, condition)
        if result is None:
            self.follow_branches([then, otherwise], node.line)
        else:
            self.follow(then if result else otherwise, condition)

    def repeat(self, node: Node, condition: int) -> None:
        """A loop with an unknown number of turns. The first pass finds the variables that change in it."""
        self.follow(node.parts[0], condition)
        count, remarks = len(self.commands), len(self.remarks)
        body = Node("for", node.line, ("_", "_"), node.parts[1:])
        for _turn in range(2):
            del self.commands[count:], self.remarks[remarks:]
            before = self.variables
            try:
                self.follow_branches([body, None], node.line)
            except ShellError:
                if any("ipvsadm" in " ".join(one.words) for one in self.commands[count:]) or self.steps > MAX_STEPS:
                    raise
                self.skip(node.line, text_of(node), "the rest of this loop")
                changed = self.reach.list_assigned(text_of(node), before)
                changed.update(name for name, items in self.variables.items() if before.get(name) != items)
                self.variables = {**before, **{name: [unknown(f"${name}")] for name in changed}}

    def loop(self, node: Node, condition: int) -> None:
        items = self.words(node.words[1:])
        if any(UNKNOWN in item for item in items):
            self.variables[node.words[0]] = [unknown(f"${node.words[0]}")]
            self.repeat(Node("while", node.line, parts=(Node("list", node.line), *node.parts)), condition)
            return
        for item in items:
            self.variables[node.words[0]] = [item]
            self.loops += 1
            self.follow(node.parts[0], condition)
            self.loops -= 1
            jump, self.levels = self.jump, self.levels - 1
            if jump in ("break", "continue") and self.levels <= 0:
                self.jump = ""
            if self.jump or jump == "break":
                break

    def case(self, node: Node, condition: int) -> None:
        subject = expand(node.words[0], self.variables, split=False)[0].replace(_ARGUMENT, "start")
        falls_through = False
        for at, arm in enumerate(node.parts):
            patterns = [expand_pattern(word, self.variables) for word in arm.words]
            if not falls_through and UNKNOWN in subject + "".join(patterns):
                self.any_arm(node.parts[at:], node.line)
                return
            if falls_through or any(fnmatchcase(subject, pattern) for pattern in patterns):
                self.follow(arm.parts[0], condition)
                falls_through = arm.kind == ";&"
                if arm.kind == ";;":
                    return

    def any_arm(self, arms: tuple[Node, ...], line: int) -> None:
        """Follow the arms of a `case` among which only a run can choose."""
        for arm in arms:
            self.skip_substitutions(arm)
        if all(arm.kind == ";;" for arm in arms):
            self.follow_branches([*(arm.parts[0] for arm in arms), None], line)
        else:
            for arm in arms:
                self.follow_branches([arm.parts[0], None], line)

    def pipe(self, node: Node, condition: int) -> None:
        text = None
        for part in node.parts:
            if part.kind != "command":
                self.subshell(part, condition)
                text = (part.line, unknown("the output of a command"))
                continue
            outer, self.variables = self.variables, dict(self.variables)  # each part is a subshell
            self.command(part, condition, text)
            self.variables, self.jump = outer, ""
            words = self.words(part.words)
            if words[:1] == ["echo"]:
                text = (part.line, " ".join(word for word in words[1:] if word != "-e").replace("\\n", "\n"))
            elif words == ["cat"] and part.stdin:
                text = self.stdin(part)
            else:
                text = (part.line, unknown("the output of a command"))

    def stdin(self, node: Node) -> tuple[int, str] | None:
        if node.stdin is None:
            return None
        if node.stdin.kind != "here":
            return node.line, unknown("the content of a file")
        return node.stdin.line, expand(node.stdin.text, self.variables, split=False)[0]

    def command(self, node: Node, condition: int, piped: tuple[int, str] | None) -> bool | None:
        self.skip_substitutions(node)
        if node.words[:1] and node.words[0] in _DECLARATIONS:
            if not all(map(_PLAIN_DECLARATION.match, node.words[1:])):
                self.remark(node.line, "code", f"this form of {node.words[0]}")
            self.declare(node.words[0], node.words[1:])
            return None
        assignments = list(takewhile(bool, map(ASSIGNMENT.fullmatch, node.words)))
        words = self.words(node.words[len(assignments) :])
        values: Variables = {}
        for match in filter(None, assignments):
            values.update(self.assign(match, {**self.variables, **values}))
        self.variables.update(set_by_expansion(node.words, self.variables))
        name = words[0].replace(_ARGUMENT, "start") if words else ""
        if not words:
            self.variables.update(values)
        elif words[0] in ("exit", "return", "break", "continue"):
            self.jump = words[0]
            fails = re.fullmatch(r"[1-9][0-9]*", "".join(words[1:]))
            self.end = Remark(node.line, 0, "abort" if fails else "end", f"this {words[0]}")
            self.levels = min(self.loops, int(words[1]) if re.fullmatch(r"[1-9]", "".join(words[1:])) else 1)
        elif name in self.functions:
            self.call(self.functions[name], {**values, **positional(words[1:])}, condition)
        else:
            self.record(Command(node.line, words, condition, self.stdin(node) or piped))
            self.variables.update(set_by(words, self.variables))
            return _result([word.replace(_ARGUMENT, "start") for word in words], node.words)
        return None

    def record(self, command: Command) -> None:
        """List a command that is no function of the script."""
        line, words, _condition, stdin = command
        effect = self.reach.find_hidden_effect(words, stdin[1] if stdin else "", self.variables)
        if effect:
            self.remark(line, "command", effect)
        if words[0] == "set" and re.match(r"-[a-z]*[eu]|-o (?:errexit|nounset)", " ".join(words[1:])):
            self.remark(line, "abort", f"an exit by {' '.join(words)}")
        if words[0] == "kill" and unknown("$$") in words:
            self.remark(line, "abort", "this exit")
        if words[0] == "exec" and words[1:]:
            self.jump, self.end = "exit", Remark(line, 0, "abort", "this exec")
        self.commands.append(command)

    def assign(self, match: re.Match[str], variables: Variables) -> Variables:
        values, name = apply_assignment(match, variables), match[1]
        if name in self.constants and values[name] != variables.get(name):
            return {name: [unknown(f"${name}")]}
        if name in self.integers and (match[3] or not re.fullmatch(r"0|[1-9][0-9]*", "".join(values[name]))):
            return {name: [unknown(f"${name}")]}
        return values

    def declare(self, command: str, words: tuple[str, ...]) -> None:
        local = self.scopes and command not in ("export", "readonly") and "-g" not in words
        for word in words:
            match = ASSIGNMENT.fullmatch(word)
            name = match[1] if match else word
            if any(re.fullmatch(r"-\w*i\w*", option) for option in words):
                self.integers.add(name)
            if local and name.isidentifier():
                self.scopes[-1].setdefault(name, self.variables.get(name))
                self.variables.update({} if match else {name: []})
            if match:
                self.variables.update(self.assign(match, self.variables))
            if command == "readonly" or (not local and "-r" in words):
                self.constants.add(name)
        self.variables.update(set_by_expansion(words, self.variables))

    def call(self, body: Node, call_variables: Variables, condition: int) -> None:
        """Follow a function. call_variables: its arguments, and the variables that are set for this call only."""
        self.scopes.append({name: self.variables.get(name) for name in call_variables})
        self.variables.update(call_variables)
        count = len(self.remarks)
        try:
            self.follow(body, condition)
        finally:
            restored = {**self.variables, **self.scopes.pop()}
            self.variables = {name: items for name, items in restored.items() if items is not None}
        self.jump = "" if self.jump == "return" else self.jump
        returns = [at for at in range(count, len(self.remarks)) if self.remarks[at].subject == "this return"]
        harmless = returns and not self.reach.changes_table(text_of(body), self.variables)
        for at in returns:
            if harmless or self.remarks[at].position == len(self.commands):
                self.remarks[at] = self.remarks[at]._replace(kind="abort")

    def subshell(self, node: Node, condition: int) -> bool | None:
        """Follow a command whose variables, functions and exit do not reach the script."""
        functions = dict(self.functions)
        outer, self.variables = self.variables, dict(self.variables)
        result = self.follow(node, condition)
        self.variables, self.functions, self.jump = outer, functions, ""
        return result


def _result(words: list[str], raw_words: tuple[str, ...]) -> bool | None:
    """The result of a comparison of known texts. ipvsadm is taken to succeed. raw_words: the words with
    their quotes.
    """
    if any(word.rpartition("/")[2] == "ipvsadm" for word in words[:2]) and not re.search(r" -[Ll]", " ".join(words)):
        return True
    if words[0] in ("[", "[[", "test") and len(words) == (4 if words[0] == "test" else 5):
        left, operator, right = words[1:4]
        if operator in ("=", "==", "!=") and UNKNOWN not in left + right:
            unquoted = re.sub(r"""'[^']*'|"[^"]*"|\\.""", "", raw_words[-2]) if words[0] == "[[" else ""
            if not unquoted or not re.search(r"[*?\[]", right):
                return (left == right) != (operator == "!=")
            if unquoted == raw_words[-2]:  # in [[ ]] it is a pattern
                return fnmatchcase(left, right) != (operator == "!=")
    return None
