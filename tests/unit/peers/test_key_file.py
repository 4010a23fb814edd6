# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unusable key file: `check` and a reload refuse it, a start goes on without the link."""

from __future__ import annotations

import pytest

from lvs_agent.cli.check import ERRORS, OK, check
from lvs_agent.config.load import load

FILE = """global_defs {{
    @lvs_agent peer 192.0.2.2
    @lvs_agent peer_key file:{key}
}}
vrrp_instance A {{
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {{
        192.0.2.80/32
    }}
}}
"""


@pytest.mark.parametrize(
    ("content", "reason"),
    [(None, "No such file"), (b"", "has 0 bytes"), (b"short\n", "has 5 bytes"), (b"\xff" * 32, "cannot be read")],
)
def test_unusable_key_file(tmp_path, capsys, content, reason):
    key, path = tmp_path / "peer.key", tmp_path / "keepalived.conf"
    path.write_text(FILE.format(key=key))
    key.write_text("k" * 32 + "\n")
    assert check([str(path)]) == OK
    running = load(str(path))
    key.unlink()
    if content is not None:
        key.write_bytes(content)
    assert check([str(path)]) == ERRORS
    report = capsys.readouterr().err
    assert f"{path}:3:" in report
    assert reason in report
    assert not load(str(path)).errors
    assert load(str(path)).at_reload(running).errors
