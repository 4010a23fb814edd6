# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a cluster configuration in YAML, such as group_vars/all.yml, for the commands that take a file. Pure.

It needs PyYAML, which the Python package has with its extra `yaml`, and a director has not.
"""

from __future__ import annotations

import re
from dataclasses import replace

import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, mapping, model, placing
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import shorthand
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import includes

from ..config.load import Config, unsupported
from .other_formats import PLAY

_VARIABLES = ("director_config", "lvs_cluster")
"""The first one wins, as in the roles."""
_MAX_VALUES = 1_000_000
"""Aliases can multiply the values of a small file, or refer to themselves."""


def read(path: str, text: str, director: str | None) -> Config:
    """The configuration of a director. If only a play can derive it, the result's refusal says what to run."""
    try:
        root = yaml.compose(text, yaml.SafeLoader) or yaml.MappingNode("", [])
        name, node = _find_variable(root)
        reason = _find_need_for_ansible(node, name)
        if reason:
            return _refuse(path, f"{reason}; run: {PLAY}")
        description = yaml.SafeLoader("").construct_document(node)
        if isinstance(description, str):
            return _read_text(path, description, node, director)
        expansion = shorthand.Expansion(description, [], {})
        if isinstance(description, dict):
            expansion = shorthand.expand_without_inventory(description, director, name)
    except shorthand.NeedsPlayError as error:
        return _refuse(path, f"{error}; run: {PLAY}")
    except yaml.MarkedYAMLError as error:  # its text quotes the line, which may have a password
        mark = error.problem_mark
        place = f"{path}:{mark.line + 1}:{mark.column + 1}" if mark else path
        return Config.unreadable(path, f"{place}: invalid YAML: {error.problem}")
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        return _refuse(path, f"invalid YAML: {' '.join(str(error).split())}")
    document, findings = _check_mapping(expansion.config, name)
    placed = [replace(finding, path=shorthand.place(finding.path, expansion.places)) for finding in findings]
    located = [_locate(finding, path, root) for finding in dict.fromkeys([*expansion.findings, *placed])]
    return Config(path, document, tuple(located), "")


def read_adopted(text: str, director: str) -> str:
    """The keepalived.conf that `adopt` has put into director_config, with its included files. Raises ValueError."""
    try:
        _name, node = _find_variable(yaml.compose(text, yaml.SafeLoader) or yaml.MappingNode("", []))
        value = yaml.BaseLoader("").construct_document(node)  # it takes a text with any tag
    except (yaml.YAMLError, RecursionError) as error:  # its text quotes the line, which may have a password
        mark = getattr(error, "problem_mark", None)
        raise ValueError(f"invalid YAML in line {mark.line + 1}" if mark else "invalid YAML") from None
    if isinstance(value, dict) and includes.has_includes(value):
        return includes.text_of(includes.join(value, director))
    if not isinstance(value, str) or (node.tag != "!unsafe" and _find_need_for_ansible(node, "")):
        raise ValueError("director_config is not a plain keepalived.conf; convert the file that the director has")
    return "\n" * (node.start_mark.line + 1) + value  # so that findings have the line numbers of the YAML file


def _refuse(path: str, reason: str) -> Config:
    return Config.unreadable(path, f"{path}: {reason}")


def _find_variable(root: yaml.Node) -> tuple[str, yaml.Node]:
    """The name and value of the variable that has the configuration. Raises ValueError."""
    for name in _VARIABLES:
        entry = _find_entry(root, name)
        if entry:
            return name, entry[1]
    raise ValueError("lvs_cluster is not a key at its top level")


def _find_entry(node: yaml.Node, name: str) -> tuple[yaml.Node, yaml.Node] | None:
    """The key and value of a mapping's entry. Of two equal keys the last one counts."""
    entries = node.value if isinstance(node, yaml.MappingNode) else ()
    return next((entry for entry in reversed(entries) if entry[0].value == name), None)


def _find_need_for_ansible(top: yaml.Node, name: str) -> str:
    """Name a value that only Ansible can read, a template or an encrypted one; '' if none. Raises ValueError."""
    waiting = [top]
    for _count in range(_MAX_VALUES):
        if not waiting:
            return ""
        node = waiting.pop()
        if node.tag.startswith("!") or (isinstance(node.value, str) and re.search(r"\{[{%]", node.value)):
            return f"{name} has a template or an encrypted value in line {node.start_mark.line + 1}"
        if isinstance(node, yaml.MappingNode):
            waiting += [part for entry in reversed(node.value) for part in entry]
        elif isinstance(node, yaml.SequenceNode):
            waiting += reversed(node.value)
    raise ValueError(f"{name} has more than {_MAX_VALUES:,} values")


def _read_text(path: str, text: str, node: yaml.Node, director: str | None) -> Config:
    """Read a variable that holds the text of a keepalived.conf."""
    reading = conf.read("\n" * (node.start_mark.line + 1) + text, path, config_id=director)
    findings = [*conf.strictly(reading.findings)]
    if not any(finding.level == conf.ERROR for finding in findings):
        findings += unsupported(reading.served, path)
    return Config(path, reading.served, tuple(findings), "")


def _check_mapping(config: object, name: str) -> tuple[model.Document, list[Finding]]:
    """Write the keepalived.conf of a mapping and read it, as a play does."""
    rendered = mapping.described(config, name)
    if rendered.text is None:
        return model.Document(), list(rendered.findings)
    reading = conf.read(rendered.text, name)
    findings = list(conf.strictly(reading.findings))
    if not any(finding.level == conf.ERROR for finding in findings):
        findings += placing.place(unsupported(reading.served, name), rendered.text, name)
    return reading.served, [*rendered.findings, *map(rendered.origins.moved, findings)]


def _locate(finding: Finding, file: str, root: yaml.Node) -> Finding:
    """The finding at the line of its path, or of as much of the path as the file has. It quotes no line."""
    node, mark = root, root.start_mark
    for key, number in re.findall(r"([^.\[\]]+)|\[(\d+)\]", finding.path):
        entry = _find_entry(node, key) if key else None
        if entry:
            node, mark = entry[1], entry[0].start_mark
        elif number and isinstance(node, yaml.SequenceNode) and int(number) < len(node.value):
            node = node.value[int(number)]
            mark = node.start_mark
        elif number != "0":  # one value stands for a list of it
            break
    message = f"{finding.path}: {finding.message}" if finding.path else finding.message
    return Finding(finding.level, finding.code, message, finding.help, file, mark.line + 1, mark.column + 1, "")
