# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two agents with a cluster in the short form, two nginx and a client, as namespaces of a guest.

Each host has its own /run, so commands and the steps of a play find their agent as on a whole host.
"""

from __future__ import annotations

import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, director_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey, describe_clusters
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import plan_targets
from failover_pair import AGENT, ENVIRONMENT
from netns import Host, becomes, bridge, plug

from lvs_agent.control import unix

VIP, CLIENT = "10.9.0.80", "10.9.0.50"
DIRECTORS, SERVERS = ("d1", "d2"), ("r1", "r2")
ADDRESSES = {"d1": "10.9.0.1", "d2": "10.9.0.2", "r1": "10.9.0.11", "r2": "10.9.0.12", "client": CLIENT}
FOLDER = Path("/tmp/nginx-pair")
CERTIFICATE = FOLDER / "site.pem"
"""With its key. It is also the client's certificate, and the authority for that."""
_ENTER = 'mount --bind "$0/run" /run; mount --bind "$0/lib" /var/lib; exec "$@"'
_EXAMINE = """
import json, sys, types
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
print(json.dumps(probe_io.run(types.SimpleNamespace(options=json.load(sys.stdin)))))
"""


class Pair:
    def __init__(self):
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_mh", "iptable_filter"], check=True)
        bridge("lan")
        self.hosts = {name: Host(name) for name in ADDRESSES}
        self.documents, self.expected = {}, {}
        for name, host in self.hosts.items():
            plug(host, "eth0", "lan", f"{ADDRESSES[name]}/24")
            for folder in ("run", "lib"):
                (FOLDER / name / folder).mkdir(parents=True)
            if name in SERVERS:
                host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
                host.batch(f"addr add {VIP}/32 dev lo")
        request = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=shop.example"
        self.hosts["client"].run(*request.split(), "-keyout", str(CERTIFICATE), "-out", str(CERTIFICATE))
        (FOLDER / "index.html").write_text("ok")

    def start_nginx(self, name, servers):
        temporary = "".join(f"{kind}_temp_path /run;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        path = FOLDER / name / "nginx.conf"
        path.write_text(
            f"daemon off; master_process off; user root; pid /run/nginx.pid; events {{}} http {{ {temporary}"
            f"access_log off; root {FOLDER}; ssl_certificate {CERTIFICATE}; ssl_certificate_key {CERTIFICATE};"
            f"{servers} }}"
        )
        self.start(name, "nginx", "-e", "/dev/null", "-c", str(path))
        becomes((FOLDER / name / "run/nginx.pid").exists, True)

    def configure(self, services):
        """Write the directors' files, and set the sysctls that a play would set."""
        cluster = {"vip": f"{VIP}/24", "interface": "eth0", "global_defs": {"peer_key": "k" * 40}, "services": services}
        groups = {"all": [*DIRECTORS, *SERVERS], "directors": list(DIRECTORS), "real_servers": list(SERVERS)}
        inventory = Inventory(groups, lambda name: {"ansible_host": ADDRESSES[name], "lvs_cluster": cluster})
        checked = check.check_cluster(list(DIRECTORS), inventory)
        assert not checked.errors, checked.errors
        self.documents, self.expected = checked.documents, describe_clusters(checked.documents, inventory)
        for name, document in self.documents.items():
            (FOLDER / name / "conf").write_text(conf.write(document))
            sysctls = director_needs.needs(document).sysctls
            self.hosts[name].sysctl(**{key.replace(".", "/"): value for key, value in sysctls.items()})

    def start_agent(self, name, agent=AGENT):
        program = self.start(name, *agent, "run", "-n", "-l", "-f", str(FOLDER / name / "conf"))
        becomes(_locate_socket(name).exists, True, 60)
        return program

    def start(self, name, *command):
        return self.hosts[name].start(*_enter(name), *command, log=str(FOLDER / name / "log"))

    def run(self, name, *command, stdin=""):
        with self.hosts[name]:
            return subprocess.run([*_enter(name), *command], input=stdin, capture_output=True, text=True, check=False)

    def read_status(self, name):
        return unix.ask({"command": "status"}, str(_locate_socket(name)), 30)["status"]

    def read_probes(self, name):
        peers = self.read_status(name).get("peers")
        return peers["probes"]["targets"] if peers else {}

    def survey(self, *, after_change=False):
        """Examine all hosts and send requests, as a play does for its verdict."""
        cluster = self.expected["default"]
        options = {"expected": self.expected, "engine": "agent", "ports": [], "modules": None, "wait": after_change}
        options.update(requests="expected", targets=plan_targets("default", cluster, [], []))

        def examine(name):
            own = json.dumps({**options, "host": name, "path": str(FOLDER / name / "conf")})
            process = self.run(name, "env", ENVIRONMENT, sys.executable, "-c", _EXAMINE, stdin=own)
            assert process.returncode == 0, process.stderr
            return name, json.loads(process.stdout)

        with ThreadPoolExecutor(4) as threads:
            results = dict(threads.map(examine, (*DIRECTORS, *SERVERS)))
        survey = Survey("default", cluster, {name: result["report"] for name, result in results.items()})
        for name in DIRECTORS:
            survey.add_measurements(name, results[name]["measurements"])
        return survey

    def close(self):
        for host in self.hosts.values():
            host.close()


def _enter(name):
    return "unshare", "--mount", "sh", "-ec", _ENTER, str(FOLDER / name)


def _locate_socket(name):
    return FOLDER / name / "run/lvs-agent/control.sock"
