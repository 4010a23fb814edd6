# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates VRRP instances, and events of links, addresses, processes, scripts, files and another router. Pure."""

from __future__ import annotations

from random import Random

from ..row import RECORDER, ROOT, block
from .case import EVENTS, Case, Settings, Step

QUIET = 2.0
"""Seconds; longer than Master_Down_Interval, and than a scan of the processes."""
CHECK = '#!/bin/sh\nread -r mode </run/mode\n[ "$mode" != hangs ] || exec sleep 60\n[ "$mode" = passes ]\n'
SCRIPT = {"fall": ("fall 1", "fall 2"), "rise": ("rise 1", "rise 2")}
PATTERNS = {
    "process served": "-x served",
    "process /run/served\nfull_command": "-f '^/run/served( |$)'",
    "process /run/served 900 1": "-xf '/run/served 900 1'",
    "process /run/served 900\nparam_match partial": "-f '^/run/served 900( |$)'",
    "process /run/served 9\nparam_match initial": "-f '^/run/served 9'",
    "process /run/served\nparam_match initial": "-f '^/run/served( |$)'",
}
"""Lines of vrrp_track_process, with the options of pgrep that select the same processes."""
PROCESS = {"pattern": tuple(PATTERNS), "quorum": ("quorum 1", "quorum 2"), "delay": ("", "delay 0.2")}
ON_MACVLAN = """ip addr flush dev eth0; ip link set eth0 down; ip link set eth0 name lower up
ip link add eth0 link lower address 02:00:00:00:02:01 up type macvlan mode bridge
ip addr add 10.0.0.1/24 dev eth0"""
ADD_IPV6 = "ip addr replace fe80::1/64 dev eth0 nodad; ip addr replace fd00::1/64 dev eth0 nodad"


def _by_engine(agent: str, keepalived: str) -> str:
    """Return lines of a file of which each engine reads only its own."""
    lines = [f"@lvs_agent {line}" for line in agent.splitlines()]
    lines += [f"@^lvs_agent {line}" for line in keepalived.splitlines()]
    return "\n".join(lines) + "\n"


def _list_blocks(keyword: str, *lines: str) -> tuple[str, ...]:
    """Return the choices for a block with one line: none, or one of these lines."""
    return ("", *(block(keyword, line) for line in lines))


def _list_choices(number: int, subjects: list[str]) -> dict[str, tuple[str, ...]]:
    """Return the settings that an edit can change in an instance."""
    extra, network = f"10.1.0.{100 + number}/24 dev eth1", f"10.9.{number}.0/24"
    route, rule = f"{network} via 10.1.0.9 dev eth1", f"from {network} priority {100 + number} table"
    choices = {
        "priority": ("priority 100", "priority 130", "priority 200"),
        "excluded": _list_blocks("virtual_ipaddress_excluded", extra, f"{extra} no_track", f"10.2.0.{number}/32"),
        "routes": _list_blocks(
            "virtual_routes", route, f"{route} no_track", f"{route} table 7", f"blackhole {network}"
        ),
        "rules": _list_blocks("virtual_rules", f"{rule} 7", f"{rule} 8"),
    }
    if "link" in subjects:
        choices["track_interface"] = _list_blocks("track_interface", "eth1", "eth1 weight -60", "eth1 weight 25")
    if "script" in subjects:
        choices["track_script"] = _list_blocks("track_script", "chk weight -60", "chk weight 25", "chk")[::-1]
    if "file" in subjects:
        choices["track_file"] = _list_blocks("track_file", "f weight -30", "f weight 25", "f weight 0")[::-1]
    if "process" in subjects:
        lines = ("p weight 0", "p weight -60")
        tracks = [_by_engine(block("track_process", line), block("track_file", line)) for line in lines]
        choices["track_process"] = (*tracks, "")
    return choices


