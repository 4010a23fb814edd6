---
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - lvs-agent - ``make deb`` builds a Debian package, and a second one that replaces keepalived.
    Upgrades cause no failover, and the roles take over a packaged agent.
  - lvs-agent - there is a Containerfile with a Compose example, and ``lvs-agent unit`` prints a systemd unit for an installation by pip.
