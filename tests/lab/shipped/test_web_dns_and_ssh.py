# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types http, https, dns and tcp, with the servers that users install and their real clients.

The web servers and resolvers have the configuration of Debian's packages. Each class says what it changes.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import shutil
import signal
import subprocess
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
DEBIAN_TREE = CONDA.parent / "dig/tree"
DIG = ("env", f"LD_LIBRARY_PATH={DEBIAN_TREE}/usr/lib/x86_64-linux-gnu", f"PATH={DEBIAN_TREE}/usr/bin:/usr/bin", "dig")
NAMES = (f"h{number}.example.org" for number in itertools.count())


def install(*paths: str) -> None:
    """Copy files of the unpacked packages to their places. The guest keeps them in its memory."""
    subprocess.run(["cp", "-a", "--parents", *paths, "/"], cwd=DEBIAN_TREE, check=True)


def add_user(name: str) -> None:
    subprocess.run(
        f"getent passwd {name} || useradd --system --user-group --no-log-init {name}", shell=True, check=True
    )


def isolate(script: str, *folders: str) -> list[str]:
    """Return a command that has /run and these folders for itself, as on a host of its own."""
    mounts = "".join(f"mkdir -p {folder}; mount -t tmpfs -o mode=755 tmpfs {folder}; " for folder in ("/run", *folders))
    return ["unshare", "--mount", "sh", "-ec", mounts + script]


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
    """It takes its upstream from resolv.conf. `-k` only keeps it in the foreground."""

    def configure(self):
        install("etc/dnsmasq.conf", "etc/dnsmasq.d", "etc/default/dnsmasq", "usr/share/dnsmasq", "usr/share/dns")
        add_user("dnsmasq")
        Path("/etc/resolv.conf").unlink(missing_ok=True)
        Path("/etc/resolv.conf").write_text(f"nameserver {UPSTREAM}\n")
        return isolate("DNSMASQ_OPTS=-k exec /usr/share/dnsmasq/systemd-helper exec")


class Unbound(Resolver):
    """Any operator adds the first two settings. The others stand for the Internet, whose root is signed."""

    def configure(self):
        install("usr/share/dns")
        add_user("unbound")
        Path("/etc/unbound/unbound.conf.d/site.conf").write_text(f"""server:
  interface-automatic: yes
  access-control: 10.0.0.0/8 allow
  domain-insecure: example.com
  domain-insecure: example.org
forward-zone:
  name: "."
  forward-addr: {UPSTREAM}
""")
        prepare = "chown unbound /var/lib/unbound; /usr/libexec/unbound-helper root_trust_anchor_update"
        return isolate(f"{prepare}; exec unbound -d -p", "/var/lib/unbound")


class WebServer(Server):
    """It serves the welcome page of its package."""

    short_form: ClassVar = {"type": "http"}

    @classmethod
    def serves(cls, client, address):
        scheme = cls.short_form["type"]
        target = ("--resolve", f"{SITE}:{443 if scheme == 'https' else 80}:{address}", f"{scheme}://{SITE}/")
        return "</html>" in client.run("curl", "-skf", "-m", "5", "--noproxy", "*", *target, check=False)

    def fail(self):
        """It hangs, and its kernel still accepts connections."""
        os.killpg(self.program.pid, signal.SIGSTOP)


class Nginx(WebServer):
    def configure(self):
        Path("/var/www/html").mkdir(parents=True, exist_ok=True)
        shutil.copy("/usr/share/nginx/html/index.html", "/var/www/html/index.nginx-debian.html")
        Path("/etc/nginx/sites-enabled/default").write_text(
            self.edit(Path("/etc/nginx/sites-available/default").read_text())
        )
        return isolate("exec nginx -g 'daemon off;'", "/var/log/nginx", "/var/lib/nginx")

    def edit(self, site):
        return site


class NginxTls(Nginx):
    """The default site gets a name and a certificate. As a usual hardening, other names get no handshake."""

    short_form: ClassVar = {"type": "https", "virtualhost": SITE}

    def edit(self, site):
        folder = Path(tempfile.mkdtemp())
        service_servers.certificates(folder)
        tls = f"listen 443 ssl; ssl_certificate {folder}/cert.pem; ssl_certificate_key {folder}/key.pem;"
        named = site.replace("server_name _;", f"server_name {SITE}; {tls}")
        return named + "server { listen 443 ssl default_server; ssl_reject_handshake on; }\n"


class Caddy(WebServer):
    program_path = f"{DEBIAN_TREE}/usr/bin/caddy"

    def configure(self):
        install("etc/caddy", "usr/share/caddy")
        path = Path("/etc/caddy/Caddyfile")
        path.write_text(self.edit(path.read_text()))
        return ["env", f"HOME={self.home}", self.program_path, "run", "--config", str(path)]

    def edit(self, sites):
        return sites


class CaddyTls(Caddy):
    """The newest version. As Debian's file advises, a name replaces `:80`. No public authority can be reached."""

    short_form: ClassVar = {"type": "https", "virtualhost": SITE}
    program_path = f"{CONDA}/caddy/bin/caddy"

    def edit(self, sites):
        return "{\nlocal_certs\nskip_install_trust\n}\n" + sites.replace("\n:80 {", f"\n{SITE} {{")


class Openssh(Server):
    short_form: ClassVar = {"type": "tcp", "port": 22}

    def configure(self):
        self.host.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{self.home}/key")
        self.conf.write_text(f"HostKey {self.home}/key\nPidFile none\nLogLevel VERBOSE\n")
        Path("/var/empty").mkdir(exist_ok=True)
        add_user("sshd")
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


@pytest.mark.parametrize("kind", [Dnsmasq, Unbound, Nginx, NginxTls, Caddy, CaddyTls, Openssh])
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
        if issubclass(kind, Resolver):
            first.fail()
            becomes(
                lambda: "upstream-lost" in [row["code"] for row in deployment.director.status()["problems"]], True, 45
            )


@pytest.mark.parametrize(
    ("kind", "short_form", "cause"),
    [
        (NginxTls, {"type": "https"}, "set virtualhost"),
        (CaddyTls, {"type": "https"}, "set virtualhost"),
        (CaddyTls, {"type": "https", "port": 80}, "does not speak TLS"),
        (CaddyTls, {"type": "http", "port": 443}, "expects TLS"),
        (CaddyTls, {"type": "http", "path": "/health"}, "redirects to an https URL"),
    ],
)
def test_a_check_that_cannot_pass_names_the_cause(kind, short_form, cause):
    with contextlib.ExitStack() as stack:
        deployment = Deployment(stack, kind, short_form)
        becomes(lambda: any(cause in check.get("text", "") for check in deployment.list_checks()), True, 20)
