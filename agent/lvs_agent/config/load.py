# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and validates a configuration file, with the findings of the language and of the agent in one list."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import files_io, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds import ipvs_lines
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import checks, ignored
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..plan.parent import VRRP_PARTS
from ..system import md5
from . import prepared_table
from . import trial_plans as planning
from .key_files import check_key_file, check_tls_files

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.cache import Cache


Planner = Callable[["model.Document"], object]
"""Makes all plans of a document; raises an exception if one fails."""


class Unreadable(Exception):  # noqa: N818 - reads well in `raise` and `except`
    """The file cannot be read; the text says which one and why."""


@dataclass(frozen=True)
class Config:
    """The result of reading a file. `document` may be used only if `errors` is False."""

    file: str
    document: model.Document
    findings: tuple[conf.Finding, ...]
    sha256: str
    refusal: str = ""
    """Why the file could not be read."""
    config_id: str | None = None
    """The value for the file's @ID lines, if one was given."""
    inputs: Mapping[str, str] = field(default_factory=dict, compare=False)
    """All files and folders that were read, as prepared_table asks about them."""
    patterns: Sequence[str] = field(default=(), compare=False)
    """The includes with wildcards."""

    @classmethod
    def unreadable(cls, file: str, refusal: str) -> Config:
        """The result of a reload that cannot read the file."""
        return cls(file, model.Document(), (), "", refusal=refusal)

    @property
    def errors(self) -> bool:
        """Whether the agent refuses the file."""
        return bool(self.refusal) or any(finding.level == "error" for finding in self.findings)

    def at_reload(self, served: Config) -> Config:
        """The result for a reload: mistakes that a start tolerates are errors here, unless the running file has them
        too. They may be in a block that serves now.
        """
        tolerated_before = {(finding.code, finding.message) for finding in served.findings if finding.tolerated}
        new = [one for one in self.findings if one.tolerated and (one.code, one.message) not in tolerated_before]
        return replace(self, findings=tuple(new)).strictly() if new else self

    def strictly(self) -> Config:
        """The result where no mistake is tolerated, such as for a file of which nothing else would be left."""
        if not any(one.tolerated for one in self.findings):
            return self
        findings = (replace(one, level="error", tolerated=False) if one.tolerated else one for one in self.findings)
        return replace(self, findings=tuple(findings))

    @property
    def starts_something(self) -> bool:
        """Whether the file configures anything; an empty one does not, nor one with only another host's @ID lines."""
        words = (*VRRP_PARTS, "virtual_servers", "bfd_instances")
        return self.errors or any(getattr(self.document, word) for word in words)

    @cached_property
    def rendered(self) -> list[str]:
        """The findings as plain text: only the errors if there are any, else the warnings; never notes."""
        if self.refusal:
            return [self.refusal]
        level = "error" if self.errors else "warning"
        return [finding.render(colour=False) for finding in conf.fold(self.findings) if finding.level == level]


class SupportCache:
    """The virtual servers in which the last reading found nothing unsupported. A reload keeps the objects of unchanged
    ones (conf/cache.py), and need not search them again.
    """

    def __init__(self) -> None:
        self._rest: model.Document | None = None
        self._blocks: dict[int, model.VirtualServer] = {}

    def search(self, document: model.Document, path: str) -> list[conf.Finding]:
        """The same as `_search`, which gets only the other virtual servers."""
        rest = replace(document, virtual_servers=())
        known = self._blocks if rest == self._rest else {}
        others = tuple(block for block in document.virtual_servers if id(block) not in known)
        findings = _search(replace(document, virtual_servers=others), path)
        if not findings or findings == _search(rest, path):
            self._rest, self._blocks = rest, {id(block): block for block in document.virtual_servers}
        return findings


def load(
    path: str,
    config_id: str | None = None,
    cache: Cache | None = None,
    planner: Planner = planning.plans,
    supported: SupportCache | None = None,
    *,
    is_own: bool = False,
) -> Config:
    """Read, check and plan one file with its includes. Raises Unreadable.

    cache, supported: reuse unchanged parts. is_own: it is meant for this host, even outside /etc.
    """
    try:
        return _load(path, config_id, cache, planner, supported, is_own=is_own)
    except MemoryError:
        raise Unreadable(f"{path}: there is not enough memory to read it (ulimit -v, MemoryMax of the unit)") from None


def _load(
    path: str,
    config_id: str | None,
    cache: Cache | None,
    planner: Planner,
    supported: SupportCache | None,
    *,
    is_own: bool,
) -> Config:
    try:
        text = files_io.read_text(path)
        inputs: dict[str, str] = {}
        patterns: list[str] = []
        note = partial(_record_input, inputs, patterns)
        note("file", os.path.abspath(path), text)
        reading = files_io.read_file(path, config_id=config_id, cache=cache, text=text, noted=note, is_own=is_own)
    except OSError as error:
        raise Unreadable(f"{path}: {error.strerror}") from error
    findings, document = list(reading.findings), reading.served
    if not _has_errors(findings):
        findings += _locate_findings(unsupported(document, path, supported), text, path, config_id)
        findings += check_key_file(document, path, text)
        findings += _locate_findings(check_tls_files(document, path), text, path, config_id)
        findings = [_check_regex(_check_scheduler(finding)) for finding in findings]
    if not _has_errors(findings):
        try:
            planner(document)
        except MemoryError:
            raise
        except Exception as error:  # noqa: BLE001 - any exception would end a child at every start
            findings.append(_plan_failure(path, text, config_id, error))
    digest = hashlib.sha256(octets(text)).hexdigest()
    config = Config(path, document, tuple(findings), digest, config_id=config_id, inputs=inputs, patterns=patterns)
    return config if config.starts_something else config.strictly()


