# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the keepalived.conf of each director from the one description of the cluster; pure.

A description is a mapping of the keywords of keepalived.conf. These values can be left out, as they follow from the
inventory:

  global_defs.router_id        the host's name
  global_defs.peer             with a peer_key: the addresses of the other directors
  vrrp_instances[].priority    200 for the first director, 10 less for each further one
  vrrp_instances[].state       MASTER for the first director, BACKUP for the others (for all, with nopreempt or
                               preempt_delay)
  vrrp_instances[].unicast_src_ip, where there are unicast peers: the host's address
  virtual_servers[].real_servers[].port, for hosts: that of the virtual server, or the one port of its group
  virtual_servers[].real_servers[].name, for hosts: the host's name (server_names.py)

The description can also have these entries, for which keepalived has no keywords:

  vrrp_instances[].directors       the directors that run the instance, in order of preference
  vrrp_instances[].unicast_peer    `directors` stands for the addresses of the other directors
  virtual_servers[].real_servers   the name of a group or host, or a list that contains such names. A list item can have
                                   `group` or `host` instead of `address`. The host variable lvs_real_server sets
                                   further keywords for that host. The same holds for backup_real_servers.
  virtual_servers[].ports          beside `address` and `protocol`: a firewall mark for these ports (port_lists.py)
  virtual_servers[].TCP_CHECK, ... (or checks) the checks of each of its real servers that has none of its own
  {by_director: {d1: ..., d2: ...}}   in place of any value or list item (conf/mapping/directors.py)
  announce                         the routers to which all directors announce the virtual addresses (announce.py)
  peer_link                        true: a peer_key that the roles manage, and lvs_sync_daemon (peer_link.py)
  vrrp_instances[].interface       `auto`, also as a VIP's prefix length: from the director's facts (networks.py)
  virtual_servers[].weight         `by_order`: each real server has a lower weight than the one before it
  vip, gateway, services, track    the short form, which first becomes all of the above (short_form/expansion.py)
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable, NamedTuple, cast

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING, Finding, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import directors, habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.empty_keys import drop_empty_keys
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import (
    CHECKS,
    find_lists,
    give_checks_to_pool,
    inherit_checks,
    place,
    summarize_groups,
)
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import unknown_key
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import nearest
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    announce,
    networks,
    peer_link,
    port_lists,
    server_names,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import DIRECTORS_GROUP, plain
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import expansion, keys, size_limit

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

OWN = "lvs_real_server"
Block = dict[str, Any]
Places = Sequence[Mapping[str, str]]
"""For each step back to the description, the earlier path of the values that have moved."""
_HIGHEST_WEIGHT = 100
CONSISTENT_HASHING: Block = {"lvs_sched": "mh", "mh_port": True, "mh_fallback": True, "inhibit_on_failure": True}
"""With these, every director chooses the same real server for a connection, whatever failed before: a server that is
down keeps its place in the list of mh, and only its own clients go elsewhere."""


class Derivation(NamedTuple):
    """config: a mapping with keywords of keepalived only, or None if there are errors in the short form.
    findings: errors in the description. lacks_facts: its interfaces are guesses, so no director may get it.
    servers: the hosts that its services name.
    """

    config: Any
    findings: list[Finding]
    places: Places = ()
    lacks_facts: bool = False
    servers: Sequence[str] = ()


def derive(description: object, host: str, inventory: Inventory, path: str, engine: str | None = None) -> Derivation:
    """The configuration of the director `host`.

    path: the name of the description in findings.
    engine: the director's engine, if it is not that of the inventory.
    """
    if not isinstance(description, dict):
        return Derivation(description, [])
    selected, findings, moved_paths = directors.select(description, host, path, inventory.directors(host))
    if not isinstance(selected, dict):
        return Derivation(selected, findings, [moved_paths])
    expanded = _expand_selected(selected, host, inventory, path, engine)
    if expanded.errors:
        return Derivation(None, [*findings, *(placed(error, [moved_paths]) for error in expanded.errors)])
    findings += [placed(warning, [moved_paths]) for warning in expanded.warnings]
    deriving = _Deriving(host, inventory, engine or inventory.variables(host).get("director_engine"))
    config = deriving.derive_config(expanded.config, path)
    places = [expanded.places, moved_paths]
    findings += [placed(finding, places) for finding in deriving.findings]
    return Derivation(config, findings, [deriving.places, *places], deriving.lacks_facts, deriving.servers)


def expand(description: object, host: str, inventory: Inventory) -> expansion.Expansion:
    """Return a director's long form, in which nothing is derived yet. That of a text is empty."""
    selected = directors.select(description, host)[0]
    name = inventory.name_description(host)
    return _expand_selected(selected if isinstance(selected, dict) else {}, host, inventory, name, None)


