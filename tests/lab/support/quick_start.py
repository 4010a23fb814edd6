# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's cluster in one guest, as the role renders it. Several such clusters can share the real servers."""

from __future__ import annotations

import copy
import os
import subprocess
from pathlib import Path

import pages
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs, peer_link, render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from failover_pair import AGENT, Director
from long_form import write_out
from netns import Host, bridge, plug

SERVERS = {"r1": 11, "r2": 12}
"""The last byte of each address."""
SWITCHES = ("br0", "br1")


def read_example() -> dict:
    """The README's `lvs_cluster`, in the long form."""
    (text,) = (block.text for block in pages.blocks(pages.README_CLUSTER) if block.caption == "group_vars/all.yml")
    return write_out(yaml.safe_load(text)["lvs_cluster"])


def set_cables(hosts: list[Host], *, connected: bool) -> None:
    """Connect the hosts to their switches, or let these drop their frames. Their carrier stays."""
    lines = ""
    for host in hosts:
        for cable, switch in zip(host.cables, SWITCHES):
            lines += f"link set {cable} master {switch}\n" if connected else f"link set {cable} nomaster\n"
    subprocess.run(["ip", "-batch", "-"], input=lines, text=True, check=True)


def make_facts(director: Director) -> dict:
    """What Ansible would gather about its networks."""
    facts: dict = {"interfaces": ["eth0", "eth1"]}
    for number, name in enumerate(facts["interfaces"]):
        facts[name] = {"device": name, "ipv4": {"address": f"10.{number}.0.{director.last}", "prefix": "24"}}
    return facts


class Site:
    """A client and the real servers. The client also has all addresses of 10.2.0.0/16."""

    def __init__(self, method: str = "DR", servers: dict[str, int] = SERVERS, *, web: bool = True) -> None:
        if os.environ["LAB"] == "uml":  # a floating IP also runs in namespaces, which must load nothing
            subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_wlc", *(["ipip"] if method == "TUN" else [])], check=True)
        for name in SWITCHES:
            bridge(name)
        self.method = method
        self.client = Host("client")
        plug(self.client, "eth0", "br0", "10.0.0.9/24")
        self.client.batch("route add local 10.2.0.0/16 dev lo")
        self.client.sysctl(**{"net/ipv4/conf/all/arp_announce": 2})
        self.servers = {name: Host(name) for name in servers}
        self.addresses = {name: f"10.{int(method == 'NAT')}.0.{last}" for name, last in servers.items()}
        for name, server in self.servers.items():
            plug(server, "eth0", "br0", f"10.0.0.{servers[name]}/24")
            if method == "NAT":
                plug(server, "eth1", "br1", f"{self.addresses[name]}/24")
            server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
            if web:
                server.web()
        self._clusters = 0

    def close(self) -> None:
        for host in (self.client, *self.servers.values()):
            host.close()
        for name in SWITCHES:
            subprocess.run(["ip", "link", "del", name], check=True)

    def take_number(self) -> int:
        """The last byte of an unused VIP."""
        self._clusters += 1
        return 20 * self._clusters

    def start_cluster(self, description: dict, engine: str, count: int = 2) -> tuple[str, list[Director]]:
        """Returns the VIP and the directors, the master first."""
        cluster = Cluster(self, engine, count)
        cluster.configure(description)
        for director in cluster.directors:
            cluster.start(director)
        return cluster.vip, cluster.directors


class Cluster:
    """Directors with their own VIP, router ID and sync ID. With NAT, only `client_network` is served."""

    def __init__(self, site: Site, engine: str, count: int = 2, agent: tuple = AGENT) -> None:
        self.site, self.engine, self.agent = site, engine, agent
        self.number = number = site.take_number()
        self.vip, self.gateway, self.client_network = f"10.0.0.{number}", f"10.1.0.{number}", f"10.2.{number}.0/24"
        self.directors = [Director(f"d{last}", last, 0) for last in range(number + 1, number + 1 + count)]
        self.sysctls: dict[str, str] = {}
        self._kernel_defaults: dict[str, str] = {}
        route = f"route add {self.client_network} via 10.0.0.9"
        for director in self.directors:
            director.batch(route)
        sources = [self.client_network, *(f"10.0.0.{director.last}" for director in self.directors)]
        commands = {
            "DR": [route, f"address add {self.vip}/32 dev lo"],
            "TUN": [route, "link set tunl0 up", f"address add {self.vip}/32 dev tunl0"],
            "NAT": [f"route add {source} via {self.gateway}" for source in sources],
        }
        for server in site.servers.values():
            server.batch(*commands[site.method])

    def configure(self, description: dict, sysctls: dict | None = None) -> None:
        """Write each director's file, load its modules and set its sysctls. sysctls: as `director_sysctls`."""
        description = copy.deepcopy(description)
        addresses = [f"{self.vip}/24", *([f"{self.gateway}/24 dev eth1"] if self.site.method == "NAT" else [])]
        description["vrrp_instances"][0].update(virtual_router_id=self.number, virtual_ipaddress=addresses)
        for service in description["virtual_servers"]:
            service["address"] = self.vip
        daemon = description.get("global_defs", {}).get("lvs_sync_daemon")
        if daemon:  # the clusters share a segment
            own_daemon = {**daemon, "id": self.number} if isinstance(daemon, dict) else f"{daemon} id {self.number}"
            description["global_defs"]["lvs_sync_daemon"] = own_daemon
        self.install(description, sysctls)

    def install(self, description: dict, sysctls: dict | None = None) -> None:
        """Like `configure`, for a description that has this cluster's addresses. It may be in the short form."""
        own = {director.name: f"10.0.0.{director.last}" for director in self.directors}
        hosts = {**own, **self.site.addresses}
        groups = {"all": list(hosts), "directors": list(own), "real_servers": list(self.site.servers)}
        common = {"lvs_cluster": description, "director_engine": self.engine}
        variables = {name: {**common, "lvs_address": address} for name, address in hosts.items()}
        for director in self.directors:
            variables[director.name]["ansible_facts"] = make_facts(director)
        inventory = Inventory(groups, variables.__getitem__)
        for director in self.directors:
            rendering = render.of_host(description, director.name, inventory, "lvs_cluster", self.engine)
            if rendering.errors:
                raise ValueError("\n".join(rendering.errors))
            document = conf.read(rendering.text, director.name).document
            director.priority = document.vrrp_instances[0].priority
            needs = director_needs.needs(document, self.engine)
            for module in needs.modules:
                if os.environ["LAB"] == "uml" and not Path("/sys/module", module).exists():
                    director.run("modprobe", module)
            self.sysctls = {**needs.sysctls, **(sysctls or {})}
            self._set_sysctls(director)
            (director.folder / "conf").write_text(rendering.text.replace(peer_link.MANAGED_KEY, "k" * 32))

    def _set_sysctls(self, director: Director) -> None:
        """As in a play, one that is no longer needed gets its former value."""
        values = {key.replace(".", "/"): value for key, value in self.sysctls.items()}
        for path in values:
            self._kernel_defaults.setdefault(path, director.read(f"/proc/sys/{path}"))
        director.sysctl(**{**self._kernel_defaults, **values})

    def start(self, director: Director) -> None:
        director.start_engine(self.engine, (director.folder / "conf").read_text(), self.agent)
