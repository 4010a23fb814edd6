# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The design rules that a program can check: what may be imported where, and what a file's name may not be."""

from __future__ import annotations

import ast
import functools
import graphlib
import pathlib
from collections.abc import Iterator

import pytest

ROOT = pathlib.Path(__file__).parents[2]
AGENT = ROOT / "agent" / "lvs_agent"
CONF = ROOT / "plugins" / "module_utils" / "conf"
COLLECTION = "ansible_collections.lvs.cluster."
PROCESSES = {
    "cli",
    "parent",
    "plan",
    "config",
    "ipc",
    "monitoring",
    "prove",
    "measure",
    "convert",
    "checker_process",
    "vrrp_process",
    "bfd_process",
    "peers_process",
    "tracker_process",
    "snmp_process",
    "dbus_process",
}
"""Where the packages of single subjects meet: the command line, the processes, and what makes documents and plans."""
SUBJECTS = sorted(p.name for p in AGENT.iterdir() if (p / "__init__.py").exists() and p.name not in PROCESSES)
SHARED_WITH_SUBJECTS = {
    *("atomic_io", "certificate", "failure_kind", "fault_cause", "network", "paths", "problems.finding"),
    *("programs_io", "server_reason", "service_key", "signature", "state_file_io", "status_types", "text"),
}
"""The files of module_utils that a subject may import. None of them knows the language."""

IO_MODULES = {"socket", "time", "subprocess", "select", "selectors", "asyncio", "threading", "pyroute2", "scapy", "ssl"}
"""Modules that know a clock, a socket, a process or a loop."""
IO_FILES = {
    "loop.py",
    "segment_process.py",
    "cli/operate.py",
    "ipc/channel.py",
    "ipc/handover_file.py",
    "parent/daemon.py",
    "checker_process/checker.py",
    "vrrp_process/child.py",
}
"""Files that may use a clock, a socket or a process, beside every *_io.py and all of notify/ and control/. DESIGN.md, rule 3."""
CONSTANTS = ("AF_", "IPPROTO_", "inet_pton", "inet_ntop", "inet_aton", "inet_ntoa")
"""What a pure file may take from the socket module: numbers and address text, no sockets."""
BANNED_NAMES = {"utils.py", "common.py", "helpers.py", "base.py", "manager.py", "core.py", "misc_utils.py"}

FILES = sorted([*AGENT.rglob("*.py"), *CONF.rglob("*.py")])


@functools.cache
def parse_imports(path: pathlib.Path) -> list[ast.Import | ast.ImportFrom]:
    """Several laws ask for the imports of each file, and parsing takes most of their time."""
    nodes = ast.walk(ast.parse(path.read_text(encoding="utf-8")))
    return [node for node in nodes if isinstance(node, (ast.Import, ast.ImportFrom))]


def imports(path: pathlib.Path) -> Iterator[tuple[str, tuple[str, ...], int]]:
    """(module, names, line) of every import, relative ones as lvs_agent.…; type-checking blocks count too."""
    for node in parse_imports(path):
        if isinstance(node, ast.Import):
            for name in node.names:
                yield name.name, (), node.lineno
        elif isinstance(node, ast.ImportFrom):
            module = node.module or ""
            if node.level and AGENT in path.parents:
                package = ("lvs_agent", *path.relative_to(AGENT).parts[:-1])
                module = ".".join([*package[: len(package) - node.level + 1], *filter(None, [module])])
            yield module, tuple(name.name for name in node.names), node.lineno


def does_io(path: pathlib.Path) -> bool:
    if path.name.endswith("_io.py"):
        return True
    if AGENT not in path.parents:
        return False
    inside = path.relative_to(AGENT)
    return inside.parts[0] in ("notify", "control") or str(inside) in IO_FILES


@pytest.mark.parametrize("path", [p for p in FILES if not does_io(p)], ids=lambda p: str(p.relative_to(ROOT)))
def test_logic_has_no_clock_socket_or_loop(path: pathlib.Path) -> None:
    violations: list[str] = []
    for module, names, line in imports(path):
        top = module.split(".")[0]
        if top not in IO_MODULES:
            continue
        if top == "socket" and names and all(name.startswith(CONSTANTS) for name in names):
            continue
        violations.append(f"line {line}: {module} {' '.join(names)}")
    assert not violations, "pass the time as an argument, or move this to a *_io.py file (docs/DESIGN.md, rule 3)"


@pytest.mark.parametrize("package", SUBJECTS)
def test_packages_never_import_one_another(package: str) -> None:
    violations = []
    for path in (AGENT / package).rglob("*.py"):
        for module, names, line in imports(path):
            parts = module.split(".")
            if parts[0] != "lvs_agent":
                continue
            others = set(parts[1:2]) | (set(names) if len(parts) == 1 else set())
            violations += [f"{path.name}:{line}: {other}" for other in others & set(SUBJECTS) - {package, "system"}]
    assert not violations, "two subjects meet in a process's package or in plan/ (docs/DESIGN.md, rule 3)"


@pytest.mark.parametrize("package", SUBJECTS)
def test_packages_do_not_know_the_language(package: str) -> None:
    violations = [
        f"{path.name}:{line}"
        for path in (AGENT / package).rglob("*.py")
        for module, names, line in imports(path)
        for file in (names if module.endswith("module_utils") else [module.rpartition("module_utils.")[2]])
        if "module_utils" in module and file not in SHARED_WITH_SUBJECTS
    ]
    assert not violations


