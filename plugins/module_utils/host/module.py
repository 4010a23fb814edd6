# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies settings to the host for an Ansible module: plans the changes, makes them unless in check mode, and exits
with the diff."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, Optional

from ..programs_io import C_LOCALE
from . import firewalls, linux_io, settings, sysctl_order
from .diff import list_diffs
from .settings import (
    ConflictError,
    Desired,
    Kind,
    Record,
    RecordError,
    list_needed_settings,
    merge_owners,
    plan,
    predict_state,
    with_owners,
)

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

FIREWALL_TIMEOUT = 180  # s; the programs of firewalld and ufw wait for a daemon or a lock without a limit


def runner(module: AnsibleModule) -> linux_io.Run:
    """The function that runs programs for linux_io. If a firewall's program is missing, it returns status 127 like a
    shell."""

    def run(words: Sequence[str], text: str | None) -> tuple[int, str, str]:
        optional = words[0] not in ("ip", "modprobe", "rmmod", "systemctl")
        program = module.get_bin_path(words[0], required=not optional)  # type: ignore[no-untyped-call]
        if program is None:
            return firewalls.NOT_FOUND, "", f"{words[0]} is not installed"
        limit = ["timeout", str(FIREWALL_TIMEOUT)] if words[0] in ("firewall-cmd", "ufw") else []
        command = [*limit, program, *words[1:]]
        status, out, error = module.run_command(command, data=text, environ_update=C_LOCALE)  # type: ignore[no-untyped-call]
        return status, out, error

    return run


DesiredByOwner = Mapping[str, Optional[Desired]]
"""The settings that each owner needs, by its name. None: the owner needs none any more."""


def settle(module: AnsibleModule, owner: str, desired: Desired | None, **results: Any) -> None:
    """Apply the settings of `owner` (None: restore the values from before), then exit the module. Does not return."""
    settle_all(module, read_record(module), [{owner: desired}], **results)


def read_record(module: AnsibleModule) -> Record:
    """The current record. Fails the module if it cannot be read."""
    try:
        return linux_io.read_record()
    except (linux_io.HostError, RecordError) as error:
        module.fail_json(msg=str(error))
        raise


def settle_all(module: AnsibleModule, record: Record, stages: Sequence[DesiredByOwner], **results: Any) -> None:
    """Apply the settings of several owners, then exit the module. Does not return.

    If there are several stages, only the last one is applied and shown, as if the earlier ones had already been
    applied. That is for check mode.
    """
    run = runner(module)
    try:
        targets = [with_owners(record, desired_by_owner) for desired_by_owner in stages]
        facts = linux_io.read_facts(
            run, sorted({one for target in targets for one in list_needed_settings(record, target)})
        )
        for target in targets[:-1]:
            record, facts = predict_state(plan(record, target, facts), facts)
        planned = plan(record, targets[-1], facts)
        for warning in sysctl_order.warnings(merge_owners(targets[-1].owners), linux_io.sysctl_files()):
            module.warn(warning)
        differs = bool(planned.steps) or planned.after != record
        missing = linux_io.missing_modules(run, planned)
        if missing:
            raise linux_io.HostError("\n".join([*missing, "nothing was changed"]))
        if differs and not module.check_mode:
            linux_io.carry_out(run, planned)
            if linux_io.has_systemd():
                if needs_reload(planned.steps):
                    linux_io.reload_units(run)
                linux_io.forget_units(run, list_removed_units(planned.steps))
    except (linux_io.HostError, RecordError, ConflictError) as error:
        module.fail_json(msg=str(error), **results)
    module.exit_json(changed=differs, diff=list_diffs(planned), **results)


def differs(run: linux_io.Run, record: Record, desired_by_owner: DesiredByOwner) -> bool:
    """Whether `settle_all` would change anything. Raises linux_io.HostError, RecordError and ConflictError."""
    target = with_owners(record, desired_by_owner)
    planned = plan(record, target, linux_io.read_facts(run, sorted(list_needed_settings(record, target))))
    return bool(planned.steps) or planned.after != record


def list_removed_units(steps: Sequence[settings.Step]) -> list[str]:
    """The names of the units whose files the steps remove."""
    files = [setting.name for setting, _now, value in steps if setting.kind is Kind.FILE and value is None]
    return [name for folder, _slash, name in (one.rpartition("/") for one in files) if folder == settings.UNITS]


def needs_reload(steps: Sequence[settings.Step]) -> bool:
    """Whether the steps leave a unit file that systemd has to read. A step that starts a unit reloads if needed."""
    for setting, _now, value in reversed(steps):
        if setting.kind is Kind.UNIT and value:
            return False
        if setting.kind in (Kind.FILE, Kind.SYMLINK) and setting.name.startswith("/etc/systemd/"):
            return True
    return False
