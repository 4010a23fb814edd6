# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operator does to a group of databases, for counting_site.py. The servers have their makers' defaults.

Small buffers, `fsync` off and a short pause before a replica connects again only save time. Long because it has a
class for each kind of database.
"""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import shutil
import signal
import subprocess
import time
from abc import abstractmethod
from pathlib import Path

import shipped_databases as shipped
from netns import SLOWER, becomes, wait
from numbered_rows import MysqlSession, PostgresqlSession, RedisSession, SentinelSession, Session
from service_servers import MARIADB
from shipped_databases import PASSWORD, START_LIMIT
from unpacked_servers import CONDA

EVENTS = ("crash", "return", "power cut", "rebuild", "switchover", "backup", "standby", "restart")
"""The first server crashes, so the order of the list favours it while it is stale."""
MISHAPS = ("old backup", "idle promotion", "empty primary", "partition")
"""In each, a server accepts writes without having the data."""


class Operated(shipped.Group):
    """`primary` is the true one: as soon as the operator has promoted it, or the database itself names it."""

    events = EVENTS
    session: type[Session]
    administrator = ""
    are_equal = False
    """Every server may take the writes, but only one at a time."""
    is_pair = False
    """Either server may have rows that the other lacks."""
    gives_way = False
    """A server tells when a backup blocks it."""
    lacks_grant = False
    """The check cannot see which of two writable servers is the replica."""
    overlap = 0.0
    """Seconds after a switchover in which no check can know of it, while the former primary still acknowledges."""
    lock_query: str
    writable_query: str
    """Gives 1 where HAProxy's usual script reports success."""
    haproxy_check = "option httpchk\n default-server addr 127.0.0.1"

    def __init__(self, hosts, folder):
        super().__init__(hosts, folder)
        self.first = self.primary = self.hosts[0]
        self._markers = itertools.count(1)

    def list_others(self, host):
        return [other for other in self.hosts if other is not host]

    def connect(self, host):
        return contextlib.closing(self.session(self.addresses[host], self.administrator, START_LIMIT * SLOWER))

    def ask(self, host, *queries):
        """Return the values of the last response."""
        with self.connect(host) as session:
            return [session.ask(query) for query in queries][-1]

    def administer(self, host, query):
        """Like `ask`, but an error is returned."""
        try:
            return "\t".join(self.ask(host, *query.strip("; ").split("; ")))
        except OSError as error:
            return repr(error)

    def is_writable(self, host):
        return self.administer(host, self.writable_query) == "1"

    def list_rows(self):
        return set(map(int, self.ask(self.primary, self.session.list_rows)))

    def await_copies(self, source, targets):
        """Wait until all that `source` has now is on the targets."""
        marker = str(next(self._markers))
        self.ask(source, self.session.insert.format(marker))
        for host in targets:
            has_marker = lambda host=host: marker in self.administer(host, self.session.list_rows).split()  # noqa: E731
            assert wait(has_marker, START_LIMIT, 0.2) is not None, f"{host.name} does not follow {source.name}"

    def await_replicas(self):
        self.await_copies(self.primary, self.list_others(self.primary))

    def await_election(self, candidates):
        """For a database that promotes a server by itself."""
        assert wait(lambda: any(map(self.is_writable, candidates)), START_LIMIT, 0.1) is not None
        self.primary = next(filter(self.is_writable, candidates))

    def is_running(self, host):
        return self.programs[host].poll() is None

    def stop(self, host):
        host.stop(self.programs[host], self.stop_signal, START_LIMIT)

    def kill(self, host):
        """Some processes of a server have their own session, but all work in its data directory."""
        if self.is_running(host):
            host.stop(self.programs[host], signal.SIGKILL)
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "cwd").readlink() == self.folder / host.name:
                    os.kill(int(process.name), signal.SIGKILL)

    def restart_primary(self, seconds):
        """Nobody promotes another server meanwhile."""
        host = self.primary
        self.stop(host)
        time.sleep(seconds)
        self.start(host)

    def rebuild(self, host):
        self.stop(host)
        shutil.rmtree(self.folder / host.name)
        self.join(host)

    @contextlib.contextmanager
    def lock(self):
        with self.connect(self.primary) as session:
            session.ask(self.lock_query)
            yield

    def open_all(self):
        """Give the servers the defaults again that a switchover has changed, as their next restart would."""

    def revive(self, host):
        """Start a stopped replica from an old backup of the primary, without replication."""
        raise NotImplementedError

    def start_empty(self, host):
        """Start a host without data, as configuration management would."""
        raise NotImplementedError

    def break_replication(self, host):
        """The replica goes on trying to connect."""
        raise NotImplementedError

    def detach(self, host):
        """Promote a replica, whatever it has."""
        raise NotImplementedError

    @abstractmethod
    def promote(self):
        """Replace the primary, which is dead."""

    @abstractmethod
    def join(self, host):
        """Make a member of a host without data."""

    @abstractmethod
    def switch_over(self):
        """The maker's planned change of the primary."""


