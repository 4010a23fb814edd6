# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives `keepalived` by Neutron's own classes, as its L3 agent does. It runs in .venv-neutron.

    neutron_routers.py DIRECTORY NAMESPACE...

Each line of the input is a step for all routers: start, reload, stop or look. The answer is a line of JSON with what
Neutron then knows of each router's processes.
"""

from __future__ import annotations

import json
import sys

from neutron import privileged
from neutron.agent.linux import external_process, keepalived
from neutron.conf.agent import common
from oslo_config import cfg
from oslo_log import log


def make_manager(directory: str, namespace: str, number: int, monitor) -> keepalived.KeepalivedManager:
    instance = keepalived.KeepalivedInstance("BACKUP", "ha", number, ["169.254.192.0/18"], advert_int=1, nopreempt=True)
    instance.track_interfaces.append("ha")
    instance.add_vip(f"10.1.{number}.1/24", "qr", None)
    config = keepalived.KeepalivedConf()
    config.add_instance(instance)
    router = namespace.partition("-")[2]
    return keepalived.KeepalivedManager(router, config, monitor, conf_path=directory, namespace=namespace)


def main(directory: str, *namespaces: str) -> None:
    log.register_options(cfg.CONF)
    common.register_root_helper(cfg.CONF)
    common.register_process_monitor_opts(cfg.CONF)
    cfg.CONF([], project="neutron", default_config_files=[])
    cfg.CONF.set_override("root_helper", "env", "AGENT")
    cfg.CONF.set_override("external_pids", directory)
    cfg.CONF.set_override("check_child_processes_interval", 0, "AGENT")
    privileged.default.set_client_mode(False)  # this process is root, and needs no privsep daemon
    monitor = external_process.ProcessMonitor(cfg.CONF, "router")
    managers = {number: make_manager(directory, name, number, monitor) for number, name in enumerate(namespaces, 1)}
    for line in sys.stdin:
        known = []
        for number, manager in managers.items():
            if line.strip() == "reload":
                instance = manager.config.get_instance(number)
                instance.add_vip(f"10.2.{number}.1/32", "qr", None)
                instance.virtual_routes.gateway_routes = [
                    keepalived.KeepalivedVirtualRoute("0.0.0.0/0", f"10.1.{number}.254", "qr")
                ]
            if line.strip() == "stop":
                manager.disable()
            elif line.strip() != "look":
                manager.spawn()
            process = manager.get_process()
            known.append({"pid": process.pid, "active": process.active, "with_vrrp": manager.check_processes()})
        print(json.dumps(known), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
