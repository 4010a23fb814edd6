# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the text of a director's keepalived.conf from its YAML description, or reports the errors in it; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import cluster, mapping
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import list_secrets, mask_quoted
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import derive, found_addresses, includes

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


class Rendering(NamedTuple):
    """text: the file, or None if there are errors. errors and notes: findings as text, each with its path in the YAML.
    origins: the place in the YAML that each line comes from. None if the description was already a text.
    lines: for a text with includes, the file that each line comes from.
    secrets: those of the YAML, which a slip may have put where a finding quotes them.
    """

    text: str | None
    errors: list[str]
    notes: list[str]
    origins: mapping.Origins | None = None
    lines: Sequence[includes.Line] = ()
    lacks_facts: bool = False
    secrets: Sequence[str] = ()

    def render_finding(self, finding: Finding, host: str = "") -> str:
        """A finding about the text, reported at the place in the YAML where the user wrote the value. host: its
        director. Returns '' if `notes` has the finding already."""
        return "" if self._repeats_note(finding) else mask_quoted(self._place_finding(finding, host), self.secrets)

    def _repeats_note(self, finding: Finding) -> bool:
        """The file's help for the same mistake is in a syntax that the user has not written."""
        if self.origins is None or not finding.column or not self.notes:
            return False
        path = self.origins.path(finding.line, finding.column, finding.source_line)
        return any(note.startswith(f"{path}: {finding.level}[{finding.code}]") for note in self.notes)

    def _place_finding(self, finding: Finding, host: str) -> str:
        if finding.column and 0 < finding.line <= len(self.lines):
            line = self.lines[finding.line - 1]
            return replace(finding, file=f"{host}:{line.file}" if host else line.file, line=line.number).render()
        if self.origins is None or not finding.column:
            return finding.render()
        return f"{host}: {self.origins.moved(finding).render()}" if host else self.origins.moved(finding).render()


def render_description(config: object, path: str) -> Rendering:
    """The file for a mapping of keywords. A text is returned unchanged. path: the name of the description in errors."""
    if isinstance(config, dict) and includes.has_includes(config):
        return _join_parts(config, None, path)
    return _mask_secrets(_render_derived(derive.Derivation(config, []), path), config)


def of_host(description: object, host: str, inventory: Inventory, path: str, engine: str | None = None) -> Rendering:
    """The file of one director from the description of its cluster, or from a text.

    path: its name in errors.
    engine: the director's engine, if it is not that of the inventory.
    """
    if isinstance(description, dict) and includes.has_includes(description):
        return _join_parts(description, host.split(".", 1)[0], path)
    derived = derive.derive(description, host, inventory, path, engine)
    rendered = _mask_secrets(_render_derived(derived, path), description)
    if rendered.text is None or isinstance(description, str):
        return rendered
    records = found_addresses.format_records(rendered.text, derived.servers, host, inventory)
    return rendered._replace(text=rendered.text + records)


def _mask_secrets(rendered: Rendering, description: object) -> Rendering:
    """The findings about a text have their own masking, which knows its syntax."""
    secrets = () if isinstance(description, str) else tuple(dict.fromkeys(list_secrets(description)))
    errors, notes = ([mask_quoted(text, secrets) for text in texts] for texts in (rendered.errors, rendered.notes))
    return rendered._replace(errors=errors, notes=notes, secrets=secrets)


def _join_parts(description: Mapping[str, object], config_id: str | None, path: str) -> Rendering:
    try:
        lines = includes.join(description, config_id)
    except ValueError as error:
        return Rendering(None, [f"{path}: error[include-not-read]: {error}"], [])
    return Rendering(includes.text_of(lines), [], [], lines=lines)


def _render_derived(derived: derive.Derivation, path: str) -> Rendering:
    if isinstance(derived.config, str):
        return Rendering(derived.config, [], [])
    if derived.config is None and derived.findings:
        return Rendering(None, [finding.render() for finding in derived.findings], [])
    rendered = mapping.described(derived.config, path)
    findings = [*derived.findings, *(derive.placed(finding, derived.places) for finding in rendered.findings)]
    # An error in a host's own variables is reported once, even if the host is in several services.
    errors = list(dict.fromkeys(finding.render() for finding in findings if finding.level == conf.ERROR))
    notes = list(dict.fromkeys(finding.render() for finding in findings if finding.level != conf.ERROR))
    origins = rendered.origins.translated(lambda path: derive.locate(path, derived.places))
    return Rendering(None if errors else rendered.text, errors, notes, origins, lacks_facts=derived.lacks_facts)


def between(rendered: Mapping[str, Rendering], documents: Mapping[str, model.Document]) -> tuple[list[str], list[str]]:
    """(errors, warnings) from comparing the files of the directors of one cluster. Secrets are masked."""
    files = {f"{host}:keepalived.conf": host for host in documents}
    directors = [
        cluster.Director(host, documents[host], file, rendered[host].text, None, host.split(".", 1)[0])
        for file, host in files.items()
    ]
    errors: list[str] = []
    warnings: list[str] = []
    every = "\n".join(one.text or "" for one in rendered.values())
    for finding in cluster.check(directors):
        host = files[finding.file]
        text = output.masked_as_in(rendered[host].render_finding(finding, host), every)
        (errors if finding.level == conf.ERROR else warnings).append(text)
    return errors, warnings
