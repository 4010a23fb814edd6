# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of cluster_check: it runs on the controller only."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TypedDict

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.module_utils.change import adverts, standing
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import naming
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    check,
    director_needs,
    inventory,
    render,
    yaml_numbers_io,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import survey


class _DirectorInput(TypedDict):
    digest: str
    needs: Mapping[str, object]
    routers: list[standing.RouterRow]
    version: str


class DirectorInput(_DirectorInput, total=False):
    """What a director needs, in the format of the module director_drift_info."""

    revision: str


class ActionModule(ActionBase):
    """Checks the configurations of all directors, and fails with all mistakes."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        spec = {
            "directors": {"type": "dict"},
            "engines": {"type": "dict", "default": {}},
            "facts": {"type": "bool", "default": False},
        }
        _validated, args = self.validate_argument_spec(spec)  # type: ignore[no-untyped-call]
        known = inventory.of_task(task_vars or {})
        if args["facts"]:
            result.update(
                changed=False, facts_of=[host for host in known.every_director() if _wants_facts(known, host)]
            )
            return result
        memberships: Mapping[str, object] = {}
        directors: dict[str, DirectorInput] = {}
        if args["directors"] is None:
            out = check.check_all(known)
            out.cluster_warnings.extend(yaml_numbers_io.find_in_inventory(known))
            if not out.errors:
                memberships, unknown = check.all_memberships(out.documents, known)
                out.errors.extend(unknown)
                try:
                    directors = _directors(out, known)
                    for hosts in known.clusters().values():
                        digests = {host: directors[host]["digest"] for host in hosts if host in directors}
                        revision = naming.name_revision(self, task_vars or {}, digests)
                        for host in digests:
                            directors[host]["revision"] = revision
                except (archive.ArchiveError, AnsibleError, OSError) as error:
                    out.errors.append(str(error))
        else:
            rendered = {
                host: render.render_description(inventory.plain(config), "director_config")
                for host, config in args["directors"].items()
            }
            out = check.check(rendered, args["engines"])
            configs = self._task.args["directors"]  # validation can drop the positions of the values
            out.cluster_warnings.extend(yaml_numbers_io.find_changed_numbers([("directors", configs)]))
        warnings = check.fold_warnings(out)
        if out.errors:
            result.update(failed=True, msg="\n".join([*out.errors, *warnings]))
        else:
            digests = {host: one["digest"] for host, one in directors.items()}
            result.update(
                changed=False,
                findings=out.warnings,
                warnings=warnings,
                masters=director_needs.masters(out.documents),
                clusters=known.clusters(),
                directors=directors,
                local_nodes=check.local_nodes(out.documents, known),
                real_servers=memberships,
                expected=survey.describe_clusters(out.documents, known, digests) if directors else {},
            )
        return result


def _directors(out: check.Outcome, known: inventory.Inventory) -> dict[str, DirectorInput]:
    engines = {host: known.variables(host).get("director_engine", "agent") for host in out.documents}
    version = archive.build().digest if "agent" in engines.values() else ""
    return {
        host: {
            "digest": digest(octets(out.texts[host])),
            "needs": director_needs.all_needs(document, host, known),
            "routers": standing.dump_routers(adverts.list_routers(document)),
            "version": version if engines[host] == "agent" else "",
        }
        for host, document in out.documents.items()
    }


def _wants_facts(known: inventory.Inventory, host: str) -> bool:
    """Whether the description of this host uses facts that are not known yet.

    Older versions of Ansible leave undefined variables in the text, newer ones raise an error.
    """
    if known.variables(host).get("ansible_facts"):
        return False
    try:
        return "{{" in str(known.description(host))
    except AnsibleError:
        return True
