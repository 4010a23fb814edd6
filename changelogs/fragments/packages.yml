---
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - lvs-agent - ``make deb`` builds a Debian package, and a second one that replaces keepalived.
    Upgrades cause no failover, and the roles take over a packaged agent.
  - lvs-agent - there is a Containerfile with a Compose example, and ``lvs-agent unit`` prints a systemd unit for an installation by pip.
bugfixes:
  - lvs-agent - after a crash, the service removes the VIPs also with ``-i``, ``-s`` or ``net_namespace``.
  - lvs-agent - connections from the peer link also reach a sync daemon whose ``maxlen`` is below 1400.
