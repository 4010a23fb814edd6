---
known_issues:
  - >-
    A failback with 100,000 connections on Linux 6.1 takes minutes in a slow virtual machine. The other director serves meanwhile
    (``docs/benchmarks.md``).
  - >-
    In one of four tests, on an overloaded machine, replacing keepalived by the Debian packages interrupted the service for 17.6 seconds.
    The cause is not known (``docs/long-tests.md``).
  - >-
    Directors record which real servers are prepared only when they change themselves. If a server that has joined a ``dns_pool`` since
    then is unreachable, a play refuses to change the directors until it is back or out of the inventory.
