# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts are gathered of the hosts that a template refers to, and of no others."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fact_use import FactUse
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

GROUPS = {"all": ["d1", "r1", "db-1"], "directors": ["d1"], "real_servers": ["r1"], "databases": ["db-1"]}
ADDRESS = "{{ ansible_default_ipv4.address }}"
FILES = {"/plain.j2": "# {{ ansible_managed }}: /plain.j2", "/cpus.j2": "{{ hostvars.r1.ansible_processor_vcpus }}"}


def find_use(variables):
    known = Inventory(GROUPS, lambda host: {**variables, "inventory_hostname": host})
    return FactUse(known, known.variables, lambda name, _variables: FILES.get(name, ""))


@pytest.mark.parametrize(
    ("variables", "hosts"),
    [
        ({"lvs_cluster": "ansible_facts", "unrelated": ADDRESS}, ""),
        ({"lvs_address": "{{ ansible_host | default(inventory_hostname) }}"}, ""),
        ({"lvs_cluster": "{{ groups.real_servers | map('extract', hostvars, 'ansible_host') }}"}, ""),
        ({"lvs_cluster": {"a": ["{{ own }}"]}, "own": "{{ ansible_facts.x | default(own) }}"}, "d1"),
        ({"lvs_cluster": "{{ hostvars[inventory_hostname]['ansible_' ~ name] }}"}, "d1"),
        ({"director_sysctls": {"a": "{{ ansible_memtotal_mb }}"}}, "d1"),
        ({"lvs_address": ADDRESS}, "d1 r1"),
        ({"lvs_address": ADDRESS, "lvs_cluster": {"real_servers": "databases"}}, "d1 r1 db-1"),
        ({"lvs_cluster": "{{ hostvars['db-1'].own }}", "own": ADDRESS}, "d1 db-1"),
        ({"lvs_cluster": "{{ hostvars[groups[pool][0]].ansible_eth0 }}", "pool": "databases"}, "d1 db-1"),
        ({"lvs_cluster": "{{ hostvars[lookup('env', 'A')].ansible_eth0 }}"}, "d1 r1"),
        ({"director_config": "{{ lookup('template', inventory_dir ~ '/plain.j2') }}"}, ""),
        ({"director_config": "{{ lookup('template', own) }}", "own": "{{ inventory_dir }}/cpus.j2"}, "d1 r1"),
    ],
)
def test_the_hosts(variables, hosts):
    assert find_use(variables).hosts == set(hosts.split())


def test_the_hardware_is_examined_only_if_a_template_names_it():
    assert "hardware" in find_use({"lvs_real_server": "{{ ansible_facts.processor_vcpus }}"}).list_subsets()
    assert "hardware" not in find_use({"lvs_address": "{{ ansible_facts[members].device }}"}).list_subsets()
