# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that read a file: with secrets, with a line that a start skips, in another format, and on a full disk."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from lvs_agent.cli import main as cli
from lvs_agent.plan import table_diff

SERVICE = """\
virtual_server 192.0.2.80 80 {
    lvs_sched wrr
    lvs_method NAT
    protocol TCP
    real_server 192.0.2.2 80 {
        weight 2
    }
}
"""
ROUTER = "vrrp_instance V {\ninterface eth0\nvirtual_router_id 5\nvirtual_ipaddress {\n192.0.2.80\n}\n%s\n}\n"
CHECK = SERVICE.replace("weight 2", "%s")
SECRET = "c0ffee77"
SECRETS = {
    "auth_pass": ROUTER % f"authentication {{\nauth_type PASS\nauth_pass {SECRET}\n}}",
    "variable": f"$X={SECRET}\n" + ROUTER % "authentication {\nauth_type PASS\nauth_pass $X\n}",
    "misspelt": ROUTER % f"auth_pas {SECRET}",
    "peer_key": f"global_defs {{\n@lvs_agent peer 192.0.2.3\n@lvs_agent peer_key {SECRET * 5}\n}}\n" + ROUTER % "",
    "SSL": f"SSL {{\npassword {SECRET}\n}}\n",
    "header": CHECK % f'HTTP_GET {{\nurl {{\npath /\n@lvs_agent header X-Token "Bearer {SECRET}"\n}}\n}}',
    "passwd": CHECK % f"@lvs_agent IMAP_CHECK {{\n@lvs_agent login a\n@lvs_agent passwd {SECRET}\n@lvs_agent }}",
}
OTHER_FORMATS = {
    "description": "# all.yml\nlvs_cluster:\n  vrrp_instances:\n    - name: V\n",
    "description with a file in it": "lvs_cluster: |\n  global_defs {\n    router_id a\n  }\n",
    "inventory": "\ufeffdirectors:\r\n  hosts:\r\n    d1:\r\n",
    "playbook": "---\n- hosts: all\n  roles: [a]\n",
    "list": "- hosts: all\n  roles: [a]\n",
    "JSON": '{\n  "vrrp_instances": []\n}\n',
    "ldirectord": "virtual=192.0.2.80:80\n    real=192.0.2.2:80 gate\n",
    "script": "#!/usr/bin/python3\nif True:\n    pass\n",
}


@pytest.fixture
def file(tmp_path):
    return tmp_path / "keepalived.conf"


@pytest.mark.parametrize("form", ["json", "conf"])
@pytest.mark.parametrize("name", SECRETS)
def test_a_masked_dump_has_no_secret(file, capsys, name, form):
    file.write_text(SECRETS[name])
    assert cli.main(["dump", "--mask", "--format", form, str(file)]) == 0
    output = "".join(capsys.readouterr())
    assert SECRET not in output
    assert "********" in output


@pytest.mark.parametrize("command", ["dump", "simulate", "prove", "diff"])
def test_a_skipped_line_is_reported(file, capsys, monkeypatch, command):
    monkeypatch.setattr(table_diff, "kernel_table", dict)
    words = [command, str(file), *(["--socket", f"{file}.sock"] if command == "diff" else [])]
    file.write_text(SERVICE)
    status = cli.main(words)
    assert capsys.readouterr().err == ""
    file.write_text(SERVICE.replace("weight", "wieght"))
    assert cli.main(words) == status
    assert f"{file}:6:9: warning[unknown-keyword]" in capsys.readouterr().err


@pytest.mark.parametrize("command", [["fmt", "-w"], ["check"]], ids=["fmt", "check"])
@pytest.mark.parametrize("name", OTHER_FORMATS)
def test_another_format_is_named_and_left_unchanged(file, capsys, name, command):
    file.write_bytes(OTHER_FORMATS[name].encode())
    assert cli.main([*command, str(file)]) == 2
    assert f"{file} is not a keepalived.conf" in capsys.readouterr().err
    assert file.read_bytes() == OTHER_FORMATS[name].encode()


@pytest.mark.parametrize(
    "text",
    [
        "fd00::\n",
        "eth0:1\n",
        "real_server 192.0.2.2 80 {\n}\n",
        'notify_up "ipvsadm -A -t 192.0.2.80:80"\n',
        "#!/usr/sbin/keepalived -f\nglobal_defs {\n}\n",
    ],
)
def test_included_files_and_unusual_first_lines_are_formatted(file, text):
    file.write_text(text.replace("\n", "  \n"))
    assert cli.main(["fmt", "-w", str(file)]) == 0
    assert file.read_text() == text


@pytest.mark.parametrize("unbuffered", ["", "1"])
@pytest.mark.parametrize("command", ["check", "dump", "fmt", "simulate"])
def test_a_full_disk_is_reported_in_one_line(file, command, unbuffered):
    file.write_text(SERVICE)
    environment = dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path), PYTHONUNBUFFERED=unbuffered)
    with open("/dev/full", "w") as full:
        words = [sys.executable, "-m", "lvs_agent", command, file]
        process = subprocess.run(words, stdout=full, stderr=subprocess.PIPE, env=environment, text=True, check=False)
    assert process.stderr.splitlines()[-1:] == ["lvs-agent: the output cannot be written: No space left on device"]
    assert process.returncode == 3
