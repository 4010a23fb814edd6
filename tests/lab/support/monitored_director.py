# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director that is watched, once with Debian's keepalived and once with the agent: each in a namespace of its own with
the same interfaces, addresses and snmpd. For tests marked uml or netns only.
"""

from __future__ import annotations

import json
import re
import signal
import subprocess
import sys
from pathlib import Path

from netns import Host, wait
from speaker import ENVIRONMENT

CONVERGENCE_TIMEOUT = 25.0
"""Seconds in which both have to show the same."""
KEEPALIVED, VRRP_2, VRRP_3 = ".1.3.6.1.4.1.9586.100.5", ".1.3.6.1.2.1.68", ".1.3.6.1.2.1.207"
SNMPD = """
agentaddress udp:127.0.0.1:161
rocommunity public 127.0.0.1
rwcommunity private 127.0.0.1
master agentx
agentXSocket {folder}/agentx
trapsess -v 2c -c public udp:127.0.0.1:162
"""
TRAPD = """
disableAuthorization yes
snmpTrapdAddr udp:127.0.0.1:162
"""
BUS = """\
<!DOCTYPE busconfig PUBLIC "-//freedesktop//DTD D-Bus Bus Configuration 1.0//EN"
 "http://www.freedesktop.org/standards/dbus/1.0/busconfig.dtd">
<busconfig>
  <type>system</type>
  <listen>{address}</listen>
  <policy context="default">
    <allow send_destination="*" eavesdrop="true"/>
    <allow eavesdrop="true"/>
    <allow own="*"/>
  </policy>
