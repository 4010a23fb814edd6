#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What programs and people can name in a checkout: commands and flags, keywords, modules, roles, variables, log fields.

    offered.py FOLDER      print that of the checkout in FOLDER as JSON (tests/vectors/offered)

It asks the checkout as a user would: `--help`, the generated reference, the documentation of the public modules.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import yaml

_FLAG = re.compile(r"(?<![\w-])(--?[a-zA-Z][\w-]*)")
_CHOICES = re.compile(r"\{([a-z,]+)\}")
_VARIABLE = re.compile(r"\b([a-z]+_[a-z_0-9]+) *(?:\| *default|is defined|is not defined)")
_FALLBACK = re.compile(r"\| *default\((?:\w+\.)?([a-z]+_[a-z_0-9]+)\)")
_TASK_FILES = {"variables": "main", "plan_variables": "plan"}
_INTERNAL = re.compile(r"^short_description: \((Role|Playbook) step\)", re.MULTILINE)
_DECLARED = """
import json, runpy
from lvs_agent.control import events
from lvs_agent.monitoring import metrics
named = [each for each in vars(events).values() if isinstance(each, events.Event)]
reference = runpy.run_path("tools/write-reference")
keywords = {}
for path, block in reference["blocks"]():
    title = (path or "The top of the file") + (" (lvs-agent)" if getattr(block, "agent", False) else "")
    for each in reference["spec"](block).keywords:
        keywords.setdefault(title, []).extend([each.word, reference["key_of"](each.attribute), *each.legacy])
print(json.dumps({
    "keywords": keywords,
    "log": {each.name: [each.identifier, *each.fields] for each in named},
    "metrics": {each.full: [each.kind, *each.labels] for each in metrics.FAMILIES},
}))
"""


def offered(root: Path) -> dict[str, dict[str, list[str]]]:
    """By kind: each name with what belongs to it."""
    return {
        "commands": _commands(root),
        "modules": _modules(root),
        "returns": _modules(root, "RETURN"),
        "roles": {
            f"{path.parents[1].name}/{_TASK_FILES.get(entry, entry)}": sorted(_options(spec["options"]))
            for path in sorted(root.glob("roles/*/meta/argument_specs.yml"))
            for entry, spec in yaml.safe_load(path.read_text())["argument_specs"].items()
        },
        "playbooks": {path.name: [] for path in root.glob("playbooks/*.yml")},
        "variables": {"of plays and roles": _variables(root)},
        **json.loads(_python(root, "-c", _DECLARED)),
    }


def _variables(root: Path) -> list[str]:
    """What plays take when somebody sets it."""
    plays = [*root.glob("playbooks/**/*.yml"), *root.glob("roles/*/*/*.yml")]
    defaults = {name for path in root.glob("roles/*/defaults/main.yml") for name in yaml.safe_load(path.read_text())}
    filters = "".join(path.read_text() for path in root.glob("plugins/filter/*.py"))
    defaults.update(re.findall(r'(?:own|variables)\.get\("(\w+)"\)', filters))  # a host's variables that a filter reads
    names = defaults | {name for path in plays for name in _VARIABLE.findall(path.read_text())}
    names |= {name for path in plays for name in _FALLBACK.findall(path.read_text())}
    for path in root.glob("plugins/plugin_utils/**/*.py"):
        names.update(re.findall(r'variables\.get\("(lvs_\w+)"', path.read_text()))
    return sorted(names)


def _python(root: Path, *arguments: str) -> str:
    collections = subprocess.run(
        [sys.executable, "conftest.py"], cwd=root, check=True, capture_output=True, text=True
    ).stdout.strip()
    environment = {**os.environ, "PYTHONPATH": f"{root / 'agent'}:{collections}", "COLUMNS": "500"}
    return subprocess.run(
        [sys.executable, *arguments], cwd=root, env=environment, check=True, capture_output=True, text=True
    ).stdout


def _commands(root: Path) -> dict[str, list[str]]:
    usage = _python(root, "-m", "lvs_agent", "--help")
    names = dict.fromkeys(re.findall(r"^ +lvs-agent ([a-z][a-z-]*)", usage, re.MULTILINE))
    help_texts = {name: _python(root, "-m", "lvs_agent", name, "--help") for name in names}
    chosen = {
        name: [word for each in _CHOICES.findall(text) for word in each.split(",")] for name, text in help_texts.items()
    }
    return {name: sorted({*_FLAG.findall(text), *chosen[name]}) for name, text in help_texts.items()}


def _options(options: dict[str, object], before: str = "") -> list[str]:
    """Paths of options with their other names and choices."""
    names = []
    for name, option in options.items():
        path = f"{before}{name}"
        paths = [path, *(f"{before}{each}" for each in option.get("aliases", ()))]
        names += [*paths, *(f"{one}={each}" for one in paths for each in option.get("choices", ()))]
        for within in ("options", "suboptions", "contains"):
            names += _options(option.get(within) or {}, f"{path}.")
    return names


def _modules(root: Path, what: str = "DOCUMENTATION") -> dict[str, list[str]]:
    by_name = {}
    for path in sorted(root.glob("plugins/modules/*.py")):
        if _INTERNAL.search(path.read_text()):
            continue
        text = re.search(rf'^{what} = r?"""(.*?)"""', path.read_text(), re.MULTILINE | re.DOTALL)
        documentation = yaml.safe_load(text[1]) if text else {}
        by_name[path.stem] = sorted(
            _options((documentation or {}).get("options", {}) if what == "DOCUMENTATION" else documentation or {})
        )
    return by_name


def format_list(names: dict[str, dict[str, list[str]]]) -> str:
    """JSON with one line for each name."""
    kinds = []
    for kind, named in sorted(names.items()):
        lines = ",\n".join(f"  {json.dumps(name)}: {json.dumps(words)}" for name, words in sorted(named.items()))
        kinds.append(f" {json.dumps(kind)}: {{\n{lines}\n }}")
    return "{\n" + ",\n".join(kinds) + "\n}"


if __name__ == "__main__":
    print(format_list(offered(Path(sys.argv[1]).absolute())))
