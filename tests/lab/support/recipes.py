# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's recipes for a floating IP on two hosts as namespaces, with real HAProxy and PostgreSQL."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from functools import partial
from ipaddress import ip_address
from pathlib import Path

import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, peer_link, render
from long_form import write_out
from netns import Host, bridge, plug, wait
from pages import blocks, read, shown
from service_servers import AS_POSTGRES, PGBIN
from speaker import ENVIRONMENT

VIP = "10.7.0.100"
AGENT = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent")
ADDRESSES = {"d1": "10.7.0.1", "d2": "10.7.0.2"}
PAGE = "floating-ip#set-it-up"
MONITOR_URI, LOCATION = re.findall(r"`((?:monitor-uri|location =) .*?)`", read("floating-ip"))
PROXY = f"""defaults
 mode http
 timeout client 5s
frontend f
 bind :80
 {MONITOR_URI}
 http-request return status 200 content-type text/plain string NAME if {{ path / /readyz }}
"""
NGINX = f"""daemon off; pid /run/NAME/nginx.pid; events {{ }}
http {{ access_log off; server {{ listen 80; {LOCATION} location = / {{ return 200 NAME; }} }} }}
"""
DATABASE_SETTINGS = shown("databases#postgresql-with-a-standby", "listen_addresses")
ACCESS_RULES = "local all all trust\nhost replication all all trust\nhost all all all scram-sha-256\n"
IS_PRIMARY = "psql -h /run/{name} -U postgres -Atc 'select pg_is_in_recovery()' | grep -q f"
SCRIPTS = {
    "proxy": "curl -fs http://127.0.0.1/health",
    "primary": IS_PRIMARY,
    "apiserver": "curl -fsk https://127.0.0.1:6443/readyz",
}
RECIPES = {
    "proxy": (PAGE, "unit: haproxy"),
    "primary": ("databases#postgresql-with-a-standby", "login: vip"),
    "leader": ("databases#patroni", "patroni: true"),
    "apiserver": ("tracking#a-kubernetes-api-server", "port: 6443"),
}
"""The section of each recipe, and a text that marks its block."""


def find_recipe(check):
    section, mark = RECIPES[check]
    return next(block for block in blocks(section) if mark in block.text)


def description(check, script=None, address=VIP):
    """The page's description with that check, without its unit. script: track that instead, with the usual times."""
    text = find_recipe(check).text.replace("{{ vault_vip_password }}", "secret").replace(VIP, address)
    recipe = yaml.safe_load(text)["lvs_cluster"]
    if "track" in recipe:
        recipe["track"]["name"] = check
    description = write_out(recipe)
    description["vrrp_track_checks"][0].pop(
        "unit", None
    )  # namespaces have no systemd; test_page_floating_address.py has
    if script:
        del description["vrrp_track_checks"]
        description["vrrp_scripts"] = [{"name": check, "script": script, "interval": 2, "timeout": 20, "fall": 2}]
        instance = description["vrrp_instances"][0]
        del instance["track_check"]
        instance.update(track_script=[check], advert_int=1)
    return description


def render_file(cluster, name):
    """The keepalived.conf of a host for this description."""
    known = inventory.Inventory({"directors": list(ADDRESSES)}, lambda host: {"lvs_address": ADDRESSES[host]})
    rendering = render.of_host(cluster, name, known, "lvs_cluster")
    assert (rendering.errors, rendering.notes) == ([], [])
    return rendering.text.replace(peer_link.MANAGED_KEY, "k" * 32)


