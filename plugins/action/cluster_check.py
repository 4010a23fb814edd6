# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of cluster_check: it runs on the controller only."""

from __future__ import annotations

import gc
from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple, TypedDict

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils import quoting
from ansible_collections.lvs.cluster.plugins.module_utils.change import adverts, standing
from ansible_collections.lvs.cluster.plugins.module_utils.conf import WARNING
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.scripts import list_tracked_scripts
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import (
    ansible_private,
    facts,
    offline,
    project,
    project_findings,
    variable_values,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, naming, tags, upgrade_steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    advice,
    check,
    collisions,
    director_needs,
    director_scripts,
    inventory,
    real_server_plan,
    settings,
    source_lines,
    yaml_numbers_io,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour import screen
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import survey
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction, describe_template_error

# Ansible imports this file once, in its main process, and these imports bring a full garbage collection near. Each
# worker that is forked before it has happened would make its own, and copy all of the inherited memory for that.
gc.collect()

_SPEC = {
    "partial": {"type": "bool", "default": False},
    "without_facts": {"type": "list", "elements": "str", "default": []},
    "failures": {"type": "dict", "default": {}},
    "offline": {"type": "bool", "default": False},
    "dest": {"type": "path"},
    "peers": {"type": "bool", "default": False},
}
_MESSAGES = ("msg", "warnings", "warned", "findings", "refused", "left_out")
"""The parts of the result that a play may print."""


class _DirectorInput(TypedDict):
    digest: str
    needs: Mapping[str, object]
    routers: list[standing.RouterRow]
    version: str


class DirectorInput(_DirectorInput, total=False):
    """What a director needs, in the format of the module director_drift_info."""

    revision: str


class _Checked(NamedTuple):
    """The result for a cluster. memberships: what it needs of each real server."""

    outcome: check.Outcome
    directors: dict[str, DirectorInput]
    memberships: dict[str, list[check.Membership]]


class ActionModule(ScopedAction):
    """Checks the configurations of all directors, and fails with all mistakes."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(_SPEC)  # type: ignore[no-untyped-call]
        variables = task_vars or {}
        known = inventory.of_task(variables)
        if args["peers"]:
            return {**result, "changed": False, "peers": known.directors(variables["inventory_hostname"])}
        if args["offline"]:
            return {**result, **self._mask_secrets(known, self._check_offline(known, variables, args["dest"]))}
        is_selected = tags.select_tags(ansible_private.list_play_tags(self), variables["ansible_run_tags"], ())
        if not is_selected and self.scope.is_in_collection:
            return {**result, "changed": False, "is_left_out": True}
        reasons = {host: args["failures"].get(host, "no reason is known") for host in args["without_facts"]}
        checked = self._check_inventory(known, variables, reasons, is_partial=args["partial"])
        return {**result, **self._mask_secrets(known, checked)}

    def _mask_secrets(self, known: inventory.Inventory, checked: dict[str, Any]) -> dict[str, object]:
        """Mask the values of variables such as vault_db_password, which a template may have put under any key."""
        parts = {key: checked[key] for key in _MESSAGES if checked.get(key)}
        secrets: set[str] = set()
        for name in filter(quoting.SECRET_VARIABLE.search, facts.find_use(self.scope, known).words if parts else ()):
            for host in known.every_director():
                with suppress(AnsibleError):
                    value = inventory.plain(known.variables(host).get(name))
                    secrets.update(quoting.list_secrets(value, is_secret=True))
        return {**checked, **_mask_texts(parts, secrets)}

    def _check_offline(
        self, known: inventory.Inventory, variables: dict[str, Any], dest: str | None
    ) -> dict[str, object]:
        use = facts.find_use(self.scope, known)
        unread = project_findings.list_warnings(self.scope, known, use, variables)
        stated = inventory.plain(variables.get(facts.STATED, {}))
        made_up = offline.note_assumed_addresses(facts.assume_addresses(self.scope, known, use))
        assumed = facts.assume_facts(self.scope, known, stated)
        assumptions = facts.warn_of_assumed_facts([host for host in assumed if host not in use.network_hosts])
        checked: dict[str, Any] = self._check_inventory(known, variables, {}, is_partial=False)
        if checked.get("failed") or checked["left_out"]:
            errors = [checked["msg"]] if checked.get("failed") else checked["left_out"].values()
            return {"failed": True, "msg": "\n".join([*errors, *unread, *assumptions, *made_up])}
        lines = offline.summarize(checked["expected"], checked["behaviour"])
        lines += [*offline.note_assumed_networks(known, assumed), *made_up]
        changed = False
        if dest:
            try:
                files = offline.list_files(self, known, self._total)
                changed = offline.write_files(dest, files, is_dry=self._task.check_mode)
            except OSError as error:
                return {"failed": True, "msg": f"{error.filename}: {error.strerror}; name another directory"}
            lines.append(f"the directors' files are in {dest}")
        elif any(map(known.is_short, known.every_director())):
            lines.append("-e check_dest=DIRECTORY writes the long form and each director's files")
        warnings = [*unread, *checked["warnings"]]
        notes = [*variable_values.warn_of_invalid_values(known), *advice.list_advice(known, self._total)]
        return {"changed": changed, "lines": lines, "warnings": [*assumptions, *warnings, *notes], "warned": warnings}

    def _check_inventory(
        self,
        known: inventory.Inventory,
        variables: dict[str, Any],
        failures: Mapping[str, str],
        *,
        is_partial: bool,
    ) -> dict[str, object]:
        """failures: why a host has no facts, by host."""
        try:
            known.all_directors()
        except ValueError as error:
            return {"failed": True, "msg": str(error)}
        skipped = {
            host: f"{host} could not be examined: {failures[host]}" for host in known.list_members() if host in failures
        }
        clusters = {name: self._check_cluster(known, hosts, skipped) for name, hosts in known.clusters().items()}
        for host in known.groups.get(known.real_servers_group, ()):
            if host not in skipped and (errors := self._check_server(known, host)):
                skipped[host] = "\n".join(errors)
        _add_collisions(known, clusters, variables)
        refused = {name: cluster.outcome.errors for name, cluster in clusters.items() if cluster.outcome.errors}
        if is_partial and len(refused) < len(clusters):
            clusters = {name: cluster for name, cluster in clusters.items() if name not in refused}
        self._total = total = check.Outcome([], [], {}, {}, {})
        directors: dict[str, DirectorInput] = {}
        memberships: dict[str, list[check.Membership]] = {}
        for cluster in clusters.values():
            check.merge(total, cluster.outcome)
            directors.update(cluster.directors)
            for host, own in cluster.memberships.items():
                memberships.setdefault(host, []).extend(own)
        total.cluster_warnings.extend(yaml_numbers_io.find_in_inventory(known))
        total.cluster_warnings.extend(self._warn_of_misspelt_names(known))
        if total.errors:
            told = "\n".join(total.errors)
            total.errors.extend(text for text in skipped.values() if text.partition("\n")[0] not in told)
            return _summarize(total, known)
        return {
            **_summarize(total, known),
            "directors": directors,
            "real_servers": memberships,
            "unchecked_sites": [host for host, one in total.documents.items() if upgrade_steps.has_unchecked_site(one)],
            "sooner_resets": [host for host, one in total.documents.items() if upgrade_steps.resets_sooner(one)],
            "expected": _describe_clusters(known, total, directors),
            "behaviour": screen.describe_clusters(known, total),
            "refused": {name: "\n".join(errors) for name, errors in refused.items()},
            "left_out": skipped,
            "warned": check.fold_warnings(total),
            "tags": tags.select_tags(
                ansible_private.list_play_tags(self), variables["ansible_run_tags"], variables["ansible_skip_tags"]
            ),
        }

    def _warn_of_misspelt_names(self, known: inventory.Inventory) -> list[str]:
        names = {name for host in known.list_members() for name in self.scope.read_raw(host)}
        return list(settings.warn_of_misspelt_names(sorted(names - facts.find_use(self.scope, known).words)))

    def _check_server(self, known: inventory.Inventory, host: str) -> list[str]:
        if known.is_derived(host) and not known.addresses(host):
            return self._find_undefined(host, ["lvs_address"]) or [check.describe_unknown_address(host, known)]
        try:
            return list(variable_values.refuse_for_playbook(host, "real_server", known.variables(host)))
        except AnsibleError as error:
            return [f"{host}: {describe_template_error(error)}"]

    def _find_undefined(self, host: str, names: list[str]) -> list[str]:
        for name in names:
            try:
                self.scope.require_defined(host, name)
            except AnsibleError as error:
                reason = describe_template_error(error)
                return [f"{host}: {name}: {reason}\n  help: {_advise_on_undefined(name, str(error))}"]
        return []

    def _add_line(self, error: str, directors: list[str]) -> str:
        host = next((host for host in directors if error.startswith(f"{host}: ")), directors[0])
        return source_lines.add_line(error, self.scope.read_raw(host))

    def _check_scripts(self, known: inventory.Inventory, out: check.Outcome) -> None:
        """Add the findings about the content of director_scripts. Raises AnsibleError."""
        for host, document in out.documents.items():
            variables = known.variables(host)
            scripts = with_content(self, inventory.plain(variables.get("director_scripts")), variables)
            programs = [script.argv[0] for _block, script in list_tracked_scripts(document)]
            errors, warnings = director_scripts.find_crlf(scripts, programs)
            out.errors.extend(error for error in errors if error not in out.errors)
            out.warnings[host] += warnings

    def _check_cluster(self, known: inventory.Inventory, hosts: list[str], skipped: Mapping[str, str]) -> _Checked:
        checked = _Checked(check.Outcome([], [], {}, {}, {}), {}, {})
        out = checked.outcome
        if all(host in skipped for host in hosts):
            out.errors.extend(skipped[host] for host in hosts)
            return checked
        try:
            for host in hosts:
                if host not in skipped:
                    out.errors.extend(self._find_undefined(host, ["lvs_address", known.name_description(host)]))
                    out.errors.extend(variable_values.refuse_for_playbook(host, "director", known.variables(host)))
            if out.errors:
                return checked
            check.merge(out, check.check_cluster(hosts, known, skipped))
            if out.errors:
                out.errors[:] = [self._add_line(error, hosts) for error in out.errors]
                return checked
            memberships, errors = check.all_memberships(out.documents, known)
            checked.memberships.update(memberships)
            dead = {check.describe_unknown_address(host, known) for host in skipped if known.read_found(host)}
            out.errors.extend(_select_own_errors(known, out, [error for error in errors if error not in dead]))
            self._check_scripts(known, out)
            checked.directors.update(_directors(out, known))
            revision = naming.name_revision(self, known, {host: out.texts[host] for host in checked.directors})
        except AnsibleError as error:
            out.errors.append(describe_template_error(error))
            return checked
        except (archive.ArchiveError, OSError, ValueError) as error:
            out.errors.append(str(error))
            return checked
        for director in checked.directors.values():
            director["revision"] = revision
        return checked


def _mask_texts(item: Any, secrets: Collection[str]) -> Any:
    if isinstance(item, dict):
        return {key: _mask_texts(part, secrets) for key, part in item.items()}
    if isinstance(item, list):
        return [_mask_texts(part, secrets) for part in item]
    return quoting.mask_quoted(item, secrets)


def _advise_on_undefined(name: str, error: str) -> str:
    if "lookup" in error:
        return f"begin the path of a file with the variable inventory_dir or {project.DIRECTORY}"
    if name == "lvs_address":
        return "write the address in the inventory, or use a fact cache"
    return "define it in the inventory, or pass it with -e @FILE"


def _select_own_errors(known: inventory.Inventory, out: check.Outcome, errors: list[str]) -> list[str]:
    """A server without an address is a fault of a cluster only if it can be one of that cluster's servers."""
    if not errors or len(known.clusters()) == 1:
        return errors
    used = set().union(*(real_server_plan.addresses_of(document) for document in out.documents.values()))
    if used - {address for host in known.groups["all"] for address in known.addresses(host)}:
        return errors
    others = {check.describe_unknown_address(host, known) for host in known.groups["all"]}
    return [error for error in errors if error not in others]


def _add_collisions(known: inventory.Inventory, clusters: Mapping[str, _Checked], variables: dict[str, Any]) -> None:
    """A collision with a cluster that the play leaves out is a warning: the preflight finds a VIP that is in use."""
    if collisions.CODE in str(variables.get("lvs_ignore_findings")):
        return
    members = {}
    for name, hosts in known.clusters().items():
        outcome = clusters[name].outcome
        if outcome.documents and not outcome.errors:
            addresses = [address for host in hosts for address in known.addresses(host)]
            members[name] = collisions.Member(next(iter(outcome.documents.values())), addresses)
    for names, error in collisions.find_collisions(members):
        selected = [name for name in names if _is_selected(name, known.clusters()[name], variables)]
        for name in selected:
            clusters[name].outcome.add([error if len(selected) == len(names) else replace(error, level=WARNING)])


def _is_selected(name: str, directors: list[str], variables: dict[str, Any]) -> bool:
    named = admission.parse_names(variables.get(admission.CLUSTERS))
    played = variables.get("ansible_play_hosts_all", directors)
    return (not named or name in named) and any(host in played for host in directors)


def _summarize(out: check.Outcome, known: inventory.Inventory) -> dict[str, object]:
    warnings = check.fold_warnings(out)
    if out.errors:
        return {"failed": True, "msg": "\n".join([*dict.fromkeys(out.errors), *warnings])}
    return {
        "changed": False,
        "findings": out.warnings,
        "warnings": warnings,
        "masters": director_needs.masters(out.documents),
        "clusters": known.clusters(),
    }


def _describe_clusters(
    known: inventory.Inventory, out: check.Outcome, directors: Mapping[str, DirectorInput]
) -> Mapping[str, object]:
    """A skipped director is described like another one of its cluster, so that the verdict names it."""
    documents = dict(out.documents)
    for hosts in known.clusters().values():
        for sample in [out.documents[host] for host in hosts if host in out.documents][:1]:
            documents.update({host: sample for host in hosts if host not in out.documents})
    digests = {host: directors[host]["digest"] if host in directors else "" for host in documents}
    return survey.describe_clusters(documents, known, digests)


def _directors(out: check.Outcome, known: inventory.Inventory) -> dict[str, DirectorInput]:
    engines = {host: known.variables(host).get("director_engine", "agent") for host in out.documents}
    version = archive.find_version() if "agent" in engines.values() else ""
    return {
        host: {
            "digest": digest(octets(out.texts[host])),
            "needs": director_needs.all_needs(document, host, known),
            "routers": standing.dump_routers(adverts.list_routers(document)),
            "version": version if engines[host] == "agent" else "",
        }
        for host, document in out.documents.items()
    }