class Postgresql(Operated, shipped.Postgresql):
    events = (*EVENTS, *MISHAPS, "upgrade")
    session, administrator = PostgresqlSession, "postgres"
    rules = ("host all lvs all scram-sha-256", "host all,replication all all trust", "local all all trust")
    lock_query = "begin; lock table numbers in share mode"
    writable_query = "select 1 where not pg_is_in_recovery()"

    @property
    def short_form(self):
        return {"type": "postgresql", "login": "lvs", "password": PASSWORD}

    def add_accounts(self, host):
        accounts = (f"create role lvs login password '{PASSWORD}'", "create role app login")
        self.ask(host, *accounts, "create table numbers (number int primary key)", "grant insert on numbers to app")

    def promote(self):
        (replica,) = self.list_others(self.primary)
        self.detach(replica)
        self.primary = replica

    def detach(self, host):
        assert self.ask(host, "select pg_promote()") == ["t"]

    def revive(self, host):
        """What it had at its stop is the backup, and its recovery ends on a new timeline."""
        (self.folder / host.name / "standby.signal").rename(self.folder / host.name / "recovery.signal")
        (self.folder / host.name / "postgresql.auto.conf").write_text("restore_command = 'false'")
        self.start(host)
        becomes(lambda: self.is_writable(host), True, START_LIMIT)

    def start_empty(self, host):
        self._run(host, "initdb", "-U", "postgres", "-E", "UTF8", "--locale=C", "--wal-segsize=1")
        (self.folder / host.name / "pg_hba.conf").write_text("\n".join(self.rules))
        self.start(host)
        self.add_accounts(host)

    def upgrade(self, host):
        """Run pg_upgrade on a stopped server, and start it. From now on, all servers start with the new version."""
        data, old_data = self.folder / host.name, self.folder / f"{host.name}.old"
        data.rename(old_data)
        old_programs, self.programs_folder = self.programs_folder, shipped.Postgresql18.programs_folder
        self._run(
            host, "initdb", "-U", "postgres", "-E", "UTF8", "--locale=C", "--wal-segsize=1", "--no-data-checksums"
        )
        shutil.copy(old_data / "pg_hba.conf", data)
        program = ("env", "-C", str(self.folder), f"{self.programs_folder}/pg_upgrade", "-U", "postgres", "--no-sync")
        host.run(*self._as_postgres, *program, "--link", "-b", old_programs, "-d", str(old_data), "-D", str(data))
        self.start(host)

    def break_replication(self, host):
        self.ask(host, "alter system set primary_conninfo = 'host=127.0.0.1 port=1'", "select pg_reload_conf()")

    def join(self, host):
        self._run(host, "pg_basebackup", "-h", self.addresses[self.primary], "-U", "postgres", "-R", "-c", "fast")
        self.start(host)

    def switch_over(self):
        former = self.primary
        self.stop(former)
        self.promote()
        (self.folder / former.name / "standby.signal").touch()
        origin = f"primary_conninfo = 'host={self.addresses[self.primary]} user=postgres'"
        (self.folder / former.name / "postgresql.auto.conf").write_text(origin)
        self.start(former)


class Patroni(Postgresql, shipped.Patroni):
    events = EVENTS
    short_form = shipped.Patroni.short_form
    stop_signal = signal.SIGTERM
    haproxy_check = "option httpchk OPTIONS /primary\n default-server port 8008 check-ssl verify none"

    def promote(self):
        self.await_election(self.list_others(self.primary))

    def join(self, host):
        self.start(host)

    def switch_over(self):
        (candidate,) = self.list_others(self.primary)
        request = json.dumps({"leader": self.primary.name, "candidate": candidate.name})
        # Patroni responds only a while after the promotion, and refuses a candidate until it has seen it run.
        curl = ("curl", "-skf", "--noproxy", "*", "--retry", "60", "--retry-delay", "1", "--retry-all-errors")
        self.primary.start(*curl, "-d", request, "https://127.0.0.1:8008/switchover", log=f"{self.folder}/curl.log")
        self.await_election([candidate])

    def restart_primary(self, _seconds):
        assert self._request(self.primary, "restart", "-d", "{}") == "200"


