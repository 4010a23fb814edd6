# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types https, dns and tcp, with the servers that users install and their real clients."""

from __future__ import annotations

import contextlib
import itertools
import os
import signal
import tempfile
import time
from pathlib import Path
from typing import ClassVar

import pytest
import service_servers
from netns import Host, becomes
from quick_start import Cluster, Site
from unpacked_servers import CONDA

pytestmark = pytest.mark.uml(limit=900, mem="1G")

UPSTREAM, ANSWER, SITE = "10.0.0.9", "192.0.2.99", "shop.example"
DIG_TREE = CONDA.parent / "dig/tree/usr"
DIG = ("env", f"LD_LIBRARY_PATH={DIG_TREE}/lib/x86_64-linux-gnu", f"PATH={DIG_TREE}/bin:/usr/bin", "dig")
NAMES = (f"h{number}.example.org" for number in itertools.count())


class Server:
    """One server on one host. short_form: its service."""

    short_form: ClassVar[dict]

    def __init__(self, host: Host, home: Path) -> None:
        self.host, self.home = host, home
        self.conf, self.log = home / "conf", home / "log"
        self.command = self.configure()
        self.start()

    def configure(self) -> list[str]:
        """Write its files, and return its command."""
        raise NotImplementedError

    @staticmethod
    def serves(client: Host, address: str) -> bool:
        raise NotImplementedError

    def start(self) -> None:
        self.program = self.host.start(*self.command, log=str(self.log))
        becomes(lambda: self.serves(self.host, "127.0.0.1"), True, 20)

    def stop(self) -> None:
        self.host.stop(self.program)

    def fail(self) -> None:
        self.stop()


class Resolver(Server):
    short_form: ClassVar = {"type": "dns"}

    @staticmethod
    def serves(client, address):
        dig = (*DIG, "+short", "+tries=1", "+time=2", f"@{address}", next(NAMES))
        return all(ANSWER in client.run(*dig, transport, check=False) for transport in ("+notcp", "+tcp"))

    def fail(self):
        """Its queries to the upstream get lost, while its responses still reach that host."""
        self.host.batch(f"rule add to {UPSTREAM} dport 53 blackhole")


class Dnsmasq(Resolver):
    def configure(self):
        return ["dnsmasq", "-k", "-C", "/dev/null", "--pid-file=", "-8", "-", "--no-resolv", f"--server={UPSTREAM}"]


class Unbound(Resolver):
    def configure(self):
        self.conf.write_text(f"""server:
  interface-automatic: yes
  access-control: 10.0.0.0/8 allow
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
forward-zone:
  name: "."
  forward-addr: {UPSTREAM}
""")
        return ["unbound", "-d", "-c", str(self.conf)]


class WebServer(Server):
    short_form: ClassVar = {"type": "https", "virtualhost": SITE}

    @staticmethod
    def serves(client, address):
        curl = ("curl", "-sk", "-m", "5", "--noproxy", "*", "--resolve", f"{SITE}:443:{address}", f"https://{SITE}/")
        return client.run(*curl, check=False) == "welcome"

    def fail(self):
        """It hangs, and its kernel still accepts connections."""
        os.killpg(self.program.pid, signal.SIGSTOP)


class Nginx(WebServer):
    def configure(self):
        service_servers.certificates(self.home)
        self.conf.write_text(f"""daemon off; pid {self.home}/pid; events {{ }}
http {{
  access_log off;
  ssl_certificate {self.home}/cert.pem; ssl_certificate_key {self.home}/key.pem;
  server {{ listen 443 ssl default_server; ssl_reject_handshake on; }}
  server {{ listen 443 ssl; server_name {SITE}; return 200 welcome; }}
}}
""")
        return ["nginx", "-c", str(self.conf), "-e", "stderr"]


class Caddy(WebServer):
    def configure(self):
        self.conf.write_text(f"{{\nskip_install_trust\n}}\n{SITE} {{\ntls internal\nrespond welcome\n}}\n")
        caddy = (f"{CONDA}/caddy/bin/caddy", "run", "--adapter", "caddyfile", "--config", str(self.conf))
        return ["env", f"XDG_DATA_HOME={self.home}", f"XDG_CONFIG_HOME={self.home}", *caddy]


