---
known_issues:
  - >-
    A failback with 100,000 connections on Linux 6.1 took 160 and 185 seconds in two runs in a slow virtual machine, and 114 with 1.0.
    The other director serves meanwhile (``docs/long-tests.md``).
  - >-
    In one of three tests, on an overloaded machine, replacing keepalived by the Debian packages interrupted the service for 17.6 seconds.
    The cause is not known (``docs/long-tests.md``).
