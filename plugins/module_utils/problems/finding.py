# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one type for a run-time fault, and its form in each output; pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple

from .catalogue import look_up
from .declaration import ERROR, WARNING

if TYPE_CHECKING:
    from ..status_types import ProblemRow, Severity

CRITICAL: Severity = "critical"
"""The word of the status and the metrics for the level ERROR."""
SEVERITIES: tuple[Severity, ...] = (CRITICAL, "warning")
_NAMED = 3
"""The most subjects that one text names."""
_NO_TITLES: Mapping[str, str] = MappingProxyType({})


class Finding(NamedTuple):
    """One fault of one subject that exists now. Readers show those with the same cause as one: see `merge_causes`."""

    level: str
    code: str
    cause: str
    """One line that says what is wrong."""
    remedy: str
    subject: str = ""
    """The VIP, service, virtual router, process or file that has the fault; empty for the whole host."""
    host: str = ""
    """The host to repair. Empty for the whole cluster, and in a host's own report."""

    @property
    def severity(self) -> Severity:
        """The level in the words of the status."""
        return CRITICAL if self.level == ERROR else "warning"

    @property
    def text(self) -> str:
        """The cause, under its name in the status."""
        return self.cause

    def name_subject(self) -> Finding:
        """Return the finding with its subject in the cause."""
        return self if self.subject in self.cause else self._replace(cause=f"{self.subject}: {self.cause}")

    def omit_subject(self) -> Finding:
        """Undo `name_subject`."""
        bare = self.cause.removeprefix(f"{self.subject}: ")
        return self if self.subject in bare else self._replace(cause=bare)

    def on(self, host: str) -> Finding:
        """Return the finding as one about this host."""
        return self._replace(host=host)

    def render(self) -> str:
        """Format the finding in the layout of `lvs-agent check`."""
        place = f"{self.host}: " if self.host else ""
        return f"{place}{self.level}[{self.code}]: {self.cause}\n  help: {self.remedy}"

    def as_doctor_row(self) -> dict[str, str]:
        """Return the JSON of `lvs-agent doctor`."""
        return {key: getattr(self, key) for key in ("level", "code", "cause", "remedy", "subject")}

    def as_segment_row(self) -> dict[str, str]:
        """Return the JSON of `lvs-agent segment` and of the module cluster_findings."""
        return {"code": self.code, "host": self.host, "what": self.cause, "mend": self.remedy, "address": self.subject}


def make_finding(code: str, subject: str, cause: str, remedy: str = "", *, host: str = "") -> Finding:
    """Make a finding with the declared level of its code, and with the declared remedy unless one is given."""
    declared = look_up(code)
    return Finding(declared.level, code, cause, remedy or declared.remedy, subject, host)


def lower_to_warning(finding: Finding) -> Finding:
    """Return the finding as a warning, for a case in which clients are not affected."""
    return finding._replace(level=WARNING)


def list_names(names: Sequence[str]) -> str:
    """Format the first few names, and count the others."""
    return ", ".join(names[:_NAMED]) + (f" and {len(names) - _NAMED:,} more" if names[_NAMED:] else "")


def _group_by_cause(findings: Iterable[Finding]) -> dict[Finding, list[str]]:
    """Return the subjects of each cause, which is a finding without one."""
    subjects: dict[Finding, dict[str, None]] = {}
    for finding in findings:
        subjects.setdefault(finding.omit_subject()._replace(subject=""), {})[finding.subject] = None
    return {cause: list(filter(None, names)) for cause, names in subjects.items()}


def _name_subjects(cause: Finding, subjects: Sequence[str], titles: Mapping[str, str]) -> Finding:
    unnamed = [titles.get(subject, subject) for subject in subjects if subject not in cause.cause]
    text = cause.cause
    if unnamed:  # a list of names would push the cause out of sight
        text = f"{text}; it affects {list_names(unnamed)}" if unnamed[1:] else f"{unnamed[0]}: {text}"
    return cause._replace(cause=text, subject=subjects[0] if subjects else "")


def merge_causes(findings: Iterable[Finding], titles: Mapping[str, str] = _NO_TITLES) -> list[Finding]:
    """Return one finding for each cause, which names all its subjects and hosts. titles: better names of subjects."""
    hosts: dict[Finding, list[str]] = {}
    for cause, subjects in _group_by_cause(findings).items():
        hosts.setdefault(_name_subjects(cause, subjects, titles).on(""), []).append(cause.host)
    return [finding.on(list_names(list(filter(None, names)))) for finding, names in hosts.items()]


def list_status_rows(findings: Iterable[Finding], titles: Mapping[str, str] = _NO_TITLES) -> list[ProblemRow]:
    """Return the key `problems` of the status, with one row for each cause."""
    rows: list[ProblemRow] = []
    for cause, subjects in _group_by_cause(findings).items():
        named = _name_subjects(cause, subjects, titles)
        rows.append(
            {
                "code": cause.code,
                "severity": cause.severity,
                "subject": named.subject,
                "text": named.cause,
                "cause": cause.cause,
                "remedy": cause.remedy,
                "subjects": subjects,
            }
        )
    return rows


def parse_status_row(row: ProblemRow) -> Finding:
    """Return a problem in the agent's status as one finding, which names all its subjects."""
    level = ERROR if row["severity"] == CRITICAL else WARNING
    return make_finding(row["code"], row["subject"], row["text"], row.get("remedy", ""))._replace(level=level)


def split_status_rows(rows: Iterable[ProblemRow]) -> list[Finding]:
    """Return a finding for each subject of each problem in the agent's status."""
    return [
        parse_status_row(row)._replace(cause=row.get("cause", row["text"]), subject=subject).name_subject()
        for row in rows
        for subject in row.get("subjects") or [row["subject"]]
    ]


def drop_covered(findings: Iterable[Finding], listed: Iterable[Finding]) -> list[Finding]:
    """Return the findings whose fault is not among `listed`.

    A listed finding covers one with the same subject whose code is the same, an alias, or declared as `covered_by` it.
    """
    known = {(look_up(finding.code).name, finding.subject) for finding in listed}
    kept = []
    for finding in findings:
        declared = look_up(finding.code)
        if not any((name, finding.subject) in known for name in (declared.name, *declared.covered_by)):
            kept.append(finding)
    return kept