def source_path(module: str) -> pathlib.Path | None:
    """Where a module of the project lies, without `.py`; None for any other module."""
    if module.startswith(COLLECTION):
        return ROOT.joinpath(*module[len(COLLECTION) :].split("."))
    return AGENT.parent.joinpath(*module.split(".")) if module.partition(".")[0] == AGENT.name else None


def imported_files(path: pathlib.Path) -> Iterator[tuple[pathlib.Path, int]]:
    """(file, line) for the project's files that a file imports, also for typing only or inside a function."""
    for node in parse_imports(path):
        if isinstance(node, ast.Import):
            places = [(source_path(name.name), "__init__") for name in node.names]
        else:
            module = node.module or ""
            place = path.parents[node.level - 1].joinpath(*module.split(".")) if node.level else source_path(module)
            places = [(place, name.name) for name in node.names]
        for place, name in places:
            if place is not None:
                candidates = (place / f"{name}.py", place / name / "__init__.py", place.with_suffix(".py"))
                yield next((each for each in candidates if each.exists()), place / "__init__.py"), node.lineno


def describe_import(path: pathlib.Path, line: int, other: pathlib.Path) -> str:
    return f"{path.relative_to(ROOT)}:{line} imports {other.relative_to(ROOT)}"


def assert_no_circle(graph: dict[object, dict[object, str]]) -> None:
    """graph: by importer and imported, the description of one such import."""
    circle = []
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        circle = error.args[1][::-1]
    if circle:
        steps = [graph[one][other] for one, other in zip(circle, circle[1:])]
        pytest.fail("\n".join(["a circle of imports (docs/DESIGN.md, rule 3); remove one:", *steps]), pytrace=False)


def test_no_files_import_one_another_in_a_circle() -> None:
    files = [*AGENT.rglob("*.py"), *(ROOT / "plugins").rglob("*.py")]
    graph = {path: {to: describe_import(path, line, to) for to, line in imported_files(path)} for path in files}
    assert set(graph[AGENT / "parent" / "daemon.py"]) >= {AGENT / "loop.py", AGENT / "ipc" / "messages.py"}
    assert_no_circle(graph)


@pytest.mark.parametrize(
    "module", ["cluster_health_info", "real_server_health_info", "director_drift_info", "real_server", "agent_package"]
)
def test_a_module_that_parses_no_configuration_is_sent_without_the_language(module: str) -> None:
    """In every play, Ansible parses and packs all that a module imports, also for typing only or inside a function."""
    pending = [ROOT / "plugins" / "modules" / f"{module}.py"]
    seen = set(pending)
    while pending:
        path = pending.pop()
        for other, line in imported_files(path):
            assert CONF not in other.parents, describe_import(path, line, other)
            if other not in seen and other.exists():
                seen.add(other)
                pending.append(other)


def package_of(path: pathlib.Path, folder: pathlib.Path) -> str:
    """The entry of the folder that holds this file."""
    return path.relative_to(folder).parts[0]


@pytest.mark.parametrize(
    "folder",
    [AGENT, CONF, CONF.parent, ROOT / "plugins" / "plugin_utils"],
    ids=lambda folder: str(folder.relative_to(ROOT)),
)
def test_no_packages_import_one_another_in_a_circle(folder: pathlib.Path) -> None:
    graph: dict[object, dict[object, str]] = {}
    for path in folder.rglob("*.py"):
        package = package_of(path, folder)
        for other, line in imported_files(path):
            if folder in other.parents and package_of(other, folder) not in (package, "__init__.py"):
                graph.setdefault(package, {})[package_of(other, folder)] = describe_import(path, line, other)
    assert graph
    assert_no_circle(graph)


def test_scapy_is_never_in_the_agent() -> None:
    assert not [path for path in AGENT.rglob("*.py") for module, _n, _l in imports(path) if module.startswith("scapy")]


def test_no_file_has_a_name_without_a_subject() -> None:
    code = [*(ROOT / "agent").rglob("*.py"), *(ROOT / "plugins").rglob("*.py"), *(ROOT / "tests").rglob("*.py")]
    assert not [path for path in code if path.name in BANNED_NAMES]


@pytest.mark.parametrize("path", FILES, ids=lambda p: str(p.relative_to(ROOT)))
def test_python_3_9_reads_it(path: pathlib.Path) -> None:
    ast.parse(path.read_text(encoding="utf-8"), feature_version=(3, 9))


def test_a_long_file_says_why() -> None:
    """Over 400 lines: the first 15 lines give a reason, marked `Long because`."""
    code = [*(ROOT / "agent").rglob("*.py"), *(ROOT / "plugins").rglob("*.py"), *(ROOT / "tests").rglob("*.py")]
    long = [path for path in code if path.read_text(encoding="utf-8").count("\n") > 400]
    assert not [p for p in long if "Long because" not in "\n".join(p.read_text(encoding="utf-8").splitlines()[:15])]


def test_no_plugin_uses_what_ansible_deprecates() -> None:
    """That is the module unsafe_proxy, which only versions before 2.19 need, and an action that reports itself skipped."""
    texts = {path: path.read_text() for path in (ROOT / "plugins").rglob("*.py")}
    assert [path.name for path, text in texts.items() if "unsafe_proxy" in text] == ["ansible_private.py"]
    for words in ('"skipped": True', "skipped=True", "AnsibleActionSkip"):
        assert [path.name for path, text in texts.items() if words in text] == []
