# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says in plain sentences what a cluster will do by itself; pure.

The sentences follow from each director's file as its engine reads it, so they hold for all forms of configuration.
"""

from __future__ import annotations

import textwrap
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import keepalived_only
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.services import describe_services
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.vips import Ranks, describe_vips
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.words import Section, join_names

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.check import Outcome
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

HEADING = "What the cluster does by itself. The keywords in brackets change it; see docs/defaults.md."
MAX_SECTIONS = 12
_WIDTH = 118


def describe_clusters(inventory: Inventory, outcome: Outcome) -> dict[str, list[str]]:
    """Return the lines to print for each cluster that has a valid file. outcome: has the directors' files."""
    lines_by_cluster = {}
    for cluster, hosts in inventory.clusters().items():
        documents = {host: _read_as_engine(inventory, outcome, host) for host in hosts if host in outcome.documents}
        if not documents:
            continue
        lines = describe_cluster(documents, is_short=any(map(inventory.is_short, documents)))
        if lines and any(_has_keepalived(inventory, host) for host in documents):
            lines.append("keepalived ignores those of these keywords that only the agent has [director_engine].")
        lines_by_cluster[cluster] = lines
    return lines_by_cluster


def _has_keepalived(inventory: Inventory, host: str) -> bool:
    return inventory.variables(host).get("director_engine") == "keepalived"


def _read_as_engine(inventory: Inventory, outcome: Outcome, host: str) -> model.Document:
    """Return a director's file as its engine understands it. keepalived skips the keywords of the agent."""
    if not _has_keepalived(inventory, host):
        return outcome.documents[host]
    return keepalived_only.read_as_keepalived(outcome.texts[host], f"{host}:keepalived.conf", host.split(".", 1)[0])


def describe_cluster(documents: Mapping[str, model.Document], *, is_short: bool) -> list[str]:
    """Return the lines to print for one cluster. documents: each director's file. is_short: it uses the short form."""
    paragraphs = list(_group_subjects(documents, is_short=is_short).items())
    lines = [HEADING] if paragraphs else []
    for (kind, sentences), subjects in paragraphs[:MAX_SECTIONS]:
        lines.append(f"{join_names(subjects)} ({kind}):")
        lines += [line for sentence in sentences for line in _wrap(sentence)]
    omitted = [subject for _text, subjects in paragraphs[MAX_SECTIONS:] for subject in subjects]
    if omitted:
        lines.append(f"Not shown: {join_names(omitted)}.")
    return [printable(line) for line in lines]


def _group_subjects(
    documents: Mapping[str, model.Document], *, is_short: bool
) -> dict[tuple[str, tuple[str, ...]], list[str]]:
    """Return the VIPs and services that behave alike, by their kind and their sentences.

    If the directors' files differ about a subject, it appears once for each variant, whose kind names the directors.
    """
    ranks = _rank_directors(documents)
    variants_by_subject: dict[tuple[str, str], dict[Section, list[str]]] = {}
    for host, document in documents.items():
        for section in (*describe_vips(document, ranks, is_short=is_short), *describe_services(document)):
            hosts_by_variant = variants_by_subject.setdefault((section.subject, section.kind), {})
            hosts_by_variant.setdefault(section, []).append(host)
    subjects: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for hosts_by_variant in variants_by_subject.values():
        for section, hosts in hosts_by_variant.items():
            kind = section.kind if len(hosts_by_variant) == 1 else f"{section.kind}, as {join_names(hosts)} has it"
            subjects.setdefault((kind, section.sentences), []).append(section.subject)
    return subjects


def _rank_directors(documents: Mapping[str, model.Document]) -> dict[str, Ranks]:
    """Return the preferred director and the first backup's priority, by the name of the instance."""
    priorities: dict[str, dict[str, int]] = {}
    for host, document in documents.items():
        for instance in document.vrrp_instances:
            priorities.setdefault(instance.name, {})[host] = effective.priority(instance)
    ranks = {}
    for name, priority_by_host in priorities.items():
        preferred, *backups = sorted(priority_by_host, key=priority_by_host.__getitem__, reverse=True)
        ranks[name] = Ranks(preferred, priority_by_host[backups[0] if backups else preferred])
    return ranks


def _wrap(sentence: str) -> list[str]:
    """Return a sentence as indented lines. A leading blank marks a detail of the sentence before, and indents more."""
    indent = "    " if sentence.startswith(" ") else "  "
    return textwrap.wrap(sentence.strip(), _WIDTH, initial_indent=indent, subsequent_indent=f"{indent}  ")
