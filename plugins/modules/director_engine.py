# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_engine
short_description: (Role step) Run either lvs-agent or keepalived on a director
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  engine: {description: Internal., type: str, choices: [agent, keepalived], default: agent}
  reload: {description: Internal., type: bool, default: false}
  restart: {description: Internal., type: bool, default: false}
  state: {description: Internal., type: str, choices: [present, absent, restored], default: present}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""


from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.change import leftovers_io
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import original_state, validate
from ansible_collections.lvs.cluster.plugins.module_utils.engine import commands, systemd_io
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import C_LOCALE


def plan_restore(units: dict[str, commands.Unit], *, check_mode: bool) -> tuple[commands.Command, ...]:
    """The commands that enable and start what ran before: keepalived, or the agent of the Debian package."""
    orders: list[commands.Command] = []
    for engine, name in commands.ENGINES.items():
        unit, was = units[engine], original_state.service(name)
        if check_mode:  # in a normal run, an earlier task would have stopped it
            unit = unit._replace(active="inactive", enabled="disabled")
        if was:
            orders += commands.restore_commands(unit, was.enabled, was.ran, engine)
    return tuple(orders)


def orders_for(module: AnsibleModule, units: dict[str, commands.Unit]) -> tuple[commands.Command, ...]:
    """The arguments of the systemctl commands to run."""
    options, was = module.params, original_state.service()
    if options["state"] == "restored":
        return plan_restore(units, check_mode=module.check_mode)
    if options["state"] == "absent":
        mine = {name: unit for name, unit in units.items() if was or name != "keepalived"}
        return commands.plan_commands(mine, None, reload=False, restart=False)
    engine = options["engine"]
    if module.check_mode and not units[engine].exists:
        # In a normal run, an earlier task would have installed it.
        units = {**units, engine: units[engine]._replace(load="loaded", active="inactive", enabled="disabled")}
    answer = systemd_io.ask_agent("status") if engine == "agent" and units[engine].runs else None
    reload, restart = (
        options["reload"] or systemd_io.is_stale(answer),
        options["restart"] or systemd_io.is_outdated(answer),
    )
    return commands.plan_commands(units, engine, reload, restart)


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "engine": {"type": "str", "choices": list(commands.ENGINES), "default": "agent"},
            "reload": {"type": "bool", "default": False},
            "restart": {"type": "bool", "default": False},
            "state": {"type": "str", "choices": ["present", "absent", "restored"], "default": "present"},
        },
        supports_check_mode=True,
    )
    module.run_command_environ_update = C_LOCALE
    state = module.params["state"]
    try:
        units = systemd_io.read_units(module.run_command)
        orders = orders_for(module, units)
        changed = bool(orders) or (state == "restored" and original_state.service() is not None)
        if not module.check_mode:
            if orders and state == "present":
                original_state.remember_services(units)
            systemd_io.carry_out(module.run_command, orders)
            is_dead = units["agent"].enabled == "enabled" and not any(unit.runs for unit in units.values())
            if state == "absent" and is_dead and (failure := leftovers_io.remove_services(module.run_command)):
                module.warn(f"the IPVS table may still have the agent's services ({failure}); a reboot removes them")
            if changed and state == "restored":
                original_state.forget_services()
    except (OSError, systemd_io.ServiceError, commands.UnitError) as error:
        module.fail_json(msg=validate.without_secrets(str(error)))
    command_lines = [" ".join(order) for order in orders]
    module.exit_json(
        changed=changed, orders=command_lines, diff={"prepared": "".join(f"{order}\n" for order in command_lines)}
    )


if __name__ == "__main__":
    main()
