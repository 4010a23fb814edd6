# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Groups of database servers as their makers ship them, with the usual hardening, and the makers' own clients.

Only the check logs in with its account, which has no privileges, so no other login fills a cache for it.
"""

from __future__ import annotations

import json
import shutil
import signal
from abc import ABC, abstractmethod
from typing import TYPE_CHECKING

from netns import becomes
from service_servers import AS_POSTGRES, PGBIN, certificates
from unpacked_servers import CONDA, FOLDER

if TYPE_CHECKING:
    from pathlib import Path

    from netns import Host

PASSWORD = "t0p\u00a0s3cr3t"
"""SCRAM replaces its no-break space."""
START_LIMIT = 60


class Group(ABC):
    """Servers with one set of data. The first host gets the writes at the start."""

    size = 2
    stop_signal = signal.SIGTERM

    def __init__(self, hosts: dict[Host, str], folder: Path) -> None:
        """hosts: with their addresses."""
        self.hosts, self.addresses, self.folder = list(hosts), hosts, folder
        self.programs = {}
        folder.chmod(0o777)
        certificates(folder, list(hosts.values()))

    @property
    @abstractmethod
    def short_form(self) -> dict:
        """The keys of the service or of `track`."""

    @abstractmethod
    def create(self) -> None:
        """Make the data, and start all servers."""

    @abstractmethod
    def start(self, host: Host) -> None:
        """Start one server, and wait until it has its role."""

    @abstractmethod
    def write(self, client: Host, address: str) -> str:
        """Insert a row with the maker's client. Return the name of the server that took it, or the error."""

    @abstractmethod
    def fail(self, host: Host) -> None:
        """Make the server that gets the writes unfit for them, and another one fit."""

    def restart(self, host: Host) -> None:
        host.stop(self.programs[host], self.stop_signal, START_LIMIT)
        self.start(host)

    def launch(self, host: Host, *command: str) -> None:
        self.programs[host] = host.start("env", "-C", "/", *command, log=f"{self.folder}/{host.name}.log")

    def isolate(self, host: Host) -> None:
        """Cut a server off from the other servers only."""
        host.batch(*(f"route add blackhole {self.addresses[other]}" for other in self.hosts if other is not host))

    def print_logs(self) -> None:
        for path in sorted(self.folder.glob("*.log")):
            print(path.name, *path.read_text(errors="replace").splitlines()[-25:], sep="\n")