class Site:
    """Two hosts and a client."""

    def __init__(self):
        bridge("br0")
        self.hosts, self.client = {name: Host(name) for name in ADDRESSES}, Host("client")
        self.data = Path(tempfile.mkdtemp(prefix="recipe"))
        self.data.chmod(0o777)
        plug(self.client, "eth0", "br0", "10.7.0.10/24")
        for name, host in self.hosts.items():
            plug(host, "eth0", "br0", f"{ADDRESSES[name]}/24")
            Path("/run", name).mkdir()
            Path("/run", name).chmod(0o777)

    def start(self, name, *command):
        return self.hosts[name].start(*command, log=f"/run/{name}/log")

    def start_engines(self, engine, *checks):
        """Run these recipes; the first has VIP and the others the following addresses."""
        addresses = [str(ip_address(VIP) + number) for number in range(len(checks))]
        for name in ADDRESSES:
            folder, cluster = Path(self.data, name), {}
            folder.mkdir()
            for check, address in zip(checks, addresses):
                (folder / check).write_text(f"#!/bin/sh\n{SCRIPTS[check].format(name=name)}\n")
                (folder / check).chmod(0o755)
                script = f"{folder}/{check}" if engine == "keepalived" else None
                for key, items in description(check, script, address).items():
                    cluster[key] = [*cluster.get(key, ()), *items] if isinstance(items, list) else items
            (folder / "conf").write_text(render_file(cluster, name))
            agent = (*AGENT, "run", "--socket", f"{folder}/socket")
            program = agent if engine == "agent" else ("keepalived", "-p", f"{folder}/pid", "-r", f"{folder}/vrrp")
            self.start(name, *program, "-n", "-l", "-P", "-f", f"{folder}/conf")
            assert wait(lambda: all(map(self.hosts["d1"].has, addresses)), 30) is not None
        for check in checks:
            assert wait(partial(self._is_standing_by, engine, check), 30, 0.2) is not None

    def _is_standing_by(self, engine, check):
        if engine == "keepalived":
            return ("failed" if check == "primary" else "BACKUP") in Path("/run/d2/log").read_text()
        instances = (self.status("d2").get("vrrp") or {}).get("instances", {}).values()
        states = [
            (one["state"], each["state"]) for one in instances for each in one["tracked"] if each["name"] == check
        ]
        return states == [("FAULT", "down") if check == "primary" else ("BACKUP", "up")]

    def status(self, name):
        """The agent's status, empty if it does not answer."""
        text = self.hosts[name].run(*AGENT, "status", "--json", "--socket", f"{self.data}/{name}/socket", check=False)
        return json.loads(text) if text.startswith("{") else {}

    def start_nginx(self):
        for name in ADDRESSES:
            (self.data / f"{name}.cfg").write_text(NGINX.replace("NAME", name))
        return [self.start(name, "nginx", "-e", "stderr", "-c", f"{self.data}/{name}.cfg") for name in ADDRESSES]

    def start_proxies(self):
        pem = self.data / "pem"
        request = ["openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        subprocess.run(
            [*request, "-subj", "/CN=a", "-keyout", f"{pem}.key", "-out", pem], check=True, capture_output=True
        )
        for name in ADDRESSES:
            (self.data / f"{name}.cfg").write_text(PROXY.replace("NAME", name) + f" bind :6443 ssl crt {pem}\n")
        return [self.start(name, "haproxy", "-db", "-f", f"{self.data}/{name}.cfg") for name in ADDRESSES]

    def start_databases(self):
        one, two = self.data / "pg1", self.data / "pg2"
        self.hosts["d1"].run(*AS_POSTGRES, f"{PGBIN}/initdb", "-D", str(one), "-U", "postgres", "-N", "--locale=C")
        (one / "pg_hba.conf").write_text(ACCESS_RULES)
        (one / "postgresql.conf").write_text(DATABASE_SETTINGS)
        primary = self._start_database("d1", one)
        self.sql("d1", "CREATE ROLE vip LOGIN PASSWORD 'secret'; ALTER ROLE postgres PASSWORD 'secret'")
        copy = (f"{PGBIN}/pg_basebackup", "-h", ADDRESSES["d1"], "-U", "postgres", "-RN", "-c", "fast", "-D", str(two))
        self.hosts["d2"].run(*AS_POSTGRES, *copy)
        return [primary, self._start_database("d2", two)]

    def _start_database(self, name, data):
        options = ("-D", str(data), "-k", f"/run/{name}", "-F", "-c", f"cluster_name={name}")
        server = self.start(name, *AS_POSTGRES, f"{PGBIN}/postgres", *options, "-c", "shared_buffers=8MB")
        assert wait(lambda: self.sql(name, "select 7") == "7", 30) is not None
        return server

    def sql(self, name, query):
        return (
            self.hosts[name]
            .run(f"{PGBIN}/psql", "-h", f"/run/{name}", "-U", "postgres", "-Atc", query, check=False)
            .strip()
        )

    def close(self):
        for name, host in self.hosts.items():
            print(
                f"--- {name}",
                *(line for line in Path("/run", name, "log").read_text().splitlines() if " -> " in line),
                sep="\n",
            )
            host.close()
            shutil.rmtree(f"/run/{name}")
        self.client.close()
        shutil.rmtree(self.data, ignore_errors=True)
        os.system("ip link del br0")
