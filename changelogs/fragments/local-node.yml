---
bugfixes:
  - >-
    agent - a director that is also a DR or TUN server no longer loses requests while it starts, or when a reload
    makes it a server.
  - >-
    agent - on a backup that is also a DR or TUN server, a stop with ``-I`` turns ``net.ipv4.vs.backup_only`` off and
    leaves only the local server in those services, so that keepalived can follow.
