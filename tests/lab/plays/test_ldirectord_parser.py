# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian's ldirectord and `lvs-agent convert` read the same files, and what they make of them is compared by field.

The files are those below, and every *.cf in the folder LDIRECTORD_FILES if that is set.
"""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import tarfile
from pathlib import Path

import pytest

from lvs_agent.convert import ldirectord
from lvs_agent.convert.names import Names
from lvs_agent.convert.source import RefusedError, Source

pytestmark = pytest.mark.netns  # ldirectord looks names up

TREE = Path(__file__).parents[3] / ".cache" / "ldirectord" / "tree.tar"
"""Made by `tools/setup ldirectord`."""
# ldirectord up to where it would start, then its parser alone.
PARSER = r"""
use JSON::PP;
my ($program, $file) = splice @ARGV;
my ($head, $rest) = split /^# main code$/m, do { local $/; open my $in, '<', $program or die; <$in> }, 2;
$rest =~ s/.*?^(?=sub ld_init)//ms;
eval "$head\n$rest"; die $@ if $@;
*ld_log = sub { print STDERR @_ };
$CONFIG = $file; $DEBUG = 0; read_config(); ld_setup();
print JSON::PP->new->allow_unknown->allow_blessed->encode(
    {virtual => \@VIRTUAL, quiescent => $QUIESCENT, checkinterval => $CHECKINTERVAL});
"""
WEB = "virtual=192.0.2.1:80\n"
FILES = {
    "defaults": WEB + "\treal=10.0.0.1:80 gate\n",
    "globals": "checktimeout=7\ncheckinterval=2\nfailurecount=4\nquiescent=yes\n" + WEB + "\treal=10.0.0.1 gate 3\n",
    "timeouts": "negotiatetimeout=9\n" + WEB + "\treal=10.0.0.1 ipip\nvirtual=192.0.2.1:25\n\tchecktimeout=2\n",
    "page": WEB
    + '\treal=10.0.0.1:8080 masq 0\n\treal=10.0.0.2:80 masq 2 "own.html", "mine"\n\tfallback=127.0.0.1:81 masq\n'
    '\trequest="/up"\n\treceive="ok"\n\tvirtualhost=shop.example\n\thttpmethod=HEAD\n\tcheckport=88\n\tquiescent=no\n',
    "own request alone": WEB + '\treal=10.0.0.1:80 gate 1 "own.html"\n\trequest="all.html"\n\treceive="ok"\n',
    "words after the weight": WEB + "\treal=10.0.0.1 gate 1 more\n",
    "weight as an option": WEB + "\treal=10.0.0.1 gate -w 5 u:9\n",
    "no comma after the request": WEB + '\treal=10.0.0.1 gate 1 "a" "b" l:1\n',
    "twice": WEB + "\treal=10.0.0.1 gate\n" + WEB,
    "both protocols": WEB + "\tprotocol=tcp\n" + WEB + "\tprotocol=udp\n",
    "timeouts on both levels": "checktimeout=4\nnegotiatetimeout=8\n" + WEB + "\tnegotiatetimeout=6\n",
    "range": WEB + "    real=10.0.0.254->10.0.1.2:80 gate 5\n    scheduler=lc\n    checktype=connect\n",
    "persistent": WEB + "\treal=10.0.0.1 gate\n\tpersistent=600\n\tnetmask=255.255.255.0\n\tchecktype=3\n",
    "flags": WEB + "\treal=10.0.0.1 gate 1 l:10 u:20\n\tscheduler=sh\n\tschedflags=sh-port\n",
    "mark": "virtual=7\n\treal=10.0.0.1 gate\n\tprotocol=fwm\n\tservice=http\n\tcheckport=80\n",
    "no port": "virtual=192.0.2.1\n\treal=10.0.0.1 gate\n",
    "port names": "virtual=192.0.2.1:domain\n\treal=10.0.0.1:domain gate\n\tprotocol=udp\n\tops=yes\n",
    "ipv6": "virtual6=[2001:db8::1]:443\n\treal6=[2001:db8::2]:443 gate 2\n\tchecktype=ping\n",
    "logins": 'virtual=192.0.2.1:3306\n\treal=10.0.0.1 gate\n\tlogin="me"\n\tpasswd="it"\n\tdatabase="shop"\n',
    "external": WEB + "\treal=10.0.0.1 gate\n\tchecktype=external\n\tcheckcommand=/bin/false\n\tfailurecount=2\n",
    "comments": "# one\n" + WEB + "\treal=10.0.0.1:80 gate 2 # two\n\t# three\n\tscheduler=rr\n",
    "empty line": WEB + "\treal=10.0.0.1 gate\n\n\tscheduler=rr\n",
    "no method": WEB + "\treal=10.0.0.1:80\n",
    "unknown": WEB + "\tweight=3\n",
}
if "LDIRECTORD_FILES" in os.environ:
    FILES.update({path.name: path.read_bytes().decode() for path in Path(os.environ["LDIRECTORD_FILES"]).glob("*.cf")})
TEXTS = ("login", "passwd", "database", "secret", "virtualhost", "persistent", "netmask", "schedflags", "checkport")


@pytest.fixture(scope="module")
def tree(tmp_path_factory):
    folder = tmp_path_factory.mktemp("ldirectord")
    with tarfile.open(TREE) as archive:
        archive.extractall(folder, [each for each in archive if re.search("perl|ldirectord", each.name)], filter="tar")
    return folder


def theirs(tree, path):
    """The fields of each service by ldirectord, or the line that it refuses."""
    libraries = [*tree.glob("usr/lib/*/perl5/5.*"), tree / "usr/share/perl5"]
    command = ["perl", *(f"-I{each}" for each in libraries), "-e", PARSER, str(tree / "usr/sbin/ldirectord"), str(path)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        refused = re.search(r"at line (\d+)", done.stderr)
        assert refused, done.stderr
        return int(refused[1])
    model = json.loads(done.stdout)
    return [
        {
            "place": int(each["fwm"]) if "fwm" in each else (each["server"].strip("[]"), int(each["port"])),
            **{name: each[name] for name in ("protocol", "service", "scheduler", "httpmethod", "ops", "checkcommand")},
            **{name: str(each.get(name) or "") for name in TEXTS},
            **{name: str(each.get(name) or model[name]) for name in ("quiescent", "checkinterval")},
            "checktype": str(each["num_connects"]) if each["checktype"] == "combined" else each["checktype"],
            "timeouts": (int(each["checktimeout"]), int(each["negotiatetimeout"])),
            "failurecount": int(each["failurecount"]),
            "fallback": each.get("fallback") and their_server(each["fallback"], each)[:3],
            "servers": [
                (*their_server(one, each), their_request(one, each), one["receive"]) for one in each.get("real", ())
            ],
        }
        for each in model["virtual"]
    ]


def their_request(one, service):
    """Checks of pages ask the url, others the request."""
    return "/" + one["url"].split("/", 3)[3] if service["service"] in ("http", "https") else one["request"]


def their_server(one, service):
    """Without a port the kernel takes the service's."""
    numbers = (int(one.get(name) or 0) for name in ("weight", "l-threshold", "u-threshold"))
    return (one["server"].strip("[]"), int(one["port"]) or int(service["port"]), one["forward"], *numbers)


def ours(text):
    """The same fields by the agent."""
    findings = []
    try:
        read = ldirectord.read(Source("file", text, findings), Names(lambda *_name: None, socket.getservbyname))
    except RefusedError:
        return findings[-1].line
    defaults = {"scheduler": "wrr", "httpmethod": "GET", "ops": "no", "checkcommand": "/bin/true"}
    return [
        {
            "place": each.mark or (each.address, each.port),
            **{name: getattr(each, name) for name in ("protocol", "service", "checktype")},
            **{name: each.options.get(name, usual) for name, usual in defaults.items()},
            **{name: each.options.get(name, "") for name in TEXTS},
            "quiescent": read.option(each, "quiescent", "no"),
            "checkinterval": read.option(each, "checkinterval", "10"),
            "timeouts": read.timeouts(each),
            "failurecount": int(read.option(each, "failurecount", "1")),
            "fallback": each.fallback and our_server(each.fallback, each)[:3],
            "servers": [our_server(one, each) for one in each.servers],
        }
        for each in read.sections
    ]


def our_server(one, section):
    request = one.request or section.options.get("request", "")
    asked = ("/" + request.lstrip("/"), one.receive or section.options.get("receive", ""))
    return (one.address, one.port or section.port, one.forward, one.weight, one.lower, one.upper, *asked)


@pytest.mark.parametrize("name", FILES)
def test_both_read_the_same(tree, tmp_path, name):
    (tmp_path / "file").write_bytes(FILES[name].encode())
    assert ours(FILES[name]) == theirs(tree, tmp_path / "file")


def test_a_trailing_space_that_ldirectord_refuses_is_ignored(tree, tmp_path):
    text = "quiescent=yes \n" + FILES["defaults"]
    (tmp_path / "file").write_text(text)
    (tmp_path / "corrected").write_text(text.replace(" \n", "\n"))
    assert theirs(tree, tmp_path / "file") == 1
    assert ours(text) == theirs(tree, tmp_path / "corrected")