def needs_facts(host: str, inventory: Inventory) -> bool:
    """Return whether a director's file depends on its networks."""
    return networks.needs_facts(expand(inventory.description(host), host, inventory).config)


def _expand_selected(
    selected: Block, host: str, inventory: Inventory, path: str, engine: str | None
) -> expansion.Expansion:
    """Directors must agree on timers and schedulers, so one with keepalived or without nft decides for all.

    Directors with the same configuration share the result, so nobody may change it.
    """
    if not keys.is_short(selected):
        return expansion.Expansion(selected, [], {}, [])
    members = [inventory.variables(director) for director in inventory.directors(host)]
    has_keepalived = "keepalived" in (engine, *(member.get("director_engine") for member in members))
    lacks_nft = any(habits.truth(member.get("lvs_lacks_nft", False)) for member in members)
    if (key := (repr(selected), path, has_keepalived, lacks_nft)) not in inventory.expansions:
        if error := size_limit.find_error(selected, path, inventory):
            return expansion.Expansion({}, [error], {}, [])
        inventory.expansions[key] = expansion.expand(selected, path, has_keepalived=has_keepalived, lacks_nft=lacks_nft)
    return cast("expansion.Expansion", inventory.expansions[key])


def locate(path: str, places: Places) -> str:
    """Return the path in the description for a path in the derived mapping."""
    for step in places:
        path = place(path, step)
    return path


def placed(finding: Finding, places: Places) -> Finding:
    """A finding about the derived mapping, moved to the place in the description where the value comes from."""
    return replace(finding, path=locate(finding.path, places))