class Instance:
    """A vrrp_instance. Its family, VIP and transport last for the whole case."""

    def __init__(self, random: Random, number: int, subjects: list[str]) -> None:
        self.name = f"V{number}"
        self.settings = Settings(random, self.name, _list_choices(number, subjects))
        self.transport = random.choice(["", "", "unicast", "use_vmac"])
        is_ipv6 = random.random() < 0.2
        self._prefix = "fe80::" if is_ipv6 else "10.0.0."
        length = 64 if is_ipv6 else random.choice([24, 32])
        vip = block("virtual_ipaddress", f"{self._prefix}{100 + number}/{length}")
        self._fixed = ["interface eth0", f"virtual_router_id {number}", "version 3", "advert_int 0.4", vip]

    def render(self) -> str:
        """Return the block for the director."""
        transport = block("unicast_peer", f"{self._prefix}9") if self.transport == "unicast" else self.transport
        lines = [*self._fixed, transport, f"notify {RECORDER}", *self.settings.list_lines()]
        return block(f"vrrp_instance {self.name}", *lines)

    def render_rival(self) -> str:
        """Return the block for the other router, whose priority no sum of weights equals."""
        transport = block("unicast_peer", f"{self._prefix}1") if self.transport == "unicast" else ""
        return block(f"vrrp_instance {self.name}", *self._fixed, transport, "priority 152")


