# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated directors with two NAT services, of which d1 is master, and their faults. A fault returns its repair."""

import contextlib

from .directors import files
from .directors.cluster import Cluster
from .directors.files import R1, R2, R3, VIP

WEB, MAIL = f"{VIP}:80", f"{VIP}:25"
SERVICES = files.service(80, [R1, R3], method="NAT") + files.service(25, [R2], method="NAT")
DELAY_LOOP, DETECTION_TIME = 2.0, 5.0
BOUND = DETECTION_TIME + 2.0
PAIR, THREE = (200, 100), (200, 150, 100)
TRACK = files.block("track_script", "app")


class Site(Cluster):
    began_at = 0.0

    def list_masters(self, address=VIP):
        """Return the directors that have become master since the start, in order."""
        return [arrival.director.name for arrival in self.list_arrivals(address, self.began_at)]


@contextlib.contextmanager
def start(*lines, priorities=PAIR, rest=SERVICES, defs="", link="eth0", seed=1):
    """lines: of the instance. rest: the other blocks, or a function of the priority. link: its interface, or None."""
    texts = []
    for number, priority in enumerate(priorities, 1):
        peers = [other for other in range(1, len(priorities) + 1) if link and other != number]
        blocks = rest(priority) if callable(rest) else rest
        texts.append(files.global_defs(peers, defs, interface=link) + blocks + files.instance(priority, *lines))
    with Site(*texts, seed=seed, started=False) as site:
        for director in site.directors:
            director.start()
            site.run(5)
        site.began_at = site.now
        yield site


def read_instance(director, name="V"):
    return director.read_status()["vrrp"]["instances"][name]


def explain_yield(director):
    return "".join(row["text"] for row in director.read_status()["problems"] if row["code"] == "serves-less")


def lose(director, *servers):
    director.lost_servers.update(servers)
    return lambda: director.lost_servers.difference_update(servers)


def cut_back_end(director):
    director.isolated.add("eth1")
    return director.isolated.clear


def stop_forwarding(director):
    director.forwards = False
    return lambda: setattr(director, "forwards", True)


def remove_ipvs(director):
    director.remove_ipvs()
    director.cluster.run_until(lambda: "last-resort" in director.list_problems(), step=0.5)
    return lambda: setattr(director, "has_ipvs", True)


def cut_power(director):
    director.cut_power()
    return director.start


def stop(director):
    director.stop()
    return director.start


def unplug(director):
    director.unplug()
    return director.plug


def restart(director):
    assert director.restart()["ok"]
    return tuple


def kill_peers(director):
    director.kill("peers")
    return tuple


def kill_vrrp(director):
    director.kill("vrrp")
    return tuple


def kill_checker(director):
    director.kill("checker")
    return tuple