class Mysql(Operated, shipped.Mysql):
    """A source and its replica, on which `read_only` is off too."""

    events = (*EVENTS, *MISHAPS)
    session, administrator = MysqlSession, "root"
    grant = "replication client"
    lock_query = "flush tables with read lock"
    writable_query = "select not @@read_only"
    options = ("--gtid-mode=on", "--enforce-gtid-consistency")
    password_query = "change replication source to source_password = '{}'"
    follow_query = (
        "change replication source to source_host = '{}', source_user = 'copy', source_password = 'copy',"
        " source_ssl = 1, source_auto_position = 1, source_connect_retry = 1, source_retry_count = 86400"
    )

    def __init__(self, hosts, folder):
        super().__init__(hosts, folder)
        self.server_ids = {host: number for number, host in enumerate(self.hosts, 1)}

    @property
    def accounts(self):
        return (
            f"create user lvs identified by '{PASSWORD}'; grant {self.grant} on *.* to lvs; create database shop;"
            " create table shop.numbers (number int primary key); create user app; grant insert on shop.* to app;"
            " create user copy identified by 'copy'; grant replication slave on *.* to copy;"
        )

    def connect(self, host):
        return contextlib.closing(MysqlSession(f"{self.folder}/{host.name}.socket", "root", START_LIMIT * SLOWER))

    def list_options(self, host):
        """The host's name is in a setting without a use here."""
        return (
            f"--server-id={self.server_ids[host]}",
            f"--report-user={host.name}",
            "--relay-log=relay",
            *self.options,
        )

    def initialize(self):
        """Make a backup with the accounts and an empty table."""
        (self.folder / "accounts.sql").write_text(self.accounts.replace("; ", ";\n"))
        files = (f"--datadir={self.folder}/backup", f"--init-file={self.folder}/accounts.sql")
        self.first.run(*self.server, "--initialize-insecure", *files)
        (self.folder / "backup/auto.cnf").unlink()  # each server makes its own UUID

    def create(self):
        self.initialize()
        for host in self.hosts:
            self.join(host)

    def restore(self, host):
        """With its former id, a server would skip the rows that it once wrote."""
        shutil.copytree(self.folder / "backup", self.folder / host.name)
        self.server_ids[host] += len(self.hosts)

    def join(self, host):
        self.restore(host)
        self.start(host)
        if host is not self.primary:
            self.follow(host, self.primary)

    def follow(self, host, source):
        self.ask(host, self.follow_query.format(self.addresses[source]), "start replica")

    def promote(self):
        (replica,) = self.list_others(self.primary)
        applied = "has read all relay log"
        assert wait(lambda: applied in self.administer(replica, "show processlist"), START_LIMIT) is not None
        self.detach(replica)
        self.primary = replica

    def detach(self, host):
        self.ask(host, "stop replica", "reset replica all", "set global read_only = off")

    def revive(self, host):
        shutil.rmtree(self.folder / host.name)
        self.start_empty(host)

    def start_empty(self, host):
        self.restore(host)
        self.start(host)

    def break_replication(self, host):
        self.ask(host, "stop replica", self.password_query.format("wrong"), "start replica")

    def switch_over(self):
        former = self.primary
        self.ask(former, "set global read_only = on")
        self.await_replicas()
        self.promote()
        self.follow(former, self.primary)

    def open_all(self):
        for host in self.hosts:
            self.ask(host, "set global read_only = off")


class Mariadb(Mysql):
    """At the rollback, only the directors' disks tell that the first server, which accepts writes, is stale."""

    events = ("crash", "return", "power cut", "rollback", "rebuild", "switchover", "backup", "standby", "restart", *MISHAPS)  # fmt: skip
    grant = "slave monitor"
    server = ("mariadbd", *MARIADB)
    options = ("--log-bin=binlog", "--log-slave-updates")
    password_query = "change master to master_password = '{}'"
    follow_query = (
        "change master to master_host = '{}', master_user = 'copy', master_password = 'copy',"
        " master_use_gtid = slave_pos, master_connect_retry = 1"
    )

    def list_options(self, host):
        return (*super().list_options(host), f"--gtid-domain-id={self.server_ids[host]}")

    def initialize(self):
        (self.folder / "backup/mysql").mkdir(parents=True)
        tables = [Path(f"/usr/share/mysql/mysql_system_{name}.sql").read_text() for name in ("tables", "tables_data")]
        script = ("use mysql;", "set @auth_root_socket = null;", *tables, "flush privileges;", *self.accounts.replace("; ", ";\n").splitlines())  # fmt: skip
        command = (*self.server, f"--datadir={self.folder}/backup", "--bootstrap")
        subprocess.run(command, input="\n".join(script), text=True, check=True)

    def follow(self, host, source):
        self.ask(host, "set global gtid_slave_pos = @@gtid_current_pos")
        super().follow(host, source)


