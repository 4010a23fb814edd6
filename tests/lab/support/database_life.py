# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a group of shipped_databases.py through a first deployment, a restart and a fault, as a service or in `track`."""

from __future__ import annotations

import contextlib
import json
import subprocess
import tempfile
import time
from pathlib import Path

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, peer_link, render
from failover_pair import AGENT, Director, is_listening
from netns import Host, becomes, bridge, plug, private_state
from quick_start import SWITCHES, Cluster, Site, make_facts
from shipped_databases import PASSWORD, Group

FLOATING_IP = "10.0.0.100"


def run_as_service(kind: type[Group]) -> None:
    """One director balances the servers. It needs a guest."""
    with contextlib.ExitStack() as stack:
        names = {f"r{number}": 10 + number for number in range(1, kind.size + 1)}
        site = stack.enter_context(contextlib.closing(Site(servers=names, web=False)))
        group = _create_group(stack, kind, {site.servers[name]: site.addresses[name] for name in names})
        cluster = Cluster(site, "agent", count=1)
        cluster.install({"vip": cluster.vip, "services": [{**group.short_form, "real_servers": "real_servers"}]})
        (director,) = cluster.directors
        stack.callback(director.cut)
        stack.callback(_print_log, director)
        cluster.start(director)
        _run_life(group, cluster.directors, site.client, cluster.vip)


def run_tracked(kind: type[Group]) -> None:
    """The servers share a floating IP."""
    with contextlib.ExitStack() as stack:
        _run_life(*start_tracked(stack, kind), FLOATING_IP)


def start_tracked(stack: contextlib.ExitStack, kind: type[Group]) -> tuple[Group, list[Director], Host]:
    """Start the servers, each with an agent. Return the group, its hosts and a client."""
    stack.enter_context(private_state())
    for switch in SWITCHES:
        bridge(switch)
        stack.callback(subprocess.run, ["ip", "link", "del", switch], check=True)
    client = stack.enter_context(contextlib.closing(Host("client")))
    plug(client, "eth0", "br0", "10.0.0.9/24")
    hosts = [Director(f"d{number}", number, 0) for number in range(1, kind.size + 1)]
    for host in hosts:
        stack.callback(host.cut)
        stack.callback(_print_log, host)
    group = _create_group(stack, kind, {host: f"10.0.0.{host.last}" for host in hosts})
    variables = {
        host.name: {"lvs_address": address, "ansible_facts": make_facts(host)}
        for host, address in group.addresses.items()
    }
    known = inventory.Inventory({"directors": list(variables)}, variables.__getitem__)
    for host in hosts:
        rendering = render.of_host({"vip": FLOATING_IP, "track": group.short_form}, host.name, known, "lvs_cluster")
        assert rendering.errors == []
        host.start_engine("agent", rendering.text.replace(peer_link.MANAGED_KEY, "k" * 32))
    becomes(lambda: all(is_listening(host.folder / "control.sock") for host in hosts), True, 30)
    return group, hosts, client


def _print_log(agent: Director) -> None:
    print(*(line for line in agent.log().splitlines() if " DEBUG " not in line), sep="\n")


def _create_group(stack: contextlib.ExitStack, kind: type[Group], hosts: dict[Host, str]) -> Group:
    group = kind(hosts, Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/run", ignore_cleanup_errors=True))))
    stack.callback(group.print_logs)
    group.create()
    return group


def _run_life(group: Group, agents: list[Director], client: Host, vip: str) -> None:
    names = {host.name: host for host in group.hosts}

    def await_write(servers: set[str]) -> str:
        writes = []

        def write() -> str:
            writes.append(group.write(client, vip))
            return "taken" if writes[-1] in servers else writes[-1]

        becomes(write, "taken", 30)
        return writes[-1]

    def list_problems() -> list[str]:
        return [problem["text"] for agent in agents for problem in agent.status()["problems"]]

    await_write(set(names))
    becomes(list_problems, [], 15)

    for host in reversed(group.hosts):
        group.restart(host)
    becomes(list_problems, [], 30)
    first = await_write(set(names))

    group.fail(names[first])
    begin = time.monotonic()
    second = await_write(names.keys() - {first})
    print(
        f"{type(group).__name__}: {second} takes the writes {time.monotonic() - begin:.1f} s after the fault of {first}"
    )

    assert_no_password(agents)


def assert_no_password(agents: list[Director]) -> None:
    """Search the debug log, the status, and the output of the commands that show checks."""
    for agent in agents:
        output = agent.log() + json.dumps(agent.status())
        socket, conf = ("--socket", f"{agent.folder}/control.sock"), f"{agent.folder}/conf"
        for words in (("status", "-v", *socket), ("doctor", *socket, conf), ("check", conf), ("dump", "--mask", conf)):
            printed = agent.run(*AGENT, *words, check=False)
            assert "usage:" not in printed
            output += printed
        assert not [part for part in PASSWORD.split() if part in output]
