# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host whose Python is too old is told of as such."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python

PYTHON_36 = """Traceback (most recent call last):
  File "<stdin>", line 107, in <module>
  File "<stdin>", line 47, in invoke_module
  File "/usr/lib64/python3.6/runpy.py", line 205, in run_module
    return _run_module_code(code, init_globals, run_name, mod_spec)
SyntaxError: future feature annotations is not defined (real_server.py, line 5)
"""
NEWER_CORE = "ansible-core requires a minimum of Python version 3.8. Current version: 3.6.8 (default, Nov 14 2023)"


@pytest.mark.parametrize(
    "answer",
    [
        {"failed": True, "rc": 1, "msg": "MODULE FAILURE", "module_stderr": PYTHON_36, "module_stdout": ""},
        {"failed": True, "msg": NEWER_CORE},
    ],
)
def test_an_old_python_is_named_with_what_mends_it(answer):
    result = old_python.explain_failure(answer)
    assert result == {"failed": True, "changed": False, "msg": old_python.MESSAGE}
    assert "Traceback" not in result["msg"]


@pytest.mark.parametrize("answer", [{"changed": True}, {"failed": True, "msg": "no such device"}])
def test_other_answers_stay_as_they_are(answer):
    assert old_python.explain_failure(answer) == answer
