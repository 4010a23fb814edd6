# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders and checks the configuration in the options of a task, for the actions that take one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    director_needs,
    inventory,
    render,
    yaml_numbers_io,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

Values = Mapping[str, Any]


class ConfigurationError(Exception):
    """The configuration has errors. The message lists them."""


class Configuration(NamedTuple):
    """The file of one director, which has no errors.

    notes: the warnings about the YAML.
    warnings: the warnings about the file.
    """

    text: str
    document: model.Document
    notes: list[str]
    warnings: list[str]
    lacks_facts: bool = False

    def require_facts(self) -> None:
        """Raise ConfigurationError if the interfaces in the file are guesses."""
        if self.lacks_facts:
            raise ConfigurationError(
                "the interface and the prefix length of the VIP come from the host's facts, which were not gathered\n"
                "  help: set `gather_facts: true` in the play, or write `interface: NAME` and `vip: ADDRESS/LENGTH`"
            )

    def find_needs(self, variables: Values) -> dict[str, Any]:
        """Return the kernel modules, sysctls and firewall rules that the task's host needs for this file."""
        host = str(variables["inventory_hostname"])
        return dict(director_needs.all_needs(self.document, host, inventory.of_task(variables)))


def get_path(args: Values) -> str:
    """Return the path of the file on the director."""
    return str(args.get("path") or CONFIG_FILE)


def get_config_id(variables: Values) -> str:
    """Return the name that selects the `@` lines of the task's host."""
    return str(variables.get("inventory_hostname", "")).split(".", 1)[0]


def remove_texts(args: Values) -> dict[str, Any]:
    """Return the module's arguments without the configuration, because Ansible prints all arguments with -vvv."""
    return {key: value for key, value in args.items() if key not in ("content", "config", "description")}


def render_text(args: Values, variables: Values) -> render.Rendering:
    """Render the option `content`, `config` or `description`."""
    content, config, description = args.get("content"), args.get("config"), args.get("description")
    if [content, config, description].count(None) != 2:
        return render.Rendering(None, ["state=present needs exactly one of content, config and description"], [])
    if description is not None:
        host, known = str(variables["inventory_hostname"]), inventory.of_task(variables)
        name = "director_config" if "director_config" in variables else "lvs_cluster"
        rendered = render.of_host(inventory.plain(description), host, known, name, args.get("engine"))
        # Before ansible-core 2.19, only the variable has the positions, not an argument that refers to it.
        sources = [(name, description), (name, variables.get(name))]
    else:
        rendered = render.render_description(inventory.plain(content if config is None else config), "config")
        sources = [("config", config)]
    return rendered._replace(notes=[*rendered.notes, *yaml_numbers_io.find_changed_numbers(sources)])


def read_configuration(args: Values, variables: Values) -> Configuration:
    """Render the configuration, and check it for the options `engine` and `path`. Raises ConfigurationError."""
    rendered = render_text(args, variables)
    if rendered.text is None:
        raise ConfigurationError("\n".join([*rendered.errors, *rendered.notes]))
    engine, config_id = str(args.get("engine", "agent")), get_config_id(variables)
    checked = director_needs.check(rendered.text, get_path(args), config_id, engine, rendered.render_finding)
    if checked.document is None:
        raise ConfigurationError("\n".join([*checked.errors, *checked.warnings]))
    return Configuration(
        rendered.text, checked.document, list(rendered.notes), list(checked.warnings), rendered.lacks_facts
    )
