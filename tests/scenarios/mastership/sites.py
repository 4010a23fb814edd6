# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration files of a cluster, from a layout and features."""

from typing import NamedTuple

from ..directors import files
from ..directors.files import GATEWAY, VIP, block, own
from ..directors.kernel import BACK, FRONT

VIP_B, GATEWAY_B = "192.0.2.81", "10.1.0.202"
PING_NODE, POOL_NAME, SCRIPT = "192.0.2.254", "pool.example", "app"
HEALTH_PORT, ROLE_PORT = 8080, 8008
NAMES = {VIP: "A", VIP_B: "B", GATEWAY: "GWA", GATEWAY_B: "GWB"}


class Layout(NamedTuple):
    gateways: dict
    """By VIP: the gateway of its NAT servers; None with DR or snat."""
    groups: tuple = ()


LAYOUTS = {
    "one": Layout({VIP: None}),
    "snat": Layout({VIP: None}),
    "two": Layout({VIP: None, VIP_B: None}),
    "group": Layout({VIP: None, VIP_B: None}, ((VIP, VIP_B),)),
    "nat": Layout({VIP: GATEWAY}),
    "nat_group": Layout({VIP: GATEWAY}, ((VIP, GATEWAY),)),
    "nat_groups": Layout({VIP: GATEWAY, VIP_B: GATEWAY_B}, ((VIP, GATEWAY), (VIP_B, GATEWAY_B))),
    "nat_one_gateway": Layout({VIP: GATEWAY, VIP_B: GATEWAY}),
}

FEATURES = {
    "script": 0.5,  # all instances track one
    "quorum_of": 0.25,  # they track the first service
    "weight": 0.55,  # what they track lowers the priority, and causes no FAULT
    "yield_on_failure": 0.4,  # instead of FAULT
    "equal": 0.1,  # all directors have the same priority
    "floor": 0.4,  # of the first service
    "nopreempt": 0.2,
    "preempt_delay": 0.1,
    "crossed": 0.6,  # an independent second VIP prefers the last director
    "dns": 0.25,  # the last service has a dns_pool
    "back_link": 0.35,  # the peer link uses the servers' network
    "no_sync": 0.15,
    "ping_node": 0.1,
    "unicast": 0.1,
    "fast": 0.1,  # advert_int 0.5
    "health": 0.15,  # all instances track a check that fails open
    "role": 0.1,  # they track one that fails closed
    "run": 0.0,  # the first instance has units
}
"""With the share of the seeds that have each."""
_CHECKS = (("health", HEALTH_PORT, ("rise 2", "yield_on_failure", "yield_after 3")), ("role", ROLE_PORT, ()))


class Service(NamedTuple):
    vip: str
    port: int
    server: str
    spare: str
    """The server by which DNS can replace the other."""

    @property
    def name(self):
        return f"{self.vip}:{self.port}"


class Site(NamedTuple):
    layout: str = "one"
    directors: int = 2
    services: int = 2
    features: tuple = ()

    @property
    def link_interface(self):
        return BACK if "back_link" in self.features else FRONT

    def list_addresses(self):
        gateways = LAYOUTS[self.layout].gateways
        return list(dict.fromkeys(filter(None, (*gateways, *gateways.values()))))

    def list_services(self, extra=0):
        vips = list(LAYOUTS[self.layout].gateways)
        return [
            Service(vips[n % len(vips)], 80 + n, f"10.1.0.{11 + n}", f"10.1.0.{21 + n}")
            for n in range(self.services + extra)
        ]

    def find_priority(self, number, address):
        if "equal" in self.features:
            return 200
        if "crossed" in self.features and self.layout in ("two", "nat_groups") and address in (VIP_B, GATEWAY_B):
            number = self.directors + 1 - number
        return 240 - 40 * number

    def write(self, number, *, linked, edits=()):
        """Return a director's file. edits: `service` adds one, `names` renames the instances."""
        others = [other for other in range(1, self.directors + 1) if other != number]
        names = {address: name + "_new" * ("names" in edits) for address, name in NAMES.items()}
        pings = own(f"ping_node {PING_NODE}") if linked and "ping_node" in self.features else ""
        text = files.global_defs(
            others if linked else (), pings, interface=self.link_interface, syncs="no_sync" not in self.features
        )
        effect, tracking, checks = "", "", []
        if "weight" in self.features:
            effect = "weight -100"
        elif "yield_on_failure" in self.features:
            effect = "yield_on_failure"
        if "script" in self.features:
            text += files.script(SCRIPT, own(effect))
            tracking += block("track_script", SCRIPT)
        if "quorum_of" in self.features:
            text += own(block("vrrp_track_check pool", f"quorum_of {VIP} 80", effect))
            checks.append("pool")
        for name, port, lines in _CHECKS:
            if name in self.features:
                check = block("TCP_CHECK", f"connect_port {port}", "connect_ip 127.0.0.1")
                text += own(block(f"vrrp_track_check {name}", check, "interval 0.5", "timeout 2", "fall 2", *lines))
                checks.append(name)
        tracking += own(block("track_check", *checks)) if checks else ""
        for members in LAYOUTS[self.layout].groups:
            text += files.sync_group(f"G{names[members[0]]}", map(names.get, members), "sync_group_tracking_weight")
        for address in self.list_addresses():
            lines = self._list_instance_lines(address, others)
            text += files.instance(
                self.find_priority(number, address), tracking, *lines, name=names[address], address=address
            )
        return text + "".join(map(self._write_service, self.list_services("service" in edits)))

    def _list_instance_lines(self, address, others):
        if "run" in self.features and address == VIP:
            yield own("run data.mount mail")
        if "nopreempt" in self.features:
            yield "nopreempt"
        elif "preempt_delay" in self.features:
            yield "preempt_delay 5"
        if "fast" in self.features:
            yield "version 3\nadvert_int 0.5"
        if "unicast" in self.features:
            yield block("unicast_peer", *(f"{address.rpartition('.')[0]}.{other}" for other in others))

    def _write_service(self, service):
        lines, servers = [], [service.server]
        if self.layout == "snat":
            lines.append(own("snat"))
        if "floor" in self.features and service.port == 80:
            lines.append(own("floor 1"))
        if "dns" in self.features and service == self.list_services()[-1]:
            lines.append(files.dns_pool(POOL_NAME, "interval 10"))
            servers = []
        return files.service(
            service.port, servers, *lines, address=service.vip, method="NAT" if "nat" in self.layout else "DR"
        )
