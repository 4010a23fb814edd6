# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the Start pages and of daily work, on hosts that have only what the roles install: `make plays`.

The lab's image has tools that a user's host lacks, so their programs are taken away first. A package is put back only
where the manual names it, for the commands of the same paragraph.
Tests follow one another; `-s` shows the output.
"""

from __future__ import annotations

import re
import shlex
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import replace
from typing import NamedTuple

import host_footprint
import pages
import pytest
from cluster import Cluster
from netns import becomes
from topology import DEMO

pytestmark = pytest.mark.hosts

SETTLED = 60  # s
HOSTS = replace(DEMO, hosts=tuple(replace(host, kernel="new") for host in DEMO.hosts))
"""With Debian's User Mode Linux, nft does not work."""
QUICK_START = "load-balancer"
EVERY_DAY = (
    "configuration",
    "monitoring#the-verdict",
    "monitoring#examine-one-director",
    "changes",
    "deploys#drain-a-server",
    "deploys#change-a-weight",
    "maintenance",
    "monitoring#status",
    "monitoring#examine-the-network",
    "upgrade",
    "troubleshooting",
)
TOOLS = ("keepalived", "ipvsadm", "iptables", "nftables", "conntrack", "tcpdump", "ethtool", "curl")
TOOLS += ("iputils-ping", "iputils-arping", "network-manager", "netplan.io")
"""What hosts/build-image adds to a base system with systemd, sshd, sudo, Python, iproute2, kmod and procps."""
SHELF = "/var/tmp/shelf"
TAKE_AWAY = f"""
set -e; mkdir {SHELF}
for package in {" ".join(TOOLS)}; do
  files=$(dpkg -L $package | grep -E '^(/usr)?/s?bin/.')
  [ $package != iptables ] || files=$(ls -d /usr/sbin/*tables*)  # with the links of update-alternatives
  tar cPf {SHELF}/$package.tar $files
  rm $files
done
"""
PACK_NFTABLES = """
set -e; mkdir -p /var/tmp/mirror/tree/DEBIAN; cd /var/tmp/mirror
dpkg -L nftables | grep -v /usr/share | tar ch --no-recursion -T - | tar x -C tree
dpkg -s nftables | grep -E '^(Package|Version|Architecture|Maintainer|Depends|Description):' > tree/DEBIAN/control
for script in postinst postrm; do cp /var/lib/dpkg/info/nftables.$script tree/DEBIAN/$script; done
dpkg-deb -b tree nftables.deb
{ cat tree/DEBIAN/control; echo Filename: ./nftables.deb; stat -c 'Size: %s' nftables.deb
  sha256sum nftables.deb | sed 's/ .*//; s/^/SHA256: /'; } > Packages
rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/var/tmp/mirror ./' > /etc/apt/sources.list
"""
"""The hosts reach no package server, so a director gets a mirror with the one package that the role installs."""
SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"
ON_OWN_MACHINE = ("ansible", "curl ", "pip ", "python3 -m venv ")
VALUES = {
    r"192\.0\.2\.80\b": "192.168.140.140",
    r"192\.0\.2\.11\b|SERVER_ADDRESS": "192.168.140.137",
    "CLIENT_ADDRESS": "192.168.140.10",
    "OTHER_DIRECTOR": "192.168.140.143",
    "SERVER_PORT": "80",
    "SERVER": "r1",
    r"\bd3\b": "d2",
}
"""What a reader puts in place of the pages' examples."""
ELSEWHERE = {
    r"^(python3 -m venv|pip install|ansible-galaxy) ": "test_readme.py installs the collection",
    "director_engine=": "the hosts reach no package server; test_pages.py changes the engine",
    r"\bhaproxy\b": "these hosts have no HAProxy; the tests in floating/ have it",
    "^GET /": "this is a request, although Perl has a program of that name",
}


class Circumstances(NamedTuple):
    """What a command needs. before, after: shell commands on the same machine. status: besides 0."""

    host: str = ""
    before: str = ""
    after: str = ""
    status: int = 0


START = "ssh d1 systemctl start lvs-agent"
CIRCUMSTANCES = {
    r"^ansible .*systemctl stop lvs-agent": Circumstances(after=START),
    r"^systemctl stop lvs-agent": Circumstances(after="systemctl start lvs-agent"),
    r"director_state=absent --limit": Circumstances(after=SITE),
    r"cluster\.rollback": Circumstances(before=f"{SITE} -e @sticky.yml"),
    r"^lvs-agent standby( --now)?$": Circumstances(after="lvs-agent standby --end"),
    r"^lvs-agent drain r1": Circumstances(after="lvs-agent undrain r1"),
    r"^lvs-agent status --watch": Circumstances(status=124),
    r"^lvs-agent (doctor|prove)": Circumstances(status=1),  # warnings, such as that `/` proves little
    r"^systemctl restart lvs-firewall": Circumstances(status=5),  # only snat, ports or a firewall bring this unit
    r"^(ip route get|ss |sysctl .*arp_ignore)": Circumstances("r1"),
    r"^ip address add": Circumstances("r1", status=2),  # the play has added it already
    r"^ip address del": Circumstances("r1", before="ip address add 192.168.140.140/24 dev eth0"),
}


