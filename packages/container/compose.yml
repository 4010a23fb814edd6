---
# SPDX-License-Identifier: GPL-3.0-or-later
# On each director: docker compose -f packages/container/compose.yml up --detach
services:
  lvs-agent:
    image: lvs-agent
    pull_policy: never
    build: {context: ../.., dockerfile: Containerfile}
    network_mode: host
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW]
    ulimits: {rtprio: 99, memlock: -1}
    restart: unless-stopped
    stop_grace_period: 30s
    tmpfs: [/run]
    volumes:
      - /etc/keepalived:/etc/keepalived:ro
      - state:/var/lib/lvs-agent
volumes:
  state:
