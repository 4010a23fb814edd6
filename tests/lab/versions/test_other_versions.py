# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian 11's nft 0.9.8 and Debian 13's BIRD 3 accept what is written for them: `make versions`."""

from __future__ import annotations

import subprocess
from ipaddress import ip_address
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import refusals, service_rules
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, bird_config

from lvs_agent.finishing import commands as finishing
from lvs_agent.finishing.messages import Flow, Listing
from lvs_agent.link import sources
from lvs_agent.link.no_accept import NoAcceptFilter
from lvs_agent.shares.rules import Rules
from lvs_agent.system.nftables import change_table, replace_table

pytestmark = pytest.mark.netns(limit=60)

CACHE = Path(__file__).parents[3] / ".cache"
FILTER = NoAcceptFilter(frozenset(ip_address(one).packed for one in ("10.0.0.100", "fd00::100")), counters=True)
SHARED = Rules(51, "lo", ("10.0.0.100",))
ROUTERS = [{"address": "192.0.2.1", "as": 65000}, {"address": "2001:db8::1", "as": 65000, "bfd": True}]


def run(*words):
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    assert done.returncode == 0, done.stdout
    return done.stdout


def run_unpacked(folder, program, *arguments):
    """Run a program of `tools/setup programs` with its own libraries."""
    libraries = [*(CACHE / folder).glob("lib/*-linux-gnu"), *(CACHE / folder).glob("usr/lib/*-linux-gnu")]
    loader = next(path for each in libraries for path in each.glob("ld-linux*.so.*"))
    options = ["--inhibit-cache", "--library-path", ":".join(map(str, libraries))]
    return run(loader, *options, CACHE / folder / "usr/sbin" / program, *arguments)


@pytest.mark.parametrize(
    ("commands", "removal", "earlier"),
    [
        (change_table(None, FILTER.plan_table()), change_table(FILTER.plan_table(), None), [f"inet {FILTER.table} in"]),
        (SHARED.commands(), SHARED.removal(), [f"netdev {SHARED.table} in", f"arp {SHARED.table} out"]),
    ],
    ids=["no_accept", "active_active"],
)
def test_an_old_nft_sets_the_rules_and_removes_the_chains_of_earlier_versions(commands, removal, earlier):
    assert "v0.9.8" in run_unpacked("nft", "nft", "--version")
    for chain in earlier:
        run("nft", f"add table {chain.rpartition(' ')[0]}; add chain {chain}")
    run_unpacked("nft", "nft", commands)
    ruleset = run("nft", "list ruleset")
    assert ("10.0.0.100" in ruleset, "chain in {" in ruleset, "chain out {" in ruleset) == (True, False, False)
    run_unpacked("nft", "nft", removal)
    assert run("nft", "list ruleset") == ""


@pytest.mark.parametrize("address", ["10.0.0.100", "fd00::100"])
def test_an_old_nft_sets_the_rules_of_snat_and_ports(address):
    one = service_rules.Selection(6 if ":" in address else 4, [address], "tcp", ["21", "10000-20000"], 7)
    translated = [one, one._replace(source=address), service_rules.Selection(one.family, mark=7)]
    for table in (service_rules.mark_ports([one]), service_rules.translate_sources(translated, [])):
        run_unpacked("nft", "nft", next(iter(table.desired.values())))
    listing = run_unpacked("nft", "nft", "list ruleset")
    assert (listing.count("masquerade"), listing.count("digest_")) == (3, 2)


@pytest.mark.parametrize("address", ["10.0.0.100", "fd00::100"])
def test_an_old_nft_sets_the_rules_of_a_floating_ip(address):
    run("nft", "flush ruleset")
    vip, ports = ip_address(address).packed, [refusals.Port(address, "80")]
    listing = Listing(vip, vip, 60, (Flow(vip, 4000, 80), Flow(vip, 4001, 80)))
    for commands in (
        replace_table("inet", "replies", sources.reply_from("replies", [address, "10.0.0.101"])),
        replace_table(
            "inet", "outgoing", sources.send_from("outgoing", {address: ["eth0"]}, ["10.1.0.0/16", "fd00::2"])
        ),
        finishing.pass_packets(address, [listing], {vip: finishing.FloatingIp(vip, "", "lo", "lo", 60)}),
        replace_table("inet", "refusals", refusals.list_commands("refusals", ports, refusals.ON_SERVER)),
        finishing.withhold_resets([vip]),
        change_table(None, finishing.NAT_TABLE),
    ):
        run_unpacked("nft", "nft", commands)
    saved = run_unpacked("nft", "nft", "list ruleset")
    assert (saved.count(" fwd "), saved.count(" snat ")) == (2, 1)
    run_unpacked("nft", "nft", f"flush ruleset\n{saved}\nflush ruleset")


def test_bird_3_accepts_the_file(tmp_path):
    assert "version 3." in run_unpacked("bird3", "bird", "--version")
    settings, _findings = announce.read({"as": 65010, "routers": ROUTERS, "password": "secret"}, "announce")
    file = tmp_path / "bird.conf"
    file.write_text(bird_config.render(settings, announce.TABLE, ["192.0.2.11"]))
    output = run_unpacked("bird3", "bird", "-p", "-c", file)
    # BIRD 2.0 does not know the option `authentication` of BGP, which BIRD 3 misses beside a password.
    assert [line for line in output.splitlines() if not line.endswith("option, assuming MD5")] == []
