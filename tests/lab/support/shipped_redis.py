# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Redis and Valkey as groups of shipped_databases.py."""

from __future__ import annotations

from netns import becomes
from shipped_databases import PASSWORD, START_LIMIT, Group
from unpacked_servers import CONDA


class Redis(Group):
    """A primary and its replica, with `requirepass`."""

    name = "redis"
    client_options = ("--pass", PASSWORD)

    @property
    def short_form(self):
        return {"type": "redis", "password": PASSWORD}

    @property
    def server_options(self):
        return ("--requirepass", PASSWORD, "--masterauth", PASSWORD)

    def create(self):
        for host in self.hosts:
            self.start(host)

    def start(self, host):
        role = () if host is self.hosts[0] else ("--replicaof", self.addresses[self.hosts[0]], "6379")
        files = ("--save", "", "--dir", str(self.folder), "--dbfilename", f"{host.name}.rdb")
        self.launch(host, f"{CONDA}/{self.name}/bin/{self.name}-server", *files, *self.server_options, *role)
        becomes(lambda: self.ask(host, "127.0.0.1", "ping"), "PONG", START_LIMIT)

    def ask(self, host, address, *command):
        client = (f"{CONDA}/{self.name}/bin/{self.name}-cli", "--no-auth-warning", *self.client_options)
        return host.run("timeout", "5", *client, "-h", address, *command, check=False).strip()

    def write(self, client, address):
        reply = self.ask(client, address, "set", "key", "value")
        return (
            self.ask(client, address, "config", "get", "dbfilename").split()[-1].removesuffix(".rdb")
            if reply == "OK"
            else reply
        )

    def fail(self, host):
        (replica,) = (other for other in self.hosts if other is not host)
        becomes(lambda: "master_link_status:up" in self.ask(replica, "127.0.0.1", "info"), True, START_LIMIT)
        assert self.ask(replica, "127.0.0.1", "replicaof", "no", "one") == "OK"
        assert self.ask(host, "127.0.0.1", "replicaof", self.addresses[replica], "6379") == "OK"


class Valkey(Redis):
    """They speak only TLS, and the check's user may run nothing but INFO."""

    name = "valkey"
    client_options = ("--pass", "app", "--tls", "--insecure")

    @property
    def short_form(self):
        verification = {"tls": True, "tls_verify": True, "tls_ca": f"{self.folder}/ca.pem", "tls_name": "lab"}
        return {"type": "redis", "login": "lvs", "password": PASSWORD, "REDIS_CHECK": {**verification, "tls_expiry": 0}}

    @property
    def server_options(self):
        files = {"cert": "cert", "key": "key", "ca-cert": "ca"}
        tls = [word for kind, name in files.items() for word in (f"--tls-{kind}-file", f"{self.folder}/{name}.pem")]
        ports = ("--port", "0", "--tls-port", "6379", "--tls-auth-clients", "no")
        logins = ("--requirepass", "app", "--masterauth", "app", "--user", "lvs", "on", f">{PASSWORD}", "+info")
        return (*ports, *tls, "--tls-replication", "yes", *logins)
