---
bugfixes:
  - The verdict no longer says that a cluster serves while a dead server still gets clients (``dead-server``).
  - The verdict says that a director's file is missing, and why a server of a group gets no clients.
minor_changes:
  - The verdict warns of a UDP server that may answer from the wrong address (``udp-wildcard``), of checks that have not run yet
    (``checks-pending``), and of a director that lacks a drain or a weight (``overrides-differ``).
  - The status has the problem ``checks-failing`` while all servers of a service stay in only for their retries.
  - The command ``lvs-agent doctor`` warns of a service on an address that no instance has (``no-holder``).
