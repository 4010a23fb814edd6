# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes to the manual's clusters."""

from __future__ import annotations


def add_other_services(project):
    for group in project.inventory.values():
        for host in group["hosts"].values():
            host["lvs_address"] = [host["ansible_host"], f"2001:db8::{host['ansible_host'].rpartition('.')[2]}"]
    router = {"name": "V6", "interface": "eth0", "virtual_router_id": 52, "virtual_ipaddress": ["2001:db8::80/128"]}
    project.cluster["vrrp_instances"].append(router)
    project.cluster["vrrp_instances"][0]["virtual_ipaddress"].append("192.168.140.150/24")
    shared = {**project.cluster["virtual_servers"][0], "delay_loop": 2, "connect_timeout": 2}
    del shared["HTTP_GET"], shared["TCP_CHECK"]
    datagrams = {word: value for word, value in shared.items() if word not in ("inhibit_on_failure", "redispatch")}
    page = {"url": [{"path": "/health", "status_code": 202, "regex": "fine"}]}
    project.cluster["virtual_servers"] = [
        {**shared, "address": "2001:db8::80", "port": 443, "SSL_GET": page},
        {**shared, "address": "192.168.140.150", "lvs_method": "TUN", "HTTP_GET": page},
        {**datagrams, "port": 53, "protocol": "UDP", "DNS_CHECK": {"name": "example.org", "retry": 1}},
        {**shared, "port": 3306, "MYSQL_CHECK": {"login": "check", "passwd": "secret"}},
    ]


def mistype_the_address(project):
    project.cluster["virtual_servers"][0]["address"] = "192.168.140.14"


def keep_an_old_vip_on_a_server(project):
    project.inventory["real_servers"]["hosts"]["r2"]["real_server_virtual_ipaddress"] = ["192.168.140.99"]


def check_the_wrong_server(project):
    for check in ("TCP_CHECK", "HTTP_GET"):
        project.cluster["virtual_servers"][0][check]["connect_ip"] = "192.168.140.139"


def forbid_forwarding_on_the_backup(project):
    project.inventory["directors"]["hosts"]["d2"]["director_sysctls"] = {"net.ipv4.ip_forward": 0}
    project.settings["lvs_sandbox_faults"] = ["master"]


def track_with_a_weight_despite_nopreempt(project):
    project.cluster["vrrp_track_checks"][0].update(weight=-50, yield_on_failure=False, yield_after=0)


def drop_packets_to_the_vip(project):
    project.cluster["vrrp_instances"][0]["no_accept"] = True


def check_a_closed_port(project):
    project.cluster["vrrp_track_checks"][0]["HTTP_GET"]["connect_port"] = 8080
    project.settings["lvs_sandbox_hosts"] = {"d1": {"ports": [80]}, "d2": {"ports": [80]}}


MISTAKES = [
    ("readme", mistype_the_address, "192.168.140.14"),
    ("readme", keep_an_old_vip_on_a_server, "r2: error["),
    ("readme", check_the_wrong_server, "a health check that connects to that server"),
    ("nat", forbid_forwarding_on_the_backup, "ip_forward"),
    ("haproxy", track_with_a_weight_despite_nopreempt, "leave out its weight"),
    ("haproxy", drop_packets_to_the_vip, "remove no_accept"),
    ("haproxy", check_a_closed_port, "refused"),
]
