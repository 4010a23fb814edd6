# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The run-time codes about the peer link, shared VIPs and BGP."""

from __future__ import annotations

from .declaration import ERROR, WARNING, Code, Source

CODES = (
    Code(
        "director-silent",
        WARNING,
        Source.AGENT,
        "Another director does not respond on the peer link.",
        "start its agent, open the port of the peer link, and compare peer_key",
    ),
    Code(
        "director-differs",
        WARNING,
        Source.AGENT,
        "Another director has other virtual services, so connections are not handed over.",
        "run lvs.cluster.site for all directors",
    ),
    Code(
        "link-no-key",
        WARNING,
        Source.AGENT,
        "The key of the peer link cannot be used.",
        "restore the key, and reload",
    ),
    Code(
        "link-no-port",
        WARNING,
        Source.AGENT,
        "The port of the peer link cannot be opened.",
        "stop the program that uses the port, or choose another port",
    ),
    Code(
        "return-waits",
        WARNING,
        Source.AGENT,
        "A failback waits until this director is ready for the clients.",
        "wait; the message says what the director is waiting for, and for how long at most",
    ),
    Code(
        "link-one-way",
        WARNING,
        Source.AGENT,
        "Only one of two directors can connect to the other.",
        "open the port of the peer link on both directors",
    ),
    Code(
        "connections-missing",
        WARNING,
        Source.AGENT,
        "This director has no usable copies of some of the master's connections, so a failover would break them.",
        "let the sync daemon's multicast (by default UDP port 8848) pass between the directors",
    ),
    Code(
        "connections-unprotected",
        WARNING,
        Source.AGENT,
        "With short timers and no packet filter, a pause of the master resets the newest connections.",
        "install nftables, or set advert_int to 1",
    ),
    Code(
        "conntrackd-down",
        WARNING,
        Source.AGENT,
        "With `conntrack_sync`, conntrackd does not run or respond, so a failover would break forwarded connections.",
        "remove the cause that the problem names; the agent starts conntrackd again every 5 seconds",
    ),
    Code(
        "conntrackd-behind",
        WARNING,
        Source.AGENT,
        "With `conntrack_sync`, the backup does not get all connections, so a failover would break some.",
        "look at the partner's status, and let UDP port 3780 pass between the directors, on a network that they share",
    ),
    Code(
        "ping-nodes-lost",
        WARNING,
        Source.AGENT,
        "This director reaches fewer ping nodes than another, and lets that one take over.",
        "repair its path to the ping nodes",
    ),
    Code(
        "serves-less",
        WARNING,
        Source.AGENT,
        "Another director can serve a service that this one could not, so this one yields.",
        "repair its path to the real servers, or its IP forwarding",
    ),
    Code(
        "share-failed",
        ERROR,
        Source.AGENT | Source.GUARD,
        "This director cannot take its share of the clients of an active_active VIP.",
        "repair the cause that the message names",
        patience=2.0,
    ),
    Code(
        "share-fallback",
        WARNING,
        Source.AGENT,
        "An active_active VIP is served by its master alone.",
        "repair the cause that the message names",
    ),
    Code(
        "share-differs",
        WARNING,
        Source.AGENT,
        "Another director does not share an active_active VIP.",
        "set active_active on that director too, and list the same VIP first",
    ),
    Code(
        "bgp-session-down",
        ERROR,
        Source.AGENT,
        "A BGP session is down, so that router gets no routes.",
        "`birdc show protocols all` has the last error",
    ),
    Code(
        "routing-daemon-down",
        ERROR,
        Source.AGENT,
        "No routing daemon runs, or BIRD does not respond, so the routers get no routes.",
        "systemctl restart bird, or start the routing daemon that you use",
    ),
    Code(
        "not-announced",
        ERROR,
        Source.AGENT,
        "This director has withdrawn a VIP; others may still advertise it.",
        "`lvs-agent announce` ends a withdrawal; otherwise repair the services of that VIP",
    ),
    Code(
        "announced-last-resort",
        WARNING,
        Source.AGENT,
        "A VIP is advertised with a worse metric, because not all of its services can serve.",
        "repair the services of that VIP",
    ),
)