class Mysql9(Mysql):
    prefix = shipped.Mysql9.prefix


class MariadbWithoutGrant(Mariadb):
    grant, lacks_grant, events = "usage", True, ("restart",)


class MysqlWithoutGrant(Mysql):
    grant, lacks_grant, events = "usage", True, ("restart",)


class Equals(Mysql):
    """Nobody promotes a server. `primary` is the one that the database's own client uses."""

    events, are_equal = EVENTS, True

    def promote(self):
        self.primary = self.list_others(self.primary)[0]

    def restart_primary(self, seconds):
        host = self.primary
        self.promote()
        self.stop(host)
        time.sleep(seconds)
        self.start(host)

    def list_rows(self):
        for host in self.list_others(self.primary):
            if all(map(self.is_running, self.hosts)):
                self.await_copies(host, [self.primary])
        return super().list_rows()

    def switch_over(self):
        """Leave only the first server writable, until `open_all`."""
        self.primary = self.first
        for host in self.list_others(self.first):
            self.ask(host, "set global read_only = on")


class MysqlPair(Equals):
    """Each replicates from the other."""

    events, is_pair = (*EVENTS, "broken pair"), True

    def mend_replication(self, host):
        self.ask(host, "stop replica", self.password_query.format("copy"), "start replica")

    def create(self):
        super().create()
        self.follow(*self.hosts)

    def rebuild(self, host):
        """The host must be read-only, or its last rows would go with its data."""
        self.await_copies(host, [self.primary])
        self.ask(self.primary, "stop replica")
        super().rebuild(host)
        self.await_replicas()
        self.follow(self.primary, host)


class MariadbPair(MysqlPair, Mariadb):
    pass


class Galera(Equals, shipped.Galera):
    """A joining node gets its data by rsync, which blocks the donor."""

    gives_way = True
    grant = Mariadb.grant
    writable_query = (
        "select variable_value = 4 and not @@read_only from information_schema.global_status"
        " where variable_name = 'wsrep_local_state'"
    )
    create = shipped.Galera.create

    def list_options(self, host):
        own = (f"--report-user={host.name}", "--require-secure-transport=0", "--skip-ssl")
        return (*shipped.Galera.list_options(self, host), *own)

    def join(self, host):
        (self.folder / host.name).mkdir()
        shutil.chown(self.folder / host.name, "nobody")
        self.start(host)

    @contextlib.contextmanager
    def lock(self):
        with super().lock():
            self.promote()
            yield


class GroupReplication(Mysql):
    """Three members with one primary. As in MySQL's manual, a server that starts is writable and outside the group."""

    size = 3
    events = ("crash", "return", "power cut", "switchover", "rebuild", "backup", "standby", "restart")
    writable_query = (
        "select member_state = 'ONLINE' and not @@read_only from performance_schema.replication_group_members"
        " where member_id = @@server_uuid"
    )

    def __init__(self, hosts, folder):
        super().__init__(hosts, folder)
        self.members = []

    @property
    def accounts(self):
        return super().accounts + " grant select on performance_schema.replication_group_members to lvs;"

    def list_options(self, host):
        settings = {
            "group-name": "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
            "local-address": f"{self.addresses[host]}:33061",
            "group-seeds": ",".join(f"{address}:33061" for address in self.addresses.values()),
            "start-on-boot": "off",
            "recovery-use-ssl": "on",
        }
        group = [f"--group-replication-{name}={value}" for name, value in settings.items()]
        return (*super().list_options(host), "--plugin-load-add=group_replication.so", *group)

    def list_others(self, host):
        return [member for member in self.members if member is not host]

    def join(self, host):
        self.restore(host)
        self.start(host)
        self._enter(host)

    def _enter(self, host):
        bootstrap = "set global group_replication_bootstrap_group = "
        start = "start group_replication user = 'copy', password = 'copy'"
        self.ask(host, f"{bootstrap}{int(not self.members)}", start, f"{bootstrap}0")
        state = "select member_state from performance_schema.replication_group_members where member_id = @@server_uuid"
        becomes(lambda: self.administer(host, state), "ONLINE", START_LIMIT)
        self.members.append(host)
        self.await_election(self.members)

    def promote(self):
        self.members.remove(self.primary)
        self.await_election(self.members)

    def switch_over(self):
        candidate = self.list_others(self.primary)[0]
        (uuid,) = self.ask(candidate, "select @@server_uuid")
        self.ask(candidate, f"select group_replication_set_as_primary('{uuid}')")
        self.await_election([candidate])

    def open_all(self):
        """The group itself sets `read_only`."""

    def restart_primary(self, seconds):
        """The group elects another as soon as the primary leaves it."""
        host = self.primary
        self.programs[host].terminate()
        self.promote()
        self.stop(host)
        time.sleep(seconds)
        self.start(host)
        self._enter(host)