class Command(NamedTuple):
    """packages: those that its paragraph names."""

    line: str
    packages: tuple[str, ...]


def list_guide():
    """Return the places to follow. The quick start comes first, because it builds the cluster.

    Each command is typed only once. So the other Start pages, which mention some in passing, come last.
    """
    start = re.findall(r"^- \[.*?\]\((.*?)\.md\)", pages.read("index#start"), re.MULTILINE)
    return list(dict.fromkeys([QUICK_START, "tutorial", *EVERY_DAY, *start]))


def list_packages(text):
    return tuple(name for name in re.findall(r"package\s+`(.+?)`", text) if name in TOOLS and name != "nftables")


def list_commands(place, programs):
    """Return the commands of a page's blocks, and those in its sentences and tables. programs: all that the image has."""
    text = pages.read(place)
    commands = []
    for number, part in enumerate(re.split(r"^ *```", text, flags=re.MULTILINE)):
        if number % 2:
            language, _, body = part.replace("\\\n", " ").partition("\n")
            lines = re.findall(r"^ *[#$] (.+)" if language else r"^ *(\S.*)", body, re.MULTILINE)
            if language in ("", "text", "console"):
                commands += [Command(line.split("  # ")[0].strip(), ()) for line in lines]
            continue
        for paragraph in re.split(r"\n\n|\n(?=\|)", part):
            for verb, words in re.findall(r"(\b[Rr]un\s+)?\[?`([^`]+)`", paragraph):
                program, _, arguments = words.partition(" ")
                is_told = verb and not re.fullmatch(r"lvs\.cluster\.\w+|site|check", words)
                if is_told or (arguments and (program in programs or re.match(r"[a-z][\w-]+ -\w", words))):
                    commands.append(Command(" ".join(words.split()), list_packages(paragraph)))
    return commands


class Reader:
    """Somebody who types each command once, on the machine that it is meant for."""

    def __init__(self, cluster, home):
        self.cluster, self.typed = cluster, set()
        self.programs = {"lvs-agent", "ansible", "ansible-playbook"}
        self.programs.update(cluster.ssh("d1", "ls /usr/bin /usr/sbin").stdout.split())
        for name in cluster.hosts:
            is_director = name.startswith("d")
            cluster.ssh(name, f"{PACK_NFTABLES}{TAKE_AWAY}dpkg --purge nftables" if is_director else TAKE_AWAY)
        for name in ("r1", "r2"):
            cluster.ssh(name, "systemctl start web")
        self.user = pages.installed(cluster, home, "")
        self.user.paste(pages.QUICK_START)
        sticky = pages.blocks(pages.QUICK_START)[1].text.replace("type: http,", "type: http, persistence_timeout: 600,")
        (self.user.folder / "sticky.yml").write_text(sticky)
        # The hosts reach no package server.
        (self.user.folder / "patch.yml").write_text("- ansible.builtin.command: apt-get --simulate upgrade\n")

    def follow(self, place):
        """Type the commands of a page, and return the output of each one that fails."""
        failures = {}
        for command in list_commands(place, self.programs):
            line = command.line
            for example, value in VALUES.items():
                line = re.sub(example, value, line)
            # test_tutorial.py runs the rest of that page, which is meant for the reader's own machine.
            is_for_lab = place == "tutorial" and not re.match(r"lab shell \w+ \w", line)
            if is_for_lab or line in self.typed or any(re.search(pattern, line) for pattern in ELSEWHERE):
                continue
            if not line.startswith("lab shell"):  # the tutorial starts a server that it has stopped
                self.typed.add(line)
            if (output := self.type(line, command.packages)) is not None:
                failures[line] = output
        return failures

    def type(self, line, packages):
        needs = next((one for pattern, one in CIRCUMSTANCES.items() if re.search(pattern, line)), Circumstances())
        host = "" if line.startswith(ON_OWN_MACHINE) else needs.host or "d1"
        if line.startswith("lab shell "):
            host, line = line.split(maxsplit=3)[2:]
            needs = Circumstances(status=1) if line == "lvs-agent doctor" else needs  # it finds the stopped server
        for package in packages:
            self.run(host, f"tar xPf {SHELF}/{package}.tar")
        self.run(host, needs.before)
        limit = 5 if "--watch" in line else 900
        output, _, status = self.run(host, f"timeout {limit} sh -c {shlex.quote(line)} 2>&1; echo @$?").rpartition("@")
        print(f"\n{host}$ {line}\n{output}exit status {status}", flush=True)
        self.run(host, needs.after)
        for package in packages:
            self.run(host, f"rm $(tar tPf {SHELF}/{package}.tar)")
        if re.search("systemctl st.* lvs-agent|--end|standby( --now)?$|cluster.maintain|absent", line):
            self.await_failback()
        return None if int(status) in (0, needs.status) else output

    def run(self, host, script):
        if not script:
            return ""
        if host:
            return self.cluster.ssh(host, script).stdout
        with ThreadPoolExecutor(1) as terminal:
            running = terminal.submit(self.user.type, script)
            while wait([running], 1).not_done:
                for name in self.cluster.hosts:
                    if not self.cluster.is_on(name):  # a lab host that reboots stays off
                        self.cluster.kill(name)
                        self.cluster.boot(name)
        return running.result()

    def await_failback(self):
        becomes(
            lambda: "  MASTER  for" in self.cluster.ssh("d1", "lvs-agent status", check=False).stdout, True, SETTLED
        )


