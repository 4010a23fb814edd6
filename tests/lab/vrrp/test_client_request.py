# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client's request to floating IPs, with real HAProxy and nginx. One pair of hosts has a VIP for each site."""

from __future__ import annotations

import signal
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import peer_link, render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from dated_certificates import DAY, SITE, Authority
from netns import becomes
from vrrp_segment import segment

from lvs_agent.measure.arrivals_io import list_arrivals

pytestmark = pytest.mark.netns(limit=400)

BACKEND = "10.0.0.9"
AWKWARD = {
    "redirect": {"port": 8001, "path": "/health"},
    "login": {"port": 8002, "path": "/health"},
    "no page": {"port": 8003, "path": "/health"},
    "only named sites": {"port": 8004, "path": "/health"},
    "self-signed": {"type": "https", "port": 8005, "path": "/health", "virtualhost": SITE},
    "client certificate, HAProxy": {"port": 8004, "path": "/health", "client_port": 443, "virtualhost": SITE},
    "client certificate, nginx": {"type": "https", "port": 8006},
}
PROXIES = {
    "HAProxy": {"port": 80, "path": "/health", "probe": {"path": "/"}},
    "nginx": {"type": "https", "port": 8443, "path": "/health", "virtualhost": SITE, "probe": {"path": "/"}},
    "named page": {"port": 8004, "path": "/health", "probe": {"port": 8007, "path": "/cart", "host": SITE}},
}
VIPS = {name: f"10.0.0.{number}" for number, name in enumerate({**AWKWARD, **PROXIES}, 100)}
HAPROXY = f"""global
 nbthread 1
 maxconn 200
defaults
 mode http
 timeout connect 5s
 timeout client 60s
 timeout server 60s
 monitor-uri /health
frontend plain
 bind :80
 bind :443 ssl crt {{pem}} ca-file {{ca}} verify required
 default_backend app
frontend redirect
 bind :8001
 http-request redirect scheme https
frontend login
 bind :8002
 http-request auth
frontend named
 bind :8004
 bind :8007
 use_backend app if {{{{ hdr(host) {SITE} }}}} {{{{ dst_port 8007 }}}}
backend app
 server app {BACKEND}:80
"""
NGINX = f"""daemon off; user root; pid {{folder}}/nginx.pid; events {{{{ }}}}
http {{{{
  access_log off; ssl_certificate {{pem}}; ssl_certificate_key {{pem}}; {{temporary}}
  server {{{{ listen 8003; listen 8005 ssl; location = /health {{{{ return 200; }}}} location / {{{{ return 404; }}}} }}}}
  server {{{{ listen 8006 ssl; ssl_client_certificate {{ca}}; ssl_verify_client on; }}}}
  server {{{{ listen 8443 ssl; location = /health {{{{ return 200; }}}} location / {{{{ proxy_pass http://{BACKEND}; }}}} }}}}
}}}}
"""


def write_file(name):
    tracks = {**AWKWARD, **PROXIES}
    vips = [{"address": f"{VIPS[site]}/24", "track": {**track, "fail_open": True}} for site, track in tracks.items()]
    description, variables = {"vip": vips, "interface": "eth0"}, {}
    for host, address in (("d1", "10.0.0.1"), ("d2", "10.0.0.2")):
        facts = {"interfaces": ["eth0"], "eth0": {"device": "eth0", "ipv4": {"address": address, "prefix": "24"}}}
        variables[host] = {"lvs_cluster": description, "lvs_address": address, "ansible_facts": facts}
    inventory = Inventory({"all": list(variables), "directors": list(variables)}, variables.__getitem__)
    rendering = render.of_host(description, name, inventory, "lvs_cluster", "agent")
    assert rendering.errors == []
    return rendering.text.replace(peer_link.MANAGED_KEY, "k" * 32)


