---
minor_changes:
  - >-
    client probe - the master sends one request to each real server, so a broken one is found with any scheduler. Linked
    directors also report a server at which no client completes its handshake.
  - >-
    client probe - unequal weights and failures no longer add requests to a round, and port 22 gets only a SYN.
  - >-
    verdict - after ``DOES NOT SERVE`` it says how many services do serve. The new warning ``probe-inconclusive`` names
    failed requests that prove no outage.
  - >-
    doctor - a note names a UDP server behind NAT from which no reply has passed the director.
bugfixes:
  - >-
    agent - ``not-served`` is no longer reported for a rate limit, for servers that reject the VIP as a site's name, or for
    a probe that has never passed while nothing else shows a fault.
  - >-
    agent - ``all-servers-down`` is a warning while a service fails open to servers that can be reached.
  - >-
    agent - an allow-list on the servers of a persistent service is no longer taken for an outage while clients connect.
