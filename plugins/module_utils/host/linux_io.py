# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the settings of a Linux host. It is the main file with side effects in this directory.

Needs iproute2's `ip` (`ip -json`, so 4.17 or newer) and kmod's `modprobe`.
"""

from __future__ import annotations

import errno
import json
import os
import re
from collections.abc import Iterable, Sequence
from typing import Any, Callable, Optional

from ..atomic_io import replace_file
from ..interfaces import InterfaceError, read_interfaces
from ..paths import AGENT_STATE, STICKY_MARKER, SYSTEMD_MARKER
from . import firewalls, sysctl_order
from .settings import (
    Facts,
    Kind,
    Plan,
    Record,
    Setting,
    Step,
    Value,
    family,
    from_text,
    ip_words,
    only_adds_units,
    to_text,
)

RECORD = "/var/lib/lvs-cluster/host.json"

_BY_IP = (Kind.LINK, Kind.ADDRESS, Kind.ROUTE, Kind.RULE)

Run = Callable[[Sequence[str], Optional[str]], tuple[int, str, str]]
"""Runs a program with a text on its standard input. Returns exit status, output and error output."""


class HostError(Exception):
    """A setting could not be read or changed. The message has the command and its error."""


def read_record(path: str = RECORD) -> Record:
    """The record on this host, empty if there is none. Raises HostError and settings.RecordError."""
    text = _read(path)
    return Record() if text is None else from_text(text)


def read_facts(run: Run, settings: Sequence[Setting]) -> Facts:
    """The current values of `settings`. Raises HostError."""
    kinds = {setting.kind for setting in settings}
    values = firewalls.values(run, [setting for setting in settings if setting.kind in firewalls.KINDS])
    links, addresses = _links(run) if kinds & {Kind.TUNNEL, Kind.LINK, Kind.ADDRESS} else ({}, set())
    ways = _routes_and_rules(run) if kinds & {Kind.ROUTE, Kind.RULE} else {}
    ports = _gue_ports(run) if Kind.GUE_PORT in kinds else set()
    for setting in (one for one in settings if one not in values):
        if setting.kind is Kind.MODULE:
            values[setting] = "loaded" if _has_module(setting.name) else None
        elif setting.kind is Kind.SYSCTL:
            values[setting] = _read_sysctl(setting.name)
        elif setting.kind is Kind.LINK:
            values[setting] = links.get(setting.name)
        elif setting.kind is Kind.ADDRESS:
            values[setting] = "present" if setting.name in addresses else None
        elif setting.kind in (Kind.ROUTE, Kind.RULE):
            values[setting] = ways.get(setting)
        elif setting.kind is Kind.TUNNEL:
            values[setting] = "present" if setting.name.split()[0] in links else None
        elif setting.kind is Kind.GUE_PORT:
            values[setting] = "present" if setting.name in ports else None
        elif setting.kind is Kind.DIRECTORY:
            values[setting] = "present" if os.path.isdir(setting.name) else None
        elif setting.kind is Kind.FILE:
            values[setting] = None if os.path.islink(setting.name) else _read(setting.name)
        else:
            values[setting] = os.readlink(setting.name) if os.path.islink(setting.name) else None
    return values


def carry_out(run: Run, plan: Plan, path: str = RECORD) -> None:
    """Take the steps of `plan` in order. Raises HostError at the first step that fails.

    The record is written before the first step, so that the previous values are not lost if the module is interrupted.
    """
    _save_record(plan.during, path)
    late: dict[Setting, Value] = {}
    for batch in _batches(plan.steps):
        setting, now, value = batch[0]
        # This sysctl exists only since its module was loaded.
        if setting.kind is Kind.SYSCTL and now is None and value is not None:
            late[setting] = _read_sysctl(setting.name)
        if setting.kind in _BY_IP:
            _ip(run, family(setting), "".join(_ip_line(step) for step in batch))
        elif setting.kind is Kind.UNIT and value and only_adds_units(plan.steps) and _is_up_to_date(run, setting.name):
            _run_checked(run, ["systemctl", "restart", setting.name])
        elif setting.kind in firewalls.KINDS:
            _apply_by_program(run, batch)
        else:
            _apply(run, batch[0])
    for setting, _now, value in plan.steps:  # a module stayed if one that was removed later depended on it
        if setting.kind is Kind.MODULE and value is None and os.path.isdir(f"/sys/module/{setting.name}"):
            run(["rmmod", setting.name], None)
    late_values = {setting: value for setting, value in late.items() if setting in plan.after.before}
    _save_record(Record(plan.after.owners, {**plan.after.before, **late_values}), path)


def _is_up_to_date(run: Run, unit: str) -> bool:
    """Whether systemd has the unit's present file. It reads a new one when asked, while a reload takes seconds."""
    shown = run(["systemctl", "show", "--property=LoadState,NeedDaemonReload", "--", unit], None)[1]
    return sorted(shown.split()) == ["LoadState=loaded", "NeedDaemonReload=no"]