class Generator:
    """The file and the state of the hosts. Each event changes them, and returns its step."""

    def __init__(self, seed: int) -> None:
        self._seed = seed
        self._random = random = Random(seed)
        self._events = {
            "link": self._toggle_link,
            "address": self._change_address,
            "script": self._change_script,
            "file": self._change_file,
            "process": self._change_process,
            "rival": self._toggle_rival,
        }
        # With few subjects in a case, their events meet one another more often.
        self._subjects = random.sample(list(self._events), 2)
        self._instances = [Instance(random, number, self._subjects) for number in (1, 2, 3)]
        self._count = random.choice([1, 2, 2, 3])
        self._is_grouped = random.random() < 0.3
        # keepalived logs that it ignores the weight of a member's interface, and applies it all the same.
        has_weights = "link" in self._subjects or seed % 2
        self._group_weights = "sync_group_tracking_weight" if has_weights else ""
        self._can_hang = seed % 4 == 0  # which needs a timeout so short that a busy machine may exceed it
        timeouts = ("timeout 2", "timeout 3") if self._can_hang else ("timeout 20", "timeout 30")
        self._script = Settings(random, "script", {**SCRIPT, "timeout": timeouts})
        self._process = Settings(random, "process", PROCESS)
        self._down: list[str] = []
        self._address, self._mode, self._number, self._processes = 1, "passes", 0, 1
        self._has_rival = False

    def generate(self) -> Case:
        """Return the case of the seed."""
        steps = [self._start()]
        events = [self._edit, *(self._events[subject] for subject in self._subjects)]
        steps += [self._random.choice(events)() for _event in range(EVENTS)]
        steps.append(self._make_step("stop", "stop", quiet=0.5))
        files = {"check": CHECK, "mode": "passes\n", "number": "0\n", "rival.conf": self._instances[0].render_rival()}
        return Case(self._seed, tuple(steps), files)

    def _render(self) -> str:
        blocks = [ROOT]
        if "script" in self._subjects:
            blocks.append(block("vrrp_script chk", "script /run/check", "interval 1", *self._script.list_lines()))
        if "file" in self._subjects:
            blocks.append(block("track_file f", "file /run/number"))
        if "process" in self._subjects:
            # The kernel sends keepalived no process events in a namespace, so it tracks what pgrep finds.
            process = block("vrrp_track_process p", *self._process.list_lines())
            blocks.append(_by_engine(process, block("track_file p", "file /run/too-few")))
        if self._is_grouped and self._count > 1:
            members = block("group", "V1", "V2")
            blocks.append(block("vrrp_sync_group G", members, self._group_weights, f"notify {RECORDER}"))
        blocks += [instance.render() for instance in self._instances[: self._count]]
        return "".join(blocks)

    def _make_step(self, title: str, *commands: str, quiet: float = QUIET) -> Step:
        return Step(title, "\n".join(commands), self._render(), quiet)

    def _count_processes(self) -> str:
        if "process" not in self._subjects:
            return ":"
        values = self._process.values
        return f"count_served {values['quorum'].split()[1]} {PATTERNS[values['pattern']]}"

    def _start(self) -> Step:
        commands = ["echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries"]  # as systemd does
        if self._random.random() < 0.2:
            commands += [ON_MACVLAN, ADD_IPV6]
        if "link" in self._subjects and self._random.random() < 0.3:
            self._down.append("ip link set eth1")
            commands.append("ip link set eth1 down")
        if "process" in self._subjects:
            commands += ["cp /bin/sleep /run/served", "start_served 900 1", self._count_processes()]
        return self._make_step("start", *commands, "PAUSE=1 start")  # polling would cost as much CPU as the start

    def _edit(self) -> Step:
        blocks = [instance.settings for instance in self._instances[: self._count]]
        blocks += [settings for settings in (self._script, self._process) if settings.name in self._subjects]
        draw = self._random.random()
        if draw < 0.1:
            title = "edit nothing"
        elif draw < 0.25:
            self._count = self._random.choice([count for count in (1, 2, 3) if count != self._count])
            title = f"edit the number of instances: {self._count}"
        elif draw < 0.35:
            self._is_grouped = not self._is_grouped
            title = f"edit the sync group: {'present' if self._is_grouped else 'absent'}"
        else:
            title = self._random.choice(blocks).edit()
        return self._make_step(title, self._count_processes(), "reload", quiet=self._time_script())

    def _toggle_link(self) -> Step:
        link = self._random.choice(["ip link set eth0", "ip link set eth1", "lan: ip link set eth1", *self._down * 3])
        if link not in self._down:
            self._down.append(link)
            return self._make_step(f"{link} down", f"{link} down")
        self._down.remove(link)
        return self._make_step(f"{link} up", f"{link} up", ADD_IPV6 if "eth0" in link else ":")

    def _change_address(self) -> Step:
        delete = f"ip addr del 10.0.0.{self._address}/24 dev eth0"
        if not self._address:
            self._address = 1
            return self._make_step("own address added", "ip addr add 10.0.0.1/24 dev eth0")
        if self._random.random() < 0.5:
            self._address = 0
            return self._make_step("own address deleted", delete)
        self._address = self._address % 2 + 1
        return self._make_step("own address renumbered", f"ip addr add 10.0.0.{self._address}/24 dev eth0", delete)

    def _time_script(self) -> float:
        """Return the seconds that the script in its present mode needs at most to change the verdict."""
        return {"passes": QUIET, "fails": 3.0, "hangs": 9.0}[self._mode]

    def _change_script(self) -> Step:
        before = self._time_script()
        failures = ["fails", "hangs", "hangs"] if self._can_hang else ["fails"]
        self._mode = self._random.choice(failures) if self._mode == "passes" else "passes"
        command = f"echo {self._mode} >/run/new; mv /run/new /run/mode"
        return self._make_step(f"script {self._mode}", command, quiet=max(before, self._time_script()))

    def _change_file(self) -> Step:
        self._number = self._random.choice([number for number in (0, 0, 0, 1, 2, -1, 9) if number != self._number])
        return self._make_step(f"file has {self._number}", f"echo {self._number} >/run/new; mv /run/new /run/number")

    def _change_process(self) -> Step:
        events = {
            "starts": (1, f"start_served {self._random.choice(['900 1', '900 1', '900 2', '999'])}"),
            "exits": (-1, "end_served"),
            "becomes a zombie": (-1, "end_served zombie"),
        }
        if self._process.values["quorum"] == "quorum 1":  # or the overlap itself could meet the quorum for a moment
            events["is replaced"] = (0, "replace_served")
        event = self._random.choice(list(events)) if self._processes else "starts"
        change, command = events[event]
        self._processes += change
        return self._make_step(f"process {event}", command, self._count_processes())

    def _toggle_rival(self) -> Step:
        self._has_rival = not self._has_rival
        if self._has_rival:
            return self._make_step("rival starts", "lan: rival rival.conf", quiet=3.0)
        return self._make_step("rival stops", "lan: stop_rival")