class _Deriving:
    def __init__(self, host: str, inventory: Inventory, engine: str | None) -> None:
        self.host = host
        self.engine = engine
        self.inventory = inventory
        self.order = inventory.directors(host)
        self.findings: list[Finding] = []
        self.places: dict[str, str] = {}
        self.groups: dict[str, Block] = {}
        self.networks: dict[str, networks.Network] = {}
        self.lacks_facts = False
        self.servers: list[str] = []
        # A host is in many services, and Ansible templates a variable each time that it is read.
        self._find_address = functools.cache(inventory.address)
        self._read_own = functools.cache(lambda server: plain(inventory.variables(server).get(OWN)))

    def derive_config(self, description: Block, path: str) -> Block:
        description = drop_empty_keys(description, model.Document, path, self.findings)
        if habits.truth(description.get("global_defs")) is False:
            del description["global_defs"]
        if networks.needs_facts(description):
            facts = self.inventory.read_facts(self.host)
            resolver = networks.Resolver(self.host, facts, description)
            description = resolver.resolve(path)
            self.findings.extend(resolver.findings)
            self.networks, self.lacks_facts = resolver.networks, not networks.has_facts(facts)
        config, findings = peer_link.expand(description, self.host, path)
        self.findings.extend(findings)
        self.groups = summarize_groups(description)
        routers = find_lists(config, "vrrp_instance", model.VrrpInstance)
        services = find_lists(config, "virtual_server", model.VirtualServer)
        if isinstance(config.setdefault("global_defs", {}), dict):
            config["global_defs"] = {"router_id": self.host, **self._with_peers(config["global_defs"], path)}
        if "announce" in config:
            self._announce(config, services, path)
        for word in (*routers, *services):
            change = self._router if word in routers else self._service
            config[word] = self._each(config[word], f"{path}.{word}", change)
        return config

    def _announce(self, config: Block, services: Sequence[str], path: str) -> None:
        """Let the agent write the announcements, and give virtual servers the scheduler with which every director
        chooses the same real server for a connection."""
        settings, findings = announce.read(config.pop("announce"), f"{path}.announce")
        self.findings.extend(findings)
        if isinstance(config["global_defs"], dict):
            config["global_defs"].setdefault("announce_table", announce.TABLE)
        for word in services:
            config[word] = [self._hashed(one) for one in config[word]]
            if settings is not None:
                self.findings.extend(announce.warn_of_unannounced(settings, config[word], f"{path}.announce"))

    @staticmethod
    def _hashed(service: object) -> Any:
        if not isinstance(service, dict) or {"lvs_sched", "lb_algo"} & set(service):
            return service
        return {**CONSISTENT_HASHING, **service}

    def _with_peers(self, instance: Block, path: str) -> Block:
        """global_defs with the addresses of the other agents as `peer`, if the description has a peer_key."""
        if "peer_key" not in instance or {"peer", "peers"} & set(instance):
            return instance
        others = [one for one in self.order if one != self.host]
        where = path if instance["peer_key"] == peer_link.MANAGED_KEY else f"{path}.global_defs"
        addresses = [self.inventory.address(one, 4) or self._address(one, 6, where) for one in others]
        return {**instance, "peer": [one for one in addresses if one]} if any(addresses) else instance

    def _each(self, blocks: Iterable[object], path: str, change: Callable[[Block, str], Block | None]) -> list[Any]:
        """The blocks of a list, each passed through `change`, without those that are not for this director."""
        result: list[Any] = []
        for number, block in enumerate(blocks):
            where = f"{path}[{number}]"
            changed = change(dict(block), where) if isinstance(block, dict) else block
            if changed is not None:
                if len(result) != number:
                    self.places[f"{path}[{len(result)}]"] = where
                result.append(changed)
        return result

    def _router(self, router: Block, path: str) -> Block | None:
        if "directors" in router and router["directors"] is None:
            empty = habits.empty_value(None)
            self.findings.append(Finding(empty.level, empty.code, empty.message, empty.help, path=f"{path}.directors"))
        elif router.get("directors") in ([], ()):
            message = "no director runs this instance"
            help_text = "name its directors, or remove the key to run it on all of them"
            self.findings.append(Finding(WARNING, "empty-value", message, help_text, path=f"{path}.directors"))
        order = self._order(router.pop("directors", None), f"{path}.directors")
        if self.host not in order:
            return None
        if not self.inventory.is_director(self.host) and not {"state", "priority"} <= set(router):
            group = self.inventory.directors_group
            message = f"{self.host} is not in the group {group}: its state and priority follow from the order there"
            self._report_error("unknown-director", message, f"name the directors' group in {DIRECTORS_GROUP}", path)
        for word, value in directors.router_defaults(router, order.index(self.host)).items():
            router.setdefault(word, value)
        if habits.as_list(router.get("unicast_peer")) == ["directors"]:
            others = [self._find_peer(one, router, f"{path}.unicast_peer") for one in order if one != self.host]
            router["unicast_peer"] = [one for one in others if one]
            own_address = self._find_peer(self.host, router, f"{path}.unicast_peer")
            if own_address:
                router.setdefault("unicast_src_ip", own_address)
        return router

    def _find_peer(self, host: str, router: Block, path: str) -> str | None:
        """Return a director's address for unicast adverts. A management address would not get them."""
        network, known = self.networks.get(str(router.get("name"))), self.inventory.addresses(host)
        family = network.version if network else networks.find_router_family(router)
        of_family = [one for one in known if (":" in one) == (family == 6)]
        address = networks.select_address(known, network) if network else next(iter(of_family), None)
        if address is None and (self.inventory.read_found(host).get("reason") if network else not known):
            return self._address(host, family, path)
        if address is None:
            place = network or f"IPv{family}"
            message = f"the inventory has no address of {host} in {place}, where the adverts are sent"
            self._report_error("no-address", message, f"add it to lvs_address of {host}, which can be a list", path)
        return address

    def _order(self, order: object, path: str) -> list[str]:
        if order is None:
            return self.order
        names = [str(one) if one in self.order else format_name(one) for one in habits.as_list(order)]
        for name in names:
            if name not in self.order:
                help_text = habits.advise_on_several(name) or f"one of {', '.join(self.order)}"
                self._report_error("unknown-director", f"{name} is not a director of this cluster", help_text, path)
        return [name for name in names if name in self.order]

    def _service(self, service: Block, path: str) -> Block:
        service, places, findings = port_lists.derive_service(dict(habits.with_port_apart(service)), path)
        self.places.update(places)
        self.findings.extend(findings)
        checks = {word: service.pop(word) for word in CHECKS if word in service}
        for key in [key for key in service if str(key).upper().replace("-", "_") in CHECKS]:
            del service[key]
            bad = unknown_key(key, CHECKS)
            self.findings.append(Finding(ERROR, "unknown-keyword", bad.message, bad.help, path=f"{path}.{key}"))
        for word in keys.SERVER_LISTS:
            if word in service:
                service[word] = self._real_servers(service, service[word], f"{path}.{word}", checks)
        if service.get("weight") == keys.BY_ORDER:
            _rank_servers(service)
        self.places.update(give_checks_to_pool(service, checks, path))
        return service

    def _real_servers(self, service: Block, items: Any, path: str, checks: Block) -> Any:
        alone = isinstance(items, (str, dict)) and habits.truth(items) is not False
        if habits.is_by_name(model.RealServer, items) or not (alone or isinstance(items, (list, tuple))):
            return items
        servers: list[Any] = []
        listed_items = [items] if alone else items
        for number, item in enumerate(listed_items):
            where = path if alone else f"{path}[{number}]"
            for server, places in self._servers_of_item(service, item, where):
                at = f"{path}[{len(servers)}]"
                self.places[at] = where
                self.places.update({f"{at}.{word}": place for word, place in places.items()})
                complete = inherit_checks(server, checks) if isinstance(server, dict) else server
                if isinstance(server, dict):
                    inherited = [word for word in complete if word not in server]
                    if "port" in service and not _has_port(item) and "port" not in places:
                        inherited.append("port")
                    self.places.update({f"{at}.{word}": f"{path.rpartition('.')[0]}.{word}" for word in inherited})
                servers.append(complete)
        return servers

    def _servers_of_item(self, service: Block, item: object, path: str) -> list[tuple[Any, dict[str, str]]]:
        """The real servers of one list item: the item itself, or one real server for each host that it names.

        Each comes with the places of the values that are set in the host's own variables.
        """
        if isinstance(item, str):
            item = self._named_item(service, item)
        if not isinstance(item, dict) or not ("group" in item or "host" in item):
            return [(item, {})]
        rest = {word: value for word, value in item.items() if word not in ("group", "host")}
        word = "host" if "host" in item else "group"
        hosts = self.inventory.hosts(str(item[word]))
        if hosts is None:
            meant = nearest(str(item[word]), self.inventory.groups)
            usual = "the name of a group or host of the inventory, or a real server with its address"
            help_text = habits.advise_on_several(item[word]) or (f"did you mean the group {meant}?" if meant else usual)
            self._report_error("unknown-host", f"the inventory has no {format_name(item[word])!r}", help_text, path)
            return []
        self.servers += hosts
        servers = []
        service = {**self.groups.get(str(service.get("group")), {}), **service}
        for host in hosts:
            address = self._address(host, networks.find_service_family(service), path)
            own = self._host_keywords(host)
            ports = {"port": service["port"]} if service.get("port") else {}
            more = {**own, **rest} if word == "host" else {**rest, **own}
            if address:
                places = {key: f"{host}: {OWN}.{key}" for key in own if word == "group" or key not in rest}
                if "address" not in rest:  # ansible_host counts only if it is an address, not a name
                    places.setdefault("address", f"{host}: lvs_address")
                server = server_names.name_after_host({"address": address, **ports, **more}, host, self.engine)
                servers.append((server, places))
        return servers

    def _named_item(self, service: Block, text: str) -> Block:
        """The item for a text: a group or host of the inventory, or else an address, each with or without a port."""
        if self.inventory.hosts(text) is not None:
            return {"group": text}
        name, port = habits.split_endpoint(text)
        ports = {"port": int(port)} if port else {}
        if self.inventory.hosts(name) is not None or not is_address(name):
            return {"group": name, **ports}
        port_of_service = service.get("port") or self.groups.get(str(service.get("group")), {}).get("port")
        return {"address": name, **(ports or ({"port": port_of_service} if port_of_service else {}))}

    def _host_keywords(self, host: str) -> Block:
        """The keywords that a host sets for itself in its variable lvs_real_server."""
        own = self._read_own(host) or {}
        if isinstance(own, dict):
            return dict(drop_empty_keys(own, model.RealServer, f"{host}: {OWN}", self.findings))
        message, help_text = f"{shape_of(own)} does not belong here", "a mapping of keywords, such as weight: 2"
        self.findings.append(Finding(ERROR, "bad-value", message, help_text, path=f"{host}: {OWN}"))
        return {}

    def _address(self, host: str, family: int, path: str) -> str | None:
        address = self._find_address(host, family)
        if address is None:
            self._report_error("no-address", *self.inventory.explain_missing_address(host), path)
        return address

    def _report_error(self, code: str, message: str, help_text: str, path: str) -> None:
        self.findings.append(Finding(ERROR, code, message, help_text, path=path))


def _rank_servers(service: Block) -> None:
    """Among equal weights, `fo` takes the server that was added last, which differs between the directors."""
    del service["weight"]
    for word in keys.SERVER_LISTS:
        for position, server in enumerate(habits.as_list(service.get(word))):
            if isinstance(server, dict):
                server.setdefault("weight", max(1, _HIGHEST_WEIGHT - position))


def _has_port(item: Any) -> bool:
    """Whether an item of real_servers has a port of its own."""
    text = item.get("address", "") if isinstance(item, dict) else item
    return (isinstance(item, dict) and "port" in item) or habits.split_endpoint(str(text))[1] is not None