class Openssh(Server):
    short_form: ClassVar = {"type": "tcp", "port": 22}

    def configure(self):
        self.host.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{self.home}/key")
        self.conf.write_text(f"HostKey {self.home}/key\nPidFile none\nLogLevel VERBOSE\n")
        Path("/var/empty").mkdir(exist_ok=True)
        self.host.run("sh", "-c", "getent passwd sshd || useradd --system --no-log-init sshd")
        return [f"{CONDA}/openssh/bin/sshd", "-D", "-e", "-f", str(self.conf)]

    @staticmethod
    def serves(client, address):
        return "ssh-ed25519" in client.run("ssh-keyscan", "-t", "ed25519", address, check=False)


class Deployment:
    """One director and two servers. The client's host is also the upstream of resolvers."""

    def __init__(self, stack: contextlib.ExitStack, kind: type[Server], short_form: dict) -> None:
        self.site = site = stack.enter_context(contextlib.closing(Site(web=False)))
        home = stack.enter_context(tempfile.TemporaryDirectory(dir="/run", ignore_cleanup_errors=True))
        stack.callback(lambda: [print(log.read_text()[-2000:]) for log in Path(home).glob("*/log")])
        if issubclass(kind, Resolver):
            upstream = ("dnsmasq", "-k", "-C", "/dev/null", "--pid-file=", "--no-resolv", f"--address=/#/{ANSWER}")
            site.client.start(*upstream, log=f"{home}/upstream")
        self.servers = [kind(host, Path(tempfile.mkdtemp(dir=home))) for host in site.servers.values()]
        cluster = Cluster(site, "agent", count=1)
        cluster.install({"vip": cluster.vip, "services": [{**short_form, "real_servers": "real_servers"}]})
        self.vip, (self.director,) = cluster.vip, cluster.directors
        stack.callback(self.director.cut)
        stack.callback(lambda: print(self.director.log()))
        cluster.start(self.director)
        becomes(lambda: self.director.has(self.vip), True, 30)

    def list_checks(self, server: Server | None = None) -> list[dict]:
        """Those of one server, or of all."""
        prefix = f"[{self.site.addresses[server.host.name]}]" if server else ""
        services = (self.director.status()["checker"] or {}).get("services", ())
        rows = (row for service in services for row in service["servers"] if row["name"].startswith(prefix))
        return [check for row in rows for check in row["checks"]]

    def await_serving(self, *servers: Server, limit: float = 10) -> None:
        """Wait until only these get clients, and see that all requests succeed."""
        addresses = {self.site.addresses[server.host.name] for server in servers}
        becomes(lambda: {name.partition(":")[0] for name in self.director.real_servers()}, addresses, limit)
        assert all(servers[0].serves(self.site.client, self.vip) for _request in range(4))


@pytest.mark.parametrize("kind", [Dnsmasq, Unbound, Nginx, Caddy, Openssh])
def test_clients_are_served_after_a_deployment_a_restart_and_a_fault(kind):
    with contextlib.ExitStack() as stack:
        deployment = Deployment(stack, kind, kind.short_form)
        first, second = deployment.servers
        becomes(lambda: {check.get("ok") for check in deployment.list_checks()}, {True}, 20)
        deployment.await_serving(first, second)

        first.stop()
        deployment.await_serving(second)
        becomes(lambda: any(check["up"] for check in deployment.list_checks(first)), False, 30)
        first.start()
        begin = time.monotonic()
        deployment.await_serving(first, second)
        print(f"{kind.__name__}: clients are served by both servers {time.monotonic() - begin:.1f} s after the restart")

        second.fail()
        deployment.await_serving(first, limit=40)
        if kind is Openssh:
            assert f"from 10.0.0.{deployment.director.last} " not in first.log.read_text()


@pytest.mark.parametrize(
    ("kind", "short_form", "cause"),
    [
        (Nginx, {"type": "https"}, "set virtualhost"),
        (Caddy, {"type": "https"}, "set virtualhost"),
        (Caddy, {"type": "https", "port": 80}, "does not speak TLS"),
        (Caddy, {"type": "http", "port": 443}, "expects TLS"),
        (Caddy, {"type": "http", "path": "/health"}, "redirects to an https URL"),
    ],
)
def test_a_check_that_cannot_pass_names_the_cause(kind, short_form, cause):
    with contextlib.ExitStack() as stack:
        deployment = Deployment(stack, kind, short_form)
        becomes(lambda: any(cause in check.get("text", "") for check in deployment.list_checks()), True, 20)