</busconfig>
"""
ADDRESSES = (
    "addr flush dev eth0",
    "addr flush dev eth1",
    "addr add 10.0.0.1/24 dev eth0",
    "addr add fe80::1/64 dev eth0 nodad",
    "addr add fd00::1/64 dev eth0 nodad",
    "addr add 10.1.0.1/24 dev eth1",
)
LINKS = (
    "link add eth0 type veth peer name far0",
    "link add eth1 type veth peer name far1",
    "link add down0 type veth peer name far2",
    "link set eth0 address 02:00:00:00:00:01 addrgenmode none",
    "link set eth1 address 02:00:00:00:00:02 addrgenmode none",
    "link set down0 address 02:00:00:00:00:03",
    "link set far0 up",
    "link set far1 up",
    "link set eth0 up",
    "link set eth1 up",
)


class Watched(Host):
    """engine: `keepalived` or `agent`."""

    def __init__(self, engine: str) -> None:
        super().__init__(engine)
        self.engine, self.folder = engine, Path("/run") / f"watched-{engine}"
        self.folder.mkdir(exist_ok=True)
        self.batch(*LINKS, *ADDRESSES)
        self.conf, self.log = self.folder / "keepalived.conf", self.folder / "log"
        self.daemon: subprocess.Popen[bytes] | None = None
        self.snmpd_program: subprocess.Popen[bytes] | None = None

    # -- snmpd ---------------------------------------------------------------------

    def snmpd(self) -> None:
        """Start it and wait until it answers."""
        conf = self.folder / "snmpd.conf"
        conf.write_text(SNMPD.format(folder=self.folder))
        self.snmpd_program = self.start(
            "env", "MIBS=", f"SNMP_PERSISTENT_DIR={self.folder}/kept", "snmpd", "-f", "-LE", "7", "-C", "-c", str(conf),
            "-p", str(self.folder / "snmpd.pid"), log=str(self.folder / "snmpd.log"),
        )  # fmt: skip
        if wait(lambda: "= " in self.ask("snmpget", ".1.3.6.1.2.1.1.3.0"), 20) is None:
            raise RuntimeError((self.folder / "snmpd.log").read_text())

    def trapd(self) -> None:
        """Have notifications written to a file, a line each."""
        conf = self.folder / "snmptrapd.conf"
        conf.write_text(TRAPD)
        self.start(
            "env", "MIBS=", f"SNMP_PERSISTENT_DIR={self.folder}/kept", "snmptrapd", "-f", "-Lf", str(self.folder / "traps"),
            "-C", "-c", str(conf), "-OnetU", "-F", "%v\n", "-p", str(self.folder / "trapd.pid"),
            log=str(self.folder / "trapd.log"),
        )  # fmt: skip
        if wait(lambda: ":00A2 " in self.read("/proc/thread-self/net/udp"), 20) is None:
            raise RuntimeError((self.folder / "trapd.log").read_text())

    @property
    def traps(self) -> list[tuple[str, ...]]:
        """The received notifications: the values of each, without the time."""
        path = self.folder / "traps"
        lines = path.read_text().splitlines() if path.exists() else []
        return [tuple(line.split("\t")[1:]) for line in lines if ".1.3.6.1.6.3.1.1.4.1.0" in line]

    def ask(self, command: str, *words: str, community: str = "public") -> str:
        """Run snmpget, snmpwalk or snmpset, with numeric names and with types."""
        return self.run(
            "env", "MIBS=", command, "-v2c", "-c", community, "-t", "5", "-r", "1", "-OnetU", "127.0.0.1", *words,
            check=False,
        )  # fmt: skip

    def walk(self, root: str) -> dict[str, str]:
        """Every value below, by its name."""
        output = self.ask("snmpwalk", "-Cc", root).rstrip("\n")
        values = dict(re.findall(r"^(\.[.\d]+) = (.*(?:\n(?!\.\d).*)*)", output, re.MULTILINE))
        return {
            name: value.replace(str(self.folder), "FOLDER")
            for name, value in values.items()
            if not value.startswith("No ")
        }

    # -- D-Bus ---------------------------------------------------------------------

    @property
    def bus(self) -> str:
        """The address of this host's own system bus."""
        return f"unix:path={self.folder}/bus"

    def dbus(self) -> None:
        """Start it."""
        conf = self.folder / "bus.conf"
        conf.write_text(BUS.format(address=self.bus))
        self.start("dbus-daemon", "--nofork", f"--config-file={conf}", log=str(self.folder / "bus.log"))
        if wait((self.folder / "bus").exists, 20) is None:
            raise RuntimeError((self.folder / "bus.log").read_text())
        words = ("monitor", "--json=short", "--match=type='signal'")
        self.start("busctl", f"--address={self.bus}", *words, log=str(self.folder / "signals"))
        if wait(lambda: "Monitoring" in (self.folder / "signals").read_text(), 20) is None:
            raise RuntimeError((self.folder / "signals").read_text())

    @property
    def signals(self) -> list[str]:
        """keepalived's signals that came: the object, the signal, its values."""
        lines = (self.folder / "signals").read_text().splitlines()
        messages = [json.loads(line) for line in lines if line.startswith("{")]
        return [
            " ".join([each["path"], each["member"], json.dumps(each["payload"])])
            for each in messages
            if each["path"].startswith("/org/keepalived")
        ]

    def busctl(self, *words: str) -> str:
        """The output of busctl on that bus."""
        return self.run("busctl", f"--address={self.bus}", *words, check=False)

    # -- the engine ----------------------------------------------------------------

    def prepare(self) -> None:
        """Set the addresses anew, and make the files that the files of watched_files name."""
        self.batch(*ADDRESSES)
        for name in ("number", "here"):
            (self.folder / name).write_text("0\n")

    def up(self, conf: str, *options: str) -> None:
        """Start it with this file."""
        self.conf.write_text(conf)
        pids = [f"{self.folder}/{name}.pid" for name in ("parent", "vrrp", "checker", "bfd")]
        words = ["-n", "-l", "-D", "-f", str(self.conf), *(f"-{o}{p}" for o, p in zip("prcb", pids)), *options]
        program = ["keepalived"]
        if self.engine == "agent":
            program = [
                "env",
                ENVIRONMENT,
                sys.executable,
                "-m",
                "lvs_agent",
                "run",
                "--socket",
                f"{self.folder}/c.sock",
            ]
        environment = ["env", f"TMPDIR={self.folder}", f"DBUS_SYSTEM_BUS_ADDRESS={self.bus}"]
        self.daemon = self.start(*environment, *program, *words, log=str(self.log))

    def reload(self) -> None:
        """Have it read its file again."""
        if self.daemon is not None:
            self.daemon.send_signal(signal.SIGHUP)

    def down(self) -> None:
        """Stop it."""
        if self.daemon is not None:
            self.stop(self.daemon, limit=30)
            self.daemon = None


