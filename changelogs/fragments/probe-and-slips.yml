---
minor_changes:
  - A service can name a real request for the client probe in ``probe``. Plays read its whole response, which finds a frozen
    server, an error behind a healthy check, and a wrong MTU.
  - The verdict no longer calls a handshake a served request.
  - Plays warn of an engine that will not start at boot (``not-enabled``), of damaged revisions, and of a key such as
    ``peer_link`` that stands beside ``lvs_cluster`` instead of in it.
security_fixes:
  - Errors about YAML such as ``{auth_pass=X}`` no longer show the secret.
  - The hashes of VRRP secrets that ``-v`` prints are salted.
bugfixes:
  - The playbooks fail if the inventory is missing or has no host, and ``verify`` also if it selects no director.
  - The guard no longer takes a proxy for ARP for a second holder of a VIP.
  - A key without a value has the effect of a missing one. An empty ``global_defs`` dropped ``peer_link`` and ``announce``,
    and an empty ``checks`` the checks of a server.
  - "``name: false`` is accepted in a real server that is given by its address."
  - A failed play no longer calls a director without a service manager lost.
  - An unreachable server of a ``dns_pool`` stops only plays that change a pool.
