# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the keepalived.conf files of a conversion, and finds out which director each belongs to. Pure.

A file with @ID lines stands for each director that it names. Files that have a virtual router or a service in common
belong to different directors; others are parts of one configuration.
"""

from __future__ import annotations

import re
from os.path import normpath
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import cluster, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, NOTE, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import OTHERS
from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax.expand import AGENT, is_misspelt_agent

from .source import DIFFERENT, LOST, OPEN, REFUSED, UNUSED, RefusedError, Source

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import Reading, model
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax.expand import Opener

    OpenerOf = Callable[[str], Opener]
    """Gives the opener for the includes of a file."""

UNNAMED = "THIS_DIRECTOR"
_IGNORED = ("gone-keyword", "zero-ignored", "extra-words", "authentication-dropped", "two-authentications")
"""The findings about words that have no effect, and so are not in the description."""
_PATH_SEPARATOR = re.compile(
    r"([/:]|\.(?=(?:keepalived|conf|cfg|txt|ya?ml|bak|old|orig)\b)|(?<=conf)\.|(?<=keepalived)\.)"
)
"""Other dots belong to the name of a host."""
_INCLUDE_HELP = "copy the files from the director, and include them by a relative path"
_HOST_VARIABLE = re.compile(r"^[^#!\n]*?(\$\{?_(?:ENV|PWD|INSTANCE|RANDOM)\b)", re.MULTILINE)
_CONDITION = re.compile(r"^[ \t]*(?:\$\w+=[ \t]*)?@(\^?)([^\s#!]+)[ \t]", re.MULTILINE)


class _File(NamedTuple):
    """A file, and the texts of the files that it includes, by their names."""

    source: Source
    opener: Opener | None
    included: dict[str, str]

    def read(self, config_id: str) -> Reading:
        """Parse the file for the director with this name."""
        opener = self.open if self.opener else None
        return read(self.source.text, self.source.file, opener=opener, config_id=config_id)

    def open(self, pattern: str, including: str, variant: str) -> list[tuple[str, str | None]]:
        """Like the opener, but it records the texts."""
        files = list(self.opener(pattern, including, variant)) if self.opener else []
        self.included.update({name: text for name, text in files if text is not None})
        return files

    @property
    def whole_text(self) -> str:
        """The text with those of the included files."""
        return "\n".join([self.source.text, *self.included.values()])


def read_directors(sources: list[Source], opener_of: OpenerOf | None, node: str) -> list[cluster.Director]:
    """The directors, each with the document that it serves. node: the name of a single director, if known.

    Raises RefusedError at a mistake that a start refuses.
    """
    files = [_File(source, opener_of(source.file) if opener_of else None, {}) for source in sources]
    documents = [file.read("").document for file in files]
    included = {text for file in files for text in file.included.values()}
    top_level = [(file, one) for file, one in zip(files, documents) if file.source.text not in included]
    files, documents = (
        ([file for file, _one in top_level], [one for _file, one in top_level]) if top_level else (files, documents)
    )
    for file in files:
        _report_host_variables(file)
    if len({file.source.text for file in files}) == 1 and _find_ids(files[0].whole_text):
        return _directors_of_id_lines(files[0])
    if len(files) == 1:
        return [_read_director(files[0], node or UNNAMED)]
    if _overlap(documents):
        by_name = dict(zip(director_names([file.source.file for file in files]), files))
        directors = [_read_director(file, name) for name, file in by_name.items()]
        _report_shared_includes(by_name)
        return directors
    first = files[0]
    names = [file.source.file for file in files]
    message = "the files have no virtual router or service in common, so they are read as parts of one configuration"
    first.source.note(DIFFERENT, 1, message)
    parts = dict(zip(names, files))

    def open_part(pattern: str, including: str, variant: str) -> list[tuple[str, str | None]]:
        if including == "the files":
            return [(name, parts[name].source.text) for name in names]
        return parts.get(including, first).open(pattern, including, variant)

    combined = _File(Source("the files", "include all", first.source.findings), open_part, {})
    combined.read("")
    return (
        _directors_of_id_lines(combined)
        if _find_ids(combined.whole_text)
        else [_read_director(combined, node or UNNAMED)]
    )


def director_names(paths: list[str]) -> list[str]:
    """The names of the directors: the part in which their paths differ, such as d1 in d1.conf or in
    d1/keepalived.conf.
    """
    parts = [_PATH_SEPARATOR.split(path) for path in paths]
    for end in (0, -1):
        while all(len(one) > 1 for one in parts) and len({one[end] for one in parts}) == 1:
            for one in parts:
                one.pop(end)
    names = ["".join(one) for one in parts]
    hosts = [path.partition(":")[0] for path in paths if ":" in path]
    distinct = (one for one in (hosts, names) if len(set(one)) == len(paths) and all(one))
    return next(distinct, [f"d{number}" for number in range(1, len(paths) + 1)])


def _overlap(documents: list[model.Document]) -> bool:
    """Whether two documents have a virtual router, one of its addresses or a service in common."""
    keys = [
        {
            *(one.virtual_router_id for one in document.vrrp_instances),
            *(one.name for one in document.vrrp_instances),
            *(item.address for one in document.vrrp_instances for item in one.virtual_ipaddress),
            *((one.address, one.port, one.fwmark, one.group, one.protocol) for one in document.virtual_servers),
        }
        for document in documents
    ]
    return len(set().union(*keys)) < sum(map(len, keys))


def _directors_of_id_lines(file: _File) -> list[cluster.Director]:
    ids = _find_ids(file.whole_text)
    for name in ids:  # a condition can stand before an include
        file.read(name)
    ids = _find_ids(file.whole_text)
    line = next((at for at, text in enumerate(file.source.lines, 1) if _find_ids(text)), 1)
    message = f"the names in the lines with {', '.join(f'@{name}' for name in ids)} are taken as the directors' names"
    file.source.warn(OPEN, line, message, "if the inventory has other names, change them under by_director")
    others = [OTHERS] if len(ids) == 1 or _has_negation(file.whole_text) else []
    return [_read_director(file, name) for name in (*ids, *others)]


def _report_shared_includes(files: dict[str, _File]) -> None:
    """Each director has its own copy of an included file, and they may differ."""
    readers: dict[tuple[str, str], dict[str, _File]] = {}
    for name, file in files.items():
        for path, text in file.included.items():
            readers.setdefault((normpath(path), text), {})[name] = file
    for (path, text), sharing in readers.items():
        if len(sharing) > 1:
            message = f"this one file is read for {', '.join(sharing)}: their own copies may differ"
            help_text = "give each director a directory, and include its files by a relative path"
            Source(path, text, next(iter(sharing.values())).source.findings).warn(OPEN, 1, message, help_text)


def _report_host_variables(file: _File) -> None:
    for name, text in {file.source.file: file.source.text, **file.included}.items():
        for match in _HOST_VARIABLE.finditer(text):
            message = f"{match[1].lstrip('${')} gets its value on the director; the YAML has a fixed one"
            line = text.count("\n", 0, match.start(1)) + 1
            Source(name, text, file.source.findings).warn(OPEN, line, message, "check the value")


def _read_director(file: _File, name: str) -> cluster.Director:
    config_id = name.partition(".")[0] if name not in _find_ids(file.whole_text) else name
    reading = file.read(config_id)
    findings = file.source.findings
    for finding in reading.findings:
        if finding.level == ERROR:
            findings.append(_reclassify(finding, ERROR, REFUSED, finding.message))
            raise RefusedError(finding.message)
        if finding.code == "include-not-read":
            message = f"{finding.message}, so the YAML lacks its content"
            findings.append(_reclassify(finding, WARNING, LOST, message, _INCLUDE_HELP))
        elif finding.tolerated:
            findings.append(_reclassify(finding, WARNING, DIFFERENT, f"this is ignored at startup: {finding.message}"))
        elif finding.code == "agent-word" and finding.message.endswith("skipped"):
            findings.append(_reclassify(finding, WARNING, LOST, finding.message))
        elif finding.code in _IGNORED:
            findings.append(_reclassify(finding, NOTE, UNUSED, f"it is left out: {finding.message}"))
    opener = file.open if file.opener else None
    return cluster.Director(name, reading.served, file.source.file, file.source.text, opener, config_id)


def _reclassify(finding: Finding, level: str, code: str, message: str, help_text: str = "") -> Finding:
    help_text = finding.help or help_text
    return Finding(level, code, message, help_text, finding.file, finding.line, finding.column, finding.source_line)


def _is_host(name: str) -> bool:
    return name != AGENT and not is_misspelt_agent(name)


def _find_ids(text: str) -> list[str]:
    """The names behind @ and @^, in the order of the file."""
    return list(dict.fromkeys(name for _negated, name in _CONDITION.findall(text) if _is_host(name)))


def _has_negation(text: str) -> bool:
    """Whether a line is for all directors but one."""
    return any(negated and _is_host(name) for negated, name in _CONDITION.findall(text))
