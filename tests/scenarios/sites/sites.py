# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A web site: what its operator declares, how its application behaves, and the two files for it."""

import functools
import re
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import configuration

from ..directors import files
from ..directors.files import VIP, block
from ..directors.kernel import FRONT, NETWORKS

PORT, UNIT, SCRIPT = 80, "haproxy", "application"
FRONT_PAGE, API = "/", "/api"
HEALTH_PAGES = ("/health", "/status")
SERVERS = tuple(f"{NETWORKS[FRONT]}{number}" for number in (11, 12, 13))
FLOATING, BALANCED = "floating", "balanced"

DECLARATIONS = {
    FLOATING: {
        "health": {"unit": UNIT, "port": PORT, "path": "/health"},
        "status": {"unit": UNIT, "port": PORT, "path": "/status"},
        "probe": {"unit": UNIT, "port": PORT, "path": "/health", "probe": {"path": API}},
        "port": {"unit": UNIT, "port": PORT},
        "unit": {"unit": UNIT},
    },
    BALANCED: {
        "health": {"type": "http", "path": "/health"},
        "front": {"type": "http"},
        "port": {"type": "tcp", "port": PORT},
    },
}
"""The value of `track`, or the service."""

FRONT_PAGES = ("slow_front", "front_404", "front_503", "front_closes")
"""What / does if the clients use only the API. HAProxy without a default backend gives 503, and nginx's 444 closes."""
GUARDS = ("limit_503", "limit_429", "allow_list_403", "allow_list_closes")
"""A limit of requests for each address, or a list that has only the clients. The health page is exempt from both."""
OTHER_FEATURES = {
    "deep_health": 0.4,  # the health page passes through the backend, and so shares the fate of the other pages
    "bound": 0.12,  # the proxy listens only on the VIP
    "changed_later": 0.4,  # the front page and the guard come with a release, after the agents have seen / work
}
"""With the share of the seeds that have each."""


class Site(NamedTuple):
    kind: str = FLOATING
    declared: str = "health"
    features: tuple = ()
    directors: int = 2

    @property
    def declaration(self):
        return DECLARATIONS[self.kind][self.declared]

    @property
    def client_page(self):
        return FRONT_PAGE if set(FRONT_PAGES).isdisjoint(self.features) else API

    @property
    def checked_pages(self):
        """The pages that the operator has declared as checks."""
        pages = (self.declaration.get("path"), self.declaration.get("probe", {}).get("path"))
        return (FRONT_PAGE,) if self.declared == "front" else tuple(filter(None, pages))

    def is_valid(self):
        """Return whether the declared checks pass on the healthy site, as its operator has seen to."""
        has_allow_list = any(name.startswith("allow_list") for name in self.features)
        if self.declared == "front":
            return {*FRONT_PAGES, *GUARDS, "bound"}.isdisjoint(self.features)
        if self.declared == "probe" and has_allow_list:
            return False
        return self.kind == FLOATING or "bound" not in self.features

    def write_short_form(self, number):
        """Return a director's file as the play renders it."""
        return _render(self.kind, self.declared, self.directors, number)

    def write_usual_file(self, number):
        """Return the file that the tutorials of keepalived give, with the same pages as checks."""
        state, priority = "state BACKUP" if number > 1 else "state MASTER", 115 - 5 * number
        if self.kind == BALANCED:
            return files.instance(priority, state) + self._write_usual_service()
        asks_pages = self.checked_pages and "bound" not in self.features
        command = f"/usr/bin/curl {' '.join(self.checked_pages)}" if asks_pages else f"/usr/bin/pidof {UNIT}"
        script = block(f"vrrp_script {SCRIPT}", f'script "{command}"', "interval 2", "fall 2", "rise 2", "weight -20")
        return script + files.instance(priority, state, block("track_script", SCRIPT))

    def _write_usual_service(self):
        timers = "connect_timeout 3", "retry 3", "delay_before_retry 3"
        check = block("TCP_CHECK", *timers)
        if self.checked_pages:
            check = block("HTTP_GET", block("url", f"path {self.checked_pages[0]}", "status_code 200"), *timers)
        servers = (block(f"real_server {server} {PORT}", check) for server in SERVERS)
        settings = "delay_loop 6", "lvs_sched wlc", "lvs_method DR", "protocol TCP"
        return block(f"virtual_server {VIP} {PORT}", *settings, *servers)


@functools.cache
def _render(kind, declared, directors, number):
    declaration = DECLARATIONS[kind][declared]
    short_form = {"vip": f"{VIP}/24", "interface": FRONT}
    if kind == FLOATING:
        short_form["track"] = declaration
    else:
        short_form["services"] = [{**declaration, "real_servers": list(SERVERS)}]
    hosts = {
        f"d{each}": {"lvs_cluster": short_form, "ansible_host": f"{NETWORKS[FRONT]}{each}"}
        for each in range(1, directors + 1)
    }
    name, groups = f"d{number}", {"all": list(hosts), "directors": list(hosts)}
    variables = {**hosts[name], "hostvars": hosts, "groups": groups}
    variables.update(inventory_hostname=name, inventory_hostname_short=name)
    text = configuration.read_configuration({"description": short_form}, variables).text
    return re.sub(r"peer_key \S+", f"peer_key {'k' * 40}", text)
