---
bugfixes:
  - >-
    agent - ``lvs-agent release``, which systemd runs after the agent has ended, also removes the packet filters of a takeover or a
    partition. An agent that was killed at such a moment left them, and they drop the VIP's resets and the responses of NAT servers.
