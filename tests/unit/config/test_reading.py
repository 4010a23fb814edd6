# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A mistake that is tolerated at a start does not take away at a reload what serves."""

from __future__ import annotations

from lvs_agent.config.load import load

SERVICE = (
    "virtual_server 10.0.0.1 80 {\n protocol TCP\n lvs_sched rr\n lvs_method DR\n real_server 10.0.0.2 80 {\n }\n}\n"
)


def read(tmp_path, text: str):
    path = tmp_path / "k.conf"
    path.write_text(text)
    return load(str(path))


def test_a_new_mistake_is_refused_at_a_reload(tmp_path) -> None:
    served = read(tmp_path, SERVICE)
    slip = read(tmp_path, SERVICE.replace("virtual_server", "virtual_servr") + SERVICE.replace("10.0.0.1", "10.0.0.3"))
    assert not slip.errors
    refused = slip.at_reload(served)
    assert refused.errors
    assert [line.partition(": ")[2].partition(":")[0] for line in refused.rendered] == ["error[unknown-keyword]"]


def test_what_the_served_file_has_already_stops_no_reload(tmp_path) -> None:
    old = "rubbish 255.255.255.0\n"
    served = read(tmp_path, old + SERVICE)
    assert not read(tmp_path, "\n" + old + SERVICE.replace("rr", "wrr")).at_reload(served).errors
    assert read(tmp_path, old + SERVICE + "nonsense A\n").at_reload(served).errors


def test_a_file_of_which_mistakes_leave_nothing_is_refused(tmp_path) -> None:
    """keepalived ends with status 2, too."""
    lines = "vrrp_instance V {\n interface eth0\n virtual_router_id 300\n virtual_ipaddress {\n 10.0.0.9\n }\n}\n"
    assert read(tmp_path, lines).errors
    assert not read(tmp_path, lines + SERVICE).errors
    assert not read(tmp_path, "# nothing yet\n").errors