class Postgresql(Group):
    """A primary and its streaming replica, which admit only TLS and SCRAM. The check verifies the certificate."""

    stop_signal = signal.SIGINT
    programs_folder = PGBIN
    _as_postgres = ("env", "-C", "/", "HOME=/nonexistent", *AS_POSTGRES)
    rules = ("local all all trust", "hostssl replication all all trust", "hostssl all all all scram-sha-256")

    @property
    def short_form(self):
        verification = {"tls_verify": True, "tls_ca": f"{self.folder}/ca.pem", "tls_name": "lab", "tls_expiry": 0}
        return {"type": "postgresql", "login": "lvs", "password": PASSWORD, "PGSQL_CHECK": verification}

    def make_settings(self, host):
        shutil.chown(self.folder / "key.pem", "postgres")
        (self.folder / "key.pem").chmod(0o600)
        sockets = self.folder / f"{host.name}.sockets"
        sockets.mkdir(exist_ok=True)
        sockets.chmod(0o777)
        tls = {"ssl": "on", "ssl_cert_file": f"{self.folder}/cert.pem", "ssl_key_file": f"{self.folder}/key.pem"}
        return {
            **tls,
            "event_source": host.name,
            "unix_socket_directories": str(sockets),
            "shared_buffers": "8MB",
            "fsync": "off",
        }

    def create(self):
        primary, replica = self.hosts
        self._run(primary, "initdb", "-U", "postgres", "-E", "UTF8", "--locale=C", "--wal-segsize=1")
        (self.folder / primary.name / "pg_hba.conf").write_text("\n".join(self.rules))
        self.start(primary)
        self.add_accounts(primary)
        self._run(replica, "pg_basebackup", "-h", self.addresses[primary], "-U", "postgres", "-R", "-c", "fast")
        self.start(replica)

    def _run(self, host, program, *words):
        data = f"{self.folder}/{host.name}"
        host.run(*self._as_postgres, f"{self.programs_folder}/{program}", "-D", data, "--no-sync", *words)

    def add_accounts(self, host):
        """A read-only account of the check must not make the primary look like a standby."""
        accounts = (
            f"create role lvs login password '{PASSWORD}'; alter role lvs set default_transaction_read_only = on;"
            " create role app login password 'app'; create table writes (server text); grant all on writes to app"
        )
        assert self.administer(host, accounts) == ""

    def start(self, host):
        settings = {**self.make_settings(host), "listen_addresses": "*"}
        options = [f"--{name}={value}" for name, value in settings.items()]
        self.launch(
            host, *self._as_postgres, f"{self.programs_folder}/postgres", "-D", f"{self.folder}/{host.name}", *options
        )
        becomes(lambda: self.administer(host, "select 1"), "1", START_LIMIT)

    def _ask(self, host, target, query):
        command = (f"{self.programs_folder}/psql", "-XAtq", f"dbname=postgres client_encoding=UTF8 {target}")
        return host.run(*command, "-c", query, check=False).strip()

    def administer(self, host, query):
        return self._ask(host, f"host={self.folder}/{host.name}.sockets user=postgres", query)

    def write(self, client, address):
        """The name is in a setting without a use here, because Patroni gives all servers one cluster_name."""
        query = "insert into writes values (current_setting('event_source')) returning *"
        return self._ask(client, f"host={address} user=app password=app connect_timeout=5", query)

    def fail(self, host):
        """The former primary stays up, and is only made read-only. A read-only account could not see that."""
        assert self.administer(host, "alter role lvs reset default_transaction_read_only") == ""
        (replica,) = (other for other in self.hosts if other is not host)
        assert self.administer(host, "alter system set default_transaction_read_only = on") == ""
        assert self.administer(host, "select pg_reload_conf()") == "t"
        assert self.administer(replica, "select pg_promote()") == "t"


class Postgresql18(Postgresql):
    programs_folder = str(CONDA / "postgresql-18/bin")


class Patroni(Postgresql):
    """Its REST API speaks only TLS, which the short form does not mention."""

    stop_signal = signal.SIGTERM
    _TREE = FOLDER.parent / "patroni/tree"
    _UNPACKED = ("env", "-i", "LANG=C.UTF-8", f"PATH={_TREE}/usr/bin:/usr/bin:/bin", f"PYTHONPATH={_TREE}/usr/lib/python3/dist-packages")  # fmt: skip

    @property
    def short_form(self):
        return {"type": "postgresql", "patroni": True}

    def create(self):
        leader, replica = self.hosts
        url = f"http://{self.addresses[leader]}:2379"
        urls = ("--listen-client-urls", url, "--advertise-client-urls", url)
        leader.start(*self._UNPACKED, "etcd", "--data-dir", f"{self.folder}/etcd", *urls, log=f"{self.folder}/etcd.log")
        self.start(leader)
        self.add_accounts(leader)
        self.start(replica)

    def start(self, host):
        address, path = self.addresses[host], self.folder / f"{host.name}.yml"
        tls = {"certfile": f"{self.folder}/cert.pem", "keyfile": f"{self.folder}/key.pem"}
        account = {"username": "postgres", "password": "postgres"}
        settings = {
            "scope": "lab",
            "name": host.name,
            "etcd3": {"host": f"{self.addresses[self.hosts[0]]}:2379"},
            "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{address}:8008", **tls},
            "ctl": {"cacert": f"{self.folder}/ca.pem"},
            "bootstrap": {"dcs": {"loop_wait": 2}, "initdb": ["no-sync", {"locale": "C"}, {"encoding": "UTF8"}]},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": "0.0.0.0:5432",
                "connect_address": f"{address}:5432",
                "data_dir": f"{self.folder}/{host.name}",
                "bin_dir": self.programs_folder,
                "pgpass": f"{self.folder}/{host.name}.pgpass",
                "basebackup": {"checkpoint": "fast"},
                "pg_hba": self.rules,
                "authentication": {"superuser": account, "replication": {**account, "username": "replicator"}},
                "parameters": self.make_settings(host),
            },
        }
        path.write_text(json.dumps(settings))
        self.launch(host, *AS_POSTGRES, *self._UNPACKED, f"HOME={self.folder}", "patroni", str(path))
        becomes(lambda: self._request(host, "health"), "200", START_LIMIT)

    def _request(self, host, page, *options):
        quiet = ("-sk", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}")
        return host.run("curl", *quiet, *options, f"https://127.0.0.1:8008/{page}", check=False)

    def restart(self, host):
        """Patroni would answer the end of its leader's process with a failover, so there it restarts PostgreSQL."""
        if self._request(host, "primary") == "200":
            assert self._request(host, "restart", "-d", "{}") == "200"
        else:
            super().restart(host)

    def fail(self, host):
        (candidate,) = (other for other in self.hosts if other is not host)
        becomes(lambda: self.administer(host, "select state from pg_stat_replication"), "streaming", START_LIMIT)
        request = json.dumps({"leader": host.name, "candidate": candidate.name})
        becomes(lambda: self._request(host, "switchover", "-d", request), "200", START_LIMIT)