def missing_modules(run: Run, plan: Plan) -> list[str]:
    """The errors for the modules that `plan` would load and that the kernel does not have. Nothing is loaded."""
    names = [setting.name for setting, _now, value in plan.steps if setting.kind is Kind.MODULE and value]
    release = os.uname().release
    advice = missing_module(release, os.path.isdir(f"/lib/modules/{release}/kernel"))
    results = {name: run(["modprobe", "--dry-run", name], None) for name in names}
    return [f"modprobe {name}: {error.strip()}; {advice}" for name, (status, _out, error) in results.items() if status]


def forget_units(run: Run, units: Sequence[str]) -> None:
    """Remove units whose files are gone from systemd's list. Without that, one that ran at boot stays active."""
    if not units:
        return
    for command in ("stop", "reset-failed"):
        run(["systemctl", command, *units], None)


def reload_units(run: Run) -> None:
    """Make systemd read its unit files again. Raises HostError."""
    _run_checked(run, ["systemctl", "daemon-reload"])


def sysctl_files() -> dict[str, str]:
    """The texts of the files that systemd-sysctl and `sysctl --system` read, by path.

    If several directories have a file of the same name, only that of the first directory is read.
    """
    contents: dict[str, str] = {}
    for folder in sysctl_order.FOLDERS:
        if not os.path.isdir(folder):
            continue
        for name in os.listdir(folder):
            if name.endswith(".conf"):
                contents.setdefault(name, f"{folder}/{name}")
    paths = [*(contents[name] for name in sorted(contents)), sysctl_order.LAST]
    texts: dict[str, str] = {}
    for path in dict.fromkeys(os.path.realpath(path) for path in paths):
        try:
            with open(path, encoding="utf-8", errors="replace") as file:
                texts[path] = file.read()
        except OSError:  # a link to /dev/null or to a missing file disables the file
            pass
    return texts


def has_systemd() -> bool:
    """Whether systemd is the init system of this host."""
    return os.path.isdir(SYSTEMD_MARKER)


def write_file(path: str, text: str, mode: int = 0o644) -> None:
    """Replace a file atomically: a reader sees either the old or the new one. An existing file keeps its mode."""
    try:
        mode = os.stat(path).st_mode & 0o7777
    except FileNotFoundError:
        pass
    replace_file(path, text.encode(), mode)


def _save_record(record: Record, path: str) -> None:
    if record:
        os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
        write_file(path, to_text(record), 0o600)
    elif os.path.exists(path):
        os.unlink(path)
        _remove_directory(os.path.dirname(path))


def _batches(steps: Iterable[Step]) -> Iterable[list[Step]]:
    """Group consecutive steps that one program can do together. Every other step is alone in its group."""
    batch: list[Step] = []
    for step in steps:
        if batch and (_batch_key(step) is None or _batch_key(step) != _batch_key(batch[0])):
            yield batch
            batch = []
        batch.append(step)
    if batch:
        yield batch


def _batch_key(step: Step) -> tuple[str, str | None] | None:
    if step.setting.kind in _BY_IP:
        return "ip", family(step.setting)
    return (step.setting.kind.name, None) if step.setting.kind in (Kind.RICH_RULE, Kind.ZONE_INTERFACE) else None


def _apply_by_program(run: Run, steps: Sequence[Step]) -> None:
    for words in firewalls.plan_steps(run, steps):
        _run_checked(run, words)


