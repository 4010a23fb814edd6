# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection is a guest in Ansible's process: it keeps to its interface, and leaves its imports alone."""

from __future__ import annotations

import ast
import os
import pathlib
import subprocess
import sys
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private
from test_change_plays import VERSIONS

from testrun.oldest_ansible import build_playbook_command

PLUGINS = pathlib.Path(__file__).parents[2] / "plugins"
DOCUMENTED = {"_execute_module", "_task", "_templar", "_loader", "_display", "_supports_check_mode", "_supports_async"}
LOAD_ALL = """
import importlib, pathlib, sys
for path in pathlib.Path(sys.argv[1], "action").glob("*.py"):
    importlib.import_module(f"ansible_collections.lvs.cluster.plugins.action.{path.stem}")
from ansible_collections.lvs.cluster.plugins.plugin_utils import schema
rule = schema.keys({schema.vol.Required("port"): int}, None)
assert [finding.message for finding in schema.validate(rule, {}, "")[1]] == ["port is missing"]
assert not [path for path in (*sys.path, *sys.path_importer_cache) if ".whl" in path]
print(sys.modules.get("voluptuous") is schema.vol, sum(name.startswith("voluptuous.") for name in sys.modules) > 0)
"""
READ_BACK = """
from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        path = ansible_private.send_file(self, b"sent ", "name")
        command = f"sh -c 'printenv OUTER INNER NUMBER; cat {path} -' >{self._task.args['dest']}"
        return {"failed": not ansible_private.pipe_into_command(self, command, b"piped")}
"""
PLAY = """
- hosts: localhost
  gather_facts: false
  vars: {ansible_pipelining: true, outer: {OUTER: "it's $HOME", INNER: replaced}}
  environment: "{{ outer }}"
  tasks:
    - read_back: {dest: "{{ playbook_dir }}/output"}
      environment: {INNER: "{{ inventory_hostname }}", NUMBER: 1}
"""


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_command_gets_the_environment_a_file_and_its_input(tmp_path, oldest):
    (tmp_path / "action_plugins").mkdir()
    (tmp_path / "action_plugins/read_back.py").write_text(READ_BACK)
    (tmp_path / "play.yml").write_text(PLAY)
    environment = {**os.environ, "PYTHONPATH": "", "ANSIBLE_REMOTE_TMP": str(tmp_path)}
    command = [*build_playbook_command(oldest=oldest), "play.yml"]
    subprocess.run(command, cwd=tmp_path, env=environment, stdin=subprocess.DEVNULL, check=True)
    assert (tmp_path / "output").read_text() == "it's $HOME\nlocalhost\n1\nsent piped"


def test_one_file_uses_private_parts_of_ansible():
    private = {name for name in dir(ActionBase) if name[0] == "_" and name[1] != "_"} - DOCUMENTED
    private |= {"_connection", "_play_context", "_shared_loader_obj"}
    users = set()
    for path in (path for name in ("action", "filter", "plugin_utils") for path in (PLUGINS / name).rglob("*.py")):
        for node in ast.walk(ast.parse(path.read_text())):
            is_private_import = isinstance(node, ast.ImportFrom) and (node.module or "").startswith("ansible._")
            if is_private_import or (isinstance(node, ast.Attribute) and node.attr in private):
                users.add(path.name)
    assert users == {"ansible_private.py"}


@pytest.mark.parametrize(
    ("function", "arguments", "remedy"),
    [
        (ansible_private.send_file, (b"", "name"), "use a version"),
        (ansible_private.list_connection_plugins, (), "use a version"),
        (ansible_private.load_connection_plugins, ("ssh", None), "without templates"),
        (ansible_private.read_keywords, (), "use a version"),
    ],
)
def test_a_missing_private_part_gives_an_error_with_the_remedy(function, arguments, remedy):
    with pytest.raises(AnsibleError, match=f"cannot .* with ansible-core 2.*{remedy}"):
        function(SimpleNamespace(), *arguments)


@pytest.mark.parametrize(
    ("installed", "shared"),
    [(None, "True True"), ("raise ImportError", "False False"), ("__version__ = '0.9.3'", "False False")],
    ids=["installed", "missing", "too old"],
)
def test_our_voluptuous_is_not_given_to_other_collections(tmp_path, installed, shared):
    if installed:
        (tmp_path / "voluptuous.py").write_text(installed)
    environment = {**os.environ, "PYTHONPATH": f"{tmp_path}:{os.environ['ANSIBLE_COLLECTIONS_PATH']}"}
    done = subprocess.run(
        [sys.executable, "-c", LOAD_ALL, PLUGINS], env=environment, capture_output=True, text=True, check=False
    )
    assert done.stdout.strip() == shared, done.stderr
