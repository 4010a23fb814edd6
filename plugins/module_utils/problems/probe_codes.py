# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The run-time codes about the client probe."""

from __future__ import annotations

from .declaration import ERROR, WARNING, Code, Source

CODES = (
    Code(
        "probe-failed",
        ERROR,
        Source.PLAY,
        "Requests to a service's VIP and port failed in two rounds.",
        "repair what the requests have seen; if only the probe's source is blocked, name a host among the clients in "
        "lvs_probe_hosts",
    ),
    Code(
        "not-served",
        ERROR,
        Source.AGENT | Source.DOCTOR,
        "Requests through the master, or those that reach one real server, keep failing.",
        "after an error, read the application's log; if there is no connection, look at the firewalls on the way",
        covered_by=("probe-failed",),
    ),
    Code(
        "probe-broken",
        WARNING,
        Source.AGENT,
        "This director cannot run its probes.",
        "remove the cause, or set peer_probe off",
    ),
    Code(
        "path-failed",
        ERROR,
        Source.DOCTOR,
        "A real server gets clients, but fails test requests that take the same path as theirs.",
        "if there is no connection, check the server's firewall, rp_filter and routes, and with DR and TUN its VIP",
    ),
    Code(
        "probe-inconclusive",
        WARNING,
        Source.PLAY | Source.DOCTOR | Source.AGENT,
        "Requests to a service failed, but they could fail on a healthy site too.",
        "try the VIP from a client",
    ),
    Code(
        "client-port-unknown",
        WARNING,
        Source.PLAY | Source.AGENT,
        "The tracked port of a floating IP is not open on the VIP, but another port is, which clients may use.",
        "write the port that clients use as `client_port` in `track`; if it is this one, open it on the VIP",
    ),
    Code(
        "probe-differs",
        WARNING,
        Source.PLAY,
        "A check's request to the VIP gets a response that the check would reject.",
        "let the real servers respond on the VIP as they do on their own addresses",
    ),
    Code(
        "probe-host-failed",
        WARNING,
        Source.PLAY,
        "A probe host could not be reached, or could not run the client probe.",
        "repair that host, or name another in lvs_probe_hosts",
    ),
)
