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


def describe_clusters(known: Inventory, outcome: Outcome) -> dict[str, list[str]]:
    """Return the lines for each cluster that has a valid file."""
    screens = {}
    for name, hosts in known.clusters().items():
        documents = {host: _read_as_engine(known, outcome, host) for host in hosts if host in outcome.documents}
        if documents:
            screens[name] = describe_cluster(documents, is_short=any(map(known.is_short, documents)))
        if screens.get(name) and any(_has_keepalived(known, host) for host in documents):
            screens[name].append(
                "keepalived ignores those of these keywords that only the agent has [director_engine]."
            )
    return screens


def _has_keepalived(known: Inventory, host: str) -> bool:
    return known.variables(host).get("director_engine") == "keepalived"


def _read_as_engine(known: Inventory, outcome: Outcome, host: str) -> model.Document:
    if not _has_keepalived(known, host):
        return outcome.documents[host]
    return keepalived_only.read_as_keepalived(outcome.texts[host], f"{host}:keepalived.conf", host.split(".", 1)[0])


def describe_cluster(documents: Mapping[str, model.Document], *, is_short: bool) -> list[str]:
    """Return the lines for the files of one cluster, by director. Subjects that behave alike share their lines."""
    priorities: dict[str, dict[str, int]] = {}
    for host, document in documents.items():
        for instance in document.vrrp_instances:
            priorities.setdefault(instance.name, {})[host] = effective.priority(instance)
    ranks = {name: _rank(by_host) for name, by_host in priorities.items()}
    variants: dict[tuple[str, str], dict[Section, list[str]]] = {}
    for host, document in documents.items():
        for section in (*describe_vips(document, ranks, is_short=is_short), *describe_services(document)):
            variants.setdefault((section.subject, section.kind), {}).setdefault(section, []).append(host)
    subjects: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for hosts_by_section in variants.values():
        for section, hosts in hosts_by_section.items():
            kind = section.kind if len(hosts_by_section) == 1 else f"{section.kind}, as {join_names(hosts)} has it"
            subjects.setdefault((kind, section.sentences), []).append(section.subject)
    lines = [HEADING] if subjects else []
    for (kind, sentences), names in list(subjects.items())[:MAX_SECTIONS]:
        lines.append(f"{join_names(names)} ({kind}):")
        lines += [line for sentence in sentences for line in _wrap(sentence)]
    if others := [name for names in list(subjects.values())[MAX_SECTIONS:] for name in names]:
        lines.append(f"Not shown: {join_names(others)}.")
    return [printable(line) for line in lines]


def _rank(priorities: Mapping[str, int]) -> Ranks:
    first, *others = sorted(priorities, key=priorities.__getitem__, reverse=True)
    return Ranks(first, priorities[others[0] if others else first])


def _wrap(sentence: str) -> list[str]:
    indent = "    " if sentence.startswith(" ") else "  "
    return textwrap.wrap(sentence.strip(), _WIDTH, initial_indent=indent, subsequent_indent=f"{indent}  ")