def pair(*modules: str) -> tuple[Watched, Watched]:
    """Both, with snmpd. Must be called in a guest or a private namespace."""
    if modules:
        subprocess.run(["modprobe", "-a", *modules], check=True)
    engines = Watched("keepalived"), Watched("agent")
    for each in engines:
        each.snmpd()
    return engines


COUNTERS = {
    KEEPALIVED: r"\.3\.3\.1\.(2[789]|3[0-6]|38|39|4\d|50|7[4-8])\.|\.3\.4\.1\.(1[4-9]|2\d|3\d|58|59|6[0-2])\.",
    VRRP_2: r"\.1\.3\.1\.13\.|\.2\.",
    VRRP_3: r"\.1\.1\.1\.1\.12\.|\.1\.2\.",
}
"""Below each root: what counts and how long something lasts."""
LACKS = {
    KEEPALIVED: r"\.1\.12\.|\.2\.3\.1\.36\.|\.2\.9\.1\.1[0-2]\.|\.3\.3\.1\.7[2-8]\.|\.3\.4\.1\.(5[6-9]|6[0-3])\.",
    VRRP_2: r"\.(1\.3|2\.4)\.1\.",
    VRRP_3: "$",
}
"""Below each root: what Debian 12's keepalived does not have. Its VRRP-MIB ends after each table's first row, which a later
release mended; the others are later additions.
"""
WRONG = r"\.2\.6\.1\.11\.([2-9]|1\d)\."
"""It says that only the first virtual router's addresses are advertised."""


def _comparable(value: str | None, *, counts: bool) -> str | None:
    """A value without what belongs to one program; of one that counts the type, which snmpwalk omits for time ticks."""
    if value is None or not counts:
        return value and re.sub(r"(Keepalived v[\d.]+) \(.*\)", r"\1", value)
    return "Timeticks" if value.isdigit() else value.partition(":")[0]


def unlike(of_keepalived: dict[str, str], of_agent: dict[str, str]) -> dict[str, tuple[str | None, str | None]]:
    """What differs, but for counters and times; of those the type has to be the same."""
    root = next(each for each in COUNTERS if next(iter(of_keepalived)).startswith(each + "."))
    differing = {}
    for name in sorted({*of_keepalived, *of_agent}):
        below = name[len(root) :]
        counts = re.match(COUNTERS[root], below) is not None
        one, two = (_comparable(values.get(name), counts=counts) for values in (of_keepalived, of_agent))
        is_known_gap = re.match(LACKS[root], below) if one is None else root == KEEPALIVED and re.match(WRONG, below)
        if one != two and not is_known_gap:
            differing[name] = one, two
    return differing


def differences(engines: tuple[Watched, Watched], conf: str) -> list[str]:
    """Run a file on both, and list what snmpwalk shows differently of them, once it has not become the same in time."""
    for each in engines:
        each.prepare()
        each.up(conf.replace("@HERE@", str(each.folder)))
    lines: list[str] = []

    def are_equal() -> bool:
        lines.clear()
        for root in (KEEPALIVED, VRRP_2, VRRP_3):
            of_keepalived, of_agent = (each.walk(root) for each in engines)
            unequal = (
                unlike(of_keepalived, of_agent) if of_keepalived else {root: (None, "a table")} if of_agent else {}
            )
            lines.extend(f"{name}: {' | '.join(map(str, values))}" for name, values in unequal.items())
        return not lines

    wait(are_equal, CONVERGENCE_TIMEOUT, every=0.5)
    for each in engines:
        each.down()
    print("keepalived | agent", *lines, sep="\n")
    if lines:
        print(*(each.log.read_text() for each in engines), sep="\n")
    return lines