class Redis(Operated):
    """Three servers, each with a Sentinel beside it."""

    size, session = 3, RedisSession
    events, overlap = (*EVENTS, "idle promotion"), 1.0
    lock_query = "client pause 600000 write"
    short_form = {"type": "redis"}  # noqa: RUF012
    haproxy_check = "option tcp-check\n tcp-check send info\\ replication\\r\\n\n tcp-check expect string role:master"
    write = fail = None

    def create(self):
        for host in self.hosts:
            self.join(host)
        self.await_copies(self.primary, self.list_others(self.primary))
        for host in self.hosts:
            path = self.folder / f"{host.name}.sentinel"
            path.write_text(f"sentinel monitor lab {self.addresses[self.primary]} 6379 2\n")
            host.start(f"{CONDA}/redis/bin/redis-server", str(path), "--sentinel", log=f"{path}.log")

    def join(self, host):
        (folder := self.folder / host.name).mkdir()
        role = "" if host is self.primary else f"replicaof {self.addresses[self.primary]} 6379\n"
        (folder / "conf").write_text(f"protected-mode no\ndir {folder}\nsyslog-ident {host.name}\n{role}")
        self.start(host)

    def start(self, host):
        self.launch(host, f"{CONDA}/redis/bin/redis-server", f"{self.folder}/{host.name}/conf")
        becomes(lambda: self.administer(host, "ping"), "PONG", START_LIMIT)

    def break_replication(self, host):
        self.ask(host, "config set masterauth wrong", "config set masteruser nobody", "client kill type master")

    def detach(self, host):
        self.ask(host, "replicaof no one")

    def _ask_sentinel(self, host, query):
        try:
            with contextlib.closing(SentinelSession(self.addresses[host])) as session:
                return session.ask(f"sentinel {query} lab")
        except OSError:
            return []

    def await_replicas(self):
        """Each Sentinel must also know the others, and that both replicas follow."""
        super().await_replicas()
        for host in self.hosts:
            becomes(lambda host=host: self._ask_sentinel(host, "sentinels").count("sentinel"), 2, START_LIMIT)
            becomes(lambda host=host: self._ask_sentinel(host, "replicas").count("ok"), 2, START_LIMIT)

    def promote(self):
        others = {self.addresses[host]: host for host in self.list_others(self.primary)}

        def find_named():
            return others.keys() & set(self._ask_sentinel(self.first, "get-master-addr-by-name"))

        assert wait(find_named, START_LIMIT, 0.05) is not None
        self.primary = others[find_named().pop()]

    def switch_over(self):
        becomes(lambda: self._ask_sentinel(self.first, "failover"), ["OK"], START_LIMIT)
        self.promote()

    @contextlib.contextmanager
    def lock(self):
        with super().lock():
            yield
        self.ask(self.primary, "client unpause")


class LoneRedis(Redis):
    """Without Sentinel, which would undo a mishap. An empty primary is left out, because Redis copies it to its replica."""

    size, events = 2, ("old backup", "idle promotion", "partition")

    def create(self):
        for host in self.hosts:
            self.join(host)

    def await_replicas(self):
        Operated.await_replicas(self)

    def revive(self, host):
        """The snapshot of its stop is the backup."""
        path = self.folder / host.name / "conf"
        path.write_text(path.read_text().partition("replicaof")[0])
        self.start(host)

    def start_empty(self, host):
        self.join(host)
