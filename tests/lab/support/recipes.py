# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/howto/floating-address.md on two hosts as namespaces, with real HAProxy and PostgreSQL."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, render
from netns import Host, bridge, get, plug, wait
from pages import HOWTO, blocks
from service_servers import AS_POSTGRES, PGBIN
from speaker import ENVIRONMENT

VIP = "10.7.0.100"
ADDRESSES = {"d1": "10.7.0.1", "d2": "10.7.0.2"}
PROXY = "defaults\n mode http\n timeout client 5s\nfrontend f\n bind :80\n bind :6443 ssl crt {pem}\n"
PROXY += " http-request return status 200 content-type text/plain string {name}\n"
IS_PRIMARY = "psql -h /run/{name} -U postgres -Atc 'select pg_is_in_recovery()' | grep -q f"
SCRIPTS = {
    "proxy": "curl -fs http://127.0.0.1/",
    "primary": IS_PRIMARY,
    "apiserver": "curl -fsk https://127.0.0.1:6443/readyz",
}


def description(check, engine, folder):
    """The page's description with that check. For keepalived: with a script instead, and its usual times."""
    texts = (block.text for block in blocks(HOWTO / "floating-address.md") if f"- name: {check}\n" in block.text)
    made = yaml.safe_load(next(texts).replace("{{ vault_vip_password }}", "secret"))["lvs_cluster"]
    made["vrrp_track_checks"][0].pop("unit", None)  # namespaces have no systemd; test_page_floating_address.py has
    if engine == "keepalived":
        (folder / "check").write_text(f"#!/bin/sh\n{SCRIPTS[check].format(name=folder.name)}\n")
        (folder / "check").chmod(0o755)
        weight = {"weight": -120} if "weight" in made.pop("vrrp_track_checks")[0] else {}
        made["vrrp_scripts"] = [{"name": check, "script": f"{folder}/check", "interval": 2, "fall": 2, **weight}]
        instance = made["vrrp_instances"][0]
        instance.update(track_script=instance.pop("track_check"), advert_int=1)
    return made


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

    def start_engines(self, check, engine):
        known = inventory.Inventory({"directors": list(ADDRESSES)}, lambda name: {"lvs_address": ADDRESSES[name]})
        for name in ADDRESSES:
            folder = Path(self.data, name)
            folder.mkdir()
            made = render.of_host(description(check, engine, folder), name, known, "lvs_cluster")
            assert (made.errors, made.notes) == ([], [])
            (folder / "conf").write_text(made.text)
            agent = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", "run", "--socket", f"{folder}/socket")
            program = agent if engine == "agent" else ("keepalived", "-p", f"{folder}/pid", "-r", f"{folder}/vrrp")
            self.start(name, *program, "-n", "-l", "-P", "-f", f"{folder}/conf")
            assert wait(lambda: self.hosts["d1"].has(VIP), 30) is not None
        state = "BACKUP" if check != "primary" else "FAULT" if engine == "agent" else "failed"
        assert wait(lambda: state in Path("/run/d2/log").read_text(), 30) is not None

    def start_proxies(self):
        pem = self.data / "pem"
        request = ["openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        subprocess.run(
            [*request, "-subj", "/CN=a", "-keyout", f"{pem}.key", "-out", pem], check=True, capture_output=True
        )
        for name in ADDRESSES:
            (self.data / f"{name}.cfg").write_text(PROXY.format(name=name, pem=pem))
        return [self.start(name, "haproxy", "-db", "-f", f"{self.data}/{name}.cfg") for name in ADDRESSES]

    def start_databases(self):
        one, two = self.data / "pg1", self.data / "pg2"
        self.hosts["d1"].run(*AS_POSTGRES, f"{PGBIN}/initdb", "-D", str(one), "-U", "postgres", "-N", "--locale=C")
        rules = "local all all trust\nhost replication all all trust\nhost all all all scram-sha-256\n"
        (one / "pg_hba.conf").write_text(rules)
        primary = self._start_database("d1", one)
        self.sql("d1", "CREATE ROLE vip LOGIN PASSWORD 'secret'")
        copy = (f"{PGBIN}/pg_basebackup", "-h", ADDRESSES["d1"], "-U", "postgres", "-RN", "-c", "fast", "-D", str(two))
        self.hosts["d2"].run(*AS_POSTGRES, *copy)
        return [primary, self._start_database("d2", two)]

    def _start_database(self, name, data):
        options = ("-D", str(data), "-k", f"/run/{name}", "-F", "-h", "*", "-c", f"cluster_name={name}")
        server = self.start(name, *AS_POSTGRES, f"{PGBIN}/postgres", *options, "-c", "shared_buffers=8MB")
        assert wait(lambda: self.sql(name, "select 7") == "7", 30) is not None
        return server

    def sql(self, name, query):
        return (
            self.hosts[name]
            .run(f"{PGBIN}/psql", "-h", f"/run/{name}", "-U", "postgres", "-Atc", query, check=False)
            .strip()
        )

    def ask(self, check):
        """The name of the host that answers at the address."""
        with self.client:
            page = get(VIP, 80, 0.05) if check != "primary" else None
        if check != "primary":
            return (page or "").strip()
        if not self.hosts["d1"].has(VIP) and not self.hosts["d2"].has(VIP):
            return ""  # psql would wait for a second before its next SYN
        query = "select current_setting('cluster_name') where not pg_is_in_recovery()"
        url = f"postgresql://vip:secret@{VIP}/postgres?connect_timeout=2"
        return self.client.run(f"{PGBIN}/psql", url, "-Atc", query, check=False).strip()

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
