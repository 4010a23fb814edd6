# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian's keepalived as the judge of the language: it takes what we write as it takes what we read.

For every vector and every example of the explanations: what keepalived says about the written file it also says about
the original; what it takes without a word has no errors here; and the VRRP configuration it prints of both is one. (What it prints
of the checkers takes a kernel with ip_vs: test_keepalived_checkers.py.)
"""

from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from dataclasses import replace
from itertools import takewhile
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain, model, read, write
from netns import Host, wait

sys.path.append(str(Path(__file__).parents[2] / "unit"))
from conf.examples import expand_placeholders

pytestmark = pytest.mark.netns(limit=300)

FOLDER = Path(__file__).parents[2] / "vectors" / "conf"
FILES = sorted(FOLDER.rglob("*.conf"))
LINKS = (("eth0", "eth1"), ("ens3", "ens4"), ("ens5", "eth2"))
# words newer than Debian's release; the examples with them are for later ones
NEWER = ("auth_hmac", "timer_expired_backup", "owner_ignore_adverts", "no_virtual_ipaddress")
# what the examples need a machine for, and what cannot be given to a program
NOT_FILES = ("include", "too-large", "nul-character", "line-too-long")
# keepalived does not come back from these
ENDLESS = ("recursive-variable.bad", "expansion-limit.bad")
# it takes these silently and means something else: a netmask of 0.0.0.64, a group that is not there, a server the
# kernel refuses, a truth value that is none
OTHER_MEANING = {"family-mismatch", "unknown-name", "threshold-range", "not-a-truth-value"}
# mistakes in lines that it does not see
OTHER_MEANING |= {"bad-regex", "peer-without-key", "shared-obstacle", "shared-with-nat", "shared-without-link"}
OTHER_MEANING |= {"bad-track-check", "mark-shared", "ports-announced", "ports-incomplete", "ports-overlap"}
OTHER_MEANING |= {"send-before-acquire"}
OTHER_MEANING |= {"snat-address", "snat-obstacle", "verify-without-acquire", "dns-pool-check", "dns-pool-name"}
OTHER_MEANING |= {"bad-run", "conntrack-sync-unfit"}
EXAMPLES = [
    (f"{code}.{kind}", expand_placeholders(getattr(one, kind)))
    for code in explain.codes()
    if (one := explain.explain(code)) is not None and not code.startswith(NOT_FILES)
    for kind in ("good", "bad")
    if "---\n" not in getattr(one, kind) and not any(word in getattr(one, kind) for word in NEWER)
]
# what each of the agent's own checks cannot be without
NEEDED = {
    "SIMPLETCP_CHECK": {"receive": "^220 "},
    "RADIUS_CHECK": {"login": "l", "passwd": "p", "secret": "s"},
}
GOOD = [(name, text) for name, text in EXAMPLES if name.endswith(".good")]
BAD = [(name, text) for name, text in EXAMPLES if name.endswith(".bad") and name not in ENDLESS]


def list_link_commands() -> list[str]:
    """The `ip` commands for the interfaces that the files name. A dump shows their addresses, so these are fixed."""
    commands = []
    for number, (one, other) in enumerate(LINKS):
        mac = f"02:00:00:00:0{number}"
        commands += [f"link add {one} address {mac}:01 type veth peer name {other} address {mac}:02"]
        commands += [f"link set {one} up", f"link set {other} up"]
        commands += [f"address add 192.168.{200 + number}.5/24 dev {one}"]
    return commands


@pytest.fixture(scope="module", autouse=True)
def links() -> None:
    subprocess.run(["ip", "-batch", "-"], input="\n".join(list_link_commands()), text=True, check=True)


def have_links_settled(host: Host) -> bool:
    """The kernel reports a carrier and adds a link-local address some time after `link set up`."""
    addresses = host.run("ip", "-o", "-6", "address", "show", "scope", "link", "-tentative").splitlines()
    return len(addresses) == host.run("ip", "-o", "link").count(" state UP ") == 2 * len(LINKS)


def run_until_dump(path: Path) -> str:
    """keepalived's log, from a host of its own: it dumps a VMAC that an earlier one has left differently from a new one."""
    host, log = Host("dumping"), path.with_suffix(".log")
    log.unlink(missing_ok=True)  # a child of the last keepalived may still write to that file
    log.touch()
    try:
        host.sysctl(**{"net/ipv6/conf/default/accept_dad": 0})
        host.batch(*list_link_commands())
        assert wait(lambda: have_links_settled(host), 10) is not None
        with tempfile.TemporaryDirectory() as pids:
            files = ["-f", str(path), "-p", f"{pids}/a.pid", "-r", f"{pids}/b.pid"]
            keepalived = host.start("keepalived", "-P", "-n", "-l", "-d", *files, log=str(log))
            # It finishes this last section before it handles a signal.
            assert wait(lambda: "------< Interfaces >" in log.read_text(), 10) is not None, log.read_text()
            host.stop(keepalived, limit=60)
    finally:
        host.close()
    return log.read_text()