@pytest.fixture(scope="module")
def reader(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("bare") / "lab", HOSTS)
    try:
        yield Reader(cluster, tmp_path_factory.mktemp("user"))
    finally:
        cluster.down()


def test_the_manual_lists_all_that_the_quick_start_adds_and_sends(reader):
    reader.run("r2", f"tar xPf {SHELF}/nftables.tar")
    rows = {"d1": ("director", "balancer"), "r2": ("server with DR or TUN",)}
    before = {host: host_footprint.take_inventory(reader.cluster, host) for host in rows}
    assert reader.follow(QUICK_START) == {}
    excess = [host_footprint.list_excess(reader.cluster, host, "192.168.140.140") for host in ("d2", "d1")]
    for host, labels in rows.items():
        after = host_footprint.take_inventory(reader.cluster, host)
        assert host_footprint.list_differences(before[host], after, labels) == [], host
    assert excess == [[], []]


@pytest.mark.parametrize("place", list_guide())
def test_the_commands_of_a_page_work(reader, place):
    assert reader.follow(place) == {}
    assert reader.user.type("curl -sS -m 20 http://192.168.140.140/").startswith("r")


@pytest.mark.parametrize(
    "text",
    [
        "On the master, `ipvsadm -Ln` shows the servers.",
        "Run `tcpdump`.",
        "The port is open if `nc -z 192.0.2.80 80` succeeds.",
        "```\nping -c 1 192.0.2.80\n```",
        "```text\n# arping -U -c 3 -I eth0 192.0.2.80\n```",
    ],
)
def test_a_page_that_names_a_missing_program_fails(reader, tmp_path, text):
    (tmp_path / "page.md").write_text(f"{text}\n")
    (output,) = reader.follow(tmp_path / "page.md").values()
    assert "not found" in output


def test_the_roles_have_installed_no_tool(reader):
    found = reader.run(
        "d1", "for name in ipvsadm tcpdump curl arping ping conntrack iptables; do command -v $name; done; :"
    )
    assert found == ""


def test_the_role_has_installed_nft_and_enabled_no_service_for_it(reader):
    script = "command -v nft; systemctl is-enabled nftables; systemctl is-active nftables; :"
    assert reader.run("d2", script).split() == ["/usr/sbin/nft", "disabled", "inactive"]


def test_the_status_ends_clean(reader):
    becomes(lambda: reader.run("d1", "lvs-agent status | grep '^!'; :"), "", SETTLED)


def test_one_director_that_cannot_get_nft_ends_the_short_timers_of_all(reader):
    reader.run("d2", "dpkg --purge nftables; rm /var/tmp/mirror/nftables.deb")
    output = reader.user.type(SITE)
    assert "d2: warning[nft-missing]" in output
    assert "the default of advert_int will change from 0.2 to 1" in output
    assert reader.run("d1", "grep -c -e 'advert_int 1$' -e nopreempt /etc/keepalived/keepalived.conf") == "2\n"
    output = reader.user.type(SITE)
    assert not any(pages.changes(output).values())
    assert "(item=False)" not in output, "it has asked the package manager again"
    assert "not-applied" not in reader.user.type(SITE.replace("site", "verify"))


def test_the_quick_start_uninstalls(reader):
    (options,) = re.findall(r"`(-e director_state=absent.*?)`", pages.read("upgrade#uninstall"))
    reader.user.type(f"{SITE} {options}")
    assert reader.run("d1", "ip address show to 192.168.140.140") == ""