def start_proxies(host, authority):
    pem, folder = host.folder / "pem", host.folder
    pem.write_text(authority.issue(90 * DAY, 80 * DAY, is_self_signed=True).read_text() + authority.key.read_text())
    temporary = " ".join(f"{kind}_temp_path {folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "haproxy").write_text(HAPROXY.format(pem=pem, ca=authority.ca))
    (folder / "nginx").write_text(NGINX.format(pem=pem, ca=authority.ca, folder=folder, temporary=temporary))
    host.start("haproxy", "-db", "-f", f"{folder}/haproxy", log=f"{folder}/proxies")
    host.nginx = host.start("nginx", "-e", "stderr", "-c", f"{folder}/nginx", log=f"{folder}/proxies")
    becomes(lambda: all(f":{port} " in host.run("ss", "-ltn") for port in (8007, 8443)), True, 10)


def list_sites(host):
    addresses = host.run("ip", "-4", "address", "show", "eth0")
    return {site for site, vip in VIPS.items() if f" {vip}/24 " in addresses}


def list_problems(host, *severities):
    return [row["text"] for row in host.ask()["problems"] if row["severity"] in severities]


def read_probes(host):
    targets = host.ask()["peers"]["probes"]["targets"]
    return {site: row["state"] for site, vip in VIPS.items() for name, row in targets.items() if f" {vip}:" in name}


@pytest.fixture(scope="module")
def hosts(tmp_path_factory):
    with segment() as hosts:
        hosts.authority = Authority(tmp_path_factory.mktemp("authority"))
        hosts.client.web()
        for director in (hosts.d1, hosts.d2):
            start_proxies(director, hosts.authority)
            director.serve(write_file(director.name))
            becomes(lambda: list_sites(hosts.d1), set(VIPS), 15)
        yield hosts


def test_awkward_sites_raise_nothing_and_move_nothing(hosts):
    expected = {**dict.fromkeys(VIPS, "served"), "only named sites": "cannot-tell"}
    becomes(lambda: read_probes(hosts.d1), expected, 45)
    assert list_problems(hosts.d1, "critical") == list_problems(hosts.d2, "critical", "warning") == []
    (warning,) = list_problems(hosts.d1, "warning")
    assert f"{VIPS['only named sites']}:8004: requests fail, but the probe asks for /" in warning
    assert list_sites(hosts.d1) == set(VIPS)
    doctor = hosts.d2.run(*hosts.d2.agent("doctor", str(hosts.d2.conf)), check=False)
    assert "requests served" in doctor
    assert "not-served" not in doctor


def test_the_vips_leave_proxies_without_back_ends_and_stay_if_all_have_lost_them(hosts):
    hosts.d1.batch(f"route add unreachable {BACKEND}/32")
    becomes(lambda: list_sites(hosts.d2), set(PROXIES), 50)
    hosts.d2.batch(f"route add unreachable {BACKEND}/32")
    becomes(
        lambda: sum(row["state"] == "failed" for row in hosts.d2.ask()["peers"]["probes"]["targets"].values()),
        len(PROXIES),
        90,
    )
    assert any("not served" in text for text in list_problems(hosts.d2, "critical"))
    for director in (hosts.d1, hosts.d2):
        director.batch(f"route del unreachable {BACKEND}/32")
    becomes(lambda: list_problems(hosts.d2, "critical") + list_problems(hosts.d1, "critical"), [], 40)
    assert list_sites(hosts.d2) == set(PROXIES)


def test_the_vip_leaves_an_expired_certificate(hosts):
    master, backup = sorted((hosts.d1, hosts.d2), key=lambda host: "nginx" not in list_sites(host))
    (master.folder / "pem").write_text(hosts.authority.issue(DAY, -60).read_text() + hosts.authority.key.read_text())
    master.nginx.send_signal(signal.SIGHUP)
    becomes(lambda: "nginx" in list_sites(backup), True, 40)
    assert any("expired" in text for text in list_problems(master, "critical", "warning"))


def test_clients_that_are_refused_are_seen_at_their_port(hosts):
    vip = VIPS["redirect"]

    def watch():
        with hosts.d1:
            return list_arrivals(vip)

    with ThreadPoolExecutor(1) as threads:
        arrivals = threads.submit(watch)
        while not arrivals.done():
            with hosts.client, socket.socket() as client:
                client.connect_ex((vip, 81))
            time.sleep(0.1)
    assert {flow.destination_port for flow in arrivals.result()} == {81}