def _apply(run: Run, step: Step) -> None:
    kind, name, value = step.setting.kind, step.setting.name, step.value
    try:
        if kind is Kind.MODULE and value is not None:
            _load(run, name)
            # A moment later, udev sets the sysctls of a new link (`*.rp_filter`). Ours have to be set after that.
            run(["udevadm", "settle", "--timeout=10"], None)
        elif kind is Kind.MODULE:
            # If the module is in use now, rmmod fails and the module stays, which is intended. modprobe -r would also
            # remove the modules that it depends on, for example ip_vs with a scheduler, even if another program had
            # loaded them.
            run(["rmmod", name], None)
        elif kind is Kind.TUNNEL:
            _run_checked(run, ["ip", "link", *(["add", *name.split()] if value else ["del", name.split()[0]])])
            run(["udevadm", "settle", "--timeout=10"], None)
        elif kind is Kind.GUE_PORT:
            order = ["add", "port", name[2:], "gue"] if value else ["del", "port", name[2:]]
            _run_checked(run, ["ip", f"-{name[0]}", "fou", *order])
        elif kind is Kind.SYSCTL and value is not None:
            with open(_sysctl(name), "w", encoding="ascii") as file:
                file.write(value)
        elif kind is Kind.FILE and value is not None:
            write_file(name, value)
        elif kind is Kind.DIRECTORY and value is not None:
            os.makedirs(name, mode=0o755)
        elif kind is Kind.DIRECTORY:
            _remove_directory(name)
        elif kind is Kind.SYMLINK and value is not None:
            if os.path.islink(name):
                os.unlink(name)
            os.symlink(value, name)
        elif kind in (Kind.FILE, Kind.SYMLINK):
            os.unlink(name)
    except OSError as error:
        reason = _explain_sysctl_error(name, error) if kind is Kind.SYSCTL else error.strerror
        raise HostError(f"{kind.name.lower()} {name}: {reason}") from error


def _explain_sysctl_error(name: str, error: OSError) -> str | None:
    for_tests = "In a container for tests, set lvs_container: true"
    if name.startswith("net.ipv4.vs.") and not os.path.isdir("/proc/sys/net/ipv4/vs"):
        return f"the kernel has no ip_vs, or director_kernel_modules leaves it out. {for_tests}"
    return f"{error.strerror}. {for_tests}" if error.errno == errno.EROFS else error.strerror


def _load(run: Run, module: str) -> None:
    """Load a kernel module. Raises HostError, with advice on how to install the module."""
    try:
        _run_checked(run, ["modprobe", module])
    except HostError as error:
        release = os.uname().release
        raise HostError(
            f"{error}; {missing_module(release, os.path.isdir(f'/lib/modules/{release}/kernel'))}"
        ) from error


def missing_module(release: str, has_modules: bool) -> str:
    """Why the kernel lacks a module, and how to install it."""
    if not has_modules:
        return f"the modules of the running kernel {release} are gone, as after an upgrade of its package: reboot"
    if release.endswith("-kvm"):
        return f"Ubuntu's kernel {release} has no IPVS: install linux-image-generic, remove linux-kvm, reboot"
    if ".el" in release:
        return f"install kernel-modules-{release} and kernel-modules-extra-{release}; neither has ip_vs_twos or fou"
    return f"the kernel {release} lacks it, or has it in another package (linux-modules-extra-{release} on Ubuntu)"


def _ip_line(step: Step) -> str:
    name, value = step.setting.name, step.value
    if step.setting.kind is Kind.LINK:
        return f"link set {name} {value}\n" if value else ""
    if step.setting.kind in (Kind.ROUTE, Kind.RULE):
        order = "replace" if step.setting.kind is Kind.ROUTE else "add"
        return ip_words(step.setting, "del" if value is None else order) + "\n"
    address, link = name.split()
    if value is None:
        return f"address del {address} dev {link}\n"
    # nodad: all real servers have this address, so duplicate address detection would reject it.
    return f"address replace {address} dev {link}{' nodad' if ':' in address else ''}\n"


def _ip(run: Run, version: str | None, batch: str) -> None:
    if batch:
        _run_checked(run, ["ip", *([f"-{version}"] if version else []), "-batch", "-"], batch)


def _run_checked(run: Run, words: Sequence[str], text: str | None = None) -> str:
    status, out, error = run(words, text)
    if status:
        command_text = " ".join(words) + (": " + "; ".join(text.splitlines()) if text else "")
        raise HostError(f"{command_text}: exit {status}: {error.strip()}")
    return out


