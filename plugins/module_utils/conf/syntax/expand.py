# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Processes lines that are more than plain words: quotes, conditions, variables, sequences, includes and inner braces.

The rules are those of keepalived (keepalived.conf(5), "Conditional configuration", "Parameter substitution", "Sequence
blocks", "Include files"). Each character keeps its original column, so that a finding can point to it. There are limits
for the number of generated lines, the replacements in a line, and the depth of included files.
Long because every rule acts on the same state: the line, the conditions and the variables that apply to it.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Callable, NamedTuple

from ...text import is_utf_16
from ..findings import WARNING, Finding
from ..suggest import nearest
from .include_check import change_checks, choose_variant
from .tree import MAX_LINE_LENGTH, Builder
from .variables import RecursiveVariable, Sequences, Variables, WrongSequence

if TYPE_CHECKING:
    from .positions import Positions

# Arguments: pattern, name of the including file, and letter of the include variant ('' for plain). Returns (name, text)
# of each file. The text is None if the file does not exist.
Opener = Callable[[str, str, str], "Sequence[tuple[str, str | None]]"]

AGENT = "lvs_agent"
_MAX_LINES = 500_000
_MAX_FILES = 5_000
_MAX_DEPTH = 50
MAX_TEXT_SIZE = 32 << 20
_INCLUDE = re.compile(r"include([rmwba]?)(?=[ \t]|\Z)[ \t]*(.*)")
_BRACES = re.compile(r'"[^"]*"?|[{}]')
_BEFORE_SEQUENCE = re.compile(r'(?:[^"]|"[^"]*")*?\{(?=[ \t]*~(?:SEQ|LST))')
_TEMPLATE = re.compile(r"\{\{[^{}]*\}\}|\{%[^{}]*%\}")
_DEFINITION = re.compile(r"\$([A-Za-z_][A-Za-z0-9_]*)=[ \t]*")


def is_misspelt_agent(name: str) -> bool:
    """Whether the name after @ is a misspelling of lvs_agent. A longer or numbered name is that of a host."""
    letters = re.sub(r"[-_.:]", "", name)
    return name != AGENT and 6 < len(letters) <= 8 and letters.isalpha() and nearest(letters, ["lvsagent"]) is not None


class Line(NamedTuple):
    """A line or a part of it: its text, the column of each character (from 1), and its place (file and line)."""

    text: str
    columns: Sequence[int]
    place: int

    def part(self, start: int, end: int | None = None) -> Line:
        """The characters from start to end."""
        return Line(self.text[start:end], self.columns[start:end], self.place)

    def strip(self) -> Line:
        """The line without blanks at both ends."""
        text = self.text.strip(" \t\f\v\r")
        if not text:
            return Line("", (), self.place)
        start = self.text.index(text)
        return self.part(start, start + len(text))


class Expander:
    """Passes the lines of a file and its included files to a Builder.

    defining: the definition of a variable continues on the next line. agent: the line has the prefix @lvs_agent, so
    keepalived skips it.
    """

    def __init__(
        self,
        builder: Builder,
        places: Positions,
        opener: Opener | None,
        config_id: str | None,
        environ: Mapping[str, str] | None,
    ) -> None:
        self.builder, self.places, self.opener, self.config_id = builder, places, opener, config_id
        self.variables = Variables(environ or {}, config_id or "")
        self.defining = self.agent = False
        self._definition: tuple[str, list[Line]] | None = None
        self._files: list[str] = []
        self._include_checks = ""
        self._read = 0
        self._size = 0
        self._produced = 0

    def file(self, name: str, text: str) -> None:
        """Process all lines of a file."""
        self._size += len(text)
        self._read += 1
        lines, start = [""], 0
        if self._size > MAX_TEXT_SIZE:
            start = self.places.add_file(name, lines)
            self.places.error(start + 1, "too-large", f"more than {MAX_TEXT_SIZE >> 20} MiB of configuration", column=0)
            return
        if text.count("\0", 0, 400) > min(len(text), 400) // 4:
            start = self.places.add_file(name, [""])
            message, help_text = "the file is binary, not text", "check the file's name"
            if is_utf_16(text):
                message, help_text = "the file is in UTF-16", f"save it as UTF-8: iconv -f UTF-16 -t UTF-8 {name}"
            self.places.error(start + 1, "wrong-encoding", message, help_text, column=0)
            return
        if "\r" in text.strip() and "\n" not in text.strip():
            start = self.places.add_file(name, [""])
            message, help_text = (
                "the lines end with CR only: keepalived reads them as one",
                "convert it: tr '\\r' '\\n'",
            )
            self.places.error(start + 1, "wrong-encoding", message, help_text, column=0)
            return
        lines = text.split("\n")
        long_lines: list[tuple[int, str]] = []
        if max(map(len, lines)) > MAX_LINE_LENGTH:
            long_lines = [(at, line[:60]) for at, line in enumerate(lines, 1) if len(line) > MAX_LINE_LENGTH]
            lines = [line if len(line) <= MAX_LINE_LENGTH else "" for line in lines]
        quoted = list(lines) if long_lines else lines  # findings show the beginning of a line that is too long
        start = self.places.add_file(name, quoted)
        for number, excerpt in long_lines:
            quoted[number - 1] = excerpt
            message = f"the line is longer than {MAX_LINE_LENGTH} characters: keepalived ignores it"
            self.places.tolerated(start + number, "line-too-long", message, "split it into several lines")
        self._files.append(name)
        outer_checks = self._include_checks
        self.variables.directory = name.rpartition("/")[0] or "."
        if self.agent:
            for number, raw in enumerate(lines, start + 1):
                self.line(raw, number)
        else:
            self.builder.simple(lines, start, self)
        self._finish()
        self._files.pop()
        self._include_checks = outer_checks

    def line(self, raw: str, place: int) -> None:
        """Process one original line of the file."""
        if "\0" in raw:
            message = "the line has a NUL character: keepalived ignores it"
            self.places.tolerated(place, "nul-character", message, "remove it", column=raw.index("\0") + 1)
            return
        line, continued = self._decomment(Line(raw, range(1, len(raw) + 1), place))
        if self._definition is None:
            self.process(line, 0, continued=continued)
        else:
            self._define(line, continued)

    def _finish(self) -> None:
        """End an open definition at the end of the file."""
        if self._definition is not None:
            self._define(Line("", (), 0), continued=False)
        self.defining = False

    def _warning(self, place: int, column: int, code: str, message: str, help_text: str) -> Finding:
        finding = self.places.finding(WARNING, code, message, place, help_text=help_text)
        return finding.__class__(
            WARNING, code, message, help_text, finding.file, finding.line, column, finding.source_line
        )

    def _decomment(self, line: Line) -> tuple[Line, bool]:
        """The line without comment and outer blanks, and whether it or its comment ends with a backslash."""
        text, quote, positions, at = line.text, False, [], 0
        continued, changed = False, False
        opened = 0
        size = len(text)
        while at < size:
            char = text[at]
            if char == '"':
                quote, opened = not quote, at
            elif char == "\\":
                rest = text[at + 1 :].strip("\r")
                if not rest:
                    continued, changed = True, True
                    break
                if not quote and rest[0] in "#!":
                    at, changed = at + 1, True
                    if self._read_again(line):
                        self._report_glued_comment(line, at)
                        continued = text.rstrip("\r").endswith("\\")
                        break
                else:
                    positions.append(at)
                    at += 1
            elif char in "#!" and not quote:
                changed = True
                self._report_glued_comment(line, at)
                continued = text.rstrip("\r").endswith("\\")
                break
            positions.append(at)
            at += 1
        if quote:
            message = "the string has no closing quote"
            self.places.error(line.place, "open-quote", message, 'write a " at its end', column=line.columns[opened])
            self.places.spoiled.add(self.places.order(line.place))
        if changed:
            line = Line("".join(text[i] for i in positions), [line.columns[i] for i in positions], line.place)
        line = line.strip()
        if not continued and line.text.endswith("\\"):  # a blank or a comment stands behind the backslash
            line, continued = line.part(0, -1).strip(), True
        return line, continued

    def _read_again(self, line: Line) -> bool:
        """Whether keepalived reads the line again, without the backslashes: all but global_defs and definitions."""
        if self._definition is not None or line.text.lstrip().startswith("$"):
            return False
        return not self.builder.open or not self.builder.open[0][0][-1][0].startswith("global_defs")

    def _report_glued_comment(self, line: Line, at: int) -> None:
        """Report a comment that starts inside a word. It is often the rest of a password without quotes."""
        before, after = line.text[at - 1 : at], line.text[at + 1 : at + 2]
        if before.strip(" \t\r{}") and after.strip():
            char = line.text[at]
            message = f"'{char}' starts a comment: the word ends before it"
            help_text = f"put the word in quotes if '{char}' belongs to it; otherwise put a space before the comment"
            self.places.findings.append(
                self._warning(line.place, line.columns[at], "comment-in-word", message, help_text)
            )

    def process(self, line: Line, depth: int, *, continued: bool = False) -> None:
        """Process a line without its comment: follow its directive, or pass its parts to the builder."""
        if depth > 0 and self._count_line(line.place):
            return
        if depth > _MAX_DEPTH:
            self._produced = max(self._produced, _MAX_LINES)
            self._count_line(line.place)
            return
        text = line.text
        if text.startswith("@"):
            line = self._conditional(line)
            if not line.text:
                return
            before, self.agent = self.agent, self.agent or text[1:].startswith((f"{AGENT} ", f"{AGENT}\t"))
            self._run_directive(line, depth, continued)
            self.agent = before
        elif text:
            self._run_directive(line, depth, continued)

    def _run_directive(self, line: Line, depth: int, continued: bool) -> None:
        text = line.text
        definition = _DEFINITION.match(text) if text[0] == "$" else None
        if definition:
            self._definition = (definition.group(1), [])
            self._define(line.part(definition.end()), continued)
        else:
            if continued and not self.places.full:
                message = "keepalived continues only definitions ($NAME=...) on the next line"
                column = self.places.line(line.place)[2].rfind("\\") + 1
                finding = self._warning(line.place, column, "continued-line", message, "write it on one line")
                self.places.findings.append(finding)
            if text.startswith(("~SEQ", "~LST")):
                self._sequence(line, depth)
            elif "~" in text and (opening := _BEFORE_SEQUENCE.match(text)):
                self.process(line.part(0, opening.end()), depth)
                self._sequence(line.part(opening.end()).strip(), depth)
            elif "$" in text:
                self._replace(line, depth)
            else:
                self._plain(line)

    def _count_line(self, place: int) -> bool:
        """Count a generated line. Returns whether there are too many, and reports that once."""
        self._produced += 1
        if self._produced == _MAX_LINES + 1:
            message = f"variables and sequences expand to more than {_MAX_LINES} lines"
            self.places.error(place, "expansion-limit", message)
        return self._produced > _MAX_LINES

    def _plain(self, line: Line) -> None:
        include = _INCLUDE.match(line.text) if line.text.startswith("include") else None
        if include:
            self._include(line, include.group(1), include.group(2).strip())
        else:
            self._emit(line)

    def _conditional(self, line: Line) -> Line:
        """The rest of the line after @id or @^id if the condition is true, otherwise an empty line. @lvs_agent is
        always true."""
        word, _blank, rest = line.text.replace("\t", " ").partition(" ")
        negated = word.startswith("@^")
        name = word[2:] if negated else word[1:]
        holds = name in (self.config_id, AGENT)
        is_misspelt = is_misspelt_agent(name) or (not name and rest.split()[:1] == [AGENT])
        if is_misspelt and not holds and not self.places.full:
            message = f"{word} is not @{AGENT}: it names a host, so this line is {'read' if negated else 'skipped'}"
            help_text = f"write @{'^' * negated}{AGENT}"
            self.places.findings.append(self._warning(line.place, line.columns[0], "agent-word", message, help_text))
        if holds == negated or not rest.strip():
            return Line("", (), line.place)
        return line.part(len(word)).strip()

    def _define(self, line: Line, continued: bool) -> None:
        """Process a line of a definition, either the first one or a continuation."""
        if self._definition is None:
            return
        name, lines = self._definition
        if line.text or not lines:
            lines.append(line.strip())
        if continued:
            self.defining = True
            return
        self._definition, self.defining = None, False
        multiline = len(lines) > 1
        self.variables.define(name, [part for part in lines if part.text] if multiline else lines, multiline=multiline)

    def _sequence(self, line: Line, depth: int) -> None:
        try:
            sequence = Sequences.read(line.text, self.variables)
        except (WrongSequence, RecursiveVariable) as wrong:
            column = line.columns[0]
            self.places.error(line.place, "bad-sequence", str(wrong), "~SEQ(VAR, START, STEP, END) TEXT", column=column)
            return
        rest = line.part(sequence.end).strip()
        for values in sequence.values:
            # an empty text generates no lines, but the loop takes time
            if not rest.text and self._count_line(line.place):
                break
            if self._produced > _MAX_LINES:
                break
            for name, value in values:
                self.variables.define(name, [Line(value, [line.columns[0]] * len(value), line.place)])
            if rest.text:
                self.process(rest, depth + 1)

    def _replace(self, line: Line, depth: int) -> None:
        """Replace the variables in a line. The further lines of a multi-line variable come after it."""
        try:
            replaced, following = self.variables.replace(line)
        except RecursiveVariable as wrong:
            column = line.columns[line.text.index("$")]
            self.places.error(line.place, "recursive-variable", str(wrong), column=column)
            return
        undefined = None if replaced.text.startswith(("~SEQ", "~LST")) else self.variables.undefined(replaced.text)
        if undefined:
            name, at, quoted = undefined
            self._report_undefined_variable(name, replaced.place, replaced.columns[at], quoted=quoted)
        if replaced.text != line.text:
            replaced = self._decomment(replaced)[0]
            if replaced.text.startswith(("@", "~SEQ", "~LST")) or _DEFINITION.match(replaced.text):
                self.process(replaced, depth + 1)
            elif replaced.text:
                self._produced += 1
                self._plain(replaced)
        else:
            self._plain(line)
        for further in following:
            self.process(further, depth + 1)

    def _report_undefined_variable(self, name: str, place: int, column: int, *, quoted: bool) -> None:
        """Report an undefined variable. keepalived does not replace it. In quotes, for example in a password, this may
        be intended."""
        message, help_text = f"the variable {name} is not defined", f"${name}=VALUE before"
        if quoted:
            message += ": the text stays as it is written"
            self.places.findings.append(self._warning(place, column, "undefined-variable", message, help_text))
            return
        self.places.error(place, "undefined-variable", message, help_text, column=column)
        # the line still opens its block
        self.places.spoiled.add(self.places.order(place))

    def _include(self, line: Line, variant: str, pattern: str) -> None:
        column = line.columns[0]
        if not pattern:
            self.places.error(line.place, "missing-value", "include needs the name of a file", column=column)
            return
        if self.opener is None:
            remedy = "give the text as `content`, and the included files as `includes`"
            self.places.error(line.place, "include-not-read", "files cannot be included here", remedy, column=column)
            return
        if variant in ("", "r", "m"):
            variant = choose_variant(self._include_checks, pattern) or variant
        try:
            files = self.opener(pattern, self._files[-1], variant)
        except OSError as wrong:
            reason = wrong.strerror or str(wrong)
            self.places.error(line.place, "include-not-read", f"{pattern}: {reason}", column=column)
            return
        if not files:
            message = f"{pattern}: there is no such file yet"
            self.places.findings.append(self._warning(line.place, column, "include-not-read", message, ""))
        for name, text in files:
            if text is None:
                self.places.tolerated(line.place, "include-not-read", f"{name}: there is no such file", column=column)
            elif name in self._files:
                message = f"{name} includes itself"
                self.places.error(line.place, "include-loop", message, "remove this line", column=column)
            elif len(self._files) >= _MAX_DEPTH or self._read >= _MAX_FILES:
                deep = len(self._files) >= _MAX_DEPTH
                message = (
                    f"includes are nested more than {_MAX_DEPTH} levels deep"
                    if deep
                    else f"more than {_MAX_FILES} files are included"
                )
                self.places.error(line.place, "include-limit", message, column=column)
                return
            else:
                directory = self.variables.directory
                self.file(name, text)
                self.variables.directory = directory

    def _emit(self, line: Line) -> None:
        """Split a line at its braces and pass the parts to the builder."""
        template = _TEMPLATE.search(line.text)
        if template and line.text.count('"', 0, template.start()) % 2:  # in quotes it may be meant: a password
            message = "this looks like a template's placeholder: the text stays as it is written"
            column = line.columns[template.start()]
            finding = self._warning(line.place, column, "unexpected-brace", message, "fill the template in first")
            self.places.findings.append(finding)
        elif template:
            self._report_placeholder(line, template.start())
            line = line._replace(text=_TEMPLATE.sub(lambda match: "x" * len(match.group()), line.text))
        text, start = line.text, 0
        for match in _BRACES.finditer(text):
            char = match.group()
            if char not in "{}":
                continue
            self._piece(line.part(start, match.start()))
            start = match.end()
            place = self._origin(line.place, line.columns[match.start() : start], char)
            if char == "{":
                self.builder.begin(place)
            else:
                self.builder.end(place)
        self._piece(line.part(start) if start else line)

    def _report_placeholder(self, line: Line, at: int) -> None:
        """Report a placeholder of a template that was not filled in. Further findings about the line are suppressed."""
        message = "this is a template's placeholder, not a value"
        column = line.columns[at]
        self.places.error(line.place, "unexpected-brace", message, "fill the template in first", column=column)
        self.places.spoiled.add(self.places.order(line.place))

    def _piece(self, line: Line) -> None:
        line = line.strip()
        if line.text.startswith("include_check"):
            keyword, *words = line.text.replace('"', "").split()
            if keyword == "include_check":
                self._include_checks = change_checks(self._include_checks, words)
        if line.text:
            self.builder.words(line.text, self._origin(line.place, line.columns, line.text))

    def _origin(self, line: int, columns: Sequence[int], text: str) -> int:
        place = self.places.origin(line, columns, text)
        if self.agent:
            self.places.agent.add(place)
        return place
