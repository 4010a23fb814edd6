# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the tokens of a shell script to a tree of commands. Pure."""

from __future__ import annotations

from typing import NamedTuple

from .shell_words import ShellError, Token

MAX_DEPTH = 40
_SEPARATORS = ("\n", ";", "&")
_ARM_ENDS = (";;", ";&", ";;&")


class Node(NamedTuple):
    """One command.

    kind      words                   parts
    command   its words               none; `stdin` is its here document, or "<" for a file
    array     name, items             none
    list      none                    commands in turn; also `pipe`, `&&` and `||`
    subshell  none                    body; also `!`, and `&` for the background
    if        none                    condition, then, else
    while     none                    condition, body
    for       variable, items         body
    case      subject                 each an arm: patterns as words, a body, and `;;`, `;&` or `;;&` as kind
    function  name                    body

    targets: the words behind the redirections of a command.
    """

    kind: str
    line: int
    words: tuple[str, ...] = ()
    parts: tuple[Node, ...] = ()
    stdin: Token | None = None
    targets: tuple[str, ...] = ()


def parse(tokens: list[Token]) -> Node:
    """The tree of a whole script. Raises ShellError."""
    return _Parser(tokens).commands(())


class _Parser:
    def __init__(self, tokens: list[Token]) -> None:
        self.tokens = [*tokens, Token("end", "", tokens[-1].line if tokens else 1)]
        self.position = self.depth = 0

    @property
    def token(self) -> Token:
        return self.tokens[self.position]

    def take(self) -> Token:
        token = self.token
        self.position += token.kind != "end"
        return token

    def accept(self, *texts: str) -> bool:
        accepted = self.token.text in texts
        self.position += accepted
        return accepted

    def skip(self, *texts: str) -> None:
        while self.token.text in texts:
            self.take()

    def expect(self, text: str, line: int) -> None:
        self.skip(*_SEPARATORS)
        if not self.accept(text):
            raise ShellError(line, f"'{text}' is missing for the command that begins here")

    def words(self) -> tuple[str, ...]:
        words = []
        while self.token.kind == "word":
            words.append(self.take().text)
        return tuple(words)

    def commands(self, ends: tuple[str, ...]) -> Node:
        line, parts = self.token.line, []
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise ShellError(line, f"more than {MAX_DEPTH} commands are nested")
        self.skip(*_SEPARATORS)
        while self.token.kind != "end" and self.token.text not in ends:
            node = self.chain()
            parts.append(Node("&", node.line, parts=(node,)) if self.accept("&") else node)
            self.skip(*_SEPARATORS)
        self.depth -= 1
        return Node("list", line, parts=tuple(parts))

    def body(self, end: str, line: int) -> Node:
        node = self.commands((end,))
        self.expect(end, line)
        return node

    def chain(self) -> Node:
        node = self.pipe()
        for _count in range(MAX_DEPTH):
            if self.token.text not in ("&&", "||"):
                break
            operator = self.take().text
            self.skip("\n")
            node = Node(operator, node.line, parts=(node, self.pipe()))
        return node

    def pipe(self) -> Node:
        line = self.token.line
        if self.accept("time"):
            self.accept("-p")
        if self.accept("!"):
            return Node("!", line, parts=(self.pipe(),))
        parts = [self.command()]
        while self.accept("|"):
            self.skip("\n")
            parts.append(self.command())
        return parts[0] if len(parts) == 1 else Node("pipe", parts[0].line, parts=tuple(parts))

    def command(self) -> Node:
        node = self.bare_command()
        if self.token.kind not in ("redirect", "here"):
            return node
        return Node("list", node.line, parts=(self.simple(self.token.line), node))

    def bare_command(self) -> Node:
        """A command without the redirections behind its `}`, `)`, `fi`, `done` or `esac`."""
        text, line = self.token.text, self.token.line
        if [token.text for token in self.tokens[self.position : self.position + 2]] == ["(", "("]:
            return self.arithmetic(line)
        if text in ("{", "("):
            self.take()
            return self.body("}", line) if text == "{" else Node("subshell", line, parts=(self.body(")", line),))
        if self.accept("if"):
            return self.condition(line)
        if self.accept("while", "until"):
            return Node("while", line, parts=(self.body("do", line), self.body("done", line)))
        if self.accept("for"):
            words = self.words()
            head, body = self.body("do", line), self.body("done", line)
            if words[1:2] == ("in",):
                return Node("for", line, (words[0], *words[2:]), (body,))
            return Node("while", line, parts=(head, body))
        if self.accept("case"):
            return self.case(line)
        return self.simple(line)

    def arithmetic(self, line: int) -> Node:
        """((...)) as a `let` of its words."""
        words, depth = ["let"], 0
        while self.token.kind != "end":
            text = self.take().text
            depth += (text == "(") - (text == ")")
            words += [text] if text not in "()" else []
            if not depth:
                break
        return Node("command", line, tuple(words))

    def condition(self, line: int) -> Node:
        test, then = self.body("then", line), self.commands(("elif", "else", "fi"))
        if self.accept("elif"):
            return Node("if", line, parts=(test, then, self.condition(line)))
        self.accept("else")
        return Node("if", line, parts=(test, then, self.body("fi", line)))

    def case(self, line: int) -> Node:
        subject, arms = self.take().text, []
        self.expect("in", line)
        self.skip("\n")
        while self.token.kind != "end" and self.token.text != "esac":
            self.accept("(")
            first, patterns = self.token.line, self.words()
            while self.accept("|"):
                patterns += self.words()
            self.expect(")", first)
            body = self.commands((*_ARM_ENDS, "esac"))
            arms.append(Node(self.token.text if self.token.text in _ARM_ENDS else ";;", first, patterns, (body,)))
            self.skip(*_ARM_ENDS, *_SEPARATORS)
        self.expect("esac", line)
        return Node("case", line, (subject,), tuple(arms))

    def simple(self, line: int) -> Node:
        words: list[str] = []
        stdin, targets = None, []
        if self.token.kind == "operator":  # a stray one, as in a note that is no script
            self.take()
        while self.token.kind in ("word", "redirect", "here"):
            token = self.take()
            if token.kind == "word":
                words.append(token.text)
            elif token.kind == "here" or token.text == "<":
                stdin = token
            if token.kind == "redirect" and self.token.kind == "word":
                targets.append(self.take().text)
            if len(words) == 2 and words[0] == "function":
                break
        if words[-1:] and words[-1].endswith("=") and self.accept("("):
            items = self.body(")", line).parts
            array = Node("array", line, (words[-1][:-1], *(word for item in items for word in item.words)))
            declared = Node("command", line, (*words[:-1], words[-1].rstrip("+=")))
            return Node("list", line, parts=(declared, array)) if words[0] == "local" else array
        following = [token.text for token in self.tokens[self.position : self.position + 2]]
        if words and (following == ["(", ")"] or words[0] == "function"):
            self.position += 2 * (following == ["(", ")"])
            self.skip("\n")
            return Node("function", line, (words[-1],), (self.command(),))
        return Node("command", line, tuple(words), stdin=stdin, targets=tuple(targets))