class Mysql(Group):
    """A source and its replica, with the default login method and their own certificates. They admit only TLS."""

    prefix = CONDA / "mysql-8.4"
    small = (
        "--innodb-buffer-pool-size=16M",
        "--innodb-redo-log-capacity=8M",
        "--innodb-use-native-aio=0",
        "--mysqlx=0",
    )
    accounts = (
        f"create user lvs identified by '{PASSWORD}'; create user app identified by 'app'; create database shop;"
        " create table shop.writes (id serial primary key); grant insert on shop.* to app;"
        " create user copy identified by 'copy'; grant replication slave on *.* to copy;"
        " grant replication client on *.* to lvs;"
    )

    @property
    def short_form(self):
        return {"type": "mysql", "login": "lvs", "password": PASSWORD}

    @property
    def server(self):
        return (f"{self.prefix}/bin/mysqld", "--no-defaults", "--user=root", *self.small)

    @property
    def client(self):
        return (f"{self.prefix}/bin/mysql", "--no-defaults")

    def initialize(self):
        first = self.folder / self.hosts[0].name
        (self.folder / "accounts.sql").write_text(self.accounts.replace("; ", ";\n"))
        self.hosts[0].run(*self.server, "--initialize-insecure", f"--datadir={first}", f"--init-file={self.folder}/accounts.sql")  # fmt: skip
        (first / "auto.cnf").unlink()  # each server makes its own UUID
        for host in self.hosts[1:]:
            shutil.copytree(first, self.folder / host.name)

    def create(self):
        self.initialize()
        source, replica = self.hosts
        for host in self.hosts:
            self.start(host)
        origin = f"source_host = '{self.addresses[source]}', source_user = 'copy', source_password = 'copy'"
        options = "source_ssl = 1, source_auto_position = 1, source_connect_retry = 1, source_retry_count = 86400"
        follow = f"change replication source to {origin}, {options}; start replica"
        assert self.administer(replica, follow) == ""

    def list_options(self, host):
        role = ("--relay-log=relay", f"--super-read-only={int(host is not self.hosts[0])}")
        return ("--require-secure-transport", "--gtid-mode=on", "--enforce-gtid-consistency", *role)

    def start(self, host, *more):
        own = (f"--datadir={self.folder}/{host.name}", f"--socket={self.folder}/{host.name}.socket")
        identity = (f"--server-id={self.hosts.index(host) + 1}", f"--report-host={self.addresses[host]}")
        self.launch(host, *self.server, *own, *identity, "--skip-name-resolve", *self.list_options(host), *more)
        becomes(lambda: self.administer(host, "select 1"), "1", START_LIMIT)

    def _ask(self, host, query, *target):
        words = (*self.client, "-N", "--default-character-set=utf8mb4", "--connect-timeout=5", *target, "-e", query)
        return host.run("timeout", "60", *words, check=False).strip()

    def administer(self, host, query):
        return self._ask(host, query, "-S", f"{self.folder}/{host.name}.socket")

    def write(self, client, address):
        query = "insert into shop.writes values (); select @@report_host"
        last_line = self._ask(client, query, "-h", address, "-u", "app", "-papp").rpartition("\n")[2]
        return next((host.name for host, own in self.addresses.items() if own == last_line), last_line)

    def fail(self, host):
        (replica,) = (other for other in self.hosts if other is not host)
        assert self.administer(host, "set global super_read_only = on") == ""
        assert self.administer(replica, "stop replica; reset replica all; set global read_only = off") == ""