def _links(run: Run) -> tuple[dict[str, str], set[str]]:
    """The state of each link, `up` or `down`, and all addresses as `address/length link`."""
    try:
        interfaces = read_interfaces(lambda words: run(words, None))
    except InterfaceError as error:
        raise HostError(str(error)) from error
    links = {link.name: "up" if "UP" in link.flags else "down" for link in interfaces}
    addresses = {f"{address}/{length} {link.name}" for link in interfaces for address, length in link.addresses}
    return links, addresses


def networks(run: Run) -> dict[str, list[str]]:
    """The addresses of each link, with prefix length. Raises HostError."""
    by_interface: dict[str, list[str]] = {}
    for name in sorted(_links(run)[1]):
        address, link = name.split()
        by_interface.setdefault(link, []).append(address)
    return by_interface


def link_mtus(run: Run) -> dict[str, int]:
    """The MTU of each link. Raises HostError."""
    pairs = re.findall(r"^\d+: ([^:@]+)\S* \S+ mtu (\d+)", _run_checked(run, ["ip", "-o", "link"]), re.MULTILINE)
    return {name: int(mtu) for name, mtu in pairs}


def _gue_ports(run: Run) -> set[str]:
    """The UDP ports that receive GUE, as the names of their settings."""
    if not _has_module("fou"):  # asking would load it
        return set()
    rows = [line.split() for line in run(["ip", "fou", "show"], None)[1].splitlines()]
    return {f"{6 if '-6' in words else 4} {words[1]}" for words in rows if "gue" in words}


def _routes_and_rules(run: Run) -> dict[Setting, str]:
    """The routes and policy routing rules of both address families."""
    present: dict[Setting, str] = {}
    for version in ("4", "6"):
        for row in _list_rows(run, version, "route", "show", "table", "all"):
            name = f"{version} table {row.get('table', 'main')} {row['dst']} via {row.get('gateway')}"
            present[Setting(Kind.ROUTE, name)] = "local" if row.get("dev") == "lo" else "present"
        for row in _list_rows(run, version, "rule", "show"):
            words = [version, str(row["priority"]), "from", row["src"]]
            for word in ("ipproto", "sport"):
                words += [word, str(row[word])] if word in row else []
            words += ["lookup", str(row.get("table"))]
            words += ["suppress_prefixlength", str(row["suppress_prefixlen"])] if "suppress_prefixlen" in row else []
            present[Setting(Kind.RULE, " ".join(words))] = "present"
    return present


def _list_rows(run: Run, version: str, *words: str) -> list[dict[str, Any]]:
    """The rows that `ip` lists. Empty if the kernel does not support the address family."""
    status, out, _error = run(["ip", "-json", f"-{version}", *words], None)
    try:
        rows = json.loads(out or "[]") if status == 0 else []
    except ValueError as error:
        raise HostError(f"ip -json {' '.join(words)} printed no JSON: {error}") from error
    return [row for row in rows if "dst" in row or "src" in row]


def _has_module(name: str) -> bool:
    if os.path.isdir(f"/sys/module/{name.replace('-', '_')}"):
        return True
    builtin = _read(f"/lib/modules/{os.uname().release}/modules.builtin") or ""
    return any(line.endswith(f"/{name}.ko") for line in builtin.splitlines())


def _read_sysctl(key: str) -> Value:
    """Return the value with spaces between its words, where the kernel prints tabs."""
    if key == "net.ipv4.vs.expire_quiescent_template" and os.path.exists(f"{AGENT_STATE}/{STICKY_MARKER}"):
        return "1"  # the agent restores it when a drain has waited
    text = _read(_sysctl(key))
    return None if text is None else " ".join(text.split())


def _sysctl(key: str) -> str:
    """The file of a sysctl. Its name has dots, or slashes if the name of a link contains a dot."""
    return "/proc/sys/" + key if "/" in key else "/proc/sys/" + key.replace(".", "/")


def _read(path: str) -> str | None:
    try:
        with open(path, encoding="utf-8", newline="") as file:
            return file.read()
    except FileNotFoundError:
        return None
    except OSError as error:
        raise HostError(f"{path}: {error.strerror}") from error


def _remove_directory(path: str) -> None:
    """Remove a directory, unless it contains other files."""
    try:
        os.rmdir(path)
    except OSError:
        pass