def judged(text: str, folder: Path) -> tuple[int, set[str]]:
    """keepalived's exit status and what it says, without file names and lines."""
    path = folder / "judged.conf"
    path.write_text(text)
    done = subprocess.run(
        ["keepalived", "-t", "-f", str(path)], capture_output=True, text=True, timeout=20, check=False
    )
    output = re.sub(r"\((?:\S+: )?Line \d+\) ", "", done.stdout + done.stderr)
    # Debian's release ends itself when a script runs as somebody else; what it said before counts
    return done.returncode, {line for line in output.splitlines() if line and line != "Terminated"}


def dumped(text: str, folder: Path) -> list[str]:
    """The VRRP configuration that a keepalived prints of itself at its start."""
    path = folder / "dumped.conf"
    path.write_text(text)
    lines = [re.sub(r"^\w{3} \w{3} +\d+ [\d:]+ \d{4}: ", "", line) for line in run_until_dump(path).splitlines()]
    starts = [number for number, line in enumerate(lines) if line.startswith("------<")]
    assert starts, lines
    # Its child sometimes dies while it stops. The report of that follows the dump, and is indented like it.
    dump = takewhile(lambda line: "Please log an issue" not in line, lines[starts[0] :])
    stated = [line for line in dump if line.startswith((" ", "------<"))]
    return [line for line in stated if not re.search(r"(?i)time|transition|pid|last|socket|fd|index", line)]


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.name)
def test_what_is_written_is_taken_as_the_original_was(file: Path, tmp_path: Path) -> None:
    original = file.read_text()
    status, messages = judged(original, tmp_path)
    again, messages_again = judged(write(read(original, file.name).document), tmp_path)
    assert messages_again <= messages
    assert again <= status


def is_whole_file(name: str, text: str) -> bool:
    """Some examples show one thing only, and have errors elsewhere."""
    reading = read(text, name)
    return not reading.errors and not any(one.tolerated for one in reading.findings)


WHOLE = [example for example in GOOD if is_whole_file(*example)]


@pytest.mark.parametrize(("name", "text"), WHOLE, ids=[name for name, _text in WHOLE])
def test_good_examples_are_written_as_well_as_they_were(name: str, text: str, tmp_path: Path) -> None:
    reading = read(text, name)
    assert judged(write(reading.document), tmp_path)[1] <= judged(text, tmp_path)[1]


@pytest.mark.parametrize(("name", "text"), BAD, ids=[name for name, _text in BAD])
def test_what_keepalived_takes_without_a_word_has_no_errors(name: str, text: str, tmp_path: Path) -> None:
    status, messages = judged(text, tmp_path)
    errors = {finding.code for finding in read(text, name).errors} - OTHER_MEANING
    assert not (status == 0 and not messages and errors), errors


def test_it_sees_nothing_of_the_agent_s_own_checks(tmp_path: Path) -> None:
    plain = model.RealServer("10.0.0.2", 80, checks=(model.TcpCheck(),))
    own = tuple(check(connect_timeout=2.0, **NEEDED.get(check.keyword, {})) for check in model.OWN_CHECKS)
    for real in (plain, replace(plain, checks=(*own, *plain.checks))):
        server = model.VirtualServer(
            "10.0.0.1", 80, lvs_sched="rr", lvs_method=model.Forwarding("NAT"), protocol="TCP", real_servers=(real,)
        )
        assert judged(write(model.Document(virtual_servers=(server,))), tmp_path) == (0, set())


@pytest.mark.parametrize(
    "file", [file for file in FILES if "vrrp_instance" in file.read_text()], ids=lambda file: file.name
)
def test_both_files_are_one_configuration(file: Path, tmp_path: Path) -> None:
    original = file.read_text()
    assert dumped(write(read(original, file.name).document), tmp_path) == dumped(original, tmp_path)
