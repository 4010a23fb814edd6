# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about a cluster's description in YAML; the examples are its value."""

from __future__ import annotations

CATALOGUE = r"""
@ unknown-host
A real server has the name of a host or group that is not in the inventory. The name may be mistyped, or this may
be the wrong inventory. Nothing is changed, because the service would have fewer servers than intended.
  virtual_servers:
    - address: 192.0.2.80
      port: 80
-     real_servers: webservers
+     real_servers: real_servers

@ unknown-network
The interface of a VIP is the one on which the director has an address in the same network. Here no interface has
one, or several have. The VIP may be mistyped. If a router sends it to the directors, name the interface.
  vip: fe80::80
+ interface: eth0

@ track-fails-closed
A check of a role, such as that of a primary database, must fail closed: while it fails on all hosts, none has the
VIP. Its connections end with a move. A check of health should fail open, so that a fault of something that all hosts
share does not take a working site down, and the old host finishes its connections. This unit, port or page could be
either, so it counts as a check of a role until you say which it is.
  vip: 192.0.2.80
- track: {port: 9000, path: /check}
+ track: {port: 9000, path: /check, fail_open: true}

@ silent-network
These VIPs are in different networks and move together, as on a pair of routers. A wrong VLAN or a hung switch can cut
the master off from one network, while its link stays up. Its adverts still arrive on the other, so no backup takes
over. With a host to ping in each network, the director that reaches more of them gets the VIPs.
  vip: [192.0.2.80/24, 10.1.0.254/24]
+ track: {ping: [192.0.2.254, 10.1.0.10]}

@ keyword-without-effect
A default of the service's type, or another keyword, limits what this keyword does. Most defaults give way by
themselves. This one stays, because clients could be lost without it. Write it or its opposite to end the warning.
  vip: 192.0.2.80
- services: [{type: http, real_servers: [192.0.2.11, 192.0.2.12], quorum: 2}]
+ services: [{type: http, real_servers: [192.0.2.11, 192.0.2.12], quorum: 2, fail_open: false}]

@ unreachable-from-servers
A real server with DR or TUN has the VIP itself, so its connections to any port of that VIP never leave it. Give the
service that it needs another VIP. If it is also a server of that service, or is on the network of its NAT servers,
the service needs `snat: true`.
- vip: 192.0.2.80
+ vip: [192.0.2.80, 192.0.2.81]
  services:
-   - {type: http, real_servers: 192.0.2.11}
-   - {type: redis, real_servers: 192.0.2.12}
+   - {type: http, vip: 192.0.2.80, real_servers: 192.0.2.11}
+   - {type: redis, vip: 192.0.2.81, real_servers: 192.0.2.12}

@ track-without-tls
A `track` with a path and without a type uses TLS only on port 443. The port and the path are those of a Kubernetes API
server, which speaks only TLS, so the check would fail on every host.
  vip: 192.0.2.80
- track: {port: 6443, path: /readyz}
+ track: {type: https, port: 6443, path: /readyz}

@ tracks-differ
The VIPs of a cluster move together, so a host that fails the check of one VIP loses all of them. If one check asks
for a primary and another for a replica, no host gets any VIP. A VIP with its own `track` moves by itself.
  vip:
-   - {address: 192.0.2.80, track_check: [primary]}
-   - {address: 192.0.2.81, track_check: [replica]}
- vrrp_track_checks:
-   - {name: primary, HTTP_GET: {connect_port: 8008, url: [{path: /primary}]}}
-   - {name: replica, HTTP_GET: {connect_port: 8008, url: [{path: /replica}]}}
+   - {address: 192.0.2.80, track: {port: 8008, path: /primary}}
+   - {address: 192.0.2.81, track: {port: 8008, path: /replica}}

@ unknown-director
A virtual router is assigned to a host that is not a director of this cluster. The host is not in the group
directors, or it has another lvs_cluster_name.
  vrrp_instances:
    - name: VI_1
      interface: eth0
      virtual_router_id: 51
-     directors: [d1, d3]
+     directors: [d1, d2]
      virtual_ipaddress: [192.0.2.80/24]

@ read-as-number
YAML reads a value without quotes as a number if it looks like one, and that can change it: 01234567 becomes 342391,
1.10 becomes 1.1, and 1_000 becomes 1000. In a password, a name or a file mode each character counts, so put the value
in quotes. A number with a leading zero is octal, so virtual_router_id: 051 is 41; the warning then names its line.
  vrrp_instances:
    - name: VI_1
      interface: eth0
      virtual_router_id: 51
-     authentication: {auth_type: PASS, auth_pass: 01234567}
+     authentication: {auth_type: PASS, auth_pass: "01234567"}
      virtual_ipaddress: [192.0.2.80/24]

@ misleading-value
The value is valid, but does not mean what it seems to say. false leaves a keyword out, so preempt: false still
preempts. A word such as None or disabled is taken as a name. A text with commas or several lines is one item or one
command, not a list.
  vrrp_instances:
    - name: VI_1
      interface: eth0
      virtual_router_id: 51
-     preempt: false
+     nopreempt: true
      virtual_ipaddress: [192.0.2.80/24]

@ no-address
The inventory has no address of the service's family for a real server or director: neither lvs_address nor
ansible_host is one. Set lvs_address there, or write the server with its address.
  virtual_servers:
    - address: 192.0.2.80
      port: 80
      real_servers:
-       - host: r3
+       - address: 192.0.2.13
"""