class Mysql9(Mysql):
    prefix = CONDA / "mysql-9"


class GroupReplication(Mysql):
    """Three members that all accept writes."""

    size = 3
    accounts = Mysql.accounts + " grant select on performance_schema.replication_group_members to lvs;"

    def list_options(self, host):
        settings = {
            "group-name": "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
            "local-address": f"{self.addresses[host]}:33061",
            "group-seeds": ",".join(f"{address}:33061" for address in self.addresses.values()),
            "single-primary-mode": "off",
            "start-on-boot": "off",
            "recovery-use-ssl": "on",
        }
        group = [f"--group-replication-{name}={value}" for name, value in settings.items()]
        return (*super().list_options(host), "--plugin-load-add=group_replication.so", "--super-read-only", *group)

    def create(self):
        self.initialize()
        for host in self.hosts:
            self.start(host)

    def start(self, host):
        is_first = not self.programs
        super().start(host)
        bootstrap = f"set global group_replication_bootstrap_group = {int(is_first)}"
        assert self.administer(host, f"{bootstrap}; start group_replication user = 'copy', password = 'copy'") == ""
        becomes(lambda: self.administer(host, "select @@read_only"), "0", START_LIMIT)

    def fail(self, host):
        self.isolate(host)


class GroupReplication9(GroupReplication):
    prefix = Mysql9.prefix


class Galera(Mysql):
    """Three nodes of Debian's MariaDB, which has no TLS until it is given a certificate."""

    size = 3
    prefix = FOLDER.parent / "galera/tree/usr"
    _UNPACKED = ("env", f"LD_LIBRARY_PATH={prefix}/lib/x86_64-linux-gnu", f"PATH={prefix}/bin:{prefix}/sbin:/usr/sbin:/usr/bin")  # fmt: skip
    small = ("--innodb-buffer-pool-size=16M", "--innodb-log-file-size=8M", "--innodb-use-native-aio=0")

    @property
    def server(self):
        return (*self._UNPACKED, "mariadbd", "--no-defaults", f"--basedir={self.prefix}", "--user=nobody", *self.small)

    @property
    def client(self):
        return (*self._UNPACKED, "mariadb", "--no-defaults", "--ssl")

    def list_options(self, host):
        return (
            *("--require-secure-transport", f"--ssl-cert={self.folder}/cert.pem", f"--ssl-key={self.folder}/key.pem"),
            *("--binlog-format=row", "--wsrep-on", f"--wsrep-provider={self.prefix}/lib/galera/libgalera_smm.so"),
            *("--wsrep-provider-options=gcache.size=8M", f"--wsrep-node-address={self.addresses[host]}"),
            f"--wsrep-cluster-address=gcomm://{','.join(self.addresses.values())}",
        )

    def create(self):
        """The other nodes get their data by rsync, whose daemon would not write as root."""
        first, *others = self.hosts
        options = ("--no-defaults", f"--basedir={self.prefix}", f"--datadir={self.folder}/{first.name}", *self.small)
        for host in self.hosts:
            (self.folder / host.name).mkdir()
            shutil.chown(self.folder / host.name, "nobody")
        first.run(*self._UNPACKED, "mariadb-install-db", *options, "--user=nobody", "--skip-test-db")
        self.start(first, "--wsrep-new-cluster")
        assert self.administer(first, self.accounts) == ""
        for host in others:
            self.start(host)

    def start(self, host, *more):
        super().start(host, *more)
        state = "show status like 'wsrep_local_state_comment'"
        becomes(lambda: self.administer(host, state).split()[-1:], ["Synced"], START_LIMIT)

    def fail(self, host):
        self.isolate(host)