def _record_input(
    inputs: dict[str, str], patterns: list[str], kind: str, path: str, content: str | Sequence[str] | None
) -> None:
    """Note what was read, for the next start and to find edits."""
    if kind == "glob":
        patterns.append(path)
    elif kind == "folder":
        inputs[f"{prepared_table.FOLDER}{path}"] = "" if content is None else prepared_table.listing(content)
    elif kind == "file":
        inputs[f"{prepared_table.FILE}{path}"] = prepared_table.digest(
            octets(content) if isinstance(content, str) else None
        )
    if kind == "pattern" or (kind == "file" and "_ENV" in (content or "")):
        inputs["wildcards in directories, or variables of the environment"] = prepared_table.NEVER


def unsupported(document: model.Document, path: str, supported: SupportCache | None = None) -> list[conf.Finding]:
    """Findings for settings of a valid document that this agent does not support."""
    findings: list[conf.Finding] = []
    if any(getattr(document, word) for word in VRRP_PARTS):
        from ..plan import vrrp_limits  # noqa: PLC0415 - it imports half of the agent

        findings += vrrp_limits.unsupported(document, path)
    findings += _search(document, path) if supported is None else supported.search(document, path)
    help_text = "correct it or leave it out"
    neglected = planning.ignored(document)
    return findings + [conf.Finding(conf.WARNING, "unsupported", text, help_text, path, 1, 0, "") for text in neglected]


def _search(document: model.Document, path: str) -> list[conf.Finding]:
    """The part of `unsupported` that passes every real server. No virtual server's findings depend on another."""
    findings: list[conf.Finding] = []
    if document.virtual_servers or document.track_files:
        from ..plan import checks as plan_checks  # noqa: PLC0415 - not needed for virtual routers only

        findings += plan_checks.unsupported(document, path)
    return findings + ignored.ignored(document, path)


def _locate_findings(findings: list[conf.Finding], text: str, path: str, config_id: str | None) -> list[conf.Finding]:
    if not findings:
        return findings
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.placing import place  # noqa: PLC0415 - rarely needed

    return place(findings, text, path, files_io.Opener(os.path.abspath(path)), files_io.host_id(config_id))


def _has_errors(findings: Sequence[conf.Finding]) -> bool:
    return any(finding.level == "error" for finding in findings)


def _plan_failure(path: str, text: str, config_id: str | None, error: Exception) -> conf.Finding:
    """The finding for a file that passes all rules but whose plans fail."""
    full_reading = conf.read(text, path, opener=files_io.Opener(path), config_id=config_id, environ=dict(os.environ))
    tolerated = sum(one.tolerated for one in full_reading.findings)

    def fails(part: str) -> bool:
        read = conf.read(part, path, opener=files_io.Opener(path), config_id=config_id, environ=dict(os.environ))
        try:
            # if other parts are ignored without this one, that does not show that it is at fault
            has_new_mistakes = sum(one.tolerated for one in read.findings) > tolerated
            planning.plans(read.served)
            return has_new_mistakes or bool(read.errors)
        except Exception:  # noqa: BLE001 - as above
            return True

    keyword = (
        re.search(rf"^[^#!\n]*\b{error.purpose}\b", text, re.MULTILINE) if isinstance(error, md5.Unavailable) else None
    )
    number = text.count("\n", 0, keyword.end()) + 1 if keyword else planning.line_at_fault(text, fails)
    line = text.split("\n")[number - 1]
    column = len(line) - len(line.lstrip()) + 1
    message = f"lvs-agent fails at this line: {type(error).__name__}: {error}"
    help_text = "a bug in lvs-agent, please report it; until it is fixed, write the line another way"
    if isinstance(error, md5.Unavailable):
        message, help_text = str(error), "check this server in another way, such as by status_code, regex or MISC_CHECK"
    finding = conf.Finding(conf.ERROR, "unsupported", message, help_text, path, number, column, line)
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import masking  # noqa: PLC0415 - as good as never

    return masking.without_secrets([finding])[0]


def _check_scheduler(finding: conf.Finding) -> conf.Finding:
    """Turn the finding for an unknown scheduler into an error if this machine has no module for it."""
    if finding.code != ipvs_lines.UNKNOWN_SCHEDULER:
        return finding
    from ..ipvs import netlink_io as ipvs  # noqa: PLC0415 - rarely needed

    name = finding.subject
    if ipvs.has_scheduler(name):
        return finding
    return replace(
        finding, level="error", message=f"'{name}' is not a scheduler of this kernel: there is no module ip_vs_{name}"
    )


def _check_regex(finding: conf.Finding) -> conf.Finding:
    """Turn the finding for an unverifiable regular expression into an error, because it cannot be run here either."""
    return replace(finding, level="error") if finding.code == checks.BAD_REGEX else finding


def cluster(configs: Sequence[Config]) -> tuple[conf.Finding, ...]:
    """Findings about contradictions between the files of a cluster's directors, each without errors of its own."""
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import cluster  # noqa: PLC0415 - rarely asked

    return cluster.check(
        [
            cluster.Director(
                one.file, one.document, one.file, files_io.read_text(one.file), files_io.Opener(one.file), one.config_id
            )
            for one in configs
        ]
    )
